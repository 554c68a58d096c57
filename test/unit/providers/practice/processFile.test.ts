import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { findProcess } from '../../../../src/providers/practice/processFile';

describe('The process file of the practice cloud', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'deis-process-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const find = async (facts: object) => {
    writeFileSync(path.join(folder, 'process.json'), JSON.stringify(facts));
    return await findProcess(folder);
  };

  it('A process file of an older or newer practice cloud is read', async () => {
    const facts = { pid: process.pid, api: 'http://127.0.0.1:8400' };

    assert.deepEqual(await find(facts), facts);
    assert.deepEqual(await find({ ...facts, version: 2 }), facts);
  });

  it('A process file that names an address outside this computer is ignored, because the token would go there', async () => {
    for (const api of [
      'https://example.com',
      'http://10.0.0.5:8400',
      'http://127.0.0.1:8400@example.com',
      'http://127.0.0.1:8400/v2',
    ]) {
      assert.equal(await find({ pid: process.pid, api }), undefined, api);
    }
  });
});
