import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { AgentError } from '../../../src/agent/errors';
import { chooseCommit } from '../../../src/agent/git/chooseCommit';

const RECORDING_HOOK =
  '#!/bin/sh\ncat > updates\necho "$GIT_PUSH_OPTION_0" > option\necho "$GIT_SHALLOW_FILE" > is-shallow\n';
const ODD_NAME = "a;b$(id)`id`'&é\u00a0x";

describe('A push with real git', { skip: process.platform === 'win32' && 'needs a POSIX system' }, () => {
  const root = mkdtempSync(path.join(os.tmpdir(), 'deis-advice-'));
  after(() => rmSync(root, { recursive: true }));
  const repository = path.join(root, 'remote.git');
  const env = { PATH: process.env['PATH'], HOME: root, ODD_NAME };
  const shell = (script: string, folder = 'work'): string =>
    execFileSync('sh', ['-ec', script], { cwd: path.join(root, folder), env, encoding: 'utf8', stdio: 'pipe' }).trim();

  // Each commit's message is the name of its ref. HEAD is none of those that are pushed.
  before(() => {
    writeFileSync(path.join(root, '.gitconfig'), '[user]\nname = Ann\nemail = ann@example.com\n');
    mkdirSync(path.join(root, 'work'));
    shell(`git init -b main; git remote add deis ${repository}
      commit() { git commit --allow-empty -m "$1"; }
      commit light; git tag light
      commit annotated; git tag -m 1 annotated; git -c advice.nestedTag=false tag -m 2 nested annotated
      commit master; git branch master
      commit main; git tag -m 3 last
      git checkout -b fix; commit fix
      git checkout -b "$ODD_NAME"; commit odd
      git checkout -b other; commit other
      git tag tree "HEAD^{tree}"
      git clone --depth 1 --branch main "file://$PWD" ../shallow; git -C ../shallow remote add deis ${repository}
      git -C ../shallow config push.followTags true`);
  });

  /** Runs a command line against an empty repository. Gives the message of the commit that is deployed, or the refusal. */
  async function push(line: string, folder?: string, target = 'shop.123456') {
    rmSync(repository, { recursive: true, force: true });
    shell(`git init --bare --template= ${repository}; cd ${repository}; mkdir hooks
      git config receive.advertisePushOptions true; git config receive.shallowUpdate true`);
    writeFileSync(path.join(repository, 'hooks/pre-receive'), RECORDING_HOOK, { mode: 0o755 });
    // After the hook, git itself refuses some of these pushes.
    shell(`${line} || true`, folder);
    const read = (name: string): string => readFileSync(path.join(repository, name), 'utf8').trim();
    const said: string[] = [];
    const received = { updates: read('updates'), options: [read('option')], isShallow: read('is-shallow') !== '' };
    try {
      const commit = await chooseCommit({ ...received, repository, target }, (text) => said.push(text));
      return { deployed: shell(`git log -1 --format=%s ${commit}`), said };
    } catch (error) {
      assert.ok(error instanceof AgentError);
      return { said: [error.message, ...(error.lines ?? [])] };
    }
  }

  const commandsIn = (said: readonly string[]): string[] => said.filter((line) => line.includes('git push'));

  for (const [words, offered, folder] of [
    ['light', ['light']],
    ['annotated', ['annotated']],
    ['nested', ['annotated']],
    ['annotated:main', ['annotated']],
    ['annotated:refs/heads/main', ['annotated']],
    ['fix', ['fix']],
    ['fix:other', ['fix']],
    ['"$(git rev-parse fix)":refs/heads/new', ['fix']],
    ['"$ODD_NAME"', ['odd']],
    ['light fix', ['fix', 'light']],
    ['--tags', ['annotated', 'main', 'light', 'annotated']],
    [':refs/heads/other light', ['light']],
    [':refs/heads/fix', []],
    [':refs/tags/light', []],
    ['tree', []],
    ['main', ['main'], 'shallow'],
    ['--no-follow-tags last', ['main'], 'shallow'],
  ] as const)
    it(`of ${words} ${folder ?? ''} is refused, and its advice deploys: ${offered.join(', ') || 'nothing'}`, async () => {
      const { deployed, said } = await push(`git push deis ${words}`, folder);
      assert.equal(deployed, undefined);
      const followed = [];
      for (const command of commandsIn(said)) followed.push((await push(command, folder)).deployed);
      assert.deepEqual(followed, offered);
    });

  it('deploys main, else master, and says that other refs are not kept', async () => {
    assert.deepEqual(await push('git push deis master'), { deployed: 'master', said: [] });
    const { deployed, said } = await push('git push deis --all');
    assert.match(`${deployed} ${said.join()}`, /^main only refs\/heads\/main is deployed/);
  });

  it('is refused if its command was suggested by another app or cluster', async () => {
    const [command = ''] = commandsIn((await push('git push deis light')).said);
    for (const target of ['blog.123456', 'shop.abcdef'])
      assert.match((await push(command, 'work', target)).said.join(), /suggested by another app or cluster/);
  });

  it('names Destroy App only for the deletion of a branch that is deployed', async () => {
    assert.match((await push('git push deis :refs/heads/main')).said.join(), /nothing to delete.*Destroy App/);
    assert.match((await push('git push deis :refs/heads/fix')).said.join(), /nothing to delete\.$/);
  });
});
