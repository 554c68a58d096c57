import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { updateApp } from '../../../../src/agent/cluster/appRecord';
import { keepRoutes } from '../../../../src/agent/daemon/keepRoutes';
import { listGates, tokenOf } from '../../../../src/agent/router/gates';
import { haproxyFiles } from '../../../../src/agent/router/haproxyConfig';
import { planRoutes, type Routing } from '../../../../src/agent/router/routes';
import { repeat, SECOND } from '../../../../src/agent/system/timing';
import type { Container } from '../../../../src/protocol';
import { FakeCluster } from '../../../unit/agent/fakes/fakeCluster';

const WEB: Container = { id: 'a'.repeat(12), app: 'shop', type: 'web', number: 1, version: 1, state: 'up', port: 4000 };

/** The first node's agent starts. Its router leads to a process on the second node, and both other agents are away. */
async function startAgent(test: TestContext, { hasRouter = true } = {}) {
  const cluster = new FakeCluster(test);
  const [own, second, third] = cluster.nodes;
  const state = { apps: [await cluster.release('shop')], domains: [] };
  const before = planRoutes(state, [{ address: second.address, containers: [WEB] }]);
  if (hasRouter) for (const [file, text] of haproxyFiles(own.address, before)) own.files.set(file, text);
  second.isStalled = true;
  third.isStalled = true;

  /** Each rotation that the router has got. */
  const rotations: string[] = [];
  const tokens: (string | undefined)[] = [];
  const serve = async ({ routes }: Routing) => {
    if (routes[0]?.servers.length === 1) tokens.push(tokenOf(routes[0].gate));
    const rotation = routes.flatMap(({ servers }) => servers.map(({ address, port }) => `${address}:${port}`)).join();
    if (rotation !== rotations.at(-1)) rotations.push(rotation);
  };
  Object.assign(own.agent, { router: { serve, dockerStarts: [] } });
  await cluster.start();
  await cluster.run(async (agent) => repeat('router', SECOND, await keepRoutes(agent, { plan: () => undefined })));
  await cluster.pass(60);
  return { cluster, own, second, rotations, tokens };
}

describe('An agent that starts', () => {
  it('keeps the route to a node whose agent stays away', async (test) => {
    assert.deepEqual((await startAgent(test)).rotations, ['node-2:4000']);
  });

  it("follows that node's first report", async (test) => {
    const { cluster, second, rotations } = await startAgent(test);
    second.report.containers = [{ ...WEB, port: 4001 }];
    second.isStalled = false;
    await cluster.pass(5);
    assert.deepEqual(rotations, ['node-2:4000', 'node-2:4001']);
  });

  it('adds a new process of another node meanwhile', async (test) => {
    const { cluster, own, rotations } = await startAgent(test);
    own.report.containers = [{ ...WEB, id: 'b'.repeat(12) }];
    await cluster.pass(5);
    assert.deepEqual(rotations, ['node-2:4000', 'node-2:4000,node-1:4000']);
  });

  for (const [when, lost] of [
    ['Swarm reports that node as down', 'second'],
    ['its own node is cut off', 'own'],
  ] as const)
    it(`drops the route when ${when}`, async (test) => {
      const started = await startAgent(test);
      started.cluster.cutOff = [started[lost]];
      await started.cluster.pass(15);
      assert.deepEqual(started.rotations, ['node-2:4000', '']);
    });

  it('keeps an app closed whose gate it has missed, until it has the records', async (test) => {
    const { cluster, own, second, tokens } = await startAgent(test, { hasRouter: false });
    const modes = { password: { text: 'a'.repeat(23), open: [] }, gateChangedAt: Date.now() + 1 };
    let rejoin = (): void => undefined;
    const hasJoined = new Promise<void>((resolve) => (rejoin = resolve));
    const frozen = cluster.on(own, ({ view }) => view.whileFrozen(() => hasJoined));
    const app = await cluster.run(() => updateApp('shop', (old) => ({ ...old, modes })), second);
    second.report = { containers: [WEB], gates: listGates([app]) };
    second.isStalled = false;
    await cluster.pass(5);
    assert.ok(tokens.length > 0 && tokens.every((token) => token !== undefined && token !== tokenOf(modes)));

    rejoin();
    await frozen;
    await cluster.pass(5);
    assert.equal(tokens.at(-1), tokenOf(modes));
  });

  it('has no such route after a reboot', async (test) => {
    assert.deepEqual((await startAgent(test, { hasRouter: false })).rotations, ['']);
  });
});
