/** A user's terminal with OpenSSH's own client, and an app with a form. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { SSH } from '../git/userGit';

export interface Ended {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number | null;
}

/** The alias `deis` for the node at this address. */
export function aliasAt(host: string, port = 2222) {
  const [program = '', ...options] = [...SSH, '-p', `${port}`, `deis-git@${host}`];

  function start(words: readonly string[], input = '') {
    const child = spawn(program, [...options, ...words]);
    const printed = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => (printed[name] += text));
    // A refusal may come before all input is sent.
    child.stdin.on('error', () => undefined).end(input);
    const ended = once(child, 'close').then(([code]): Ended => ({ ...printed, code: code as number | null }));
    return { printed, ended, kill: () => child.kill('SIGKILL') };
  }

  return Object.assign((...words: string[]) => start(words).ended, { start });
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
