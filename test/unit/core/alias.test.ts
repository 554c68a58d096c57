import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { aliasFor, writeAlias } from '../../../src/core/git/alias';

const ALIAS = writeAlias('deis-git@example.com', 2222);
const SSH = '-o ConnectTimeout=40 -o ServerAliveInterval=10 -p 2222 deis-git@example.com --';
const needing = (program: string) => ({
  skip: (process.platform !== 'linux' || spawnSync('which', [program]).status !== 0) && `needs Linux and ${program}`,
});

/** Runs the script at a terminal, with an ssh that notes its arguments. Gives a line for each call. */
function callsOf(t: TestContext, shell: string, name: string, script: readonly string[]): string[] {
  const cwd = mkdtempSync(join(tmpdir(), 'deis-alias-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'ssh'), '#!/bin/sh\nprintf "%s\\n" "$*" >> calls\n', { mode: 0o755 });
  writeFileSync(join(cwd, name), script.join('\n'));
  const env = { ...process.env, TERM: 'dumb', PATH: `${cwd}${delimiter}${process.env['PATH'] ?? ''}` };
  execFileSync('script', ['--quiet', '--return', '--command', `${shell} ./${name}`, '/dev/null'], { cwd, env });
  return readFileSync(join(cwd, 'calls'), 'utf8').trimEnd().split('\n');
}

const CALLS = {
  'deis console': `-t ${SSH} console`,
  'deis pg:psql -a shop': `-t ${SSH} pg:psql -a shop`,
  'deis pg:psql > rows': `-T ${SSH} pg:psql`,
  'deis pg:psql | cat': `-T ${SSH} pg:psql`,
  'echo 1 | deis pg:psql': `-T ${SSH} pg:psql`,
  'deis --help': `-T ${SSH} --help`,
  [String.raw`deis run 'rm "old  files" $A "a\"b" Müller'`]: String.raw`-T ${SSH} run rm "old  files" $A "a\"b" Müller`,
};

for (const shell of ['sh', 'bash', 'zsh'])
  it(`The function replaces the alias in ${shell}, and asks for a terminal only for a prompt`, needing(shell), (t) => {
    const script = [ALIAS, aliasFor('darwin', ALIAS), ...Object.keys(CALLS)];
    assert.deepEqual(callsOf(t, shell, 'profile', script), Object.values(CALLS));
  });

it('The function for PowerShell does the same, and keeps quotes', needing('pwsh'), (t) => {
  const script = [aliasFor('win32', ALIAS), ...Object.keys(CALLS), 'try { deis pg:restore } catch {}'];
  assert.deepEqual(callsOf(t, 'pwsh -NoProfile -File', 'profile.ps1', script), Object.values(CALLS));
});

it('Programs get the alias, and Windows gets a function of PowerShell for the same address', () => {
  assert.equal(ALIAS, `alias deis='ssh -T ${SSH}'`);
  assert.match(aliasFor('win32', ALIAS), /^function deis \{[^]*\$input \| ssh .* -p 2222 deis-git@example\.com -- /);
});
