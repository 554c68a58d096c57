import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';

describe("The editor's schema of deis.jsonc", () => {
  it('has a sentence in place of each pattern, and says what $schema does', async () => {
    const { fileSchemaText } = (await import(pathToFileURL(path.resolve('scripts/build/fileSchema.mjs')).href)) as {
      fileSchemaText: () => Promise<string>;
    };
    const text = await fileSchemaText();
    const raw: unknown[] = [];
    JSON.parse(text, (_key, value: { pattern?: string; patternErrorMessage?: string } | null) => {
      if (value?.pattern !== undefined && value.patternErrorMessage === undefined) raw.push(value.pattern);
      return value;
    });
    assert.deepEqual(raw, []);
    assert.match(text, /uses that schema in place of its own/);
  });
});
