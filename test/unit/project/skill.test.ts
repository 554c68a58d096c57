import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { parseAppFile } from '../../../src/core/deploy/file/parse';
import { FileSchema } from '../../../src/core/deploy/file/schema';

const { contributes } = JSON.parse(readFileSync('package.json', 'utf8')) as {
  contributes: { chatSkills: [{ path: string }]; languageModelTools: { name: string; toolReferenceName: string }[] };
};
const [{ path: file }] = contributes.chatSkills;
const page = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
const matchesOf = (pattern: RegExp, text = page): string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) => found);

/** The keys of every object in a schema. */
function keysIn(schema: unknown): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const { entries, wrapped, value, options } = schema as Partial<Record<string, object>>;
  const inner: unknown[] = [wrapped, value, ...Object.values<unknown>({ ...entries, ...options })];
  return [...Object.keys(entries ?? {}), ...inner.flatMap(keysIn)];
}

describe('The page of instructions for coding agents', () => {
  it('is a skill that VS Code accepts and the package has, of about 1,200 words', () => {
    const [, name, description = ''] = /^---\nname: ([a-z-]+)\ndescription: ([^:\n]+)\n---\n/.exec(page) ?? [];
    assert.equal(name, path.basename(path.dirname(file)));
    assert.ok(description.length <= 1_024);
    assert.match(readFileSync('.vscodeignore', 'utf8'), /^!media\/skills\/\*\*\r?$/m);
    assert.ok(page.split(/\s+/).length < 1_220);
  });

  it('has examples that a deploy accepts', () => {
    assert.deepEqual(
      matchesOf(/```jsonc\n([^`]+)```/g).map((text) => parseAppFile(text).apps.length),
      [2],
    );
  });

  it('names only keys and tools that exist, and all keys but the rare ones', () => {
    const keys = new Set(keysIn(FileSchema));
    const named = new Set(matchesOf(/"(\w+)"(?=:|`)/g));
    const rare = ['$schema', 'further', 'vector', 'skip', 'stopSeconds', 'internalName'];
    assert.deepEqual([...keys].filter((key) => !named.has(key)).sort(), rare.sort());
    const tools = contributes.languageModelTools.flatMap(({ name, toolReferenceName }) => [name, toolReferenceName]);
    const others = ['url', 'internalUrl', 'localhost', ...tools];
    const inText = matchesOf(/`"?([a-z]\w+)(?:"[^`]*)?`/g);
    assert.deepEqual(
      inText.filter((word) => !keys.has(word) && !others.includes(word)),
      [],
    );
  });

  it('names only references that a deploy accepts', () => {
    // A field such as `.host` belongs to the whole reference before it.
    let owner = '';
    const references = matchesOf(/(?:\$\{\{|`)(\w*\.\w+)(?=\}\}|`(?:,| and|\.| \())/g)
      .filter((text) => !/\.(?:jsonc|dockerignore|env)$/.test(text))
      .map((text) => (text.startsWith('.') ? owner + text : ((owner = text.replace(/\..*/, '')), text)));
    assert.ok(references.length >= 17);
    const env = Object.fromEntries(references.map((text, index) => [`V${index}`, `\${{${text}}}`]));
    parseAppFile(JSON.stringify({ apps: { site: {}, api: { database: true, redis: true, env } } }));
  });
});
