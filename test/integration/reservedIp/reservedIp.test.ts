import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { at, listAt } from '../../../practice/test/integration/support';
import { wildcardDomain } from '../../../src/core/model/cluster/names';
import { nodesWithRouter } from '../../../src/core/model/cluster/router';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { onMessage } from '../../onMessage';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { NOTHING, World } from '../faults/world';

describe('A reserved IP on the practice cloud', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let id: string;
  before(async () => ({ operator, id } = await world.openReady(PRACTICE_SPEC)));
  after(() => world.dispose());

  const snapshot = (): ClusterSnapshot => operator.snapshots()[0] ?? assert.fail('no cluster');
  const address = (): string => snapshot().reservedIp?.address ?? '';
  const holder = (): string => snapshot().reservedIp?.node ?? '';
  const inAccount = async (): Promise<unknown[]> =>
    listAt(await world.call('GET', '/v2/reserved_ips'), 'reserved_ips').map((ip) => at(ip, 'ip'));

  async function until(holds: (cluster: ClusterSnapshot) => boolean): Promise<void> {
    do await operator.refresh(id);
    while (!holds(snapshot()));
  }

  it('Configure Platform gives one to an existing cluster, with its sslip.io name', async () => {
    await operator.platformConfig.change(id, { reservedIp: true }, context());

    const { reservedIp, domain } = snapshot();
    assert.deepEqual([reservedIp?.state, reservedIp?.movesByItself], ['assigned', false]);
    assert.deepEqual([domain, await inAccount()], [wildcardDomain(address()), [address()]]);
    assert.match((await operator.dns.check(id)).message, /reserved IP [\d.]+, which moves only while VS Code is open/);
  });

  it('a drill takes its node, reports the seconds of the move, and the visitor gets every answer', async () => {
    await until(({ state }) => state === 'healthy');
    const from = holder();
    await operator.speeds.change('practice', 30);

    const report = await operator.drills.run(id, {}, context());

    await operator.speeds.change('practice', 'max');
    const { by, to, seconds } = report.reservedIp ?? assert.fail(report.summary);
    assert.deepEqual(
      [report.keptAnswering, by, report.nodes.includes(from)],
      [true, 'extension', true],
      report.summary,
    );
    assert.ok(to !== null && !report.nodes.includes(to) && seconds !== null && seconds >= 6, report.summary);
    assert.match(
      report.markdown,
      new RegExp(`reserved IP moved from ${from} to ${to} in \\d+ s, before the power-off`),
    );
  });

  it('it leaves a node that hangs, while no view is open', async () => {
    await until(({ state }) => state === 'healthy');
    const instanceId = await world.dropletId(holder());
    await world.fault({ kind: 'node-hangs', dropletId: instanceId });

    while (at(await world.call('GET', `/v2/reserved_ips/${address()}`), 'reserved_ip.droplet.id') === instanceId) {
      await new Promise((resolve) => setTimeout(resolve, 250));
    }

    await until(({ reservedIp, nodes }) =>
      nodes.some((node) => node.name === reservedIp?.node && node.state === 'ready'),
    );
    assert.ok(nodesWithRouter(snapshot()).some(({ name }) => name === holder()));
    await world.heal();
    await until(({ state }) => state === 'healthy');
  });

  it('an unassigned one is shown with its cost, and Repair Cluster assigns it', async () => {
    const { monthly } = snapshot().cost;
    await world.call('POST', `/v2/reserved_ips/${address()}/actions`, { type: 'unassign' });
    await until(({ reservedIp }) => reservedIp?.state === 'unassigned');
    assert.deepEqual([snapshot().cost.monthly, snapshot().isRepairable], [monthly + 5, true]);

    const { missing } = await operator.repairs.restore(id, context());

    assert.match(missing.join(), /reserved IP .* unassigned/);
    assert.deepEqual([snapshot().reservedIp?.state, snapshot().cost.monthly], ['assigned', monthly]);
  });

  it('Repair Cluster replaces a deleted one, and its name', async () => {
    const deleted = address();
    await world.call('DELETE', `/v2/reserved_ips/${deleted}`);
    await until(({ problem = '' }) => problem.includes(`${deleted} was deleted`));

    await operator.repairs.restore(id, context());

    assert.notEqual(address(), deleted);
    assert.deepEqual([snapshot().domain, await inAccount()], [wildcardDomain(address()), [address()]]);
  });

  it("Remove Node moves it first, and names the user's own that loses its droplet, also after a cancel", async () => {
    await until(({ state }) => state === 'healthy');
    const from = holder();
    await operator.members.remove(id, from, context());
    assert.deepEqual([snapshot().reservedIp?.state, holder() === from], ['assigned', false]);

    const other = snapshot().nodes.find(({ name }) => name !== holder()) ?? assert.fail('no other node');
    const own = at(await world.call('POST', '/v2/reserved_ips', { droplet_id: other.instanceId }), 'reserved_ip.ip');
    await until(({ state }) => state === 'healthy');
    const cancel = new AbortController();
    const report = onMessage((message) => {
      if (message.startsWith('Delete the old')) cancel.abort();
    });
    await assert.rejects(operator.members.remove(id, other.name, { signal: cancel.signal, report }));
    const notes: string[] = [];
    await operator.clusters.resume(id, { ...context(), onLeft: (note) => notes.push(note) });
    assert.match(notes.join(), new RegExp(`${String(own)} was kept`));
    await world.call('DELETE', `/v2/reserved_ips/${String(own)}`);
  });

  it('Destroy Cluster leaves nothing that is billed', async () => {
    await operator.clusters.destroy(id, context());

    const open = listAt(await world.call('GET', '/practice/ledger'), 'charges').filter((one) => at(one, 'to') === null);
    assert.deepEqual([await inAccount(), await world.holdings(), open], [[], NOTHING, []]);
  });
});
