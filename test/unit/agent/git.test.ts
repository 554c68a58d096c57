import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import type { Agent } from '../../../src/agent/apps/agent';
import type { State } from '../../../src/agent/cluster/state';
import { choosePort } from '../../../src/agent/git/choosePort';
import { packCommit } from '../../../src/agent/git/packCommit';
import { handlePush } from '../../../src/agent/git/pushes';
import { appOfCommand } from '../../../src/agent/git/session';
import type { Stream } from '../../../src/agent/stream';
import { describeRelease } from '../../../src/agent/git/releasePush';
import { checkOut } from '../../../src/agent/git/checkOut';

describe('The command of a git key', () => {
  it('names the app in each spelling of the remote', () => {
    for (const repository of ['/shop.git', 'shop.git', '/shop', '/shop.git/'])
      assert.equal(appOfCommand(`git-receive-pack '${repository}'`), 'shop');
  });

  it('is refused unless it is a push to an app', () => {
    for (const command of ['', 'id', "git-upload-pack '/shop.git'", "git-receive-pack '/shop.git'; id"])
      assert.throws(() => appOfCommand(command), /can only push/);
    for (const repository of ['/../shop.git', '/--help', '/', '/Shop.git'])
      assert.throws(() => appOfCommand(`git-receive-pack '${repository}'`), /must end with \/APP\.git/);
    assert.throws(() => appOfCommand('git-lfs-authenticate /shop.git upload'), /--no-verify/);
  });
});

