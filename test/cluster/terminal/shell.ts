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

const SIGN_UP = `#!/bin/sh
if [ -z "$MAIL_KEY" ]; then
  echo 'Error: MAIL_KEY is not set' >&2
  printf 'Status: 500 Internal Server Error\\r\\nContent-Type: text/plain\\r\\n\\r\\nSorry'
else
  echo "Sending mail with $MAIL_KEY" >&2
  printf 'Content-Type: text/plain\\r\\n\\r\\nWelcome'
fi
`;

/** Its form at /cgi-bin/signup needs the value MAIL_KEY, unless `sendsMail` is false. */
export const filesOfShop = (page: string, sendsMail: boolean): Record<string, string> => ({
  'index.html': page,
  signup: sendsMail ? SIGN_UP : `#!/bin/sh\nprintf 'Content-Type: text/plain\\r\\n\\r\\nWelcome'\n`,
  Dockerfile: `FROM busybox
COPY . /www/
RUN mkdir /www/cgi-bin && install /www/signup /www/cgi-bin
EXPOSE 8080
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]
`,
});
