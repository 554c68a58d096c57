/** The outages. Each begins and ends with five healthy nodes, so each can run alone. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { parseEnvFile } from '../../../src/core/parse/envFile';
import { UNITS } from '../../../src/protocol';
import { DATABASE_FOLDER } from '../../../src/protocol/database/server';
import type { Container } from '../../../src/providers/local/containers';
import { begin } from '../../faults/cluster/breakage';
import { SITE } from '../observers/apps';
import { waitForHealth } from '../observers/health';
import type { JobObserver } from '../observers/jobRuns';
import type { Outage } from '../observers/observer';
import { QUEUE, type QueueObserver } from '../observers/queue';
import { waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { containers, faults, nodesOf } from '../rig/nodes';
import { valkeyCli, waitForRedis } from '../rig/redis';
import { context, type OpenCluster } from '../rig/window';
import type { Writers } from '../rig/writers';
import { IS_LONG } from '../../form';

/** A value of the site, which a node that returns after Recover Quorum must have saved. */
export const SAVED_VALUES = { SECRET: 'only "here"\n$HOME \\n' };

/** The healthy cluster before an outage. */
export interface Scene {
  readonly cluster: OpenCluster;
  readonly writers: Writers;
  readonly nodes: readonly Container[];
  readonly leader: Container;
  readonly primary: Container;
  readonly job: JobObserver;
  readonly queue: QueueObserver;
}

export interface Plan {
  readonly kind: Outage['kind'];
  readonly lost: readonly Container[];
  /** These get no more of the database's log from before the outage until it has begun, so they lack the last commits. */
  readonly behind?: readonly Container[];
  /** Causes the outage. */
  cause(t: TestContext): Promise<Pick<Outage, 'since' | 'completeAt'>>;
  /** What the user does about it. Afterwards, the nodes that are still lost come back. */
  repair?(t: TestContext): Promise<void>;
}

/** The first `count` different nodes. */
const pick = (count: number, ...wanted: readonly Container[]): Container[] =>
  [...new Map(wanted.map((node) => [node.name, node])).values()].slice(0, count);

export const without = (nodes: readonly Container[], some: readonly Container[]): Container[] =>
  nodes.filter(({ name }) => !some.some((node) => node.name === name));

async function lose(kind: 'kill' | 'split', lost: readonly Container[], nodes: readonly Container[]) {
  const since = Date.now();
  await begin(
    lost.map((node) => ({ kind, node })),
    nodes,
  );
  return { since, completeAt: Date.now() };
}

const losing = (kind: 'kill' | 'split', lost: readonly Container[], nodes: readonly Container[]): Plan => ({
  kind,
  lost,
  cause: () => lose(kind, lost, nodes),
});

/** Only one survivor has the last commits, so the failover must choose that one. */
function twoDown({ nodes, leader, primary }: Scene): Promise<Plan> {
  const lost = pick(2, primary, leader, ...nodes);
  return Promise.resolve({ ...losing('kill', lost, nodes), behind: without(nodes, lost).slice(1) });
}

/** The minority has the primary, and in the long form a running job. Both must stop before the majority starts its own. */
async function split({ nodes, leader, primary, job }: Scene): Promise<Plan> {
  const address = IS_LONG ? await job.holdRun() : undefined;
  const runner = nodes.filter((node) => node.address === address);
  return losing('split', pick(2, primary, ...runner, leader, ...nodes), nodes);
}

/** One survivor has every commit and the other has not, so the recovery must choose the newer copy. */
function lostQuorum(scene: Scene): Promise<Plan> {
  const [a = assert.fail(), b = assert.fail(), c = assert.fail()] = without(scene.nodes, [scene.primary]);
  const lost = [scene.primary, b, c];
  // With only two standbys left, each commit waits for both of them.
  return Promise.resolve({
    ...losing('kill', lost, scene.nodes),
    behind: [a, b],
    repair: (t) => recoverAndReplace(scene, lost, t),
  });
}

