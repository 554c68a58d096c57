import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { lines } from './lines';
import { Changes } from './timing';
import { reportIfUnexpected } from './unexpected';

export interface RunOptions {
  readonly stdin?: Iterable<string> | AsyncIterable<Buffer>;
  readonly signal?: AbortSignal;
  /** Added to the agent's own environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Gets stdout and stderr. */
  readonly onLine?: (text: string) => void | Promise<void>;
  /** Gets stdout as it is. `onLine` then gets only stderr. */
  readonly onData?: (chunk: Buffer) => Promise<void>;
  /** The same for stderr. */
  readonly onErrorData?: (chunk: Buffer) => Promise<void>;
}

/** The programs that `runProgram` has started and that have not ended. */
export const runningPrograms = { count: 0, starts: new Changes() };

/** Resolves with the exit code. Rejects if `stdin` fails or `signal` aborts. */
export async function runProgram(
  [program = '', ...words]: readonly string[],
  options: RunOptions = {},
): Promise<number> {
  const { stdin = [], signal, onLine, onData, onErrorData } = options;
  signal?.throwIfAborted();
  // The program gets its own process group, because docker runs buildx as a child.
  const child = spawn(program, words, { detached: true, env: { ...process.env, ...options.env } });
  let failure: Error | undefined;
  const stop = (): void => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
      process.kill(-child.pid, 'SIGKILL');
  };
  const read = async (stream: Readable, onChunk: RunOptions['onData']): Promise<void> => {
    if (onChunk !== undefined) for await (const chunk of stream) await onChunk(chunk as Buffer);
    else for await (const line of lines(stream)) await onLine?.(line);
  };
  async function* input(): AsyncGenerator<string | Buffer> {
    try {
      yield* stdin;
    } catch (error) {
      failure = error as Error;
      stop();
    }
  }
  // A program that ends before its input tells why by its exit code.
  pipeline(input(), child.stdin).catch(reportIfUnexpected);
  signal?.addEventListener('abort', stop);
  runningPrograms.count += 1;
  runningPrograms.starts.announce();
  try {
    const exit = new Promise<number | null>((resolve, reject) => child.on('close', resolve).on('error', reject));
    const [code] = await Promise.all([exit, read(child.stdout, onData), read(child.stderr, onErrorData)]);
    signal?.throwIfAborted();
    if (failure !== undefined) throw failure;
    return code ?? 128;
  } finally {
    runningPrograms.count -= 1;
    signal?.removeEventListener('abort', stop);
  }
}

/** @throws Error with the program's last lines of output, unless it succeeds */
export async function mustRun(command: readonly string[], options: Omit<RunOptions, 'onLine'> = {}): Promise<void> {
  let last: string[] = [];
  const code = await runProgram(command, { ...options, onLine: (text) => void (last = [...last.slice(-4), text]) });
  if (code !== 0) throw new Error(`${command.slice(0, 3).join(' ')} failed with exit code ${code}: ${last.join(' ')}`);
}

/** The stdout of the program that `run` starts with these options. It ends as `run` does, and a reader that leaves stops the program. */
export async function* outputOf(
  signal: AbortSignal,
  run: (options: Required<Pick<RunOptions, 'signal' | 'onData'>>) => Promise<unknown>,
): AsyncGenerator<Buffer> {
  signal.throwIfAborted();
  const output = new PassThrough();
  const left = new AbortController();
  const leave = (): void => left.abort(signal.reason);
  signal.addEventListener('abort', leave);
  const onData = async (chunk: Buffer): Promise<void> => {
    if (!output.write(chunk)) await once(output, 'drain', { signal: left.signal });
  };
  run({ signal: left.signal, onData }).then(
    () => output.end(),
    (error: unknown) => output.destroy(error as Error),
  );
  try {
    yield* output as AsyncIterable<Buffer>;
  } finally {
    signal.removeEventListener('abort', leave);
    leave();
  }
}

/** A user for a service, with a group of its own and no login. It may exist already. */
export async function addSystemUser(name: string): Promise<void> {
  if ((await runProgram(['id', name])) === 0) return;
  await mustRun(['useradd', '--system', '--user-group', '--home-dir=/nonexistent', '--shell=/usr/sbin/nologin', name]);
}
