import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { LABEL } from '../../../src/agent/docker/containers';
import type { OperationContext } from '../../../src/core/model/requests';
import { appPortAt, publishedPorts } from '../../../src/providers/local/addresses';
import { onMessage } from '../../onMessage';
import { assertCertificatesLast } from '../setup/certificates';
import { assertFormed, namesOf } from '../setup/formed';
import { deploy, destroyApps, siteOf, visit } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { context, sharedCluster, type OpenCluster } from '../rig/window';

const NAMES = namesOf('shared', 5);
/** grep takes a NUL for the end of a line, and must not find its own arguments. */
const LIST_JOBS = `cat /proc/[0-9]*/cmdline | tr '\\0' ' ' | grep -o 'agent.cjs jo[b]'; true`;

/** Each test leaves five managers and the app. */
describe('The nodes of a Swarm cluster', () => {
  let cluster: OpenCluster;
  let operator: OpenCluster['operator'];
  let id: string;
  let address: string;
  before(async () => {
    cluster = await sharedCluster();
    ({ operator, id } = cluster);
    ({ address } = await deploy(cluster, 'stays', siteOf('here')));
  });
  after(() => destroyApps(cluster, 'stays'));

  /** Exactly these nodes are one swarm, and the router of each serves the app. */
  const assertWhole = (names = NAMES): Promise<void> =>
    eventually(async () => {
      await assertFormed(cluster, names);
      for (const { publicAddress = '' } of (await cluster.look()).nodes) {
        const router = `http://127.0.0.1:${publishedPorts(publicAddress).get(80) ?? 0}/`;
        assert.equal(await visit(router, `stays.localhost:${appPortAt(publicAddress) ?? 0}`), '200 here');
      }
    });

  /** Behind the editor's back. */
  async function setPower(names: readonly string[], verb: 'power_off' | 'power_on'): Promise<void> {
    const nodes = (await cluster.look()).nodes.filter(({ name }) => names.includes(name));
    await Promise.all(nodes.map(({ instanceId }) => containers.power(instanceId, verb)));
  }

  it('have certificates for ten years', () => assertCertificatesLast(cluster));

  it('Repair Cluster starts parts that were stopped, and makes a demoted node a manager again', async () => {
    await cluster.onNode('shared-2', 'sudo', 'systemctl', 'stop', 'docker-registry');
    await cluster.onNode('shared-3', 'sudo', 'systemctl', 'stop', 'deis-agent');
    await cluster.onNode('shared-1', 'docker', 'node', 'demote', 'shared-4');
    const missing = [
      'docker-registry.service on shared-2, which is not running',
      'deis-agent.service on shared-3, which is not running',
      'shared-4 as a manager of the swarm',
    ];
    await eventually(async () => assert.deepEqual(await operator.repairs.find(id, context), { missing, left: [] }));

    assert.deepEqual((await operator.repairs.restore(id, context)).missing, missing);

    await assertWhole();
    assert.deepEqual(await operator.repairs.find(id, context), { missing: [], left: [] });
  });

  /** Cancels the change when a step has begun. */
  async function interrupt(step: RegExp, change: (context: OperationContext) => Promise<unknown>): Promise<void> {
    const cancel = new AbortController();
    const report = onMessage((message) => {
      if (step.test(message)) setImmediate(() => cancel.abort());
    });
    await assert.rejects(change({ signal: cancel.signal, report }), { name: 'AbortError' });
  }

  /** What the command prints on each node where it prints anything. */
  async function findOnNodes(...command: string[]): Promise<Map<string, string>> {
    const outputs = await Promise.all(
      NAMES.map(async (name) => [name, await cluster.onNode(name, ...command)] as const),
    );
    return new Map(outputs.filter(([, output]) => output !== ''));
  }

  const findStarting = (release: number) =>
    findOnNodes('docker', 'ps', '-ql', '-f', 'health=starting', '-f', `label=${LABEL.version}=${release}`);

  it('A deploy goes on when a new process has no port, as after an election', async () => {
    const deployed = deploy(cluster, 'stays', siteOf('here', { first: 'sleep 3' }));
    deployed.catch(() => undefined);
    const [name, container] = await eventually(async () => [...(await findStarting(2))][0] ?? assert.fail(), 60_000);

    await cluster.onNode(name, 'docker', 'network', 'disconnect', 'bridge', container);

    assert.equal(await cluster.onNode(name, 'docker', 'wait', container), '137');
    assert.equal((await deployed).release, 2);
    await assertWhole();
  });

  it('A deploy goes on when a node with one of its new processes loses power and returns', async () => {
    const deployed = deploy(cluster, 'stays', siteOf('here', { first: 'sleep 15' }));
    deployed.catch(() => undefined);
    const victim = await eventually(async () => {
      const starting = await findStarting(3);
      const deploying = await findOnNodes('sh', '-c', LIST_JOBS);
      assert.equal(deploying.size, 1);
      return (
        [...starting.keys()].find((name) => !deploying.has(name)) ?? assert.fail('No other node starts a process.')
      );
    });

    await setPower([victim], 'power_off');
    await setPower([victim], 'power_on');

    assert.equal((await deployed).release, 3);
    await assertWhole();
  });

  it('Replace Node gives a dead node a new machine, which serves the apps, although it is interrupted', async () => {
    // Right after its death it still counts as living, so the replace begins to drain it.
    const dead =
      (await cluster.look()).processes?.find(({ app, release }) => app === 'stays' && release === 'v3')?.node ??
      assert.fail();
    const old = (await cluster.look()).nodes.find(({ name }) => name === dead);
    const { sentence } = await operator.nodes.forecastPowerOff(id, dead, context.signal);
    assert.equal(sentence, 'After this 4 of 5 Swarm members are up; 1 more may fail.');
    await operator.nodes.power(id, dead, 'power_off', context);

    for (const step of [/from the swarm/, /Join the swarm/])
      await interrupt(step, (cancelled) => operator.members.replace(id, dead, cancelled));
    // The new node's router runs, but knows no app.
    await eventually(async () => {
      for (let i = 0; i < 10; i++) assert.equal(await visit(address), '200 here');
    }, 30_000);
    const { cluster: replaced, advice } = await operator.members.replace(id, dead, context);

    assert.notEqual(replaced.nodes.find(({ name }) => name === dead)?.instanceId, old?.instanceId);
    assert.equal(advice, undefined);
    await assertWhole();
  });

  it('Remove Node takes the leader out, and Add Node brings a new one, although its first machine is lost', async () => {
    const leader = (await cluster.look()).nodes.find((node) => node.vote === 'leader')?.name ?? '';
    const { sentence } = await operator.members.forecast(id, 'remove', leader);
    assert.equal(sentence, '4 Swarm members need 3 for a majority, so 1 may fail.');

    await operator.members.remove(id, leader, context);
    await assertWhole(NAMES.filter((name) => name !== leader));

    await interrupt(/Copy the images|Update the records/, (cancelled) => operator.members.add(id, cancelled));
    const added = (await cluster.look()).nodes.find(({ name }) => name === leader) ?? assert.fail();
    await containers.delete(added.instanceId);

    assert.equal((await operator.members.add(id, context)).node, leader);
    await assertWhole();
  });
});
