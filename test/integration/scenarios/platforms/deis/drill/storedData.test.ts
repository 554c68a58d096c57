import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { disposeClusters } from '../../../../../../practice/test/unit/node/fakes';
import { ceph, storeOnFourNodes, type Store } from '../../../../../../practice/test/unit/node/store';
import { ensureAllowed, prepareDrill } from '../../../../../../src/core/drill/prepareDrill';
import { DrillRecords, recordDrillEnd, recordDrillStart } from '../../../../../../src/core/drill/recordDrill';
import { waitForData } from '../../../../../../src/core/drill/waitForData';
import { isCancelled } from '../../../../../../src/core/model/errors';
import type { ClusterSnapshot } from '../../../../../../src/core/model/cluster/snapshot';
import type { PlatformRun } from '../../../../../../src/core/ports/platform';
import { checkStoredData } from '../../../../../../src/platforms/deis/drill/drillSupport';
import { installed, type NodesRun } from '../../../../../nodesRun';
import { unitSeen } from '../../../../../samples';
import { DEIS } from '../../../../../software';
import { runOnHosts } from '../../../../../unit/platforms/deis/nodes/hostsRun';

const MINUTE = 60_000;
const plan = {
  nodes: ['deis-4'],
  reason: '',
  quorum: '',
  moving: [],
  stopping: [],
  probed: '',
  minutes: [5, 15] as const,
};

