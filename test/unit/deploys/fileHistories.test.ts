/**
 * Seeded histories of one deis.jsonc that runs under two names, with edits, older branches, and changes in the cluster. They take the
 * same variables as `histories.test.ts`.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createRandom } from '../../faults/random.mjs';
import { IS_LONG } from '../../form';
import { CLUSTER, CONTEXT, textOf, type Computer, type Shown } from './computer';
import type { MemoryCluster } from './memoryCluster';
import { fileWith, staging } from './staging';

const HISTORIES = Number(process.env['DEIS_HISTORIES'] ?? (IS_LONG ? 12 : 3));
const FIRST_SEED = Number(process.env['DEIS_FIRST_SEED'] ?? 1);
const STEPS = 30;
const NAMES = ['PAY_URL', 'SEND_MAIL', 'CALLBACK'];
const TEXTS = ['one', 'two', '${{site.url}}/three'];

interface Branch {
  readonly env: Readonly<Record<string, string>>;
  /** Undefined: it has no worker. */
  readonly workers: number | undefined;
}

const siteOf = ({ env, workers }: Branch): object => ({
  env,
  ...(workers !== undefined && { processes: { worker: { command: 'work', count: workers } } }),
});

/** What a user expects of an app. */
interface Expected {
  /** The names that she has set, changed or removed. */
  readonly own: ReadonlySet<string>;
  /** The last value of each line that the app was deployed with. */
  readonly lines: Readonly<Record<string, string>>;
}

class History {
  readonly log: string[] = [];
  readonly #branches: Branch[];
  /** By `APP VERSION`. */
  readonly #expected = new Map<string, Expected>();
  readonly #stopped = new Set<string>();

  constructor(
    private readonly cluster: MemoryCluster,
    private readonly computer: Computer,
    private readonly random: () => number,
    first: Branch,
  ) {
    this.#branches = [first];
    for (const app of ['shop', 'staging']) this.#expect(app, { own: new Set(), lines: first.env });
  }

  async step(): Promise<void> {
    const app = this.#pick(['shop', 'staging', 'staging']);
    const deploy = () => this.#deploy(app);
    const set = () => this.#set(app);
    await this.#pick([deploy, deploy, deploy, deploy, set, set, () => this.#stop(app), () => this.#rollBack(app)])();
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T;
  }

  #versionOf(app: string): number {
    return this.cluster.record(app).releases[0]?.version ?? 0;
  }

  #expectedOf(app: string, version = this.#versionOf(app)): Expected {
    return this.#expected.get(`${app} ${version}`) ?? assert.fail(`${app} has no v${version}.`);
  }

  #expect(app: string, expected: Expected): void {
    this.#expected.set(`${app} ${this.#versionOf(app)}`, expected);
  }

  async #set(app: string): Promise<void> {
    const { own, lines } = this.#expectedOf(app);
    const name = this.#pick(NAMES);
    const value = this.#pick(['one', 'mine', 'https://sandbox.example/three', null]);
    this.log.push(`Set ${name} of ${app} to ${value}`);
    if ((await this.computer.readConfig(app))[name] === (value ?? undefined)) return;
    await this.computer.setConfig(app, { [name]: value });
    const others = [...own].filter((each) => each !== name);
    this.#expect(app, { lines, own: new Set((value ?? undefined) === lines[name] ? others : [...others, name]) });
  }

  async #stop(app: string): Promise<void> {
    if (this.cluster.record(app).scale['worker'] === undefined) return;
    const worker = this.#pick([0, 0, 1]);
    this.log.push(`Scale the worker of ${app} to ${worker}`);
    await this.computer.core.apps.scale(CLUSTER, app, { worker }, CONTEXT);
    this.#stopped[worker === 0 ? 'add' : 'delete'](app);
  }

  async #rollBack(app: string): Promise<void> {
    const earlier = this.cluster.record(app).releases.filter(({ tag }, index) => index > 0 && tag !== undefined);
    if (earlier.length === 0) return;
    const { version } = this.#pick(earlier);
    this.log.push(`Roll ${app} back to v${version}`);
    assert.equal(textOf(await this.computer.rollBack(app, version), 'error'), '');
    this.#expect(app, this.#expectedOf(app, version));
  }

  /** An older branch, or an edit of the newest. */
  #nextBranch(): Branch {
    if (this.random() < 0.4) return this.#pick(this.#branches);
    const { env } = this.#branches.at(-1) ?? assert.fail();
    const name = this.#pick(NAMES);
    const others = Object.entries(env).filter(([each]) => each !== name);
    const line = this.random() < 0.8 ? [[name, this.#pick(TEXTS)] as const] : [];
    const branch = { env: Object.fromEntries([...others, ...line]), workers: this.#pick([1, 1, 2, undefined]) };
    this.#branches.push(branch);
    return branch;
  }

  async #deploy(app: string): Promise<void> {
    const { computer } = this;
    const branch = this.#nextBranch();
    const { own, lines } = this.#expectedOf(app);
    const before = await computer.readConfig(app);
    const by = this.#pick(['push', 'push', 'program', 'first button', 'Apply and Deploy'] as const);
    const user = ({ kind, choices }: Shown) =>
      kind === 'dialog' ? (choices.find((choice) => choice === by) ?? choices[0]) : undefined;
    computer.write(fileWith(siteOf(branch)));
    const ways = { push: () => computer.push(app), program: () => computer.deployAsProgram(app) };
    const shown = await (by === 'push' || by === 'program' ? ways[by]() : computer.deployFromRow(app, user));
    this.log.push(`${by}: ${JSON.stringify(branch)} as ${app}, v${this.#versionOf(app)}`, textOf(shown));
    assert.equal(textOf(shown, 'error'), '');

    const agreed = by === 'Apply and Deploy' ? textOf(shown, 'dialog') : '';
    const now = await computer.readConfig(app);
    const filled = Object.fromEntries(
      Object.entries(branch.env).map(([name, text]) => [
        name,
        text.replace('${{site.url}}', `http://${app}.example.test`),
      ]),
    );
    for (const name of NAMES) {
      const isKept = own.has(name) && !agreed.includes(name);
      assert.equal(now[name], isKept ? before[name] : (filled[name] ?? before[name]), `${name} of ${app} is wrong.`);
      if (isKept && name in filled && ![lines[name], now[name]].includes(filled[name]))
        assert.ok(textOf(shown).includes(name), `${name} was not named.`);
    }
    if (/Run \d worker/.test(agreed)) this.#stopped.delete(app);
    const workers = this.cluster.record(app).scale['worker'];
    if (branch.workers !== undefined) assert.equal(workers === 0, this.#stopped.has(app), `${workers} workers run.`);
    this.#expect(app, {
      own: new Set([...own].filter((name) => !(name in filled) || now[name] !== filled[name])),
      lines: { ...lines, ...filled },
    });
  }
}

const onPosix = { skip: process.platform === 'win32' && 'needs a POSIX system' };

describe('A history of one file under two names replaces nothing of the user without her answer', onPosix, () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++)
    it(`with seed ${seed}`, async (t) => {
      const first = { env: { PAY_URL: 'one' }, workers: 1 };
      const { cluster, computer } = await staging(t, siteOf(first));
      await computer.deployAsProgram('shop');
      const history = new History(cluster, computer, createRandom(seed), first);
      for (let step = 0; step < STEPS; step++)
        await history.step().catch((error: Error) => assert.fail(`${error.message}\n${history.log.join('\n')}`));
    });
});
