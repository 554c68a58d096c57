import assert from 'node:assert/strict';
import fc from 'fast-check';
import { nodesOf } from '../../src/core/dashboard/sampler';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { describeHistory } from '../../src/ui/dashboard/data';
import { describeQuorum } from '../../src/ui/quorum/describeQuorum';
import { clusterRow } from '../../src/ui/tree/clusterRow';
import type { Row } from '../../src/ui/rows/row';
import { nameWithState } from '../../src/ui/window/statusBar';
import { partOf } from './partOf';
import { randomClusters } from './randomClusters';

/** What was read about the app while all was well. */
const details = {
  processes: [1, 2].map((number) => ({ type: 'web', number, release: 'v2', state: 'up' })),
  releases: [],
  withImage: [],
  domains: [],
  configNames: [],
};
const operator = partOf<Operator>({
  apps: partOf<Operator['apps']>({
    appsOf: () => ({ apps: [{ id: 'shop', owner: '', structure: { web: 2 } }] }),
    detailsOf: () => details,
    currentDetailsOf: () => details,
  }),
  deploys: partOf<Operator['deploys']>({ building: () => [] }),
  admin: partOf<Operator['admin']>({ seen: () => undefined }),
  dns: partOf<Operator['dns']>({ choiceOf: () => undefined }),
  keys: partOf<Operator['keys']>({ keysOf: () => undefined }),
  git: partOf<Operator['git']>({ keysOf: () => undefined }),
  speeds: partOf<Operator['speeds']>({ current: () => undefined }),
});

const all = (row: Row): Row[] => [row, ...row.children().flatMap(all)];
const isGreen = ({ facts }: Row): boolean => facts.icon?.color?.id === 'deis.ok';
const textOf = ({ facts }: Row): string => `${facts.label} ${facts.description ?? ''}`;

/** Everything that a window shows of a cluster. */
function show(cluster: ClusterSnapshot) {
  const root = clusterRow(cluster, operator);
  const now = Date.now();
  const section = (label: string): Row =>
    root.children().find(({ facts }) => facts.label === label) ?? assert.fail(label);
  const earlier = nodesOf({ ...cluster, nodes: cluster.nodes.map((node) => ({ ...node, state: 'ready' })) }, 0);
  return {
    cluster,
    isOld: cluster.state === 'unknown' || now - (cluster.seenAt ?? 0) > 100_000,
    root,
    nodes: section('Nodes'),
    platform: section('Platform'),
    statusBar: nameWithState(cluster, 1),
    quorum: describeQuorum(cluster, undefined, undefined),
    dashboard: describeHistory(
      cluster,
      [{ at: now - 600_000, nodes: earlier, coversMs: 0, up: [], down: [] }],
      nodesOf(cluster, now),
      now,
    ),
  };
}
type Shown = ReturnType<typeof show>;

/** Fails if too few of the random clusters meet the condition. */
function whenever(applies: (shown: Shown) => boolean, check: (shown: Shown) => void): void {
  let cases = 0;
  const property = fc.property(randomClusters, (cluster) => {
    const shown = show(cluster);
    if (!applies(shown)) return;
    cases++;
    check(shown);
  });
  fc.assert(property, { seed: 2016, numRuns: 400, endOnFailure: true });
  assert.ok(cases >= 10, `only ${cases} cases`);
}

const isCurrent = ({ isOld }: Shown): boolean => !isOld;

