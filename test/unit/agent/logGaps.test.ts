import assert from 'node:assert/strict';
import fs from 'node:fs';
import { it } from 'node:test';
import { LogGaps } from '../../../src/agent/traffic/logGaps';
import { MIDNIGHT, openStore } from './fakes/trafficStore';

it('The gaps of a kept log reach the disk before their file gets its name, so a power cut leaves no empty one', (t) => {
  const { root } = openStore(t);
  let flushed: string[] = [];
  t.mock.method(fs, 'fsyncSync', () => void (flushed = fs.readdirSync(root)));

  new LogGaps(root).add({ cause: 'stopped', since: MIDNIGHT, until: MIDNIGHT + 1 });

  assert.deepEqual(flushed, ['gaps.json.next']);
});
