import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import { HAPROXY_CONFIG } from '../../../src/agent/router/haproxyConfig';
import { nodesWithRouter } from '../../../src/core/model/router';
import type { ClusterSnapshot, NodeSnapshot } from '../../../src/core/model/snapshot';
import { healthOfProcess } from '../../../src/core/model/units';
import { describeQuorum } from '../../../src/ui/quorum/describeQuorum';
import { assertFormed } from '../setup/formed';
import { deploy, destroyApps, siteOf } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { context, sharedCluster, type OpenCluster } from '../rig/window';

const namesOf = (nodes: readonly NodeSnapshot[]): string[] => nodes.map(({ name }) => name).sort();
const leadersOf = ({ nodes }: ClusterSnapshot): NodeSnapshot[] => nodes.filter(({ vote }) => vote === 'leader');
const placesOf = ({ processes = [] }: ClusterSnapshot): string[] =>
  processes
    .filter((process) => process.app === 'watched' && healthOfProcess(process) === 'running')
    .map(({ node }) => node ?? '')
    .sort();

/** One story: each case goes on where the last one ended. Nothing refreshes; the engine polls as it does for the tree. */
describe('What the tree shows of a Swarm cluster around faults', () => {
  let cluster: OpenCluster;
  /** Every snapshot since the case began. */
  const shown: ClusterSnapshot[] = [];
  const now = (): ClusterSnapshot => cluster.operator.snapshots()[0] ?? assert.fail();
  const until = (check: (snapshot: ClusterSnapshot) => void | Promise<void>): Promise<void> =>
    eventually(async () => await check(now()));
  const power = async (nodes: readonly NodeSnapshot[], action: 'power_off' | 'power_on'): Promise<void> =>
    void (await Promise.all(nodes.map(({ instanceId }) => containers.power(instanceId, action))));
  const inState = (state: NodeSnapshot['state']): NodeSnapshot[] => now().nodes.filter((node) => node.state === state);

  /** Compares the processes with the containers that Docker runs on each node. */
  async function assertPlaces(snapshot: ClusterSnapshot): Promise<void> {
    const found = inState('ready').map(async ({ name }) => {
      const lines = await cluster.onNode(name, 'docker', 'ps', '--format={{.Names}}');
      return lines.split('\n').flatMap((line) => (line.includes('watched') ? name : []));
    });
    assert.deepEqual(placesOf(snapshot), (await Promise.all(found)).flat().sort());
  }

  async function assertLeader(snapshot: ClusterSnapshot): Promise<void> {
    const { name } = leadersOf(snapshot)[0] ?? assert.fail('no leader');
    assert.equal(
      await cluster.onNode(name, 'docker', 'node', 'inspect', '--format={{.ManagerStatus.Leader}}', 'self'),
      'true',
    );
  }

  before(async () => {
    cluster = await sharedCluster();
    await cluster.operator.apps.create(cluster.id, 'watched', context);
    await deploy(cluster, 'watched', siteOf('watched'));
    cluster.operator.watch();
    cluster.operator.quorum.record(cluster.id);
    cluster.operator.onDidChange(() => shown.push(now()));
  });
  afterEach(() => {
    for (const snapshot of shown.splice(0)) {
      assert.ok(leadersOf(snapshot).length <= (snapshot.state === 'noQuorum' ? 0 : 1));
      const silent = namesOf(snapshot.nodes.filter(({ state }) => state !== 'ready'));
      assert.deepEqual(
        [...snapshot.units, ...(snapshot.processes ?? [])].filter(
          ({ node = '', isStale }) => silent.includes(node) && !isStale,
        ),
        [],
      );
    }
  });
  after(async () => {
    await cluster.operator.faults.end('local');
    await power(inState('off'), 'power_on');
    // Swarm may list a node as down long after a split, and the next file would meet that.
    const isFormed = eventually(() => assertFormed(cluster, namesOf(now().nodes)), 300_000);
    await isFormed.finally(() => destroyApps(cluster, 'watched'));
  });

  it('all on: a leader, five routers, and three processes where they run', async () => {
    await until(async (snapshot) => {
      assert.equal(snapshot.summary, '5 of 5 Swarm members are up; 2 may fail');
      assert.equal(placesOf(snapshot).length, 3);
      assert.equal(nodesWithRouter(snapshot).length, 5);
      await Promise.all([assertPlaces(snapshot), assertLeader(snapshot)]);
    });
    assert.equal(now().cost.hourly, 0);
  });

  it('the leader and one more off: an election, never a lost quorum, and the processes move', async () => {
    const [leader = assert.fail()] = leadersOf(now());
    const other =
      now().nodes.find(({ name }) => name !== leader.name && placesOf(now()).includes(name)) ?? assert.fail();
    await power([leader, other], 'power_off');

    await until(async (snapshot) => {
      assert.deepEqual(namesOf(inState('off')), namesOf([leader, other]));
      assert.equal(snapshot.summary, '3 of 5 Swarm members are up; none may fail');
      assert.equal(placesOf(snapshot).length, 3);
      await Promise.all([assertPlaces(snapshot), assertLeader(snapshot)]);
    });
    assert.deepEqual(
      shown.filter(({ state }) => state === 'noQuorum').map(({ summary }) => summary),
      [],
    );
  });

  it('the timeline of Show Quorum tells of it', async () => {
    await until((snapshot) => {
      const texts = cluster.operator.quorum.read(cluster.id)?.lines.map(({ text }) => text) ?? [];
      for (const { name } of inState('off')) assert.ok(texts.includes(`${name} off`), texts.join());
      assert.ok(texts.includes(`${leadersOf(snapshot)[0]?.name ?? ''} leads`), texts.join());
      assert.match(texts.join(), /watched web\.\d moved to shared-\d after about \d+ s/);
    });
  });

  it('three off: no quorum, although the leader lives, and the processes that go on', async () => {
    await power(
      inState('ready')
        .filter(({ vote }) => vote !== 'leader')
        .slice(0, 1),
      'power_off',
    );

    await until(async (snapshot) => {
      // The nodes may report the loss before the provider lists the third one as off.
      assert.equal(inState('off').length, 3);
      assert.equal(
        snapshot.summary,
        "2 of 5 Swarm members are up; 3 are needed, so processes can't be changed or moved",
      );
      assert.deepEqual(leadersOf(snapshot), []);
      assert.deepEqual(namesOf(nodesWithRouter(snapshot)), namesOf(inState('ready')));
      await assertPlaces(snapshot);
    });
    const afterLoss = shown.filter(({ nodes }) => nodes.filter(({ state }) => state === 'off').length === 3);
    assert.deepEqual([...new Set(afterLoss.map(({ state }) => state))], ['noQuorum']);
  });

  it('all on again: healthy only when every node has quorum', async () => {
    await power(inState('off'), 'power_on');

    await until(({ state }) => assert.equal(state, 'healthy'));
    const votes = shown
      .filter(({ state }) => state === 'healthy')
      .flatMap(({ nodes }) => nodes.map(({ vote }) => vote));
    assert.deepEqual(
      votes.filter((vote) => vote !== 'leader' && vote !== 'follower'),
      [],
    );
    await until(assertLeader);
  });

  it('two against three, with the leader among the two: the three elect, the two are cut off', async () => {
    const [leader = assert.fail()] = leadersOf(now());
    const [other = assert.fail(), ...three] = now().nodes.filter(({ name }) => name !== leader.name);
    const two = [leader, other];
    const groups = [three, two].map((side) => side.map(({ instanceId }) => instanceId));
    await cluster.operator.faults.start('local', { kind: 'network-split', groups });

    await until(async (snapshot) => {
      assert.deepEqual(namesOf(snapshot.nodes.filter(({ lacksQuorum }) => lacksQuorum === true)), namesOf(two));
      assert.deepEqual([snapshot.state, snapshot.quorum?.up], ['atRisk', 3]);
      assert.ok(namesOf(three).includes(leadersOf(snapshot)[0]?.name ?? ''));
      await Promise.all([assertPlaces(snapshot), assertLeader(snapshot)]);
    });
    // The three may reboot unseen, and other apps may get their ports.
    await eventually(async () => {
      const config = await cluster.onNode(other.name, 'sudo', 'cat', HAPROXY_CONFIG);
      for (const { privateAddress } of three) assert.ok(!config.includes(` ${privateAddress}:`), config);
    }, 60_000);
    const { sides } = describeQuorum(now(), undefined, undefined);
    assert.deepEqual(
      sides.map(({ title }) => title),
      ['3 votes: the majority', '2 votes: no majority'],
    );
    assert.deepEqual(
      shown.filter(({ state }) => state === 'noQuorum').map(({ summary }) => summary),
      [],
    );
  });
});
