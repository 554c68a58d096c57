/** Compares what the tree and Show Quorum show with what Docker says on the nodes. The engine polls as it does for a window. */
import assert from 'node:assert/strict';
import { FIRST_WEB_PROCESSES } from '../../../src/core/defaults/apps';
import { LABEL } from '../../../src/agent/docker/containers';
import { nodesWithRouter } from '../../../src/core/model/cluster/router';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { healthOfProcess } from '../../../src/core/model/cluster/units';
import { describeQuorum } from '../../../src/ui/quorum/describeQuorum';
import { eventually } from '../rig/eventually';
import type { OpenCluster } from '../rig/window';
import { SITE } from './apps';
import { HEAL_MS, LOOK_MS } from './health';
import type { Observer, Outage } from './observer';

const namesOf = (nodes: readonly { name: string }[]): string[] => nodes.map(({ name }) => name).sort();
const leadersOf = ({ nodes }: ClusterSnapshot): string[] => namesOf(nodes.filter(({ vote }) => vote === 'leader'));
const readyOf = ({ nodes }: ClusterSnapshot): string[] => namesOf(nodes.filter(({ state }) => state === 'ready'));
const placesOf = ({ processes = [] }: ClusterSnapshot): string[] =>
  processes
    .filter((process) => process.app === SITE && healthOfProcess(process) === 'running')
    .map(({ node }) => node ?? '')
    .sort();

/** This holds for every snapshot, also in the middle of a change. */
function assertConsistent(snapshot: ClusterSnapshot): void {
  const { state, summary, nodes, units, processes = [] } = snapshot;
  assert.ok(leadersOf(snapshot).length <= (state === 'noQuorum' ? 0 : 1), `Too many leaders: ${summary}`);
  const silent = namesOf(nodes).filter((name) => !readyOf(snapshot).includes(name));
  const confirmed = [...units, ...processes].filter(({ node = '', isStale }) => silent.includes(node) && !isStale);
  assert.deepEqual(confirmed, [], 'Something is shown as running on a node that does not answer.');
  if (state === 'healthy') for (const { vote } of nodes) assert.match(vote, /^(?:leader|follower)$/);
}

async function assertAgreesWithDocker(cluster: OpenCluster, snapshot: ClusterSnapshot): Promise<void> {
  const list = ['docker', 'ps', '--quiet', `--filter=label=${LABEL.app}=${SITE}`, `--filter=label=${LABEL.type}=web`];
  const found = readyOf(snapshot).map(async (name) => {
    const ids = (await cluster.onNode(name, ...list)).match(/\w+/g) ?? [];
    return ids.map(() => name);
  });
  assert.deepEqual(placesOf(snapshot), (await Promise.all(found)).flat());
  if (snapshot.state === 'noQuorum') return;
  const [leader = assert.fail('There is no leader.')] = leadersOf(snapshot);
  const isLeader = ['docker', 'node', 'inspect', '--format={{.ManagerStatus.Leader}}', 'self'];
  assert.equal(await cluster.onNode(leader, ...isLeader), 'true');
}

function assertShowsSplit(snapshot: ClusterSnapshot, { lost, others }: Outage): void {
  assert.deepEqual(namesOf(snapshot.nodes.filter(({ lacksQuorum }) => lacksQuorum === true)), namesOf(lost));
  assert.ok(namesOf(others).includes(leadersOf(snapshot)[0] ?? ''), 'The majority has no leader.');
  const sides = describeQuorum(snapshot, undefined, undefined).sides.map(({ title }) => title);
  assert.deepEqual(sides, ['3 votes: the majority', '2 votes: no majority']);
}

function assertShowsDeaths(snapshot: ClusterSnapshot, { lost, others, hasQuorum }: Outage): void {
  assert.deepEqual(namesOf(snapshot.nodes.filter(({ state }) => state === 'off')), namesOf(lost));
  assert.deepEqual(namesOf(nodesWithRouter(snapshot)), namesOf(others));
  if (!hasQuorum) return assert.match(snapshot.summary, /^2 of 5 Swarm members are up; 3 are needed/);
  assert.match(snapshot.summary, /^3 of 5 Swarm members are up; none may fail/);
  assert.equal(placesOf(snapshot).length, FIRST_WEB_PROCESSES);
}

export async function observeTree(cluster: OpenCluster): Promise<Observer> {
  const { operator, id } = cluster;
  const now = (): ClusterSnapshot => operator.snapshots().find((each) => each.id === id) ?? assert.fail();
  const until = (check: (snapshot: ClusterSnapshot) => unknown) =>
    eventually(async () => await check(now()), HEAL_MS, LOOK_MS);
  /** Every snapshot since the outage began. */
  let shown: ClusterSnapshot[] = [];
  let placesBefore: string[] = [];
  // These end with the operator.
  operator.watch();
  operator.onDidChange(() => shown.push(now()));
  await cluster.look();

  function assertTimelineTells(snapshot: ClusterSnapshot, { lost }: Outage): void {
    const texts = operator.quorum.read(id)?.lines.map(({ text }) => text) ?? [];
    const expected = [...lost.map(({ name }) => `${name} off`), `${leadersOf(snapshot).join()} leads`];
    for (const text of expected) assert.ok(texts.includes(text), `"${text}" is not in ${texts.join()}`);
    if (lost.some(({ name }) => placesBefore.includes(name)))
      assert.match(texts.join(), new RegExp(`${SITE} web\\.\\d moved to \\S+ after about \\d`));
  }

  return {
    promise: 'the tree shows the real leader and processes, and takes no election for a lost quorum',

    before() {
      shown = [];
      placesBefore = placesOf(now());
    },

    async during(outage) {
      const { kind, hasQuorum } = outage;
      // Nodes that boot without a quorum have no leader and no processes to show.
      if (kind === 'powerCut') return;
      await until(async (snapshot) => {
        if (kind === 'split') assertShowsSplit(snapshot, outage);
        else assertShowsDeaths(snapshot, outage);
        if (kind === 'kill' && hasQuorum) assertTimelineTells(snapshot, outage);
        await assertAgreesWithDocker(cluster, snapshot);
      });
      for (const { state, summary, nodes } of shown) {
        if (hasQuorum) assert.notEqual(state, 'noQuorum', summary);
        if (nodes.filter((node) => node.state === 'off').length === 3) assert.equal(state, 'noQuorum', summary);
      }
    },

    async after() {
      await until(async (snapshot) => {
        assert.match(snapshot.summary, /^5 of 5 Swarm members are up; 2 may fail/);
        assert.equal(nodesWithRouter(snapshot).length, 5);
        await assertAgreesWithDocker(cluster, snapshot);
      });
      shown.forEach(assertConsistent);
    },
  };
}
