/** Runs a container at the pace of those who read its output. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type { OutputName } from '../../protocol';
import { inspectContainer } from '../docker/containers';
import { runProgram } from '../system/program';
import { sleep } from '../system/timing';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

const POLL_MS = 100;

export interface Attachment {
  readonly signal: AbortSignal;
  /** Without it, the command gets no input. */
  readonly stdin?: AsyncIterable<Buffer>;
  /** Is called once for each output, and reads it to its end. */
  readonly read: (output: AsyncIterable<Buffer>, name: OutputName) => Promise<void>;
}

/** Docker reports the end of a container only after it has disposed of the output. So this watches the process itself. */
async function awaitExit(id: string, signal: AbortSignal): Promise<void> {
  let pid: number | undefined;
  do {
    await sleep(POLL_MS, signal);
    pid ??= await inspectContainer(id).then((found) => found?.State.Pid ?? 0, fallBackTo(undefined));
  } while (pid === undefined || existsSync(`/proc/${pid}`));
}

/**
 * Starts the container, and resolves with its exit code when both outputs have been read. A slow reader makes the command wait. But Docker
 * does not wait for long once the command has ended, so the last few megabytes are then taken into memory.
 */
export async function attach(id: string, { signal, stdin, read }: Attachment): Promise<number> {
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const ended = new AbortController();
  const end = (): void => ended.abort();
  const feed = (output: PassThrough) => async (chunk: Buffer) => {
    if (!output.write(chunk) && !ended.signal.aborted)
      await once(output, 'drain', { signal: ended.signal }).catch(reportIfUnexpected);
  };
  signal.addEventListener('abort', end);
  awaitExit(id, ended.signal).then(end, reportIfUnexpected);
  const command = ['docker', 'start', '--attach', ...(stdin === undefined ? [] : ['--interactive']), id];
  const options = { signal, stdin: stdin ?? [], onData: feed(stdout), onErrorData: feed(stderr) };
  const running = runProgram(command, options).finally(() => {
    signal.removeEventListener('abort', end);
    end();
    stdout.end();
    stderr.end();
  });
  const [code] = await Promise.all([running, read(stdout, 'stdout'), read(stderr, 'stderr')]);
  return code;
}
