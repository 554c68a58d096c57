import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, beforeEach, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { createGitClient } from '../../../src/adapters/git/gitClient';
import { ClusterError } from '../../../src/core/model/errors';
import { SUITE_LIMIT } from '../../suiteLimit';
import { startGitServer, type GitServer } from './gitServer';

const AS_ANN = { ...process.env, GIT_CONFIG_NOSYSTEM: '1', GIT_CONFIG_GLOBAL: '/dev/null' };
const KEY = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  .privateKey.export({ type: 'sec1', format: 'pem' })
  .toString();

const gitClient = createGitClient(() => Promise.resolve('git'));

describe("deploying with the user's own git", SUITE_LIMIT, () => {
  const root = mkdtempSync(path.join(os.tmpdir(), 'deis git & ssh '));
  const server = path.join(root, 'server.git');
  const folder = path.join(root, 'my app');
  const signal = new AbortController().signal;
  let ssh: GitServer;

  const git = (cwd: string, ...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', ...args], {
      cwd,
      env: AS_ANN,
      encoding: 'utf8' as const,
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  const write = (name: string, text: string): void => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  };
  const commit = (): void => {
    git(folder, 'add', '--all');
    git(folder, 'commit', '-m', 'work');
  };
  const received = (): string[] => git(server, 'ls-tree', '-r', '--name-only', 'master').split('\n');

  async function push(
    from = folder,
    withChanges = false,
    hostKey = ssh.hostKey,
  ): Promise<{ code: number; text: string }> {
    let text = '';
    const request = { folder: from, withChanges, repository: 'app.git', host: '127.0.0.1', port: ssh.port };
    const code = await gitClient.push({ ...request, hostKeys: [hostKey], privateKey: KEY }, signal, (piece) => {
      text += piece;
    });
    return { code, text };
  }

  before(async () => {
    ssh = await startGitServer(server);
  });
  beforeEach(() => {
    rmSync(server, { recursive: true, force: true });
    rmSync(folder, { recursive: true, force: true });
    git(root, 'init', '--bare', '--initial-branch=master', server);
    write('app.js', 'first');
  });
  after(async () => {
    await ssh.close();
    rmSync(root, { recursive: true, force: true });
  });

  it('A folder that is too large for git push is refused with the name of its largest part', async () => {
    write('videos/one.mp4', '');
    truncateSync(path.join(folder, 'videos/one.mp4'), 300 * 1024 * 1024);
    await assert.rejects(push(), /more than 256 MB.* \.gitignore, such as videos \(300 MB\)/);
  });

  it('A folder without a repository is pushed with its hidden files and without what .gitignore names, and gets no .git', async () => {
    write('.gitignore', 'node_modules\n');
    write('node_modules/big.js', '');
    const { code, text } = await push();
    assert.equal(code, 0, text);
    assert.deepEqual(received(), ['.gitignore', 'app.js']);
    assert.deepEqual(readdirSync(folder).sort(), ['.gitignore', 'app.js', 'node_modules']);
    assert.deepEqual([...new Set(ssh.userKeys)], ['ecdsa-sha2-nistp256']);
  });

  it('Of a repository the last commit is pushed under its own id, or the files with all changes, and the repository stays as it was', async () => {
    git(root, 'init', folder);
    commit();
    write('app.js', 'second');
    write('new file.js', '');
    assert.deepEqual(await gitClient.read(folder, signal), { hasCommits: true, changes: ['app.js', 'new file.js'] });
    const before = git(folder, 'status', '--porcelain', '--branch');

    assert.equal((await push()).code, 0);
    assert.equal(git(server, 'rev-parse', 'master'), git(folder, 'rev-parse', 'HEAD'));
    assert.equal((await push(folder, true)).code, 0);
    assert.deepEqual(received(), ['app.js', 'new file.js']);
    assert.equal(git(server, 'show', 'master:app.js'), 'second');

    assert.equal(git(folder, 'status', '--porcelain', '--branch'), before);
    assert.equal(git(folder, 'count-objects').split(' ')[0], '3');
  });

  it('The same commit can be deployed again, though git says that the server has it', async () => {
    git(root, 'init', folder);
    commit();
    await push();
    const first = git(server, 'rev-parse', 'master');
    assert.equal((await push()).code, 0);
    assert.notEqual(git(server, 'rev-parse', 'master'), first);
    assert.equal(git(server, 'rev-parse', 'master^{tree}'), git(folder, 'rev-parse', 'HEAD^{tree}'));
  });

  it('Of a folder inside a repository only that folder is pushed', async () => {
    git(root, 'init', folder);
    write('services/web/index.js', 'web');
    commit();
    write('services/web/changed.js', '');
    assert.equal((await push(path.join(folder, 'services/web'))).code, 0);
    assert.deepEqual(received(), ['index.js']);
    assert.equal((await push(path.join(folder, 'services/web'), true)).code, 0);
    assert.deepEqual(received(), ['changed.js', 'index.js']);
  });

  for (const pattern of ['dist/', 'dist/*', 'other']) {
    it(`A folder that is not in the last commit is pushed as it is, with ${pattern} in .gitignore`, async () => {
      git(root, 'init', folder);
      write('.gitignore', pattern);
      commit();
      write('dist/web/index.js', '');
      for (const [name, withChanges, file] of [
        ['dist', false, 'web/index.js'],
        ['dist/web', true, 'index.js'],
      ] as const) {
        assert.equal((await push(path.join(folder, name), withChanges)).code, 0);
        assert.deepEqual(received(), [file]);
      }
    });
  }

  for (const [kind, option] of [
    ['shallow', '--depth=1'],
    ['partial', '--filter=blob:none'],
  ] as const) {
    it(`A ${kind} clone is pushed without the history that it lacks, with and without changes`, async () => {
      const origin = path.join(root, 'origin');
      git(root, 'init', folder);
      git(folder, 'config', 'uploadpack.allowFilter', 'true');
      commit();
      write('app.js', 'second');
      commit();
      renameSync(folder, origin);
      git(root, 'clone', option, pathToFileURL(origin).href, folder);
      rmSync(origin, { recursive: true });

      const committed = await push();
      assert.equal(committed.code, 0, committed.text);
      assert.equal(git(server, 'show', 'master:app.js'), 'second');
      write('app.js', 'third');
      const changed = await push(folder, true);
      assert.equal(changed.code, 0, changed.text);
      assert.equal(git(server, 'show', 'master:app.js'), 'third');
    });
  }

  it("Hooks, signing and an ssh command in the user's configuration do not stop a push", async () => {
    git(root, 'init', folder);
    commit();
    writeFileSync(path.join(folder, '.git/hooks/pre-push'), '#!/bin/sh\nexit 1\n');
    chmodSync(path.join(folder, '.git/hooks/pre-push'), 0o755);
    for (const [name, value] of [
      ['core.sshCommand', 'false'],
      ['commit.gpgSign', 'true'],
      ['push.gpgSign', 'true'],
      ['protocol.ssh.allow', 'never'],
      ['url.https://example.com/.insteadOf', 'ssh://'],
    ] as const) {
      git(folder, 'config', name, value);
    }
    const { code, text } = await push(folder, true);
    assert.equal(code, 0, text);
  });

  it('Nothing is sent to a server with another host key, and the key is removed from the disk', async () => {
    const other = await startGitServer(server);
    const { TMPDIR } = process.env;
    process.env['TMPDIR'] = root; // Other tests push at the same time.
    const { code, text } = await push(folder, false, other.hostKey).finally(() => {
      if (TMPDIR === undefined) delete process.env['TMPDIR'];
      else process.env['TMPDIR'] = TMPDIR;
    });
    await other.close();
    assert.notEqual(code, 0);
    assert.match(text, /host key verification failed/i);
    assert.equal(git(server, 'branch'), '');
    assert.deepEqual(
      readdirSync(root).filter((name) => name.startsWith('deis-push-')),
      [],
    );
  });

  it('Without git on the computer the error says what to install', async () => {
    const { PATH } = process.env;
    process.env['PATH'] = root;
    try {
      await assert.rejects(gitClient.read(folder, signal), (error) => {
        assert.ok(ClusterError.is(error, 'invalidInput'));
        assert.match(error.message, /Git was not found/);
        return true;
      });
    } finally {
      process.env['PATH'] = PATH;
    }
  });
});
