import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { findGitHome, userSsh } from '../../../../src/adapters/git/userSsh';
import { createRepositories } from '../../../../src/adapters/git/userRepositories';

const { signal } = new AbortController();
const run = (program: string, ...words: string[]): string =>
  execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe' }).trim();
const onPosix = { skip: process.platform === 'win32' && 'needs a POSIX system' };

describe("The user's own tools", () => {
  const before = { ...process.env };
  let home: string;
  const inSsh = (name: string): string => path.join(home, '.ssh', name);
  beforeEach(() => {
    home = mkdtempSync(path.join(os.tmpdir(), 'deis-home-'));
    Object.assign(process.env, { HOME: home, USERPROFILE: home, SSH_AUTH_SOCK: path.join(home, 'agent') });
  });
  afterEach(() => {
    for (const name of Object.keys(process.env)) if (!(name in before)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, before);
    rmSync(home, { recursive: true });
  });

  it('A user without a key gets one that ssh reads, and never loses one', onPosix, async () => {
    assert.deepEqual(await userSsh.listKeys(signal), []);
    const key = await userSsh.createKey();
    assert.ok(run('ssh-keygen', '-y', '-f', inSsh('id_ed25519')).startsWith(key.line));
    assert.deepEqual([statSync(inSsh('')).mode & 0o777, statSync(inSsh('id_ed25519')).mode & 0o777], [0o700, 0o600]);
    await assert.rejects(userSsh.createKey(), /already exists and was not changed/);
    assert.deepEqual(await userSsh.listKeys(signal), [key]);
    await assert.rejects(userSsh.readKeyFile(inSsh('id_ed25519')), /private key/);
  });

  it('Keys that ssh tries come first, from files and from the ssh-agent, each once', onPosix, async (test) => {
    mkdirSync(inSsh(''));
    const files = [inSsh('a-old'), inSsh('id_ecdsa'), inSsh('work'), path.join(home, 'vault')];
    for (const file of files) run('ssh-keygen', '-q', '-t', 'ecdsa', '-N', '', '-C', path.basename(file), '-f', file);
    writeFileSync(inSsh('broken.pub'), 'ssh-rsa AAAA');
    writeFileSync(inSsh('a-old.pub'), `\uFEFF${readFileSync(inSsh('a-old.pub'), 'utf8')}`, 'utf16le');
    const agent = spawn('ssh-agent', ['-D', '-a', path.join(home, 'agent')]);
    test.after(() => agent.kill());
    await once(agent.stdout, 'data');
    run('ssh-add', ...files.slice(2));
    const listed = (await userSsh.listKeys(signal)).map(({ comment, isOffered }) => `${comment} ${isOffered}`);
    assert.deepEqual(listed, ['id_ecdsa true', 'work true', 'vault true', 'a-old false']);

    const offeredWith = async (config: string): Promise<string[]> => {
      writeFileSync(inSsh('config'), config);
      return (await userSsh.listKeys(signal)).flatMap(({ comment, isOffered }) => (isOffered ? comment : []));
    };
    assert.deepEqual(await offeredWith('Host *\nIdentityFile ~/.ssh/a-old'), ['a-old', 'work', 'vault']);
    assert.deepEqual(await offeredWith('IdentitiesOnly yes\nHost other\nIdentityFile ~/.ssh/a-old'), ['id_ecdsa']);

    const manager = spawn('ssh-agent', ['-D', '-a', path.join(home, 'my agent')]);
    test.after(() => manager.kill());
    await once(manager.stdout, 'data');
    process.env['MANAGER'] = path.join(home, 'my agent');
    run('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'managed', '-f', path.join(home, 'managed'));
    run('env', `SSH_AUTH_SOCK=${process.env['MANAGER']}`, 'ssh-add', path.join(home, 'managed'));
    for (const socket of ['"~/my agent"', '"%d/my agent"', '$MANAGER'])
      assert.deepEqual(await offeredWith(`Host *\n  IdentityAgent ${socket}`), ['id_ecdsa', 'managed']);
    for (const socket of ['none', '$UNSET', '~/gone'])
      assert.deepEqual(await offeredWith(`IdentityAgent ${socket}`), ['id_ecdsa']);
    assert.deepEqual(await offeredWith('IdentityAgent SSH_AUTH_SOCK'), ['id_ecdsa', 'work', 'vault']);
  });

  it('On Windows, keys are in the home drive of a domain while that is connected', () => {
    mkdirSync(path.join(home, 'ann'));
    assert.equal(findGitHome({ HOMEDRIVE: home, HOMEPATH: '/ann' }, 'win32'), `${home}/ann`);
    assert.equal(findGitHome({ HOMEDRIVE: home, HOMEPATH: '/gone' }, 'win32'), home);
  });

  it('known_hosts keeps every byte, and gets each line once', async () => {
    await userSsh.addKnownHosts(['a']);
    writeFileSync(inSsh('known_hosts'), '# \xe4\r\nlast', { encoding: 'latin1', flag: 'a' });
    await userSsh.addKnownHosts(['a', 'b']);
    await userSsh.addKnownHosts(['a', 'b']);
    assert.equal(readFileSync(inSsh('known_hosts'), 'latin1'), 'a\n# \xe4\r\nlast\nb\n');
  });

  it("A remote gets time limits for a node that dies, and the user's own ssh command stays", async () => {
    const repositories = createRepositories(() => Promise.resolve('git'));
    const limits = '-o ConnectTimeout=40 -o ServerAliveInterval=10';
    const windows = '"C:/Program Files/OpenSSH/ssh.exe" -i key';
    const commands = [
      ['', `ssh ${limits}`],
      [windows, windows],
      ['plink -batch', 'plink -batch'],
      ['ssh -o ServerAliveInterval=3', 'ssh -o ServerAliveInterval=3'],
    ] as const;
    for (const [index, [own, wanted]] of commands.entries()) {
      const app = path.join(home, `limited${index}`);
      run('git', 'init', app);
      if (own !== '') run('git', '-C', app, 'config', 'core.sshCommand', own);
      for (const name of ['deis', 'deis-api'])
        assert.deepEqual(await repositories.setRemote(app, name, 'ssh://one/a.git', signal), {
          lacksTimeLimits: own === windows,
        });
      assert.equal(String(run('git', '-C', app, 'config', 'core.sshCommand')).trim(), wanted);
    }
  });

  it('An inherited ssh command is not copied into the repository', async () => {
    const app = path.join(home, 'app');
    run('git', 'init', app);
    writeFileSync(path.join(home, '.gitconfig'), '[core]\nsshCommand = ssh -i work\n');
    const set = await createRepositories(() => Promise.resolve('git')).setRemote(
      app,
      'deis',
      'ssh://one/a.git',
      signal,
    );
    assert.doesNotMatch(readFileSync(path.join(app, '.git', 'config'), 'utf8'), /sshCommand/);
    assert.deepEqual(set, { lacksTimeLimits: true });
  });

  it('A remote is set in the top of a repository, and takes the place of a push address', async () => {
    const repositories = createRepositories(() => Promise.resolve('git'));
    const app = path.join(home, 'app');
    const below = path.join(home, 'app', 'web');
    await assert.rejects(repositories.read(app, signal), /is not a folder/);
    mkdirSync(below, { recursive: true });
    await assert.rejects(repositories.read(app, signal), /Run git init/);
    run('git', 'init', '-b', 'trunk', app);
    await assert.rejects(repositories.read(below, signal), /only a part of a repository/);

    await repositories.setRemote(app, 'deis', 'ssh://one/a.git', signal);
    run('git', '-C', app, 'remote', 'set-url', '--push', 'deis', 'ssh://two/a.git');
    const remotes = new Map([['deis', ['ssh://one/a.git', 'ssh://two/a.git']]]);
    assert.deepEqual(await repositories.read(app, signal), { branch: 'trunk', remotes });
    await repositories.setRemote(app, 'deis', 'ssh://three/a.git', signal);
    assert.equal(run('git', '-C', app, 'remote', 'get-url', '--push', '--all', 'deis'), 'ssh://three/a.git');
  });
});
