import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { HostJournal } from '../../../src/node/journal';

describe("a node's journal", () => {
  it("keeps a quiet unit's lines while another unit floods it, and stays bounded", () => {
    const files = { allocated: 0, used: 0 };
    const journal = new HostJournal({
      now: () => 1,
      pidOf: () => 1,
      stored: [],
      files,
      grow: () => true,
      changed: () => undefined,
    });
    const textsOf = (unit: string) => journal.read({ unit }).map(({ text }) => text);

    journal.append('shop.service', 'sh', 'Listening on port 80');
    for (let term = 1; term <= 20_000; term++) journal.append('etcd2.service', 'etcd2', `term ${term}`);

    assert.deepEqual(textsOf('shop.service'), ['Listening on port 80']);
    assert.deepEqual(textsOf('etcd2.service').slice(-2), ['term 19999', 'term 20000']);
    assert.ok(journal.read().length <= 5000);
  });
});
