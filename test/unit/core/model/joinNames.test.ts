import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { requireDomain } from '../../../../src/core/model/apps/appRules';
import { joinNames } from '../../../../src/core/model/format';

const names = (length: number): string[] => Array.from({ length }, (_, i) => `n${i + 1}`);

describe('Lists of names', () => {
  it('are whole up to ten names', () => {
    assert.equal(joinNames(names(10)), 'n1, n2, n3, n4, n5, n6, n7, n8, n9, n10');
  });

  it('are cut after ten names in an error, which says how many are left out', () => {
    assert.throws(() => requireDomain('shop', 'example.com', names(300)), /: n1, .*, n10 and 290 more\.$/);
  });
});
