import assert from 'node:assert/strict';
import { it } from 'node:test';
import { LABEL } from '../../../../src/agent/docker/containers';
import { deploy, siteOf } from '../../apps/apps';
import { readAppRecord } from '../../rig/appRecord';
import { eventually } from '../../rig/eventually';
import { containers, nodesOf } from '../../rig/nodes';
import { context } from '../../rig/window';
import { shell } from '../shell';
import { APP, assertWhole, openNodesWithApp, PAGE } from './cluster';

it('A deploy goes on', async (story) => {
  const cluster = await openNodesWithApp(story);
  const nodes = await nodesOf(cluster.id);

  /** The nodes on which the script prints anything. */
  async function findOnNodes(script: string) {
    const all = await Promise.all(
      nodes.map(async (node) => ({ node, output: await shell(cluster, node.name, script) })),
    );
    return all.filter(({ output }) => output !== '');
  }

  /** `disturb` gets a script that prints a container of the new release which is starting. */
  async function deployWhile(startSeconds: number, disturb: (listStarting: string) => Promise<void>): Promise<void> {
    const { releases } = await cluster.operator.apps.readDetails(cluster.id, APP, context.signal);
    const next = (releases[0]?.version ?? assert.fail()) + 1;
    const [{ release }] = await Promise.all([
      deploy(cluster, APP, siteOf(PAGE, { first: `sleep ${startSeconds}` })),
      disturb(`docker ps -ql -f health=starting -f label=${LABEL.version}=${next}`),
    ]);
    assert.equal(release, next);
    await assertWhole(cluster);
  }

  await story.test('when a node with one of its new processes loses power and returns', () =>
    deployWhile(10, async (listStarting) => {
      const victim = await eventually(async () => {
        const starting = await findOnNodes(listStarting);
        const { change } = await readAppRecord(cluster, APP);
        const deploying = nodes.find(({ address }) => address === change?.node) ?? assert.fail('No node deploys.');
        return starting.find(({ node }) => node !== deploying) ?? assert.fail('No other node starts a process.');
      }, 60_000);
      await containers.power(victim.node.id, 'power_off');
      await containers.power(victim.node.id, 'power_on');
    }),
  );

  await story.test('when a new process has no port, as after an election', () =>
    deployWhile(3, async (listStarting) => {
      const { node, output: container } = await eventually(
        async () => (await findOnNodes(listStarting))[0] ?? assert.fail('No process starts.'),
        60_000,
      );
      await cluster.onNode(node.name, 'docker', 'network', 'disconnect', 'bridge', container);
      assert.equal(await cluster.onNode(node.name, 'docker', 'wait', container), '137');
    }),
  );
});
