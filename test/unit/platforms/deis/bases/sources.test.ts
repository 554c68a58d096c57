import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import { publishedSum, standInAt } from '../../../../../practice/src/network/internet/standIns';
import { DOCKER, ETCD, FLEET, UNIT_FILES } from '../../../../../src/platforms/deis/model/sources';

describe('Downloads of the nodes', () => {
  it('The practice cloud serves every download with the checksum that the nodes verify', () => {
    for (const { url, sha256 } of [DOCKER, ETCD, FLEET, ...UNIT_FILES]) {
      const text = standInAt(url);
      assert.ok(text !== undefined, url);
      const actual = createHash('sha256').update(text).digest('hex');
      assert.equal(publishedSum(actual), sha256 ?? actual, url);
    }
  });
});
