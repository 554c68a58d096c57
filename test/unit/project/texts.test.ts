import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';

interface Texts {
  readonly writeTexts: (root: string, folder: string, picturesUrl?: string) => void;
}

describe("the texts of the extension's page in VS Code", () => {
  let folder: string;
  const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8');
  before(async () => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'deis-texts-'));
    const { writeTexts } = (await import(pathToFileURL(path.resolve('scripts/build/texts.mjs')).href)) as Texts;
    writeTexts(path.resolve('.'), folder);
    writeTexts(path.resolve('.'), path.join(folder, 'marketplace'), 'https://example.com/v1/');
  });
  after(() => rmSync(folder, { recursive: true }));

  it('The packaged texts have no relative link or picture, which VS Code would ignore', () => {
    const targets = [...`${read('README.md')}${read('CHANGELOG.md')}`.matchAll(/\]\(([^)\s]+)\)/g)].map(([, to]) => to);
    assert.deepEqual(
      targets.filter((target) => !/^(https:|#page-)/.test(target ?? '')),
      [],
    );
  });

  it('The packaged texts contain the pictures of the README and the pages that it links', () => {
    const text = read('README.md');
    assert.match(text, /^!\[[^\]]+\]\[(media\/.+\.png)\]$[^]*^\[\1\]: data:image\/png;base64,/m);
    assert.match(text, /\[Lost nodes\]\(#page-nodes\)/);
    assert.match(text, /^# <a id="page-nodes"><\/a>/m);
  });

  it('For the Marketplace, every picture has an HTTPS address and a file in the repository', () => {
    const text = read('marketplace/README.md');
    const files = [...text.matchAll(/!\[[^\]]+\]\(https:\/\/example\.com\/v1\/([^)]+)\)/g)].map(
      ([, file = '']) => file,
    );
    assert.equal(files.length, text.match(/!\[/g)?.length);
    assert.deepEqual(
      files.filter((file) => !existsSync(file)),
      [],
    );
  });

  it('The README links every page of the manual, because only linked pages are packaged', () => {
    const text = read('README.md');
    const missing = readdirSync('docs').filter(
      (name) => name.endsWith('.md') && !text.includes(`# <a id="page-${path.basename(name, '.md')}">`),
    );
    assert.deepEqual(missing, []);
  });
});

// Packaging checks the headings that links name, but silently turns a link to a missing page into plain text.
it('Every link in the manual leads to a page that exists', () => {
  const docs = readdirSync('docs', { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.md'));
  const pages = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', ...docs.map((name) => `docs/${name}`)];
  const broken = pages.flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/\]\(([\w./-]+\.md)[#)]/g)]
      .filter(([, target = '']) => !existsSync(path.join(path.dirname(page), target)))
      .map(([, target]) => `${target} in ${page}`),
  );
  assert.deepEqual(broken, []);
});
