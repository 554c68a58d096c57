import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import { folderReader } from '../../../../src/adapters/folder/folderReader';
import { readFolder } from '../../../../src/planner/facts/folder';
import { draftsOf } from '../../../../src/planner/templates/drafts';

type Files = Readonly<Record<string, string>>;

const NAMES = ['db.sqlite3', 'backup.sql', 'key.pem', 'a.js', 'keep', '#a', '!a', 'a b', '[id].js', 'bin/logs'];
const TREE = ['', 'src/', 'src/logs/', 'logs/', '[id]/'].flatMap((folder) => NAMES.map((name) => folder + name));

describe('A written .dockerignore', () => {
  const home = mkdtempSync(path.join(os.tmpdir(), 'deis-gitignore-'));
  after(() => rmSync(home, { recursive: true }));

  /** Makes a repository, and gives its folder `app` with the new list. */
  async function appOf(files: Files): Promise<string> {
    const top = mkdtempSync(path.join(home, 'repository-'));
    execFileSync('git', ['init', '-q', top]);
    const folder = path.join(top, 'app');
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), text);
    }
    const [draft] = draftsOf(await readFolder(folderReader, folder));
    writeFileSync(path.join(folder, '.dockerignore'), draft?.dockerignore ?? assert.fail('There is no draft.'));
    return folder;
  }

  const CASES: Readonly<Record<string, Files>> = {
    'names at every depth': { '.gitignore': '\uFEFFdb.sqlite3\r\n*.sql  \r\n# keep\r\n*.pem' },
    'anchored names': { '.gitignore': '/keep\nlogs/a.js\nsrc/**/*.pem\n./a.js\n' },
    'folders only': { '.gitignore': 'logs/\n' },
    'an exception in an ignored folder': { '.gitignore': 'logs\n!keep\n!logs/a.js\n' },
    'an exception among ignored files': { '.gitignore': 'logs/*\n!logs/keep\n*.sql\n!src/*.sql\n' },
    'a folder that is brought back': { '.gitignore': '*.pem\n/*\n!/src/\n' },
    'a list of what is wanted': { '.gitignore': '*\n!*/\n!*.js\n' },
    'special characters': { '.gitignore': '\\#a\n\\!a\na\\ b\n\\[id\\].js\n[!k]*.sq?\n[\n keep\n' },
    'nested files': { '.gitignore': '*.sql', 'src/.gitignore': '!backup.sql\n/keep\n*.pem', '[id]/.gitignore': '*' },
    'a file above the folder': { '../.gitignore': '*.pem\n/keep\napp/logs\n*/src/a.js\n' },
  };
  for (const [name, lists] of Object.entries(CASES)) {
    it(`sends what git would add: ${name}`, async () => {
      const cwd = await appOf({ ...Object.fromEntries(TREE.map((file) => [file, ''])), 'index.html': '', ...lists });
      const listed = execFileSync('git', ['ls-files', '-zo', '--exclude-per-directory=.gitignore'], { cwd });
      const added = TREE.filter((file) => listed.toString().split('\0').includes(file));
      assert.ok(added.length > 0 && added.length < TREE.length);
      assert.deepEqual(await folderReader.selectSent(cwd, TREE), added);
    });
  }

  it('also applies to files that are added later, and no exception lets .env in', async () => {
    const lists = { '../.gitignore': '*.sql', '.gitignore': '*.pem\n/*\n!src\n!.env' };
    const folder = await appOf({ 'index.html': '', 'src/a.js': '', ...lists });
    const later = ['src/b.js', 'src/a/key.pem', 'src/a.sql', '.env'];
    assert.deepEqual(await folderReader.selectSent(folder, later), ['src/b.js']);
  });

  it('sends the folder that is served, but not the keys in it', async () => {
    for (const line of ['dist/', '/dist/*', '*.html']) {
      const folder = await appOf({ 'dist/index.html': '', '.gitignore': `${line}\nlib/\n*.js\n*.pem\n` });
      const sent = ['dist/index.html', 'dist/lib/a.js'];
      assert.deepEqual(await folderReader.selectSent(folder, [...sent, 'dist/key.pem', 'dist/.env', 'a.js']), sent);
    }
  });

  it('sends a lock file that the Dockerfile copies', async () => {
    const files = { 'package.json': '{}', 'server.js': 'a.listen()', 'package-lock.json': '', '.npmrc': '' };
    const folder = await appOf({ ...files, '.gitignore': 'package-lock.json\n.npmrc' });
    assert.deepEqual(await folderReader.selectSent(folder, ['package-lock.json', '.npmrc']), ['package-lock.json']);
  });
});