async function recoverAndReplace(
  { cluster, writers }: Scene,
  lost: readonly Container[],
  t: TestContext,
): Promise<void> {
  const { operator, id } = cluster;
  const [dead = assert.fail(), ...returning] = lost;
  const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-ec', script);
  const survivor = without(await nodesOf(id), lost)[0]?.name ?? assert.fail();

  await t.test('Recover Quorum asks first, then goes on with two nodes and every acknowledged row', async () => {
    const { mayReturn, canReturn } = await eventually(() => operator.recovery.forecast(id, context.signal));
    assert.deepEqual([mayReturn.toSorted(), canReturn], [lost.map(({ name }) => name).sort(), true]);
    await assert.rejects(operator.recovery.recover(id, context), /may still have the newest data/);

    const { quorum } = await operator.recovery.recover(id, context, { force: true });

    assert.deepEqual([quorum?.members, quorum?.isHeld], [2, true]);
    await writers.check(2);
    await shell(survivor, 'echo yes | docker config create after-recovery -');
  });

  await t.test('Redis takes writes with the two copies that are left', async () => {
    await waitForRedis(cluster, QUEUE, 2);
    assert.equal(await valkeyCli(cluster, QUEUE, 'SET recovered yes'), 'OK');
  });

  await t.test('Replace Node gives a lost node a new machine with a copy of the database', async () => {
    const { cluster: replaced } = await operator.members.replace(id, dead.name, context);
    assert.notEqual(replaced.nodes.find(({ name }) => name === dead.name)?.instanceId ?? dead.id, dead.id);
    await writers.check(3);
  });

  await t.test('the other two return, form no second cluster, and keep a copy of what they had', async () => {
    await Promise.all(returning.map((node) => containers.power(node.id, 'power_on')));
    await waitForDatabase(cluster);
    for (const { name } of returning) {
      await eventually(async () => assert.match(await shell(name, 'docker config ls'), /after-recovery/));
      assert.match(await shell(name, 'cat /var/lib/docker/swarm-before-recovery-*/summary.txt'), /App shop/);
      assert.equal(await shell(name, `cat ${DATABASE_FOLDER}/aside/*/PG_VERSION | uniq`), '17');
      assert.match((await operator.members.forecast(id, 'replace', name)).sentence, /keeps an older copy/);
    }
  });

  await t.test("that copy has Swarm's log and the apps' values, and only root can read it", async () => {
    for (const { name } of returning) {
      const inCopy = (script: string) => shell(name, `cd /var/lib/docker/swarm-before-recovery-*; ${script}`);
      const saved = parseEnvFile(await inCopy(`cat ${SITE}.env`));
      assert.deepEqual('values' in saved ? Object.fromEntries(saved.values) : saved, SAVED_VALUES);
      assert.equal(await inCopy('stat -c %a .'), '700');
      assert.match(await inCopy('ls raft/*'), /\.wal/);
    }
  });
}

/**
 * First all agents stop and two replicas of Redis are cut off, so no agent knows which copy is the newest. After the power cut, the two
 * nodes with outdated copies boot alone.
 */
async function powerCut({ cluster, nodes, job, queue }: Scene): Promise<Plan> {
  await job.holdRun();
  const { replicas } = await waitForRedis(cluster, QUEUE);
  const outdated = nodes.filter(({ name }) => replicas.slice(0, 2).includes(name));
  const current = without(nodes, outdated);

  async function splitWithoutAgents(t: TestContext): Promise<void> {
    await Promise.all(nodes.map(({ name }) => cluster.onNode(name, 'sudo', 'systemctl', 'stop', UNITS.agent)));
    const times = await lose('split', outdated, nodes);
    await t.test('without agents, Redis goes on with the larger side', (each) =>
      queue.during(
        { kind: 'split', ...times, lost: outdated, others: current, hasQuorum: true, isLeaderLost: false },
        each,
      ),
    );
    await t.test('without agents, a run of the job ends with its lease', async () => {
      const lastedMs = (await job.waitForEndOfHeld()) - times.since;
      assert.ok(lastedMs > 20_000 && lastedMs < 70_000, `It went on for ${lastedMs} ms.`);
    });
    await t.test('the larger side of Redis has every job', async (each) => {
      each.diagnostic(await queue.check(current.map(({ address }) => address)));
    });
  }

  async function cause(t: TestContext) {
    await splitWithoutAgents(t);
    const times = await lose('kill', nodes, nodes);
    await faults.remove(undefined);
    await t.test('Destroy Cluster would name the Redis, although no node answers', async () => {
      const loss = await cluster.operator.redis.findLoss(cluster.id, context.signal);
      assert.match(loss?.sentence ?? '', /The Redis of queue will be permanently deleted/);
    });
    await Promise.all(outdated.map(({ id }) => containers.power(id, 'power_on')));
    return times;
  }

  // Five nodes that boot on two cores need minutes, and longer while every observer polls them.
  async function repair(): Promise<void> {
    await Promise.all(current.map(({ id }) => containers.power(id, 'power_on')));
    await waitForHealth(cluster);
  }

  return { kind: 'powerCut', lost: current, cause, repair };
}

export const OUTAGES = {
  twoDown: { title: 'The leader and the primary die', plan: twoDown },
  ...(IS_LONG && {
    split: { title: 'Two nodes are split from three', plan: split },
    lostQuorum: { title: 'Three nodes are lost', plan: lostQuorum },
    powerCut: { title: 'All nodes lose their power', plan: powerCut },
  }),
};
