import assert from 'node:assert/strict';
import type { ClusterSnapshot, NodeSnapshot } from '../../src/core/model/cluster/snapshot';
import { describeSoftware } from '../../src/core/watch/describe';
import { swarmPlatform } from '../../src/platforms/swarm/platform';
import { describeUnits } from '../../src/platforms/swarm/watch/describeUnits';
import type { Report } from '../../src/platforms/swarm/watch/swarmSeen';
import { PRODUCTION_LINES } from '../../src/core/model/cluster/production';
import { appsRow } from '../../src/ui/apps/appRows';
import { productionRow } from '../../src/ui/production/productionRow';
import { clusterRow } from '../../src/ui/tree/clusterRow';
import type { Row } from '../../src/ui/rows/row';
import { PRACTICE_SPEC } from '../samples';
import type { MarkdownString } from 'vscode';

const nodes = [1, 2, 3].map((n): NodeSnapshot => ({
  name: `home-${n}`,
  instanceId: n,
  state: 'ready',
  vote: n === 1 ? 'leader' : 'follower',
  machineId: `n${n}`,
  publicAddress: `10.213.0.${n}`,
  privateAddress: `10.213.0.${n}`,
}));
const idle: Report = { isOld: false, hasAgent: true, down: [], isLongDown: false, processes: [], missingImages: 0 };
const reports: Record<string, Report> = {
  1: { ...idle, processes: [{ id: { app: 'shop', release: 'v2', type: 'web', number: 1 }, state: 'up' }] },
  2: { ...idle, down: ['haproxy.service'] },
  3: idle,
};
const { units, processes } = describeUnits(
  { machines: [], wanted: [], reports },
  { spec: PRACTICE_SPEC, nodes, isCurrent: true, isRemembered: false },
);
const cluster: ClusterSnapshot = {
  id: 'home-aaaaa',
  name: 'home',
  provider: 'local',
  software: describeSoftware(swarmPlatform),
  state: 'degraded',
  summary: '',
  nodes,
  units,
  processes,
  missingUnits: [],
  steps: [],
  cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
};

const all = (row: Row): Row[] => [row, ...row.children().flatMap(all)];
const child = (row: Row, label: string): Row =>
  row.children().find(({ facts }) => facts.label === label) ?? assert.fail(label);
const linesOf = (row: Row): string[] => row.children().map(({ facts }) => `${facts.label}: ${facts.description ?? ''}`);

describe('The tree of a Swarm cluster on this computer', () => {
  const root = clusterRow(cluster);

  it('shows the role and the processes of each node, and each part on all nodes', () => {
    const shown = child(root, 'Nodes');
    assert.deepEqual(linesOf(shown), [
      'home-1: leader · 1 process',
      'home-2: 1 part failed · member',
      'home-3: member · 0 processes',
    ]);
    assert.deepEqual(linesOf(child(child(shown, 'home-1'), 'Processes')), ['shop_v2.web.1: running']);
    assert.equal(child(child(root, 'Platform'), 'haproxy').facts.description, '2 of 3 running, 1 failed');
  });

  it("shortens long names in the middle, so that a node's number and state stay visible", () => {
    const long = nodes.map((node) => ({ ...node, name: `production-cluster-of-my-${node.name}` }));
    const labels = child(clusterRow({ ...cluster, nodes: long }), 'Nodes')
      .children()
      .map(({ facts }) => facts.label);
    assert.deepEqual(labels, ['produc…ome-1', 'produc…ome-2', 'produc…ome-3']);
  });

  it('says which nodes need a reboot, a new agent or new settings, and offers Update Nodes', () => {
    const upkeep = { isRebootDue: true, isAgentOld: true, areSettingsDue: true } as const;
    const changed = nodes.map((node) => (node.name === 'home-3' ? { ...node, upkeep } : node));
    const shown = child(clusterRow({ ...cluster, nodes: changed }), 'Nodes');
    assert.equal(shown.facts.description, '3 of 3 ready · reboot due on 1');
    assert.match((shown.facts.tooltip as MarkdownString).value, /reboot due on 1, old agent on 1, settings due on 1/);
    assert.equal(linesOf(shown)[2], 'home-3: reboot due · old agent');
    assert.deepEqual(
      child(shown, 'home-3')
        .children()
        .flatMap(({ facts }) => facts.command?.command ?? []),
      Array(3).fill('deis.cluster.updateNodes'),
    );
  });

  it('names a kernel fix that waits in Ready for production on real servers, also when its lines are finished', () => {
    const real = { ...cluster, provider: 'servers', production: { dismissed: [...PRODUCTION_LINES] } } as const;
    const core = { dns: { choiceOf: () => undefined, lastCheck: () => undefined }, keys: { keysOf: () => undefined } };
    const rowOf = (changes: object) => productionRow({ ...real, ...changes }, core as never) ?? assert.fail();
    assert.deepEqual([rowOf({}).facts.description, linesOf(rowOf({})).at(-1)], [undefined, 'Reboots: optional']);

    const due = nodes.map((node) => (node.name === 'home-3' ? { ...node, upkeep: { isRebootDue: true } } : node));
    const row = rowOf({ nodes: due });
    assert.match(row.facts.description ?? '', /kernel fix waits for a reboot/);
    assert.equal(linesOf(row).at(-1), 'Reboots: a kernel fix waits on 1 node');
    assert.match((child(row, 'Reboots').facts.tooltip as MarkdownString).value, /home.?-3.*Update Nodes/s);
  });

  it("ends an app's row with its memory, after all that may need attention", () => {
    const shop = { id: 'shop', owner: '', structure: { web: 1 }, isPrivate: true, memoryMb: 130 };
    const apps = { appsOf: () => ({ apps: [shop] }), currentDetailsOf: () => undefined };
    const running = { ...cluster, platform: { state: 'complete' } } as ClusterSnapshot;
    const row = appsRow(running, { apps, deploys: { building: () => [] } } as never) ?? assert.fail();
    assert.deepEqual(linesOf(row), ['shop: 1 of 1 running · private · 130 MB']);
  });

  it('has no price, and no words of Deis or DigitalOcean', () => {
    const texts = all(root).flatMap(({ facts: { label, description, tooltip } }) => [
      label,
      description,
      typeof tooltip === 'object' ? tooltip.value : tooltip,
    ]);
    assert.doesNotMatch(texts.join('\n'), /etcd|fleet|droplet|billed|\$|public/i);
  });

  it('tells the menus what platform and provider lack', () => {
    assert.match(root.facts.context ?? '', /^cluster\.degraded\..*no-units.*\.no-controlPanel/);
    assert.ok(!all(root).some(({ facts }) => facts.context?.startsWith('unit.')));
  });
});
