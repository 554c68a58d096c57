import assert from 'node:assert/strict';
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { buffer, text } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { ClusterError } from '../../../src/core/model/errors';

interface Unpacked {
  readonly type: string;
  readonly mode: number;
  readonly text: string;
  readonly target: string;
}

describe('the archive of a folder', () => {
  const { signal } = new AbortController();
  let folder: string;
  const write = (name: string, content: string, mode = 0o644): void => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), content, { mode });
  };

  async function unpack(dockerfile?: string): Promise<Map<string, Unpacked>> {
    const found = new Map<string, Unpacked>();
    const packed = await folderReader.withDockerfile(dockerfile).pack(folder, signal);
    const reader = extract();
    reader.end(await buffer(packed.open()));
    for await (const entry of reader) {
      const { name, type, mode, linkname } = entry.header;
      found.set(name, { type: type ?? '', mode: mode ?? 0, target: linkname ?? '', text: await text(entry) });
    }
    return found;
  }

  const refusal = async (): Promise<string> => {
    const error: unknown = await folderReader.pack(folder, signal).then(
      () => undefined,
      (reason: unknown) => reason,
    );
    assert.ok(ClusterError.is(error, 'invalidInput'));
    return error.message;
  };

  async function expectDockerfile(content: string, realName: string, others: readonly string[]): Promise<void> {
    const found = await unpack();
    assert.deepEqual([...found.keys()], ['Dockerfile', ...others]);
    assert.deepEqual([found.get('Dockerfile')?.type, found.get('Dockerfile')?.text], ['file', content]);
    assert.equal(await folderReader.readText(folder, 'Dockerfile'), content);
    assert.equal(await folderReader.locate(folder, 'Dockerfile'), path.join(folder, realName));
  }

  beforeEach(() => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'deis-folder-'));
    write('Dockerfile', 'FROM busybox\r\n');
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('The archive of a folder begins with the Dockerfile and keeps content, modes, links and long names of the files', async () => {
    write('.env', 'A=1');
    write('bin/start', '#!/bin/sh\n', 0o755);
    symlinkSync('start', path.join(folder, 'bin/run'));
    const long = `${'very-long-name/'.repeat(12)}ä.txt`;
    write(long, 'x'.repeat(200_000));
    write('empty', '');

    const found = await unpack();

    assert.equal([...found.keys()][0], 'Dockerfile');
    assert.equal(found.get('Dockerfile')?.text, 'FROM busybox\r\n');
    assert.equal(found.get('bin/start')?.mode, 0o755);
    assert.equal(found.get('bin/run')?.target, 'start');
    assert.equal(found.get(long)?.text.length, 200_000);
    assert.ok(found.has('.env') && found.has('empty'));
  });

  it('The archive of a folder omits .git and what .dockerignore names, as docker does, but never the Dockerfile', async () => {
    write('.dockerignore', '*\n!src\nsrc/*.log\n');
    write('.git/config', '');
    write('secret', '');
    write('src/app.js', '');
    write('src/debug.log', '');
    assert.deepEqual([...(await unpack()).keys()].sort(), ['.dockerignore', 'Dockerfile', 'src', 'src/app.js']);
  });

  it('Dockerfile.dockerignore comes before .dockerignore', async () => {
    write('.dockerignore', 'a\n');
    write('Dockerfile.dockerignore', 'b\n');
    write('a', '');
    write('b', '');
    const found = await unpack();
    assert.deepEqual([found.has('a'), found.has('b')], [true, false]);
  });

  it('Dockerfile.prod and its own list take the place of the usual ones', async () => {
    for (const name of ['Dockerfile', 'Dockerfile.prod']) {
      write(name, `FROM ${name}`);
      write(`${name}.dockerignore`, `not-for-${name}`);
      write(`not-for-${name}`, '');
    }
    assert.deepEqual(
      [...(await unpack('Dockerfile.prod'))].map(([name, { text }]) => `${name}: ${text}`),
      ['Dockerfile: FROM Dockerfile.prod', 'Dockerfile.dockerignore: not-for-Dockerfile.prod', 'not-for-Dockerfile: '],
    );
  });

  it('A Dockerfile and a .dockerignore in UTF-16, as PowerShell writes them, are read', async () => {
    writeFileSync(path.join(folder, 'Dockerfile'), '\uFEFFFROM busybox\r\n', 'utf16le');
    writeFileSync(path.join(folder, '.dockerignore'), Buffer.from('\uFEFF.env\r\n', 'utf16le').swap16());
    write('.env', 'A=1');
    await expectDockerfile('FROM busybox\r\n', 'Dockerfile', ['.dockerignore']);
  });

  it('A file named dockerfile is the Dockerfile, also if .dockerignore names it', async () => {
    rmSync(path.join(folder, 'Dockerfile'));
    write('dockerfile', 'FROM lower\n');
    await expectDockerfile('FROM lower\n', 'dockerfile', []);
    write('.dockerignore', '*ockerfile\n');
    await expectDockerfile('FROM lower\n', 'dockerfile', ['.dockerignore']);
  });

  it('A folder named dockerfile is no Dockerfile', async () => {
    rmSync(path.join(folder, 'Dockerfile'));
    write('dockerfile/web', 'FROM busybox\n');
    assert.equal(await folderReader.readText(folder, 'Dockerfile'), undefined);
  });

  it('A Dockerfile that is a link is sent as a file, also if .dockerignore names it and its target', async () => {
    rmSync(path.join(folder, 'Dockerfile'));
    write('docker/web', 'FROM linked\n');
    symlinkSync('docker/web', path.join(folder, 'Dockerfile'));
    await expectDockerfile('FROM linked\n', 'docker/web', ['docker', 'docker/web']);
    write('.dockerignore', 'Dockerfile\ndocker\n');
    await expectDockerfile('FROM linked\n', 'docker/web', ['.dockerignore']);
  });

  it('A Dockerfile may be a link to one that several folders share', async () => {
    const app = path.join(folder, 'app');
    mkdirSync(app);
    symlinkSync('../Dockerfile', path.join(app, 'dockerfile'));
    assert.equal((await folderReader.pack(app, signal)).files, 1);
    assert.equal(await folderReader.locate(app, 'Dockerfile'), realpathSync(path.join(folder, 'Dockerfile')));
  });

  for (const name of [
    '.dockerignore',
    'Dockerfile.dockerignore',
    'Dockerfile',
    'Procfile',
    'package.json',
    '.env',
    '.gitignore',
  ]) {
    it(`${name} is not read through a link that leaves the folder`, async () => {
      const app = path.join(folder, 'app');
      for (const file of ['key', `other/${name}`, 'app/.git/config']) write(file, 'secret');
      symlinkSync('..', path.join(app, 'up'));
      for (const target of ['../key', 'up/key', `../other/${name}`, '../Dockerfile', '.git/config']) {
        symlinkSync(target, path.join(app, name));
        await assert.rejects(folderReader.readText(app, name), /leads (out of the folder|into \.git)/, target);
        if (/docker/i.test(name))
          await assert.rejects(folderReader.pack(app, signal), { message: new RegExp(`^The link ${name} `) });
        rmSync(path.join(app, name));
      }
      await assert.rejects(folderReader.readText(app, `up/other/${name}`), /leads out of the folder/);
      await assert.rejects(folderReader.list(app, 'up'), /leads out of the folder/);
    });
  }

  it('The apps of a repository may share a Dockerfile and a .dockerignore, and no other file', async () => {
    for (const file of ['.git/config', '.dockerignore', '.env', 'apps/web/index.js']) write(file, '');
    const app = path.join(folder, 'apps/web');
    for (const name of ['Dockerfile', '.dockerignore']) symlinkSync(`../../${name}`, path.join(app, name));
    assert.equal((await folderReader.pack(app, signal)).files, 3);
    symlinkSync('../../.env', path.join(app, 'Dockerfile.dockerignore'));
    await assert.rejects(folderReader.pack(app, signal), /Dockerfile\.dockerignore leads out of the folder/);
  });

  it('Files and folders in OneDrive, which Windows lists as links, are sent as what they are', async (t) => {
    write('src/app.js', 'code');
    write('src/.gitignore', 'app.js');
    const { readdir } = fs;
    const asLink = { isFile: () => false, isDirectory: () => false, isSymbolicLink: () => true };
    t.mock.method(fs, 'readdir', async (name: string, options?: object) =>
      (await readdir(name)).map((each) => (options === undefined ? each : { name: each, ...asLink })),
    );
    syncBuiltinESMExports();
    try {
      assert.equal((await unpack()).get('src/app.js')?.text, 'code');
      assert.deepEqual((await folderReader.translateGitignore(folder)).names, ['src/app.js']);
    } finally {
      t.mock.restoreAll();
      syncBuiltinESMExports();
    }
  });

  it('Files are counted, not folders, and the folder with the most files is named', async () => {
    const fill = (name: string, folders: number): void => {
      for (let index = 0; index < folders; index++) {
        mkdirSync(path.join(folder, name, String(index)), { recursive: true });
        for (let file = 0; file < 9; file++)
          linkSync(path.join(folder, 'Dockerfile'), path.join(folder, name, `${index}/${file}`));
      }
    };
    write('big/video', 'x'.repeat(1_000_000));
    write('web/index.js', '');
    fill('assets', 1200);
    fill('src', 800);
    assert.equal((await folderReader.pack(folder, signal)).files, 18_003);
    // The limit is passed when only a few of these have been counted.
    fill('web/node_modules', 1300);
    assert.match(await refusal(), /more than 20000 files.* \.dockerignore, such as web\/node_modules \(11700 files\)/);
  });

  it('A link that leaves the folder is refused by name, unless .dockerignore names it', async () => {
    symlinkSync('/etc/passwd', path.join(folder, 'outside'));
    assert.match(await refusal(), /outside leads out of the folder, to \/etc\/passwd/);
    write('.dockerignore', 'outside\n');
    assert.equal((await unpack()).has('outside'), false);
  });

  it('A link with the whole path of a file inside the folder, as npm makes on Windows, is sent as a relative link', async () => {
    write('packages/a/index.js', '');
    mkdirSync(path.join(folder, 'node_modules/@team'), { recursive: true });
    symlinkSync(path.join(folder, 'packages/a'), path.join(folder, 'node_modules/@team/a'));
    symlinkSync(folder, path.join(folder, 'self'));

    const found = await unpack();

    assert.deepEqual([found.get('node_modules/@team/a')?.target, found.get('self')?.target], ['../../packages/a', '.']);
  });

  it('A folder that is too large is refused with the name of its largest part', async () => {
    write('videos/one.mp4', '');
    truncateSync(path.join(folder, 'videos/one.mp4'), 300 * 1024 * 1024);
    assert.match(await refusal(), /more than 256 MB.*videos \(300 MB\)/);
  });

  it('A file that shrinks while it is sent ends the archive with an error', async () => {
    write('data', 'x'.repeat(1000));
    const packed = await folderReader.pack(folder, signal);
    const stream = packed.open();
    rmSync(path.join(folder, 'data'));
    await assert.rejects(buffer(stream), /data changed or became unreadable/);
  });

  it(
    'A file without permission to read is named',
    { skip: process.getuid?.() === 0 && 'root may read every file' },
    async () => {
      write('private', 'x');
      chmodSync(path.join(folder, 'private'), 0);
      await assert.rejects(unpack(), /private/);
    },
  );
});
