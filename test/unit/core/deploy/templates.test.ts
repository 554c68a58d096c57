/** stored.test.ts compares whole Dockerfiles. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { readFolder } from '../../../../src/planner/facts/folder';
import { draftsOf } from '../../../../src/planner/templates/drafts';
import { chooseVersion, reaches } from '../../../../src/core/deploy/project/facts/versions';
import type { NewFiles } from '../../../../src/core/deploy/drafts/writeDraft';

type Files = Readonly<Record<string, string | object>>;

describe('A Dockerfile for a folder without one', () => {
  const home = mkdtempSync(path.join(os.tmpdir(), 'deis-templates-'));
  after(() => rmSync(home, { recursive: true }));

  function folderOf(files: Files): string {
    const folder = mkdtempSync(path.join(home, 'app-'));
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
    }
    return folder;
  }
  const draft = async (files: Files): Promise<NewFiles[]> => draftsOf(await readFolder(folderReader, folderOf(files)));

  const scripts = (all: object, rest = {}): Files => ({ 'package.json': { scripts: all, ...rest } });
  const START = scripts({ start: 'node server.js' });
  const FLASK = 'from flask import Flask\napp = Flask(__name__)\n';
  const built = (tool: string, start?: string): Files =>
    scripts({ build: `${tool} build`, start }, { devDependencies: { [tool]: '1' } });
  const DJANGO = {
    'requirements.txt': 'django',
    'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
    'shop/settings.py': 'A = os.environ["KEY"]\nB = os.getenv("USE_S3")\nC = env.db()\nSTATIC_ROOT = "a"\n"whitenoise"',
  };

  it('comes with a note on what it does not do for the project', async () => {
    const notesOf = async (files: Files) => (await draft(files))[0]?.notes.join(' ') ?? '';
    assert.match(await notesOf({ ...START, '.nvmrc': '8' }), /No version of Node .* uses 24/);
    assert.match(await notesOf({ 'app.py': FLASK, 'runtime.txt': 'python-2.7.18' }), /No version of Python/);
    assert.doesNotMatch(await notesOf({ ...START, '.nvmrc': 'lts/*' }), /No version/);
    assert.match(await notesOf({ 'index.html': '', '.htaccess': '' }), /nginx does not read `\.htaccess`/);
    assert.match(await notesOf({ ...built('vite'), 'public/_redirects': '' }), /nginx does not read `_redirects`/);
  });

  it('the source of a page is not offered as static files', async () => {
    for (const files of [built('vite'), START]) assert.equal((await draft({ ...files, 'index.html': '' })).length, 1);
  });

  it('a Procfile does not hide the note on ALLOWED_HOSTS', async () => {
    const [files] = await draft({ ...DJANGO, Procfile: 'web: gunicorn shop.wsgi' });
    assert.match(files?.notes.join() ?? '', /ALLOWED_HOSTS/);
  });

  it('none is offered for a folder that has no app', async () => {
    for (const files of [
      {},
      { 'package.json': '{' },
      { 'go.mod': 'module a', 'a.go': 'package a' },
      { 'requirements.txt': '' },
    ])
      assert.deepEqual(await draft(files), []);
  });

  it('its .dockerignore keeps .env files, .git and node_modules out, at every depth', async () => {
    const [{ dockerignore = '' } = {}] = await draft(START);
    const names = [
      '.env',
      '.env.local',
      'a/.env',
      'prod.env',
      'a/.git/config',
      'node_modules/a',
      'a/node_modules/b',
      'a.js',
    ];
    assert.deepEqual(await folderReader.selectSent(folderOf({ '.dockerignore': dockerignore }), names), ['a.js']);
  });

  it("the folder's own .dockerignore stays, and what it lets in is named", async () => {
    const secrets = { '.env.local': '', '.env.example': '', 'api/.env': '', 'node_modules/a': '' };
    const [files] = await draft({ ...START, ...secrets, '.dockerignore': '.env\nnode_modules\n' });
    assert.deepEqual([files?.dockerignore, files?.letIn], [undefined, ['.env.local', 'api/.env']]);
  });

  it('what git ignores is named only if a deploy would send it', async () => {
    const own = { '.env.local': '', 'api/.env': '', 'key.pem': '', '.dockerignore': 'tmp' };
    const letIn = async (app: typeof START) => (await draft({ ...app, ...own, '.gitignore': '.env\n*.pem' }))[0]?.letIn;
    assert.deepEqual(await letIn(START), ['.env.local', 'key.pem']);
    assert.deepEqual(await letIn({ 'index.html': '' }), ['.env.local']);
  });

  it("a package's range reaches a release if it allows that one or a later one", () => {
    for (const range of [
      '',
      '*',
      '>=1',
      '==2.1',
      '==2.1.0',
      '==2.*',
      '~=2.0',
      '^2.0.1',
      '<3',
      '<=2.1',
      '1 || 3',
      'latest',
    ])
      assert.ok(reaches(range, '2.1'), range);
    for (const range of ['==2.0.9', '2.0.9', '==2', '==1.*', '~=2.0.1', '~2.0.1', '^1.9', '>=1,<2.1', '1.x'])
      assert.ok(!reaches(range, '2.1'), range);
  });

  it('the version is the first that a range allows', () => {
    const ranges = {
      '': '24',
      '*': '24',
      '>=18': '24',
      '^20.11.0': '20',
      '18.x || 22.x': '22',
      '18 - 20': '20',
      '>24': '26',
      '4': undefined,
    };
    for (const [range, version] of Object.entries(ranges))
      assert.equal(chooseVersion(['24', '22', '26', '20', '18'], range), version, range);
    assert.equal(chooseVersion(['3.13', '3.12'], '>=3.9,<3.13'), '3.12');
    assert.equal(chooseVersion(['3.13', '3.12'], '>=3.9,<4'), '3.13');
  });
});
