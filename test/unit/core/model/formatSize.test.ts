import assert from 'node:assert/strict';
import { it } from 'node:test';
import { formatMb, formatSize } from '../../../../src/core/model/format';

it('A size has at most three digits, in the unit that fits', () => {
  assert.deepEqual([0, 1, 12_000, 1_040_000].map(formatSize), ['0 MB', '1 kB', '12 kB', '1 MB']);
  assert.deepEqual([512, 1000, 1280, 4096].map(formatMb), ['512 MB', '1 GB', '1.25 GB', '4 GB']);
  assert.deepEqual([25_000, 190_638, 1_023_900, 2 ** 21].map(formatMb), ['24.4 GB', '186 GB', '1 TB', '2 TB']);
});