describe('A pushed commit', { skip: process.platform === 'win32' && 'needs a POSIX system' }, () => {
  const root = mkdtempSync(path.join(os.tmpdir(), 'deis-commit-'));
  after(() => rmSync(root, { recursive: true }));
  const Dockerfile = 'FROM busybox\nARG P=8080\nEXPOSE $P\n';
  const POINTER = `version https://git-lfs.github.com/spec/v1\noid sha256:${'a'.repeat(64)}\nsize 12345\n`;
  const SUBMODULE = ['update-index', '--add', '--cacheinfo', `160000,${'a'.repeat(40)},theme`];

  /** A text that begins with `->` makes a link. */
  async function pack(files: Record<string, string>, { more = ['status'], freeBytes = 2 ** 32 } = {}) {
    const folder = mkdtempSync(path.join(root, 'app-'));
    const env = { PATH: process.env['PATH'], HOME: root };
    const git = (...words: string[]) =>
      execFileSync('git', ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', ...words], { cwd: folder, env });
    for (const [name, text] of Object.entries(files)) {
      const file = path.join(folder, name);
      mkdirSync(path.dirname(file), { recursive: true });
      if (text.startsWith('->')) symlinkSync(text.slice(2), file);
      else writeFileSync(file, text);
    }
    for (const words of [['init', '-q', '-b', 'main'], ['add', '-A'], more, ['commit', '-qm', '1']]) git(...words);
    git('clone', '-q', '--bare', '.', `${folder}.git`);
    const warnings: string[] = [];
    const warn = (text: string): number => warnings.push(text);
    const pushed = { repository: `${folder}.git`, commit: 'HEAD', files: `${folder}.git/files`, followsPush: false };
    const submodules = await checkOut(pushed.repository, pushed.commit, pushed.files, freeBytes);
    const prepared = await packCommit({ ...pushed, submodules }, undefined, warn);
    const port = choosePort('shop', prepared, {}, warn);
    return { names: prepared.packed.names, port, publicValues: prepared.publicValues, warnings };
  }

  it('is packed as its folder would be, whatever .gitattributes leaves out of archives', async () => {
    const { names, port, warnings } = await pack({
      dockerfile: Dockerfile,
      '.gitattributes': 'src export-ignore\n',
      '.dockerignore': 'Procfile\n.git*\n',
      Procfile: 'web: true',
      'src/ä b.js': '',
    });
    assert.deepEqual([names, port], [['Dockerfile', '.dockerignore', 'src', 'src/ä b.js'], 8080]);
    assert.match(warnings.join(), /Procfile is not sent/);
  });

  it('is refused if a push leaves out files that the build would get', async () => {
    await assert.rejects(pack({ Dockerfile, 'logo.png': POINTER }), /logo\.png, which is in Git LFS/);
    await assert.rejects(pack({ Dockerfile }, { more: SUBMODULE }), /the submodule theme/);
    const ignored = await pack(
      { Dockerfile, 'logo.png': POINTER, '.dockerignore': 'theme\n*.png' },
      { more: SUBMODULE },
    );
    assert.deepEqual(ignored.names, ['Dockerfile', '.dockerignore']);
  });

  it('may link its Dockerfile within the commit only', async () => {
    writeFileSync(path.join(root, 'outside'), Dockerfile);
    assert.equal((await pack({ Dockerfile: '->ops/image', 'ops/image': Dockerfile })).port, 8080);
    for (const name of ['Dockerfile', '.dockerignore'])
      await assert.rejects(pack({ Dockerfile, [name]: `->${root}/outside` }), /leads out of the folder/);
  });

  it('gives no values of an ignored .env file that is a link out of the commit', async () => {
    writeFileSync(path.join(root, 'values'), 'VITE_A=1');
    const files = {
      Dockerfile,
      '.dockerignore': '.env*',
      '.env': `->${root}/values`,
      '.env.local': '->b',
      b: 'VITE_B=1',
    };
    assert.deepEqual((await pack(files)).publicValues, { VITE_B: '1' });
  });

  it('is refused without a Dockerfile, and without room', async () => {
    await assert.rejects(pack({ 'web/Dockerfile': Dockerfile }), /no Dockerfile in its root folder/);
    await assert.rejects(pack({ Dockerfile }, { freeBytes: 2 ** 20 }), { code: 'diskFull' });
  });

  it('is warned of if its Dockerfile leaves the choice of the port to the cluster', async () => {
    const warningsOf = async (lines: string) => (await pack({ Dockerfile: `FROM a\n${lines}` })).warnings.join();
    assert.match(await warningsOf('EXPOSE 8080\nEXPOSE 9090'), /exposes 8080, 9090, but .* ENV PORT/);
    assert.equal(await warningsOf('EXPOSE 8080 9090\nENV PORT=8080'), '');
    assert.equal(await warningsOf('EXPOSE 8080 53/udp'), '');
  });
});

it('A push to a node that reaches too few others is refused at once', async () => {
  const view = { hasQuorum: false, known: { members: Array<unknown>(5) } };
  const agent = { view, peers: { hasAskedAll: true, living: ['a', 'b'] } } as unknown as Agent;
  await assert.rejects(
    handlePush(agent, {} as Stream, { operation: 'begin', app: 'shop', fingerprint: '' }),
    /reaches 2 of 5 nodes/,
  );
});

describe('The end of a push', () => {
  const stateWith = (scale: Record<string, number>): State => ({
    cluster: { kind: 'cluster', secret: '', domain: 'example.com' },
    apps: [{ kind: 'app', name: 'shop', releases: [], configNames: [], scale, restarts: {} }],
    domains: ['shop', 'blog'].map((app) => ({ kind: 'domain', app, domain: `${app}.test` })),
  });

  it("has the app's addresses, or says why it does not answer", () => {
    const addresses = ['http://shop.test', 'http://shop.example.com'];
    assert.deepEqual(describeRelease(stateWith({ web: 3 }), 'shop', 2, 404), ['Released v2 of shop.', ...addresses]);
    assert.match(describeRelease(stateWith({ web: 3 }), 'shop', 2, 500).join(), /but it answers with error 500/);
    assert.match(describeRelease(stateWith({ web: 3 }), 'shop', 2).join(), /but it does not answer/);
    assert.match(describeRelease(stateWith({ web: 0 }), 'shop', 2).join(), /scaled to 0/);
    assert.match(describeRelease(stateWith({ worker: 1 }), 'shop', 2).join(), /no address\.$/);
  });

  it('has the HTTPS link of an app that prefers it on this computer', () => {
    const { apps, ...rest } = stateWith({ web: 3 });
    const linkWith = (settings: object) => {
      const state = { ...rest, git: { appPort: 20_000 }, apps: apps.map((app) => ({ ...app, settings })) };
      return describeRelease(state as State, 'shop', 2, 200).at(-1);
    };
    assert.equal(linkWith({}), 'http://shop.example.com:20000');
    assert.equal(linkWith({ prefersHttps: true }), 'https://shop.example.com:20000');
  });
});
