/** A user's shell with the function that Copy Alias gives, in a pipe or at a terminal. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { aliasFor, writeAlias } from '../../../src/core/git/alias';
import { SSH } from '../git/userGit';
import { eventually } from '../rig/eventually';

export const withProfile = (host: string, line: string): string =>
  [`ssh() { command ${SSH.join(' ')} "$@"; }`, aliasFor('linux', writeAlias(`deis-git@${host}`, 2222)), line].join(
    '\n',
  );

/** Runs the line at a terminal of 100 columns and 30 rows. */
export function atTerminal(t: TestContext, host: string, line: string) {
  const script = withProfile(host, `tty; stty cols 100 rows 30; ${line}`);
  const env = { ...process.env, SHELL: '/bin/sh', TERM: 'xterm' };
  const child = spawn('script', ['--quiet', '--return', '--command', script, '/dev/null'], { env });
  const close = (): void => void child.kill('SIGKILL');
  t.after(close);
  const closed = once(child, 'close');
  let screen = '';
  let seen = 0;
  child.stdout.setEncoding('utf8').on('data', (text: string) => (screen += text));

  /** Waits for output that follows what was awaited before. */
  const shows = (pattern: RegExp): Promise<void> =>
    eventually(async () => {
      const text = stripVTControlCharacters(screen).slice(seen);
      const found = pattern.exec(text) ?? assert.fail(`${pattern} is not in: ${JSON.stringify(text)}`);
      seen += found.index + found[0].length;
    }, 45_000);

  return {
    shows,
    close,
    async type(keys: string, answer: RegExp): Promise<void> {
      child.stdin.write(keys);
      await shows(answer);
    },
    resize(columns: number, rows: number): void {
      execFileSync('stty', [
        '--file',
        /\/dev\/pts\/\d+/.exec(screen)?.[0] ?? '',
        'cols',
        `${columns}`,
        'rows',
        `${rows}`,
      ]);
    },
    async exitCodeAfter(keys: string): Promise<unknown> {
      child.stdin.write(keys);
      await eventually(async () => assert.notEqual(child.exitCode, null, screen), 45_000);
      return (await closed)[0];
    },
  };
}