describe("The platform's data in a fault drill", () => {
  let store: Store;
  let nodes: NodesRun;
  let folder: string;
  let records: DrillRecords;
  beforeEach(async () => {
    folder = await mkdtemp(path.join(os.tmpdir(), 'deis-drill-'));
    records = new DrillRecords(folder);
    store = await storeOnFourNodes();
    nodes = runOnHosts(store.simulation, store.hosts, { fleet: installed });
  });
  afterEach(async () => {
    disposeClusters();
    await rm(folder, { recursive: true });
  });

  const wait = (maxMs: number) =>
    waitForData(nodes.run, { onAt: store.simulation.timeline.now(), maxMs, onProgress: () => undefined });

  it('A fault drill warns while Ceph has not copied all data, and reports how much it has after the limit', async () => {
    assert.deepEqual(await checkStoredData(nodes.run), { isRebalancingOn: true });
    store.last.cutPower();
    await store.simulation.timeline.sleep(MINUTE);

    const { weakness = '' } = await checkStoredData(nodes.run);
    const report = await wait(2 * MINUTE);

    assert.match(weakness, /^only \d\d% of the platform's data is fully replicated$/);
    assert.ok(report?.replicatedPercent === Number(/\d+/.exec(weakness)?.[0]), JSON.stringify(report));
    assert.ok(report.afterSeconds >= 120 && report.afterSeconds < 180, String(report.afterSeconds));
  });

  it('A fault drill does not start unasked on a cluster that looks healthy while Ceph copies data', async () => {
    const cluster: ClusterSnapshot = {
      id: 'deis-abcde',
      name: 'deis',
      provider: 'digitalocean',
      state: 'healthy',
      summary: '',
      nodes: store.hosts.map(({ name }, i) => ({ name, instanceId: i, state: 'ready', vote: 'follower' })),
      units: [unitSeen('deis-router@1.service', 'active running', 1)],
      missingUnits: [],
      software: DEIS,
      steps: [],
      cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
    };
    await ceph(store.first, 'osd out 0');

    const { plan: copying } = await prepareDrill(nodes.run, cluster, {});
    await store.simulation.timeline.sleep(MINUTE);
    const { plan: copied } = await prepareDrill(nodes.run, cluster, {});

    assert.throws(
      () => ensureAllowed(copying, {}),
      /Its current state: only \d+% of the platform's data is fully replicated\./,
    );
    ensureAllowed(copying, { allowDegraded: true });
    assert.equal(copied.weakness, undefined);
  });

  it('A fault drill keeps Ceph from giving up the nodes that are off, and unsets noout at its end', async () => {
    const dataBefore = await checkStoredData(nodes.run);
    const record = await recordDrillStart(nodes.run, records, { plan, dataBefore });
    store.last.cutPower();
    await store.simulation.timeline.sleep(8 * MINUTE);
    assert.match(await ceph(store.first, '-s'), /4 osds: 3 up, 4 in\n/);
    assert.deepEqual((await records.read('deis-abcde'))?.nodes, ['deis-4']);

    await recordDrillEnd(nodes.run, records, { ...record, nodes: [] });

    assert.doesNotMatch(await ceph(store.first, 'health'), /noout/);
    assert.deepEqual(await records.clusterIds(), []);
  });

  it('A fault drill that is cancelled while it sets noout does not leave the flag set', async () => {
    const dataBefore = await checkStoredData(nodes.run);
    const controller = new AbortController();
    const { run } = runOnHosts(store.simulation, store.hosts, {
      fleet: installed,
      onCommand: (command) => {
        if (command.endsWith('osd set noout')) controller.abort();
      },
    });

    const opened = recordDrillStart(cancellable(run, controller.signal), records, { plan, dataBefore });

    await assert.rejects(opened, isCancelled);
    assert.doesNotMatch(await ceph(store.first, 'health'), /noout/);
    assert.deepEqual(await records.clusterIds(), []);
  });

  it('A fault drill that is cancelled while Ceph copies data reports how much is fully replicated', async () => {
    store.last.cutPower();
    await store.simulation.timeline.sleep(MINUTE);
    const controller = new AbortController();
    const messages: string[] = [];

    const report = await waitForData(cancellable(nodes.run, controller.signal), {
      onAt: store.simulation.timeline.now(),
      maxMs: 15 * MINUTE,
      onProgress: (message) => {
        messages.push(message);
        controller.abort();
      },
    });

    assert.deepEqual(messages, [`Waiting for Ceph: ${report?.replicatedPercent}% of the data is fully replicated`]);
    assert.ok(report !== undefined && report.afterSeconds < 60, JSON.stringify(report));
  });

  it('A fault drill leaves noout set if the user had set it', async () => {
    await ceph(store.first, 'osd set noout');
    const dataBefore = await checkStoredData(nodes.run);
    assert.deepEqual(dataBefore, { isRebalancingOn: false });
    await recordDrillEnd(
      nodes.run,
      records,
      await recordDrillStart(nodes.run, records, { plan: { ...plan, nodes: [] }, dataBefore }),
    );
    assert.match(await ceph(store.first, 'health'), /noout/);
  });

  it('A fault drill leaves a note for the next window if Ceph does not answer at its end', async () => {
    const record = await recordDrillStart(nodes.run, records, { plan, dataBefore: await checkStoredData(nodes.run) });
    store.hosts.slice(1).forEach((host) => host.cutPower());

    await recordDrillEnd(nodes.run, records, { ...record, nodes: [] });

    const left = await records.read('deis-abcde');
    assert.deepEqual([left?.nodes, left?.hasNoout], [[], true]);
  });

  it('A fault drill works on a platform without Ceph', async () => {
    const { run, commands } = runOnHosts(store.simulation, store.hosts, {
      fleet: { getUnit: () => Promise.resolve(undefined) },
    });
    const dataBefore = await checkStoredData(run);
    assert.deepEqual(dataBefore, { isRebalancingOn: false });
    await recordDrillEnd(run, records, { ...(await recordDrillStart(run, records, { plan, dataBefore })), nodes: [] });
    assert.equal(await waitForData(run, { onAt: 0, maxMs: MINUTE, onProgress: () => undefined }), undefined);
    assert.deepEqual(commands, []);
  });
});

/** As over SSH, a cancel ends the wait for a command, but not the command. */
function cancellable(run: PlatformRun, signal: AbortSignal): PlatformRun {
  const { nodes } = run.provider;
  const connect: typeof nodes.connect = async (...args) => {
    const node = await nodes.connect(...args);
    const exec: typeof node.exec = async (command, options) => {
      const result = await node.exec(command, options);
      options?.signal?.throwIfAborted();
      return result;
    };
    return { ...node, exec };
  };
  return { ...run, signal, provider: { ...run.provider, nodes: { ...nodes, connect } } };
}
