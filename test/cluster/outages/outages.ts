/** The three outages. Each begins and ends with five healthy nodes, so each can run alone. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { DATABASE_FOLDER } from '../../../src/protocol/database/server';
import type { Container } from '../../../src/providers/local/containers';
import type { Outage } from '../observers/observer';
import { waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { containers, nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';
import type { Writers } from '../rig/writers';

/** The healthy cluster before an outage. */
export interface Scene {
  readonly cluster: OpenCluster;
  readonly writers: Writers;
  readonly nodes: readonly Container[];
  readonly leader: Container;
  readonly primary: Container;
  /** Keeps a run of the job going, and gives the address of its node. */
  holdRun(): Promise<string>;
}

export interface Plan {
  readonly kind: Outage['kind'];
  readonly lost: readonly Container[];
  /** These get no more of the database's log from before the outage until it has begun, so they lack the last commits. */
  readonly behind?: readonly Container[];
  /** What the user does about it. Afterwards, the nodes that are still lost come back. */
  repair?(t: TestContext): Promise<void>;
}

/** The first `count` different nodes. */
const pick = (count: number, ...wanted: readonly Container[]): Container[] =>
  [...new Map(wanted.map((node) => [node.name, node])).values()].slice(0, count);

export const without = (nodes: readonly Container[], some: readonly Container[]): Container[] =>
  nodes.filter(({ name }) => !some.some((node) => node.name === name));

/** Only one survivor has the last commits, so the failover must choose that one. */
function twoDown({ nodes, leader, primary }: Scene): Promise<Plan> {
  const lost = pick(2, primary, leader, ...nodes);
  return Promise.resolve({ kind: 'kill', lost, behind: without(nodes, lost).slice(1) });
}

/** The minority has the primary and a running job. Both must stop before the majority starts its own. */
async function split({ nodes, leader, primary, holdRun }: Scene): Promise<Plan> {
  const address = await holdRun();
  const runner = nodes.filter((node) => node.address === address);
  return { kind: 'split', lost: pick(2, primary, ...runner, leader, ...nodes) };
}

/** One survivor has every commit and the other has not, so the recovery must choose the newer copy. */
function lostQuorum(scene: Scene): Promise<Plan> {
  const [a = assert.fail(), b = assert.fail(), c = assert.fail()] = without(scene.nodes, [scene.primary]);
  const lost = [scene.primary, b, c];
  // With only two standbys left, each commit waits for both of them.
  return Promise.resolve({ kind: 'kill', lost, behind: [a, b], repair: (t) => recoverAndReplace(scene, lost, t) });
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
}

export const OUTAGES = {
  twoDown: { title: 'The leader and the primary die', plan: twoDown },
  split: { title: 'Two nodes are split from three', plan: split },
  lostQuorum: { title: 'Three nodes are lost', plan: lostQuorum },
} as const;
