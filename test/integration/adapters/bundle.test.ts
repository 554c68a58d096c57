import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { describe, it } from 'node:test';
import { removeFolder } from '../removeFolder';
import { memorySecrets, newFolder, windowOptions } from './window';
import type { CreateEngine } from '../../../src/core/operator';

/** A text from the code of each library that survives minifying. A library's name would also match comments. */
const MARKS = {
  ssh2: 'diffie-hellman-group-exchange-sha256',
  'digitalocean-js': 'createLoadBalancer',
  valibot: 'abortPipeEarly',
  axios: 'ERR_BAD_OPTION_VALUE',
};

function librariesIn(bundle: string): string[] {
  const code = readFileSync(bundle, 'utf8');
  return Object.entries(MARKS).flatMap(([library, mark]) => (code.includes(mark) ? library : []));
}

describe('the bundles that are shipped', () => {
  it('Activation loads no library', () => {
    assert.deepEqual(librariesIn('dist/extension.js'), []);
    assert.deepEqual(librariesIn('dist/engine.js'), Object.keys(MARKS));
  });

  it('The bundles load no native part of ssh2', () => {
    assert.doesNotMatch(readFileSync('dist/engine.js', 'utf8'), /require\(["'](cpu-features|[^"']*\.node)["']\)/);
  });

  it('The shipped engine starts the shipped practice cloud and reads its catalogue', async () => {
    const folder = newFolder();
    // dist/engine.js is the bundle of src/engine.ts, so it has the same export.
    const { createEngine } = createRequire(import.meta.url)(path.resolve('dist/engine.js')) as {
      createEngine: CreateEngine;
    };
    const engine = await createEngine(windowOptions(folder, memorySecrets()));

    const { account, regions, sizes } = await engine.clusters.choices('practice');
    await assert.rejects(engine.clusters.choices('digitalocean'), { code: 'tokenMissing', remedy: 'setToken' });

    assert.equal(account?.status, 'active');
    assert.ok(regions.some(({ slug }) => slug === 'nyc3') && sizes.some(({ slug }) => slug === '512mb'));
    engine.dispose();
    await removeFolder(folder);
  });
});
