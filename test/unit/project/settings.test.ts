import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import { checkPrefix, isSwapSize } from '../../../src/core/preflight/specRules';

const manifestSchema = v.object({
  contributes: v.object({
    configuration: v.object({
      properties: v.object({
        'deis.prefix': v.object({ pattern: v.string() }),
        'deis.swapSizeMb': v.object({ maximum: v.number() }),
      }),
    }),
  }),
});

describe('The settings editor', () => {
  const { contributes } = v.parse(manifestSchema, JSON.parse(readFileSync('package.json', 'utf8')));
  const { properties } = contributes.configuration;

  it('The settings editor accepts the names that a cluster can have, and no others', () => {
    const pattern = new RegExp(properties['deis.prefix'].pattern);
    for (const prefix of ['deis', '2nd', 'a', 'my-deis', 'a'.repeat(50), 'a'.repeat(51), '-a', 'a-', 'A', 'a.b', '']) {
      assert.equal(pattern.test(prefix), checkPrefix({ prefix }).length === 0, prefix);
    }
  });

  it('The settings editor accepts the largest swap that a node can have', () => {
    const { maximum } = properties['deis.swapSizeMb'];
    assert.deepEqual([isSwapSize(maximum), isSwapSize(maximum + 1)], [true, false]);
  });
});
