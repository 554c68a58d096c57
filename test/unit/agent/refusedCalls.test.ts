import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { addRefusals } from '../../../src/agent/router/refusals';
import { DAY, HOUR } from '../../../src/agent/system/timing';

const NOW = 10 * DAY;
const row = (key: string, agoMs: number): string => `0x5581: key=${key} use=0 exp=${DAY - agoMs} shard=0\n`;

describe('The refused calls of a node', () => {
  it('name only apps, and outlast a reload of the router for a day', () => {
    const calls = addRefusals([], row('a>b', HOUR) + row('@build>b', 0) + row('@unknown>b', 0), NOW);
    assert.deepEqual(calls, [{ caller: 'a', target: 'b', at: NOW - HOUR }]);
    assert.deepEqual(addRefusals(calls, '', NOW + HOUR), calls);
    assert.deepEqual(addRefusals(calls, '', NOW + DAY), []);
  });

  it('change only with a later call', () => {
    const calls = addRefusals([], row('a>b', HOUR), NOW);
    assert.deepEqual(addRefusals(calls, row('a>b', HOUR), NOW + 20), calls);
    assert.equal(addRefusals(calls, row('a>b', 0), NOW)[0]?.at, NOW);
  });

  it("keep an app's refusal while another one tries every name", () => {
    const many = Array.from({ length: 300 }, (_, index) => row(`noisy>app-${index}`, 0));
    const calls = addRefusals([], row('a>b', HOUR) + many.join(''), NOW);
    assert.equal(calls.length, 11);
    assert.equal(calls.at(-1)?.caller, 'a');
  });
});
