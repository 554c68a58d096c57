import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { it } from 'node:test';
import { AppNotes } from '../../../../src/core/operations/appNotes';

it('another window knows which apps have data that Destroy Cluster would delete', async (t) => {
  const storageFolder = await mkdtemp(path.join(os.tmpdir(), 'deis-notes-'));
  t.after(() => rm(storageFolder, { recursive: true }));
  const openNotes = () => new AppNotes({ storageFolder, log: { warn: assert.fail } as never }, 'redis');

  await openNotes().write('one', ['shop', 'blog', 'shop']);
  assert.deepEqual([await openNotes().read('one'), await openNotes().read('two')], [['shop', 'blog'], []]);

  await openNotes().write('one', []);
  assert.deepEqual(await readdir(path.join(storageFolder, 'redis')), []);
});
