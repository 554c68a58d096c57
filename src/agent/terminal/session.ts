/** What sshd runs for a command that is not git's. It runs as the git user, so it only parses and prints, and the agent decides. */
import { Readable } from 'node:stream';
import * as v from 'valibot';
import { MINUTE } from '../../core/model/measures';
import { AgentEvent, STREAM_PATH } from '../../protocol';
import { AgentError, messageOf } from '../errors';
import { GIT_SOCKET, KEY_VARIABLE } from '../git/sshd';
import { open } from '../system/http';
import { jsonLines } from '../system/lines';
import { asPlainLine } from '../system/plainLine';
import { now } from '../system/timing';
import { parseCommandLine } from './parse';
import { TerminalResult, type CommandName } from './request';

/** sshd closes a session that is silent for ten minutes, and so do many CI systems. */
const SILENCE_MS = 5 * MINUTE;

export interface Terminal {
  readonly stdin: () => AsyncIterable<Buffer>;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  readonly isGone: () => boolean;
  /** Sends the request's line and what follows it, and gives the agent's events. */
  readonly ask: (body: AsyncIterable<Buffer>) => AsyncIterable<unknown>;
}

const lostAgent = (): AgentError =>
  new AgentError(
    'agentDown',
    'The agent on this node does not answer. Check the state of the app with "deis info" at another node, or in a minute.',
  );

async function relay(terminal: Terminal, request: { readonly command: CommandName }): Promise<number> {
  let wroteAt = now();
  const writer = (write: (text: string) => void) => (text: string) => {
    wroteAt = now();
    write(`${asPlainLine(text)}\n`);
  };
  const print = writer(terminal.stdout);
  const note = writer(terminal.stderr);
  // The output of a change is that of its release command, which is no result.
  const output = ['run', 'logs'].includes(request.command) ? print : note;
  async function* body(): AsyncGenerator<Buffer> {
    yield Buffer.from(`${JSON.stringify(request)}\n`);
    if (request.command === 'config:set') yield* terminal.stdin();
  }
  let step = '';
  for await (const line of terminal.ask(body())) {
    const event = v.parse(AgentEvent, line);
    if (terminal.isGone()) return 1;
    if (event.event === 'output') output(event.text);
    if (event.event === 'warning') note(`Warning: ${event.text}`);
    if (event.event === 'step' && event.text !== step) note(`-----> ${(step = event.text)}`);
    if (event.event === 'alive' && now() - wroteAt > SILENCE_MS) note('-----> Still running');
    if (event.event === 'error') {
      // The lines of a release command have been shown.
      if (event.code !== 'releaseCommandFailed') event.lines?.forEach((text) => note(text));
      throw new AgentError(event.code, event.message);
    }
    if (event.event === 'done') {
      const { lines, exitCode = 0 } = v.parse(TerminalResult, event.result);
      lines.forEach((text) => print(text));
      return exitCode;
    }
  }
  throw lostAgent();
}

/** Resolves with the exit code. */
export async function runLine(line: string, fingerprint: string, terminal: Terminal): Promise<number> {
  try {
    const parsed = parseCommandLine(line, fingerprint);
    if ('request' in parsed) return await relay(terminal, parsed.request);
    terminal.stdout(`${parsed.help.join('\n')}\n`);
    return 0;
  } catch (error) {
    terminal.stderr(`Error: ${asPlainLine(messageOf(error instanceof AgentError ? error : lostAgent()))}\n`);
    return 1;
  }
}

export function runTerminalSession(): Promise<number> {
  const sshd = process.ppid;
  process.stderr.on('error', () => process.exit(1));
  return runLine(process.env['SSH_ORIGINAL_COMMAND'] ?? '', process.env[KEY_VARIABLE] ?? '', {
    stdin: () => process.stdin,
    stdout: (text) => void process.stdout.write(text),
    stderr: (text) => void process.stderr.write(text),
    // Without a terminal, sshd sends no signal when its client has left. It only exits.
    isGone: () => process.ppid !== sshd,
    async *ask(chunks) {
      const body = Readable.from(chunks, { objectMode: false });
      // With keep-alive, the agent can refuse a request while its input is still on the way.
      const options = { method: 'POST', headers: { connection: 'keep-alive' }, body, idleMs: 0 } as const;
      yield* jsonLines(await open({ socketPath: GIT_SOCKET }, STREAM_PATH, options));
    },
  });
}
