import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import type { ClusterSnapshot, NodeSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { context } from '../core/window';
import { failure, fails, one, SMALL, World } from './world';
import { MAX_WAIT_MS } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';

/** What is broken is broken through the product itself, and repaired through it. */
describe('a running cluster with a node that is broken on purpose', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let id: string;
  let dropletId: number;
  before(async () => {
    ({ operator, id } = await world.openReady(SMALL, { practiceSpeed: 60 }));
    dropletId = await world.dropletId('small-2');
  });
  afterEach(async () => {
    await operator.faults.end('practice');
    await until((cluster) => cluster.state === 'healthy');
    assert.deepEqual(await world.holdings(), one(SMALL), 'nothing lost, nothing doubled');
  });
  after(() => world.dispose());

  const breaks = (fault: object): Promise<unknown> => operator.faults.start('practice', { dropletId, ...fault });
  const nodeOf = (cluster: ClusterSnapshot): NodeSnapshot =>
    cluster.nodes.find(({ name }) => name === 'small-2') ?? assert.fail('small-2 is not shown');

  /** Looks until it is so, and shows the last look when it never is. */
  async function until(isSo: (cluster: ClusterSnapshot) => boolean): Promise<ClusterSnapshot> {
    let last: ClusterSnapshot | undefined;
    for (const end = performance.now() + MAX_WAIT_MS; performance.now() < end;) {
      await operator.refresh(id);
      last = operator.snapshots().find((cluster) => cluster.id === id);
      if (last !== undefined && isSo(last)) return last;
    }
    assert.fail(JSON.stringify({ state: last?.state, summary: last?.summary, nodes: last?.nodes }, null, 1));
  }

  async function saysOfTheNode(words: RegExp): Promise<ClusterSnapshot> {
    const cluster = await until((now) => words.test(nodeOf(now).problem ?? ''));
    assert.deepEqual(
      cluster.nodes.filter(({ name }) => name !== 'small-2').map(({ state, problem }) => ({ state, problem })),
      [
        { state: 'ready', problem: undefined },
        { state: 'ready', problem: undefined },
      ],
    );
    return cluster;
  }

  it('a node that refuses SSH is named by commands that need it, which work again later', async () => {
    await breaks({ kind: 'ssh-refuses' });
    const { state, summary } = await saysOfTheNode(/203\.0\.113\.\d+\)? .*(cannot be reached|refuses)/);
    assert.deepEqual([state, summary], ['atRisk', '2 of 3 etcd members are up; none may fail']);
    await fails(
      operator.installation.registerSwap(id, context()),
      'timedOut',
      /Could not check swap on small-2: .*Run Register swapon\.service/,
    );

    await operator.faults.end('practice');
    await operator.installation.registerSwap(id, context());
  });

  it('a node whose SSH is silent from the start is shown as unreachable', async () => {
    await breaks({ kind: 'ssh-hangs' });
    await saysOfTheNode(/does not answer/);
    await fails(operator.nodes.connect(id, 'small-2'), 'sshUnreachable', /small-2.*does not answer/);
  });

  it('a node whose SSH falls silent in the middle of a reply is shown as unreachable', async () => {
    await breaks({ kind: 'ssh-hangs', afterBytes: 1_200 });
    await saysOfTheNode(/does not answer|was lost|cannot be reached/);
  });

  it('nothing is sent to a running node with another host key, and the tree says what to do', async () => {
    await breaks({ kind: 'ssh-changes-host-key' });
    const words = /host key of small-2.*SHA256:.*Nothing was sent.*restore the old one.*destroy/;
    await saysOfTheNode(words);

    await fails(operator.nodes.connect(id, 'small-2'), 'hostKeyChanged', words);
    await fails(operator.installation.registerSwap(id, context()), 'hostKeyChanged', words);
  });

  it('a node with a full disk is named, and everything that works without it is shown', async () => {
    await breaks({ kind: 'disk-fills' });
    const cluster = await until((now) => (nodeOf(now).problem ?? '').includes('disk is almost full: 0 MB'));
    assert.equal(cluster.nodes.length, 3);
  });

  it('a node whose clock is wrong by a day changes nothing', async () => {
    await breaks({ kind: 'clock-drifts', seconds: 86_400 });
    const node = await operator.nodes.connect(id, 'small-2');
    const { stdout } = await node.exec(['date', '+%s']);
    const other = await operator.nodes.connect(id, 'small-1');
    const { stdout: true_ } = await other.exec(['date', '+%s']);
    node.dispose();
    other.dispose();
    assert.ok(Number(stdout) - Number(true_) > 80_000, `${stdout} ${true_}`);

    await operator.installation.registerSwap(id, context());
    assert.equal((await until(({ state }) => state === 'healthy')).problem, undefined);
  });

  it('a node that loses its power is shown as off, and Power On ends the failure', async () => {
    await breaks({ kind: 'node-loses-power' });
    const cluster = await saysOfTheNode(/^Powered off\.$/);
    assert.equal(nodeOf(cluster).vote, 'down');
    await operator.nodes.power(id, 'small-2', 'power_on', context());

    await operator.refresh(id);
    assert.deepEqual(operator.faults.active(), []);
  });

  it('a node that is cut off has no quorum, and the others have it', async () => {
    const others = [await world.dropletId('small-1'), await world.dropletId('small-3')];
    await operator.faults.start('practice', { kind: 'network-split', groups: [others, [dropletId]] });
    await saysOfTheNode(/no quorum/);

    const summary = '2 of 3 etcd members are up; none may fail; small-2 is cut off from the others';
    await until((cluster) => cluster.state === 'atRisk' && cluster.summary === summary);
  });

  it('when all three nodes are cut off from each other, nothing can be changed, and the tree says so', async () => {
    const ids = await Promise.all(['small-1', 'small-2', 'small-3'].map((name) => world.dropletId(name)));
    await operator.faults.start('practice', { kind: 'network-split', groups: ids.map((each) => [each]) });
    await until(({ state, summary }) => state === 'noQuorum' && summary.includes("can't be changed"));

    const { message } = await failure(operator.installation.registerSwap(id, context()));
    assert.match(message, /fleet|quorum|etcd/);
  });

  it('a simulated failure of a missing droplet, or of an unknown kind, is refused', async () => {
    await fails(breaks({ kind: 'disk-fills', dropletId: 5 }), 'notFound', /no droplet 5/);
    await fails(breaks({ kind: 'earthquake' }), 'invalidInput', /Invalid fault: kind/);
    await fails(
      operator.faults.start('digitalocean', { kind: 'api-breaks' }),
      'invalidInput',
      /Only practice clouds can simulate failures/,
    );
  });
});

it('a cluster is destroyed completely while lists leave out its droplets', SUITE_LIMIT, async (t) => {
  const world = new World();
  t.after(() => world.dispose());
  const { operator, id } = await world.openReady(SMALL);
  const later = { ...SMALL, prefix: 'later' };
  await operator.clusters.create(later, context());
  await operator.faults.start('practice', { kind: 'api-lies', lie: 'forgets-droplets' });

  await operator.clusters.destroy(id, context());

  await operator.faults.end('practice');
  assert.deepEqual(await world.holdings(), one(later));
});
