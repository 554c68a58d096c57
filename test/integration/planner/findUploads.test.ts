import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { it, type TestContext } from 'node:test';
import { folderReader } from '../../../src/adapters/folder/folderReader';
import { packFolder } from '../../../src/core/deploy/pack/packFolder';
import { planIn } from './plans';

const DOCKERFILE = 'FROM node:20\nWORKDIR /srv\nWORKDIR app\n';
const { signal } = new AbortController();
const RAILS = { 'bin/rails': '', 'config/environments/production.rb': '  config.active_storage.service = :local\n' };

async function folderOf(t: TestContext, files: Record<string, string>): Promise<string> {
  const folder = await mkdtemp(path.join(os.tmpdir(), 'deis-uploads-'));
  t.after(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries({ Dockerfile: DOCKERFILE, ...files })) {
    await mkdir(path.dirname(path.join(folder, name)), { recursive: true });
    await writeFile(path.join(folder, name), text);
  }
  return folder;
}

const CASES: [title: string, files: Record<string, string>, found?: { sign: string; path?: string }][] = [
  ['multer', { 'package.json': '{"dependencies":{"multer":"2"}}' }, { sign: 'multer', path: '/srv/app/uploads' }],
  ["a dependency's multer", { 'node_modules/a/package.json': '{"dependencies":{"multer":"2"}}' }],
  [
    'MEDIA_ROOT',
    { 'manage.py': '', 'shop/settings/base.py': 'MEDIA_ROOT = BASE_DIR / "media"\r\n' },
    { sign: "Django's MEDIA_ROOT", path: '/srv/app/media' },
  ],
  ['MEDIA_ROOT in a comment', { 'manage.py': '', 'shop/settings.py': '# MEDIA_ROOT = "media"\n' }],
  ['Active Storage', { ...RAILS, Gemfile: 'gem "pg"\n' }, { sign: "Active Storage's disk", path: '/srv/app/storage' }],
  ['Active Storage beside SQLite', { ...RAILS, Gemfile: 'gem "sqlite3", ">= 2.1"\n' }],
  ['a VOLUME', { Dockerfile: 'FROM a\nVOLUME ["/data/"]\n' }, { sign: 'a VOLUME', path: '/data' }],
  ['a VOLUME with a variable', { Dockerfile: 'FROM a\nVOLUME $DATA\n' }, { sign: 'a VOLUME' }],
];

for (const [title, files, found] of CASES)
  it(`A deploy offers ${found === undefined ? 'no' : 'a'} shared folder for ${title}`, async (t) => {
    const { app, draft } = await planIn(await folderOf(t, files));
    const sign = /"uploads": .*(?:Because of|The app uses) (.+?)(?: in \S+$|, but)/m.exec(draft.text)?.[1];
    assert.deepEqual([sign, app.uploads], [found?.sign, found?.path]);
  });

it('A deploy and a git push notice uploads, and warn of SQLite unless it is only for development', async (t) => {
  const pack = async (manifest: object) => {
    const folder = await folderOf(t, { 'package.json': JSON.stringify(manifest) });
    const warnings: string[] = [];
    const { uploads } = await packFolder(folderReader, { folder, dockerfile: DOCKERFILE }, signal, (text) =>
      warnings.push(text),
    );
    return { uploads, warning: warnings.join() };
  };
  assert.match((await pack({ dependencies: { 'better-sqlite3': '11' } })).warning, /better-sqlite3.*Add Database/);
  assert.deepEqual(await pack({ dependencies: { multer: '2' }, devDependencies: { sqlite3: '5' } }), {
    uploads: 'multer',
    warning: '',
  });
});
