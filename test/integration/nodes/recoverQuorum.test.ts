import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { MAX_WAIT_MS } from '../../../practice/test/integration/support';
import { isCancelled } from '../../../src/core/model/errors';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import type { Operator } from '../../../src/core/operator';
import { COMPONENTS } from '../../../src/platforms/deis/nodes/spreadStep';
import { onMessage } from '../../onMessage';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { fails, one, World } from '../faults/world';

const LOST = ['deis-1', 'deis-3', 'deis-4'];

/** Cancels the work whenever a step begins that had not begun before, and starts it again. */
async function cutOffAtEachStep(work: (context: OperationContext) => Promise<unknown>): Promise<string[]> {
  const begun = new Set<string>();
  for (;;) {
    const controller = new AbortController();
    const report = onMessage((message) => {
      const [title = ''] = message.split(':');
      if (!begun.has(title)) controller.abort();
      begun.add(title);
    });
    try {
      await work({ signal: controller.signal, report });
      return [...begun];
    } catch (error) {
      assert.ok(isCancelled(error), String(error));
    }
  }
}

/** How many of the single components each node has that has any. */
function componentsPerNode(operator: Operator): number[] {
  const rows = operator.snapshots()[0]?.units.filter(({ name }) => COMPONENTS.includes(name)) ?? [];
  return [...new Set(rows.map(({ node }) => node))]
    .map((name) => rows.filter(({ node }) => node === name).length)
    .sort();
}

describe('a cluster with the platform that has lost three of its five nodes for good', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  it('Recover Quorum, interrupted at each step, and three times Replace Node make a cluster healthy that lost three of five nodes', async () => {
    const { operator, id } = await world.openReady(PRACTICE_SPEC);
    await fails(operator.recovery.recover(id, context()), 'invalidInput', /nothing to recover/);
    for (const name of LOST) await world.deleteDroplet(name);

    await fails(operator.members.forecast(id, 'replace', 'deis-1'), 'quorumLost', /Run Recover Quorum/);
    const { gone, lostData } = await operator.recovery.forecast(id, context().signal);
    assert.deepEqual([gone, lostData], [LOST, 0.1]);
    const steps = await cutOffAtEachStep((run) => operator.recovery.recover(id, run));
    assert.ok(steps.includes('Restore the quorum of the Ceph monitors'), steps.join('\n'));
    await fails(operator.recovery.recover(id, context()), 'invalidInput', /nothing to recover/);
    assert.deepEqual(componentsPerNode(operator), [3, 3]);
    for (const name of LOST) {
      assert.equal((await operator.members.forecast(id, 'replace', name)).refusal, undefined);
      await operator.members.replace(id, name, context());
    }

    const cluster = operator.snapshots().find((each) => each.id === id);
    assert.equal(cluster?.state, 'healthy', cluster?.summary);
    assert.deepEqual(await world.holdings(), one(PRACTICE_SPEC));
    assert.deepEqual(componentsPerNode(operator), [1, 1, 1, 1, 2]);
    const node = await operator.nodes.connect(id, 'deis-3');
    const health = await node.exec(['docker', 'exec', 'deis-store-monitor', 'ceph', 'health']);
    node.dispose();
    assert.equal(health.stdout, 'HEALTH_OK\n');

    await Promise.all(['deis-2', 'deis-5'].map((name) => operator.nodes.power(id, name, 'power_off', context())));
    await operator.installation.run(id, 'configure', context()); // Writes to etcd.
    await operator.clusters.destroy(id, context());
  });
});

describe('a cluster whose last nodes were rebuilt, so that it has lost its quorum', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  it('Recover Quorum continues with another node if the chosen one is deleted too, and Replace Node works with a single member left', async () => {
    const spec = { ...PRACTICE_SPEC, installPlatform: false, openPorts: false };
    const { operator, id } = await world.openReady(spec);
    const rebuilt = ['deis-3', 'deis-4', 'deis-5'];
    for (const name of rebuilt) {
      const body = { type: 'rebuild', image: spec.image };
      await world.call('POST', `/v2/droplets/${await world.dropletId(name)}/actions`, body);
    }
    const end = performance.now() + MAX_WAIT_MS;
    const findGone = async (): Promise<readonly string[]> =>
      (await operator.recovery.forecast(id, context().signal)).gone;
    // Until a rebuilt node has booted and shows its new host key, it may still return.
    while ((await findGone()).length < rebuilt.length) assert.ok(performance.now() < end, 'they were rebuilt');
    const controller = new AbortController();
    const report = onMessage((message) => {
      if (message === 'Back up the etcd data') controller.abort();
    });
    await assert.rejects(operator.recovery.recover(id, { signal: controller.signal, report }), isCancelled);
    await operator.refresh(id);
    const { problem } = operator.snapshots().find((each) => each.id === id) ?? {};
    assert.match(problem ?? '', /Recover Quorum is not finished\. Run Resume Setup to continue/);

    const { survivors } = await operator.recovery.forecast(id, context().signal);
    const [newest = assert.fail('no data'), other = assert.fail('no second node')] = survivors;
    await world.deleteDroplet(newest.node);
    // Resume Setup finishes the recovery first, then asks for the deleted node.
    await fails(
      operator.clusters.resume(id, context()),
      'notFound',
      new RegExp(`${newest.node}.* Run Replace Node on it`),
    );
    for (const name of [newest.node, ...rebuilt]) await operator.members.replace(id, name, context());

    const cluster = operator.snapshots().find((each) => each.id === id);
    assert.equal(cluster?.state, 'healthy', cluster?.summary);
    assert.equal(cluster.nodes.find(({ name }) => name === other.node)?.state, 'ready');
    assert.deepEqual(await world.holdings(), one(spec));
  });
});
