import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { ClusterSnapshot, NodeSnapshot } from '../../src/core/model/cluster/snapshot';
import { Target } from '../../src/ui/target';
import { clusterRow } from '../../src/ui/tree/clusterRow';
import { faultsRow } from '../../src/ui/practice/faultRows';
import { failuresOf } from '../../src/ui/tree/clusterTree';
import type { Row } from '../../src/ui/rows/row';
import { DEIS } from '../software';

const node = (n: number, changes: Partial<NodeSnapshot> = {}): NodeSnapshot => ({
  name: `deis-${n}`,
  instanceId: 1000 + n,
  state: 'ready',
  publicAddress: `203.0.113.${n}`,
  privateAddress: `10.132.0.${n}`,
  vote: n === 1 ? 'leader' : 'follower',
  machineId: `${n}`.repeat(32),
  get seenAt() {
    return Date.now();
  },
  ...changes,
});

const unit = (name: string, n: number, changes: object = {}): ClusterSnapshot['units'][number] => ({
  name,
  machineId: `${n}`.repeat(32),
  node: `deis-${n}`,
  load: 'loaded',
  active: 'active',
  sub: name === 'swapon.service' ? 'exited' : 'running',
  hash: '',
  isGlobal: name === 'swapon.service' || name === 'deis-publisher.service',
  isStale: false,
  ...changes,
});

const NUMBERS = [1, 2, 3, 4, 5];
const healthy: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'practice',
  state: 'healthy',
  summary: '5 of 5 etcd members are up; 2 may fail',
  quorum: { members: 5, up: 5, needed: 3, mayFail: 2, isHeld: true },
  nodes: NUMBERS.map((n) => node(n)),
  units: [
    ...NUMBERS.flatMap((n) => [unit('swapon.service', n), unit('deis-publisher.service', n)]),
    unit('deis-controller.service', 3),
  ],
  missingUnits: [],
  software: DEIS,
  steps: [],
  cost: { hourly: 0.0372, monthly: 25, sinceCreation: 0.05 },
  get seenAt() {
    return Date.now();
  },
};

const all = (row: Row): Row[] => [row, ...row.children().flatMap(all)];
const find = (root: Row, label: string): Row => {
  const row = all(root).find(({ facts }) => facts.label === label);
  assert.ok(row, `no row "${label}"`);
  return row;
};

