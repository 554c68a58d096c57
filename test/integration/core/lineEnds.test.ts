import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => path.join(folder, name))
    .filter((file) => statSync(file).isFile());

const withCr = (folder: string): string[] => filesIn(folder).filter((file) => readFileSync(file).includes('\r'));

describe('the sources on Windows', () => {
  let root: string;
  const copy = (...names: string[]): void => {
    for (const name of names) cpSync(name, path.join(root, name), { recursive: true });
  };
  const run = (program: string, ...args: string[]): void =>
    void execFileSync(program, args, { cwd: root, stdio: 'pipe' });

  beforeEach(() => {
    root = mkdtempSync(path.join(os.tmpdir(), 'deis-line-ends-'));
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  it('A clone with core.autocrlf=true has no CR in the scripts of the nodes and in the sample app', () => {
    copy('.gitattributes', 'src/platforms/deis/bases', 'media/sample');
    run('git', 'init');
    run('git', 'add', '--all');
    run('git', '-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', 'commit', '--no-gpg-sign', '-m', 'all');

    run('git', 'clone', '-c', 'core.autocrlf=true', '.', 'clone');

    assert.deepEqual([...withCr(path.join(root, 'clone/src')), ...withCr(path.join(root, 'clone/media'))], []);
  });

  it('Sources with CRLF are built to bundles and a sample app without CR', () => {
    const sources = ['src', 'practice/src', 'media/sample'];
    copy(...sources, 'scripts', 'package.json', 'tsconfig.json');
    symlinkSync(path.resolve('node_modules'), path.join(root, 'node_modules'), 'junction');
    for (const file of sources.flatMap((folder) => filesIn(path.join(root, folder)))) {
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll('\n', '\r\n'));
    }

    const build =
      "await (await import('./scripts/build/build.mjs')).buildExtension({ minify: false, sourcemap: false })";
    run(process.execPath, '--input-type=module', '--eval', build);

    assert.deepEqual([...withCr(path.join(root, 'dist')), ...withCr(path.join(root, 'media'))], []);
    // In a bundle, a CR is written as \r.
    const bundles = filesIn(path.join(root, 'dist')).map((file) => readFileSync(file, 'utf8'));
    assert.deepEqual([...new Set(bundles.join('').match(/(?<=#!\/bin\/\w+)\\[rn]/g))], ['\\n']);
  });
});
