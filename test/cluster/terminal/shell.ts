/** A user's terminal with OpenSSH's own client, and an app with a form. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { SSH } from '../git/userGit';

export interface Ended {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number | null;
}

export const MB = 2 ** 20;

export const checksumOf = (data: Buffer): string => createHash('sha256').update(data).digest('hex');

/** Sends `input` to a program, and reads its stdout only once `pause` has resolved. */
export async function pipeThrough(
  [program = '', ...words]: readonly string[],
  input: Buffer | string,
  pause?: Promise<unknown>,
) {
  const child = spawn(program, words);
  const closed = once(child, 'close');
  const stderr = buffer(child.stderr);
  child.stdin.on('error', () => undefined).end(input);
  // Node would discard an unread output when the program exits.
  const output = child.stdout.pipe(new PassThrough());
  await pause;
  return { stdout: await buffer(output), stderr: await stderr, code: (await closed)[0] as number | null };
}

/** The alias `deis` for the node at this address. `more` are options of ssh. */
export function aliasAt(host: string, port = 2222, more: readonly string[] = []) {
  const command = [...SSH, ...more, '-p', `${port}`, `deis-git@${host}`];
  const [program = '', ...options] = command;

  function start(words: readonly string[], input = '') {
    const child = spawn(program, [...options, ...words]);
    const printed = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => (printed[name] += text));
    // A refusal may come before all input is sent.
    child.stdin.on('error', () => undefined).end(input);
    const ended = once(child, 'close').then(([code]): Ended => ({ ...printed, code: code as number | null }));
    return { printed, ended, kill: (signal: NodeJS.Signals = 'SIGKILL') => child.kill(signal) };
  }

  return Object.assign((...words: string[]) => start(words).ended, { start, command });
}

const serverOf = (page: string, sendsMail: boolean): string => `function signUp() {
  if (!${sendsMail}) return;
  if (!process.env.MAIL_KEY) throw new Error('MAIL_KEY is not set');
  console.log('Sending mail with ' + process.env.MAIL_KEY);
}
const server = require('http').createServer((request, reply) => {
  try {
    if (request.url === '/signup') signUp();
    reply.end(request.url === '/signup' ? 'Welcome' : '${page}');
  } catch (error) {
    console.error(error);
    reply.writeHead(500).end('Sorry');
  }
});
server.listen(8080);
process.on('SIGTERM', () => server.close(() => process.exit()));
`;

/** Its form at /signup needs the value MAIL_KEY, unless `sendsMail` is false. */
export const filesOfShop = (page: string, sendsMail: boolean): Record<string, string> => ({
  'server.js': serverOf(page, sendsMail),
  Dockerfile: 'FROM node:20\nCOPY server.js /\nEXPOSE 8080\nCMD ["node", "/server.js"]\n',
});
