import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { describe, it } from 'node:test';
import { removeFolder } from '../removeFolder';
import { memorySecrets, newFolder, windowOptions } from './window';
import type { CreateEngine } from '../../../src/core/operator';

/** What only ssh2 contains; its name alone also stands in comments. */
const OF_SSH2 = 'diffie-hellman-group-exchange-sha256';

describe('the bundles that are shipped', () => {
  it('Activation loads neither ssh2 nor the API client', () => {
    assert.ok(!readFileSync('dist/extension.js', 'utf8').includes(OF_SSH2));
    assert.ok(readFileSync('dist/engine.js', 'utf8').includes(OF_SSH2));
  });

  it('The bundles load no native part of ssh2', () => {
    assert.doesNotMatch(readFileSync('dist/engine.js', 'utf8'), /require\(["'](cpu-features|[^"']*\.node)["']\)/);
  });

  it('The shipped engine starts the shipped practice cloud and reads its catalogue', async () => {
    const folder = newFolder();
    // What is required is the module that src/engine.ts becomes; its type is the seam's.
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
