/** Runs a container at the pace of those who read its output. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type { OutputName } from '../../../protocol';
import { inspectContainer } from '../../docker/containers';
import { runProgram, type RunOptions } from '../../system/program';
import { sleep } from '../../system/timing';
import { fallBackTo, reportIfUnexpected } from '../../system/unexpected';

const POLL_MS = 100;
/** Shorter than any start, because Docker does not answer about a container that has ended while its output is unread. */
const START_POLL_MS = 20;

export interface Attachment {
  readonly signal: AbortSignal;
  /** Without it, the command gets no input. */
  readonly stdin?: AsyncIterable<Buffer>;
  /** Is called once for each output, and reads it to its end. */
  readonly read: (output: AsyncIterable<Buffer>, name: OutputName) => Promise<void>;
}

/** Starts a container, and resolves with its exit code when its output has been passed on. */
export type Start = (
  id: string,
  options: Required<Pick<RunOptions, 'signal' | 'onData' | 'onErrorData'>> & { stdin: Attachment['stdin'] },
) => Promise<number>;

/**
 * Passing a piece on costs more than its bytes, and psql writes one for each query. So once a command with input has written many small
 * pieces, its output gathers for a moment after each. A short output keeps its order with the errors.
 */
const GATHER = { afterPieces: 200, belowBytes: 2 ** 12, ms: 10 };

const startWithPipes: Start = (id, { stdin, onData, ...options }) => {
  let pieces = 0;
  return runProgram(['docker', 'start', '--attach', ...(stdin === undefined ? [] : ['--interactive']), id], {
    ...options,
    stdin: stdin ?? [],
    async onData(chunk) {
      await onData(chunk);
      if (stdin !== undefined && chunk.length < GATHER.belowBytes && ++pieces > GATHER.afterPieces)
        await sleep(GATHER.ms);
    },
  });
};

/** Undefined before the container's start, and 0 after its end. */
async function findPid(id: string): Promise<number | undefined> {
  const { Status, Pid = 0 } = (await inspectContainer(id))?.State ?? {};
  return Status === 'created' ? undefined : Pid;
}

/** Docker reports the end of a container only after it has disposed of the output. So this watches the process itself. */
async function awaitExit(id: string, signal: AbortSignal): Promise<void> {
  let pid: number | undefined;
  while (pid === undefined) {
    await sleep(START_POLL_MS, signal);
    pid = await findPid(id).catch(fallBackTo(undefined));
  }
  while (existsSync(`/proc/${pid}`)) await sleep(POLL_MS, signal);
}

/**
 * Starts the container, and resolves with its exit code when both outputs have been read. A slow reader makes the command wait. Once the
 * command has ended, the last few megabytes are taken into memory, because Docker keeps the container locked until they are read.
 */
export async function attach(id: string, { signal, stdin, read }: Attachment, start = startWithPipes): Promise<number> {
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const ended = new AbortController();
  const end = (): void => ended.abort();
  const feed = (output: PassThrough) => async (chunk: Buffer) => {
    if (!output.write(chunk) && !ended.signal.aborted)
      await once(output, 'drain', { signal: ended.signal }).catch(reportIfUnexpected);
  };
  signal.throwIfAborted();
  signal.addEventListener('abort', end);
  awaitExit(id, ended.signal).then(end, reportIfUnexpected);
  const running = start(id, { signal, stdin, onData: feed(stdout), onErrorData: feed(stderr) }).finally(() => {
    signal.removeEventListener('abort', end);
    end();
    stdout.end();
    stderr.end();
  });
  const [code] = await Promise.all([running, read(stdout, 'stdout'), read(stderr, 'stderr')]);
  return code;
}