describe('One status in the tree, the status bar and the pages', () => {
  it('nothing is green while the state is old or no node answers', () => {
    whenever(
      ({ isOld, cluster }) => isOld || cluster.nodes.every(({ state }) => state !== 'ready'),
      ({ root, quorum, dashboard }) => {
        assert.deepEqual(all(root).filter(isGreen).map(textOf), []);
        assert.doesNotMatch(dashboard.closest?.text ?? '', /^No node is close/);
        assert.ok(
          quorum.isStale === true || quorum.sides.every(({ members }) => members.every(({ vote }) => vote === 'down')),
        );
      },
    );
  });

  it('every place says so when the state is old', () => {
    whenever(
      ({ isOld }) => isOld,
      ({ root, nodes, platform, quorum, dashboard }) => {
        for (const text of [...[root, nodes, platform].map(textOf), quorum.headline, dashboard.summary])
          assert.match(text, /last known|seen|not checked/i);
      },
    );
  });

  it('no green icon stands beside bad news', () => {
    whenever(isCurrent, ({ root }) => {
      for (const row of all(root).filter(isGreen))
        assert.doesNotMatch(textOf(row), /down|failed|quorum|unreachable|seen|missing|not in|overloaded/);
    });
  });

  it('a node is green and counts as ready only if Show Quorum shows its vote', () => {
    whenever(isCurrent, ({ nodes, quorum }) => {
      const voting = quorum.sides.flatMap(({ members }) => members).filter(({ vote }) => vote === 'votes');
      const green = nodes.children().filter(isGreen);
      for (const row of green)
        assert.ok(
          voting.some(({ name }) => name === row.facts.label),
          textOf(row),
        );
      const ready = Number(/(\d) of \d ready/.exec(textOf(nodes))?.[1] ?? 0);
      assert.ok(green.length <= ready && ready <= voting.length, `${textOf(nodes)} beside ${quorum.headline}`);
    });
  });

  it('without quorum, no section says that all is well', () => {
    whenever(
      ({ cluster, isOld }) => !isOld && cluster.state === 'noQuorum',
      ({ nodes, platform, dashboard: { closest } }) => {
        assert.ok(closest?.isHigh === true || closest?.isStale === true, closest?.text);
        assert.match(textOf(nodes), /^Nodes 0 of/);
        assert.doesNotMatch(textOf(platform), /^Platform (\d+) of \1 running$/);
      },
    );
  });

  it('a healthy cluster has only green nodes and a complete platform', () => {
    whenever(
      ({ root }) => isGreen(root),
      ({ nodes, platform, statusBar }) => {
        assert.ok(nodes.children().every(isGreen));
        assert.match(textOf(platform), /^Platform (\d+) of \1 running$/);
        assert.match(statusBar, /healthy/);
      },
    );
  });

  it('all places give the same numbers', () => {
    whenever(isCurrent, ({ root, statusBar, quorum, dashboard }) => {
      const texts = [textOf(root), statusBar, quorum.headline, dashboard.summary];
      for (const number of [/(\d of \d) (?:up|etcd|Swarm|reachable)/, /(\d|none)(?: more)? may fail/])
        assert.ok(new Set(texts.flatMap((text) => number.exec(text)?.[1] ?? [])).size <= 1, texts.join('\n'));
    });
  });

  it('an app and its process type give the same numbers', () => {
    whenever(
      ({ root }) => all(root).some(({ facts }) => facts.label === 'shop'),
      ({ root }) => {
        const [app, type] = ['shop', 'web'].map((label) => all(root).find(({ facts }) => facts.label === label));
        assert.equal(app?.facts.description, type?.facts.description);
      },
    );
  });

  it('every row has an id of its own, also while a stopping process and its successor share a name and a node', () => {
    whenever(
      ({ cluster }) => (cluster.processes ?? []).length > 0,
      ({ cluster }) => {
        const processes = cluster.processes?.flatMap((each) => [{ ...each, state: 'stopping' as const }, each]) ?? [];
        for (const state of [cluster, { ...cluster, processes }]) {
          const ids = all(clusterRow(state, operator)).map(({ facts }) => facts.id);
          assert.deepEqual(ids, [...new Set(ids)]);
        }
      },
    );
  });

  it('all places name the overload of a node that has stopped answering', () => {
    whenever(
      ({ cluster, isOld }) =>
        !isOld && cluster.nodes.some(({ state, vitals }) => state === 'unreachable' && vitals?.load === 72),
      ({ root, statusBar, quorum, dashboard }) => {
        for (const text of [textOf(root), statusBar, quorum.headline, dashboard.summary, dashboard.closest?.text])
          assert.match(text ?? '', /overloaded/);
      },
    );
  });

  it('the states of the cluster, its sections and its nodes fit a sidebar of the default width', () => {
    whenever(
      () => true,
      ({ root, nodes }) => {
        assert.ok((root.facts.description ?? '').length <= 31, textOf(root));
        for (const row of [...root.children(), ...nodes.children()])
          assert.ok(row.facts.description === undefined || textOf(row).length <= 36, textOf(row));
      },
    );
  });
});
