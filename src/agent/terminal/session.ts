/** What sshd runs for a command that is not git's. It runs as the git user, so it only parses and prints, and the agent decides. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import * as v from 'valibot';
import { MINUTE } from '../../core/model/measures';
import { STREAM_PATH, type AgentEvent, type OutputName } from '../../protocol';
import { AgentError, messageOf } from '../errors';
import { GIT_SOCKET, KEY_VARIABLE } from '../git/sshd';
import { readEvents } from '../system/frames';
import { open } from '../system/http';
import { asPlainLine } from '../system/plainLine';
import { now } from '../system/timing';
import { parseCommandLine, type ParsedRequest } from './parse';
import { TerminalResult } from './request';
import { chooseTty, openTty, withPromptHint, type Tty } from './tty';

/** Many CI systems end a job that is silent for ten minutes. */
const SILENCE_MS = 5 * MINUTE;
/** No process has this id, so a tail that waits for it looks at its output only once. */
const NO_PROCESS = 2 ** 31 - 1;

const READING_INPUT = ['run', 'config:set', 'certs:add', 'pg:restore'];

export interface Terminal {
  /** Present if ssh has asked for a terminal. */
  readonly tty?: Tty | undefined;
  readonly stdin: () => AsyncIterable<Buffer>;
  /** Resolves when the data has left this process. Waiting for that makes the agent wait for a slow reader. */
  readonly write: (to: OutputName, data: string | Uint8Array) => Promise<void>;
  /** Sends the request's line and what follows it, and gives the agent's events. */
  readonly ask: (body: AsyncIterable<Buffer>) => AsyncIterable<AgentEvent>;
}

const lostAgent = (): AgentError =>
  new AgentError(
    'agentDown',
    'The agent on this node does not answer. Check the state of the app with "deis info" at another node, or in a minute.',
  );

async function relay(terminal: Terminal, request: ParsedRequest): Promise<number> {
  const tty = chooseTty(request, terminal.tty);
  const isRaw = request.command === 'run' ? request.raw === true : ['console', 'pg:psql'].includes(request.command);
  let wroteAt = now();
  const writer = (to: OutputName) => (text: string) => {
    wroteAt = now();
    return terminal.write(to, `${asPlainLine(text)}\n`);
  };
  const print = writer('stdout');
  const note = writer('stderr');
  // The output of a change is that of its release command, which is no result.
  const output = ['run', 'logs'].includes(request.command) ? print : note;
  async function* body(): AsyncGenerator<Buffer> {
    yield Buffer.from(`${JSON.stringify({ ...request, size: tty?.size() })}\n`);
    if (tty !== undefined) yield* tty.takeOver();
    else if (request.command === 'pg:psql') yield* withPromptHint(terminal.stdin(), note);
    else if (READING_INPUT.includes(request.command) || ('hasPage' in request && request.hasPage === true))
      yield* terminal.stdin();
  }
  let step = '';
  for await (const event of terminal.ask(body())) {
    if (event.event === 'bytes') await terminal.write(event.to, event.bytes);
    if (event.event === 'error') {
      // The lines of a release command have been shown.
      if (event.code !== 'releaseCommandFailed') for (const text of event.lines ?? []) await note(text);
      throw new AgentError(event.code, event.message);
    }
    if (event.event === 'done') {
      const { lines, exitCode = 0 } = v.parse(TerminalResult, event.result);
      for (const text of lines) await print(text);
      return exitCode;
    }
    // Both outputs belong to a raw command, unless it can't be run to its end.
    if (isRaw) continue;
    if (event.event === 'output') await output(event.text);
    if (event.event === 'warning') await note(`Warning: ${event.text}`);
    if (event.event === 'step' && event.text !== step) await note(`-----> ${(step = event.text)}`);
    if (event.event === 'alive' && now() - wroteAt > SILENCE_MS) await note('-----> Still running');
  }
  throw lostAgent();
}

/** Resolves with the exit code, when all output has been written. */
export async function runLine(line: string, fingerprint: string, terminal: Terminal): Promise<number> {
  try {
    const parsed = parseCommandLine(line, fingerprint);
    if ('request' in parsed) return await relay(terminal, parsed.request);
    await terminal.write('stdout', `${parsed.help.join('\n')}\n`);
    return 0;
  } catch (error) {
    await terminal.write(
      'stderr',
      `Error: ${asPlainLine(messageOf(error instanceof AgentError ? error : lostAgent()))}\n`,
    );
    return 1;
  }
}

/**
 * Without a terminal, sshd sends no signal when its client has left. It only closes our stdout, which Node can't notice without writing
 * to it, but tail can. tail gets it as a further descriptor, because Node would make a child's stdout blocking, and so our own too.
 */
function watchOutput(stdout: number, pid: number): ChildProcess {
  const watch = `exec tail --follow --sleep-interval=0.5 --pid=${pid} /dev/null >&3`;
  return spawn('/bin/sh', ['-c', watch], { stdio: ['ignore', 'ignore', 'ignore', stdout] });
}

/** sshd also ends the input when its client has left. This fails then, so that no command takes a part of the data for the whole. */
export async function* wholeInput(stdin: AsyncIterable<Buffer>, stdout: number): AsyncGenerator<Buffer> {
  yield* stdin;
  const tail = watchOutput(stdout, NO_PROCESS);
  await once(tail, 'exit');
  if (tail.signalCode === 'SIGPIPE') throw new Error('The client has left before the end of its input.');
}

function exitWithClient(): void {
  const tail = watchOutput(process.stdout.fd, process.pid);
  tail.on('exit', (_, signal) => signal === 'SIGPIPE' && process.exit(1));
  process.on('exit', () => tail.kill());
  process.stderr.on('error', () => process.exit(1));
}

export function runTerminalSession(): Promise<number> {
  exitWithClient();
  const tty = openTty();
  return runLine(process.env['SSH_ORIGINAL_COMMAND'] ?? '', process.env[KEY_VARIABLE] ?? '', {
    tty,
    stdin: () => wholeInput(process.stdin, process.stdout.fd),
    write(to, data) {
      const sent = typeof data === 'string' && tty?.isRaw === true ? data.replaceAll('\n', '\r\n') : data;
      return new Promise((resolve, reject) => process[to].write(sent, (error) => (error ? reject(error) : resolve())));
    },
    async *ask(chunks) {
      const body = Readable.from(chunks, { objectMode: false });
      // With keep-alive, the agent can refuse a request while its input is still on the way.
      const options = { method: 'POST', headers: { connection: 'keep-alive' }, body, idleMs: 0 } as const;
      yield* readEvents(await open({ socketPath: GIT_SOCKET }, STREAM_PATH, options));
    },
  });
}
