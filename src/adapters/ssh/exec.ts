import { pipeline, type Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { ClientChannel } from 'ssh2';
import { commandFailed } from '../../core/model/errors';
import { formatSize } from '../../core/model/format';
import type { ExecResult } from '../../core/ports/nodeConnection';
import { abortReason } from '../net/abort';

/** Maximum output of a command whose output is parsed. The largest list of a cluster has a few hundred KiB. */
const MAX_OUTPUT = 8 * 1024 * 1024;
/** How much is kept of stderr, and of the output of a command that is streamed. */
const MAX_TAIL = 256 * 1024;

export interface ExecRun {
  /** For messages: the program, never its arguments. */
  readonly what: string;
  readonly stdin: string | undefined;
  readonly stdinStream: Readable | undefined;
  readonly onStdout: ((text: string) => void) | undefined;
  /** Aborted by the caller, by the timeout or when the connection is lost. */
  readonly signal: AbortSignal;
}

/** Runs a command over its channel until the channel is closed. */
export function run(
  channel: ClientChannel,
  { what, stdin, stdinStream, onStdout, signal }: ExecRun,
): Promise<ExecResult> {
  return new Promise((resolve, reject) => {
    const stdout = new Collector(onStdout === undefined ? MAX_OUTPUT : MAX_TAIL, onStdout);
    const stderr = new Collector(MAX_TAIL);
    let exit: Pick<ExecResult, 'exitCode' | 'signal'> | undefined;
    const settled = new AbortController();
    const fail = (error: Error): void => {
      settled.abort();
      // sshd closes the command's pipes, so the command stops when it next writes. A signal can't be sent after the end of
      // its input.
      channel.close();
      reject(error);
    };
    signal.addEventListener('abort', () => fail(abortReason(signal)), { once: true, signal: settled.signal });
    channel.on('data', (data: Buffer) => {
      stdout.add(data);
      if (stdout.hasLost && onStdout === undefined) {
        const message = `${what} printed more than ${formatSize(MAX_OUTPUT)}.`;
        fail(commandFailed(message));
      }
    });
    // Always read, because a full window would block the command.
    channel.stderr.on('data', (data: Buffer) => stderr.add(data));
    // Exit and close come in either order, and the exit code is null after a signal.
    channel.on('exit', (code: number | null, name?: string) => (exit = { exitCode: code, signal: name ?? null }));
    channel.on('error', () => undefined);
    channel.on('close', () => {
      if (signal.aborted || settled.signal.aborted) {
        return;
      }
      if (exit === undefined) {
        fail(commandFailed(`${what} ended without an exit code.`));
      } else {
        settled.abort();
        resolve({ ...exit, stdout: stdout.end(), stderr: stderr.end() });
      }
    });
    if (stdinStream === undefined) {
      channel.end(stdin ?? '');
      return;
    }
    pipeline(stdinStream, channel, () => {
      // The command may end before it has read all of its input; its exit code says whether it failed.
      if (stdinStream.errored !== null && !settled.signal.aborted) fail(stdinStream.errored);
    });
  });
}

/** Decodes text that arrives in chunks. A character may be split between two of them. */
class Collector {
  readonly #decoder = new StringDecoder('utf8');
  #text = '';
  hasLost = false;

  constructor(
    private readonly maxLength: number,
    private readonly onText?: (text: string) => void,
  ) {}

  add(data: Buffer): void {
    this.#take(this.#decoder.write(data));
  }

  end(): string {
    this.#take(this.#decoder.end());
    return this.#text;
  }

  #take(text: string): void {
    if (text === '') {
      return;
    }
    this.#text += text;
    if (this.#text.length > this.maxLength) {
      this.hasLost = true;
      this.#text = this.#text.slice(-this.maxLength);
    }
    this.onText?.(text);
  }
}
