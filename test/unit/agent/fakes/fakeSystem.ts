/** The clock, the files, the programs and the log of simulated nodes. Code that runs outside a node keeps the real ones. */
import { AsyncLocalStorage } from 'node:async_hooks';
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { PassThrough, Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import timers, { setImmediate } from 'node:timers/promises';

export interface Machine {
  /** The timers of a machine that is off never fire. */
  readonly isOn: boolean;
  readonly files: Map<string, string>;
  readonly freeBytes?: number;
  readonly commands: string[];
  /** What each program prints, and its exit code. */
  readonly program?: { readonly output: string; readonly code: number };
  readonly log: string[];
}

const START = Date.UTC(2027, 0, 1);

/** A test may have several systems. Each replaces the functions of the one before, so they are undone together, the last one first. */
const undoOfTests = new WeakMap<TestContext, (() => void)[]>();

export class FakeSystem<M extends Machine> {
  #elapsed = 0;
  readonly #timers = new Set<{ readonly due: number; readonly machine: M; readonly fire: () => void }>();
  readonly #current = new AsyncLocalStorage<M>();
  readonly #undo: (() => void)[];

  constructor(test: TestContext) {
    this.#undo = undoOfTests.get(test) ?? [];
    undoOfTests.set(test, this.#undo);
    this.#set(Date, 'now', () => START + this.#elapsed);
    this.#set(performance, 'now', () => this.#elapsed);
    this.#replaceTimers();
    this.#replaceFiles();
    this.replace(process.stderr, 'write', ({ log }, text: string) => log.push(text.trim()));
    this.replace(childProcess, 'spawn', (machine, program: string, words: string[]) => {
      machine.commands.push([program, ...words].join(' '));
      const result = machine.program;
      const stdout = Readable.from([Buffer.from(result?.output ?? '')]);
      const child = { stdin: new PassThrough(), stdout, stderr: Readable.from([]) };
      const ended = Object.assign(new PassThrough(), child);
      process.nextTick(() => ended.emit('close', result?.code ?? 0));
      return ended;
    });
    syncBuiltinESMExports();
    test.after(async () => {
      // The agent's loops never end. After this turn they all wait for a fake timer, so none can reach the real system.
      await setImmediate();
      for (const undo of this.#undo.splice(0).reverse()) undo();
      syncBuiltinESMExports();
      this.#current.disable();
    });
  }

  /** Runs `work`, and all that it starts, on `machine`. */
  on<T>(machine: M, work: () => T): T {
    return this.#current.run(machine, work);
  }

  /** Replaces a function for the code that runs on a machine, until the test ends. */
  replace<T extends object>(owner: T, name: keyof T, fake: (machine: M, ...given: never[]) => unknown): void {
    const real = owner[name] as (...given: unknown[]) => unknown;
    this.#set(owner, name, (...given: never[]) => {
      const machine = this.#current.getStore();
      return machine === undefined ? real.apply(owner, given) : fake(machine, ...given);
    });
  }

  /** Lets time pass, or less of it if `isDone` becomes true. */
  async pass(seconds: number, isDone = () => false): Promise<void> {
    const end = this.#elapsed + seconds * 1000;
    for (await setImmediate(); this.#elapsed < end && !isDone(); await setImmediate()) {
      this.#elapsed = Math.min(end, ...[...this.#timers].map(({ due }) => due));
      for (const timer of [...this.#timers])
        if (timer.due <= this.#elapsed && this.#timers.delete(timer) && timer.machine.isOn) timer.fire();
    }
  }

  /** `mock.method` would record each call with its stack, which takes most of a test's time. */
  #set<T extends object>(owner: T, name: keyof T, value: unknown): void {
    const real = owner[name];
    this.#undo.push(() => Object.assign(owner, { [name]: real }));
    Object.assign(owner, { [name]: value });
  }

  #replaceTimers(): void {
    const start = (machine: M, fire: () => void, ms: number) => {
      const timer = { due: this.#elapsed + ms, machine, fire };
      this.#timers.add(timer);
      return timer;
    };
    this.replace(globalThis, 'setTimeout', start);
    this.replace(globalThis, 'clearTimeout', (_, timer) => this.#timers.delete(timer));
    this.replace(timers, 'setTimeout', (machine, ms: number) => new Promise<void>((wake) => start(machine, wake, ms)));
  }

  #replaceFiles(): void {
    const read = ({ files }: M, file: string): string => {
      const text = file === '/proc/uptime' ? `${1000 + this.#elapsed / 1000}` : files.get(file);
      if (text === undefined) throw Object.assign(new Error(`There is no ${file}.`), { code: 'ENOENT' });
      return text;
    };
    const { promises } = fs;
    this.replace(fs, 'existsSync', ({ files }, file: string) => files.has(file));
    this.replace(fs, 'readFileSync', read);
    this.replace(promises, 'readFile', async (machine, file: string) => read(machine, file));
    this.replace(promises, 'writeFile', async ({ files }, file: string, text: string) => files.set(file, text));
    this.replace(promises, 'rm', async ({ files }, file: string) => files.delete(file));
    this.replace(promises, 'mkdir', async () => undefined);
    this.replace(promises, 'mkdtemp', async (_, prefix: string) => `${prefix}temporary`);
    this.replace(fs, 'statfsSync', ({ freeBytes = 9e9 }) => ({ bavail: freeBytes / 1000, blocks: 1e7, bsize: 1000 }));
    this.replace(promises, 'open', async (machine, file: string) => {
      const text = read(machine, file);
      return { createReadStream: () => Readable.from([text]), close: async () => undefined };
    });
    this.replace(promises, 'readdir', async (_, folder: string) => fs.readdirSync(folder));
    this.replace(promises, 'rename', async (machine, from: string, to: string) =>
      machine.files.set(to, read(machine, from)).delete(from),
    );
    this.replace(fs, 'readdirSync', ({ files }, folder: string) =>
      [...files.keys()].flatMap((file) => (file.startsWith(`${folder}/`) ? file.slice(folder.length + 1) : [])),
    );
  }
}
