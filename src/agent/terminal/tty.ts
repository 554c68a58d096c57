/** The terminal that ssh has asked for. Only prompts use it, because it changes the bytes that pass through. */
import { execFileSync } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { isatty } from 'node:tty';
import { TIME_LIMITS } from '../../core/git/alias';
import { SECOND } from '../../core/model/measures';
import type { TtyInput, TtySize } from '../apps/containers/ttyInput';
import { AgentError } from '../errors';
import type { ParsedRequest } from './parse';

export interface Tty {
  /** True after `takeOver`. A line then needs a carriage return too. */
  isRaw: boolean;
  readonly size: () => TtySize;
  /** Leaves echo and signals to the container's terminal. Gives a line for each `TtyInput`. */
  readonly takeOver: () => AsyncIterable<Buffer>;
}

const HINT_MS = 2 * SECOND;

const howToPrompt = (command: string): string =>
  `For a prompt, replace your alias with the function from Copy Alias in VS Code, or write: ssh -t ${TIME_LIMITS} -p PORT deis-git@HOST ${command} -a APP`;

/** The terminal that this command uses. @throws AgentError invalidInput */
export function chooseTty(request: ParsedRequest, tty: Tty | undefined): Tty | undefined {
  const { command } = request;
  if (command === 'console' && tty === undefined)
    throw new AgentError(
      'invalidInput',
      `console needs a terminal. In a script or a pipe, use "deis run". ${howToPrompt(command)}`,
    );
  const isRawRun = command === 'run' && request.raw === true;
  if (tty !== undefined && (isRawRun || ['pg:dump', 'pg:restore', 'config:export'].includes(command)))
    throw new AgentError(
      'invalidInput',
      `A terminal would damage the data of ${isRawRun ? 'run --raw' : command}. Give ssh -T instead of -t.`,
    );
  return command === 'console' || command === 'pg:psql' ? tty : undefined;
}

/** Without a terminal, input that does not come is the only sign of a user who waits for a prompt. */
export async function* withPromptHint(
  input: AsyncIterable<Buffer>,
  note: (text: string) => Promise<void>,
): AsyncGenerator<Buffer> {
  const hint = `-----> Reading SQL from standard input. ${howToPrompt('pg:psql')}`;
  const timer = setTimeout(() => void note(hint), HINT_MS);
  try {
    for await (const chunk of input) {
      clearTimeout(timer);
      yield chunk;
    }
  } finally {
    clearTimeout(timer);
  }
}

/** When the client leaves, sshd closes the terminal, and SIGHUP ends this process. */
export function openTty(): Tty | undefined {
  if (!isatty(0)) return undefined;
  const { stdin, stdout } = process;
  const tty: Tty = {
    isRaw: false,
    size() {
      const [columns, rows] = stdout.getWindowSize();
      return { rows, columns };
    },
    takeOver() {
      // Node's own raw mode would still add a carriage return to each line feed.
      execFileSync('stty', ['raw', '-echo', '-iexten'], { stdio: ['inherit', 'ignore', 'ignore'] });
      tty.isRaw = true;
      const lines = new PassThrough().on('drain', () => stdin.resume());
      const send = (input: TtyInput): boolean => lines.write(`${JSON.stringify(input)}\n`);
      stdin.on('data', (keys: Buffer) => send({ keys: keys.toString('base64') }) || stdin.pause());
      stdout.on('resize', () => send(tty.size()));
      return lines;
    },
  };
  return tty;
}
