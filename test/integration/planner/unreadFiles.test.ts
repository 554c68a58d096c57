import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, it } from 'node:test';
import { compose, Dockerfile, draftPlanOf, FLASK, folderOf, planIn, planOf, type Files } from './plans';

const many = (count: number, name: (index: number) => string): Files =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [name(index), '']));
const LARGE = '# padding\n'.repeat(200_000);

describe('What the plan has not read', () => {
  const cases: Record<string, [Files, RegExp]> = {
    'too many folders': [many(310, (index) => `app/route${index}/page.ts`), /first 300 folders/],
    'too many sources': [many(510, (index) => `lib/part${index}.ts`), /first 500 files/],
    'a deep folder': [{ 'a/b/c/d/e/f/config.ts': '' }, /more than 5 folders deep/],
    'a large file': [{ 'requirements.txt': LARGE }, /requirements\.txt, which is too large/],
    'an invalid pyproject.toml': [{ 'pyproject.toml': '[project' }, /pyproject\.toml, which is not valid/],
    'an invalid Pipfile': [{ Pipfile: '[packages]\nflask = *' }, /Pipfile, which is not valid/],
  };
  for (const [name, [files, note]] of Object.entries(cases))
    it(`is listed as left out: ${name}`, async (t) => {
      assert.match((await planOf(t, files)).leftOut, note);
    });

  it('is not said to lack the framework', async (t) => {
    assert.equal((await draftPlanOf(t, { ...FLASK, Pipfile: '[packages]\nflask = *' })).refusals, '');
  });

  it('does not include a lock file of 2 MB', async (t) => {
    const { dockerfile } = await draftPlanOf(t, {
      'package.json': '{"scripts":{"start":"node server.js"}}',
      'server.js': '',
      'pnpm-lock.yaml': `lockfileVersion: '6.0'\n${LARGE}`,
    });
    assert.match(dockerfile, /pnpm@8/);
  });
});

describe('A value in Windows-1252', () => {
  for (const file of ['.env', 'web.env'])
    it(`is named with the remedy: ${file}`, async (t) => {
      const folder = await folderOf(t, {
        Dockerfile,
        'web.env': '',
        ...compose('web: { build: ., env_file: web.env }'),
      });
      await writeFile(path.join(folder, file), '# Menü\nCITY=Paris\nSHOP=Café\n', 'latin1');
      assert.match((await planIn(folder)).leftOut, /characters of SHOP, .*Save the file as UTF-8/);
    });
});
