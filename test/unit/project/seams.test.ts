import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';

const sources = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => path.join(folder, name).replaceAll(path.sep, '/'));

/** Where the practice cloud may be told from the real one: opening a provider, and asking the user which to use. */
const MAY_KNOW = [
  /^src\/providers\/practice\//,
  /^src\/adapters\/net\//,
  /^src\/providers\/providers\.ts$/,
  /^src\/engine\.ts$/,
  /^src\/core\/model\/cluster\.ts$/, // Says which clouds are billed.
  /^src\/ui\//,
  /^src\/pages\//,
  /^src\/services\.ts$/,
];
const IS_PRACTICE =
  /[!=]==?\s*['"]practice['"]|case\s+['"]practice['"]|isPractice|provider\s*[!=]==?\s*['"]digitalocean['"]/;

describe('the seam to the practice cloud', () => {
  it('The core never asks whether a cloud is the practice cloud', () => {
    const asking = sources('src')
      .filter((file) => !file.startsWith('practice/src/') && !MAY_KNOW.some((place) => place.test(file)))
      .filter((file) => IS_PRACTICE.test(readFileSync(file, 'utf8')));

    assert.deepEqual(asking, []);
  });
});

describe('the seam to the platforms', () => {
  it('In core, only the public snapshot and the stored journal name the programs of a platform', () => {
    const naming = sources('src/core').filter((file) => /fleet|etcd|ceph|deisctl/i.test(readFileSync(file, 'utf8')));

    assert.deepEqual(naming.map((file) => path.basename(file)).sort(), ['journal.ts', 'snapshot.ts']);
  });
});
