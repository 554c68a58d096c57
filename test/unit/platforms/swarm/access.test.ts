import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, it } from 'node:test';
import { newJournal } from '../../../../src/core/model/cluster/journal';
import type { HttpRequest, NodeEndpoint } from '../../../../src/core/ports/nodeConnection';
import type { Run } from '../../../../src/core/ports/step';
import { swarmRoster } from '../../../../src/platforms/swarm/access/roster';
import { SPEC } from '../../../samples';
import { FakeClock } from '../../fakes/fakeClock';

const OLD = { event: 'error', code: 'incompatible', message: 'Unknown.' };
const view = (revision: number, isCurrent: boolean) => ({
  event: 'done',
  result: { isSupported: true, isCurrent, members: [], keys: [], roster: { revision, text: '' } },
});

/** One node for each reply. Undefined is a machine that no longer exists, so connecting hangs. */
function clusterOf(replies: readonly (object | undefined)[], agreedRevision = 0) {
  const clock = new FakeClock();
  const calls: string[] = [];
  const nodes = replies.map((_, index) => ({ name: `${index}`, publicAddress: '192.0.2.1', hostKeys: ['key'] }));
  async function connect(endpoint: NodeEndpoint, signal: AbortSignal) {
    const reply = replies[Number(endpoint.name)];
    if (reply === undefined && !signal.aborted) await once(signal, 'abort');
    signal.throwIfAborted();
    const request = ({ body }: HttpRequest) => {
      calls.push(`${(JSON.parse(body?.text ?? '') as { name: string }).name} ${endpoint.name}`);
      return Promise.resolve({ body: JSON.stringify(reply) });
    };
    return { endpoint, request, dispose: () => undefined };
  }
  const journal = newJournal('id', SPEC, { accountUuid: '', createdAt: 0 });
  const run = {
    journal: { data: { ...journal, nodes, agreed: { revision: agreedRevision, sha256: '' } } },
    secrets: { get: () => Promise.resolve('key') },
    provider: { clock, nodes: { connect } },
    signal: new AbortController().signal,
  } as unknown as Run;
  return { run, clock, calls };
}

describe("The client of Swarm's roster", () => {
  it('writes through a node with quorum, and does not wait for machines that are gone', async () => {
    const { run, clock, calls } = clusterOf([undefined, OLD, view(9, false), view(2, true)], 1);
    const start = clock.now();
    await swarmRoster.renewLease(run, 'lease');
    assert.deepEqual([calls.at(-1), clock.now()], ['renewLease 3', start]);
  });

  it('reads the newest revision if no node has quorum', async () => {
    const { run } = clusterOf([view(2, false), undefined, view(3, false)]);
    const { isCurrent, roster } = (await swarmRoster.read(run)) ?? assert.fail();
    assert.deepEqual([isCurrent, roster?.revision], [false, 3]);
  });

  it('tells old agents from nodes that do not answer', async () => {
    assert.equal(await swarmRoster.read(clusterOf([undefined, OLD]).run), undefined);
    await assert.rejects(swarmRoster.read(clusterOf([undefined, undefined]).run), { code: 'sshUnreachable' });
  });
});
