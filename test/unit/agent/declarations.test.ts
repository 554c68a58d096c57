import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it } from 'node:test';
import type { Agent } from '../../../src/agent/apps/agent';
import { handleRequest, parseRequest } from '../../../src/agent/daemon/requests';
import { transport } from '../../../src/agent/system/http';
import { CALLS } from '../../../src/protocol';
import { UNREAD_STREAM } from './fakes/fakeCluster';

describe('An agent', () => {
  it("refuses to change the database or its backups unless its node is the database's primary", async (t) => {
    t.mock.method(transport, 'send', async () => Object.assign(Readable.from([]), { statusCode: 503 }));
    const calls = ['destroyDatabase', 'enableVector', 'beginDrillRows', 'readDrillRows', 'endDrillRows'] as const;
    const state = { databaseServer: { isSetUp: true } };
    const agent = { address: 'node-1', view: { known: { state } } } as Agent;
    for (const name of [...calls, 'addDatabase', 'restoreDatabase', 'setUpBackups', 'backUpNow'] as const)
      await assert.rejects(handleRequest(agent, UNREAD_STREAM, { name, input: {} }), {
        code: 'noQuorum',
        message: /primary can't be reached/,
      });
  });

  it('does not let an extension that knows no databases change the nodes of a cluster that has one', () => {
    const parse = (name: string) => () =>
      parseRequest(JSON.stringify({ name, version: 1, oldestAgent: 1, input: {} }), CALLS, {
        databaseServer: {} as never,
      });
    for (const name of ['invite', 'removeMember', 'leave', 'recover', 'takeTurn'])
      assert.throws(parse(name), /could lose its data/);
    assert.doesNotThrow(parse('apps'));
  });
});