describe('The tree', () => {
  it('A changed node refreshes only its own row, so that a menu opened on another row keeps it', () => {
    const show = (row: Row): Row => {
      row.toTreeItem();
      row.showChildren().forEach(show);
      return row;
    };
    const withNodes = (nodes: readonly NodeSnapshot[]): Row => clusterRow({ ...healthy, nodes });
    const refreshed = (change: Row): (string | undefined)[] =>
      show(clusterRow(healthy))
        .update(change)
        .map(({ facts }) => facts.label);
    const moved = NUMBERS.map((n) => node(n, n === 2 ? { publicAddress: '203.0.113.99' } : {}));

    assert.deepEqual(refreshed(clusterRow(healthy)), []);
    assert.deepEqual(refreshed(withNodes(moved)), ['deis-2']);
    assert.deepEqual(refreshed(withNodes([...healthy.nodes].reverse())), ['Nodes']);
    assert.deepEqual(refreshed(clusterRow({ ...healthy, state: 'degraded' })), ['deis']);
  });

  it('A changed tooltip refreshes its row only if VS Code has asked for it', () => {
    const row = clusterRow(healthy);
    const later = (): Row => clusterRow({ ...healthy, domain: 'example.com' });
    row.toTreeItem();
    assert.deepEqual(row.update(later()), []);
    assert.match((row.showTooltip() as vscode.MarkdownString).value, /example/);

    assert.deepEqual(row.update(later()), []);
    assert.deepEqual(row.update(clusterRow(healthy)), [row]);
  });

  it('The age of an old state does not refresh its row every second', () => {
    const seen = (seconds: number): Row => clusterRow({ ...healthy, seenAt: Date.now() - seconds * 1000 });
    const row = seen(50);
    row.toTreeItem();

    assert.deepEqual(row.update(seen(55)), []);
  });

  it('The rows below a cluster are as old as its own text, however late VS Code asks for them', () => {
    const row = clusterRow(healthy);
    const nodes = NUMBERS.map((n) => node(n, { state: 'unreachable' }));
    const nodesText = (): unknown => row.showChildren().find(({ facts }) => facts.label === 'Nodes')?.facts.description;
    row.toTreeItem();

    assert.deepEqual(row.update(clusterRow({ ...healthy, state: 'unreachable', nodes })), [row]);
    assert.equal(nodesText(), '5 of 5 ready');
    assert.doesNotMatch(String(row.toTreeItem().description), /healthy/);
    assert.equal(nodesText(), 'unknown');
  });

  it('A droplet that is not a member says so, and a click on the problem replaces the node', () => {
    const problem = 'deis-3 is not a member of etcd.';
    const nodes = NUMBERS.map((n) => node(n, n === 3 ? { vote: 'proxy', isNoMember: true, problem } : {}));
    const root = clusterRow({ ...healthy, state: 'degraded', nodes, problem });
    const { command } = find(root, problem).facts;

    assert.match(find(root, 'deis-3').facts.description ?? '', /^not a member · 203/);
    assert.equal(find(root, 'Nodes').facts.description, '4 of 5 ready');
    assert.deepEqual([command?.command, command?.arguments], ['deis.node.replace', [new Target(healthy.id, 'deis-3')]]);
  });

  it('the tree lists simulated failures with the names of the nodes', () => {
    const root = faultsRow(
      [
        { id: 'a', provider: 'practice', fault: { kind: 'node-hangs', dropletId: 1002 } },
        {
          id: 'b',
          provider: 'practice',
          fault: {
            kind: 'network-split',
            groups: [
              [1001, 1002, 1003],
              [1004, 1005],
            ],
          },
        },
        {
          id: 'c',
          provider: 'practice',
          fault: { kind: 'api-refuses', status: 500, message: 'x', method: 'POST', path: '/v2/droplets' },
          left: 2,
        },
      ],
      [healthy],
    );
    assert.ok(root);
    assert.deepEqual(
      root.children().map(({ facts }) => [facts.label, facts.description, facts.context, facts.faultId]),
      [
        ['deis-2 hangs', 'unresponsive', 'fault', 'a'],
        ['Network split 3 | 2', 'deis-4 and deis-5 disconnected', 'fault', 'b'],
        ['API returns error 500', 'POST /v2/droplets · 2 calls left', 'fault', 'c'],
      ],
    );
    assert.equal(faultsRow([], [healthy]), undefined);
    assert.equal(root.facts.label, 'Simulated failures');
  });

  it('a split of a cluster on this computer is not called simulated', () => {
    const split = faultsRow([{ id: 'a', provider: 'local', fault: { kind: 'network-split', groups: [[1], [2]] } }], []);

    assert.equal(split?.facts.label, 'Injected failures');
  });

  it('a cluster row shows how many members are up and how many more may fail', () => {
    const quorum = { members: 5, up: 4, needed: 3, mayFail: 1, isHeld: true };
    const seenAt = Date.now() - 180_000;
    const weak: ClusterSnapshot = { ...healthy, state: 'degraded', summary: '4 of 5 etcd members are up', quorum };
    const spoken = (cluster: ClusterSnapshot): string | undefined =>
      clusterRow(cluster).toTreeItem().accessibilityInformation?.label;

    assert.equal(clusterRow(healthy).facts.description, 'healthy · 2 may fail · practice');
    assert.equal(clusterRow(weak).facts.description, '4 of 5 up · 1 more may fail');
    assert.match(clusterRow({ ...weak, seenAt }).facts.description ?? '', /^seen 3 min ago · 4 of 5 up$/);
    assert.equal(spoken(healthy), 'deis, healthy, 2 may fail, practice. Cluster');
    assert.equal(spoken(weak), 'deis, 4 of 5 up, 1 more may fail. Cluster. 4 of 5 etcd members are up');
  });

  it('a node row shows the etcd role and the address; the number of units is in the row below', () => {
    const { facts } = find(clusterRow(healthy), 'deis-1');

    assert.equal(facts.description, 'leader · 203.0.113.1');
    assert.equal(find(find(clusterRow(healthy), 'deis-1'), 'Units').facts.description, '2');
    assert.match(facts.context ?? '', /^node\.ready\.no-git.*\.practice$/);
  });

  it('nodes without quorum are not shown as ready', () => {
    const nodes = NUMBERS.map((n) => node(n, n > 3 ? { vote: 'member', lacksQuorum: true } : {}));
    const root = clusterRow({ ...healthy, nodes });

    assert.equal(find(root, 'Nodes').facts.description, '3 of 5 ready, 2 lack quorum');
    assert.match(find(root, 'deis-4').facts.description ?? '', /^no quorum · /);
    assert.notDeepEqual(find(root, 'deis-4').facts.icon, find(root, 'deis-3').facts.icon);
    assert.deepEqual(failuresOf({ ...healthy, nodes }), ['deis-4: no quorum', 'deis-5: no quorum']);
  });

  it('without quorum, the tree shows the last known state of the units', () => {
    const summary = '2 of 5 etcd members are up; 3 are needed, so nothing can be changed or moved';
    const units = healthy.units.map((each) => ({ ...each, isStale: true }));
    const unitsSeenAt = Date.now() - 180_000;
    const root = clusterRow({ ...healthy, state: 'noQuorum', summary, units, unitsSeenAt });

    assert.equal(find(root, 'Platform').facts.description, 'last known 6 of 6');
    assert.match(
      (find(root, 'Platform').facts.tooltip as vscode.MarkdownString).value,
      /6 of 6 running when last seen, 3 min ago/,
    );
    assert.equal(find(root, 'Other units').facts.description, 'last known 5 of 5');
    const { context, tooltip } = find(root, 'No quorum: changes are blocked').facts;
    assert.deepEqual([context, tooltip], ['clusterProblem', `${summary}\nClick to show the log.`]);
  });

  it('screen reader labels start with the visible text and add the state that the icon shows', () => {
    const steps = [{ id: 'tag', title: 'Create the tag', state: 'failed', detail: 'The token may only read' }] as const;
    const root = clusterRow({ ...healthy, state: 'setupStopped', steps });
    const spoken = (row: Row): string | undefined => row.toTreeItem().accessibilityInformation?.label;

    for (const row of all(root)) {
      const visible = [row.facts.label, ...(row.facts.description?.split(' · ') ?? [])].join(', ');
      assert.ok(spoken(row)?.startsWith(visible), `${String(spoken(row))} does not start with ${visible}`);
    }
    assert.match(spoken(find(root, 'deis-1')) ?? '', /Node ready, etcd leader$/);
    assert.match(spoken(find(root, 'Create the tag')) ?? '', /failed$/);
  });

  it('a global unit without instances counts as missing on every node', () => {
    const root = clusterRow({ ...healthy, units: [], missingUnits: ['swapon.service', 'deis-store-daemon.service'] });

    assert.equal(find(root, 'Other units').facts.description, 'swapon.service 0/5');
    assert.equal(find(root, 'Platform').facts.description, '0 of 5 running, 5 missing');
  });

  it('the tree groups the platform by subsystem and shows swapon.service as n/5', () => {
    const units = healthy.units.filter(({ name, node: where }) => name !== 'swapon.service' || where !== 'deis-5');
    const root = clusterRow({ ...healthy, units });

    assert.equal(find(root, 'Platform').facts.description, '6 of 6 running');
    assert.equal(find(root, 'Control plane').facts.description, '1 of 1 running');
    assert.equal(find(find(root, 'Platform'), 'deis-controller').facts.description, 'deis-3 · running');
    assert.equal(find(root, 'Other units').facts.description, 'swapon.service 4/5');
  });

  it('a node that is not registered in fleet has no missing units', () => {
    const stray: NodeSnapshot = { name: 'deis-9', instanceId: 1009, state: 'booting', vote: 'unknown' };
    const root = clusterRow({ ...healthy, nodes: [...healthy.nodes, stray] });

    assert.equal(find(root, 'Platform').facts.description, '6 of 6 running');
    assert.equal(find(root, 'Other units').facts.description, 'swapon.service 5/5');
  });

  it('the tree has a row for each missing instance of a global unit', () => {
    const units = healthy.units.filter(
      ({ name, node: where }) => name !== 'deis-publisher.service' || where !== 'deis-2',
    );
    const nodes = NUMBERS.map((n) => node(n, n === 2 ? { state: 'off', vote: 'down' } : {}));
    const publisher = find(find(clusterRow({ ...healthy, units, nodes }), 'Platform'), 'deis-publisher');

    const absent = publisher.children().find(({ facts }) => facts.label === 'deis-2');

    assert.equal(absent?.facts.description, 'missing · node powered off');
    assert.equal(publisher.facts.description, '4 of 5 running, 1 missing');
  });

  it('row ids do not change when labels and states change', () => {
    const worse: ClusterSnapshot = {
      ...healthy,
      state: 'degraded',
      nodes: NUMBERS.map((n) => node(n, { state: n === 1 ? 'unreachable' : 'ready', vote: 'unknown' })),
      units: healthy.units.map((each) => ({ ...each, isStale: true })),
      cost: { hourly: 1, monthly: 2, sinceCreation: 3 },
    };
    const ids = (cluster: ClusterSnapshot): string[] => all(clusterRow(cluster)).map(({ facts }) => facts.id);

    assert.deepEqual(ids(worse), ids(healthy));
    assert.equal(new Set(ids(healthy)).size, ids(healthy).length, 'ids are unique');
  });

  it('a deleted node and the droplet that another computer has put in its place have rows of their own', () => {
    const stray: NodeSnapshot = {
      name: 'deis-3',
      instanceId: 2003,
      state: 'unreachable',
      vote: 'unknown',
      publicAddress: '203.0.113.33',
      problem: 'Unexpected droplet.',
    };
    const nodes = NUMBERS.map((n) => node(n, n === 3 ? { state: 'gone', problem: 'It was deleted.' } : {}));
    const root = clusterRow({ ...healthy, nodes: [...nodes, stray] });
    const ids = all(root).map(({ facts }) => facts.id);
    const rows = all(root).filter(({ facts }) => facts.label === 'deis-3' && facts.context?.startsWith('node.'));

    assert.deepEqual(
      ids.filter((id, i) => ids.indexOf(id) !== i),
      [],
    );
    assert.deepEqual(
      rows.map(({ target }) => target?.instanceId),
      [1003, 2003],
    );
    assert.equal(
      rows[1]?.children().some(({ facts }) => facts.label === 'Units'),
      false,
    );
  });

  it('the row of an unreachable node shows when it was last seen', () => {
    const nodes = NUMBERS.map((n) => node(n, n === 4 ? { state: 'unreachable', seenAt: Date.now() - 180_000 } : {}));

    assert.match(find(clusterRow({ ...healthy, nodes }), 'deis-4').facts.description ?? '', /seen 3 min ago/);
  });

  it('the cost row shows the price, or that a practice cluster is free', () => {
    const billed = clusterRow({ ...healthy, provider: 'digitalocean' });
    const practice = clusterRow(healthy);
    const tooltip = (root: Row, label: string): string => {
      const text = find(root, label).facts.tooltip;
      return text instanceof vscode.MarkdownString ? text.value : '';
    };

    assert.equal(find(billed, 'Cost').facts.description, '$0.037/h · $25/month');
    assert.equal(find(practice, 'Cost').facts.description, 'free');
    assert.match(tooltip(practice, 'Cost'), /Nothing is billed/);
    assert.match(tooltip(practice, 'deis'), /free; real droplets would cost/);
  });

  it('tooltips escape markdown in texts from nodes', () => {
    const nodes = [node(1, { problem: '[click](command:evil) <b>' })];
    const text = find(clusterRow({ ...healthy, nodes }), 'deis-1').facts.tooltip;

    assert.ok(text instanceof vscode.MarkdownString && !text.value.includes('[click](') && text.isTrusted !== true);
  });

  it('a stopped setup has a row that resumes it on click', () => {
    const steps = [
      { id: 'tag', title: 'Create the tag', state: 'done' },
      { id: 'ssh', title: 'Log in to the nodes', state: 'failed', detail: 'deis-1 does not answer' },
    ] as const;
    const root = clusterRow({ ...healthy, state: 'setupStopped', summary: 'Setup stopped at "Log in"', steps });

    assert.match(root.facts.context ?? '', /^cluster\.setupStopped\.no-git.*\.practice$/);
    assert.equal(find(root, 'Setup stopped at "Log in"').facts.command?.command, 'deis.cluster.resume');
    assert.equal(find(root, 'Setup').facts.description, '1 of 2 steps done');
  });

  it('clicking a problem that Repair Cluster can solve runs it', () => {
    const problem = 'The Internet reaches etcd 2379.';
    const root = clusterRow({ ...healthy, state: 'degraded', problem, isRepairable: true });

    assert.equal(find(root, problem).facts.command?.command, 'deis.cluster.repair');
  });

  it('the tree shows swapon.service as not installed when it is missing from fleet', () => {
    const units = healthy.units.filter(({ name }) => name !== 'swapon.service');
    const root = clusterRow({ ...healthy, units, lostUnits: ['swapon.service'] });

    assert.equal(find(root, 'Other units').facts.description, 'swapon.service 0/5');
    assert.equal(find(root, 'swapon').facts.description, 'not installed');
  });

  it('the tree shows the step at which a setup was cancelled', () => {
    const steps = [
      { id: 'tag', title: 'Create the tag', state: 'done' },
      { id: 'ssh', title: 'Log in to the nodes', state: 'pending' },
      { id: 'etcd', title: 'Wait for etcd', state: 'pending' },
    ] as const;
    const { facts } = find(clusterRow({ ...healthy, state: 'setupStopped', steps }), 'Log in to the nodes');

    assert.equal(facts.description, 'stopped here');
    assert.equal(
      find(clusterRow({ ...healthy, state: 'creating', steps }), 'Log in to the nodes').facts.description,
      undefined,
    );
  });

  it('the cost row shows "nothing billed" while there are no droplets', () => {
    const root = clusterRow({
      ...healthy,
      provider: 'digitalocean',
      cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
    });

    assert.equal(find(root, 'Cost').facts.description, 'nothing billed');
  });

  it('the cost row shows "unknown" until the account has been read', () => {
    const cost = { hourly: 0, monthly: 0, sinceCreation: 0, isUnknown: true };

    assert.equal(find(clusterRow({ ...healthy, provider: 'digitalocean', cost }), 'Cost').facts.description, 'unknown');
  });

  it('the badge counts failures, but not while the cluster is being created', () => {
    const units = [unit('deis-controller.service', 3, { active: 'activating', sub: 'auto-restart' })];
    const nodes = [node(1), node(2, { state: 'off' })];

    assert.deepEqual(failuresOf({ ...healthy, units, nodes }), [
      'deis-2: powered off',
      'deis-controller.service on deis-3: failed',
    ]);
    assert.deepEqual(failuresOf({ ...healthy, state: 'creating', units, nodes }), []);
  });
});
