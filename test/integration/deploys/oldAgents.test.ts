/** What a cluster does while some of its agents are older than the extension. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { findOlderAgents, requireFloor } from '../../../src/agent/cluster/versions';
import { handleRequest } from '../../../src/agent/daemon/requests';
import { needOf, OLDEST_AGENT } from '../../../src/protocol';
import { Target } from '../../../src/ui/target';
import { answering, CLUSTER, Computer, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';
import { GATE_NEED } from '../../../src/protocol/gate';
import { rollBack } from '../../../src/ui/apps/rollBack';
import { scaleApp } from '../../../src/ui/apps/scale';
import { setConfig } from '../../../src/ui/apps/setConfig';
import { deployApp } from '../../../src/ui/deploy/deploy';

async function shop(t: TestContext) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n', code: 'one' });
  await computer.deployAsApiCaller('shop');
  await computer.setConfig('shop', { A: '1' });
  computer.write({ code: 'two' });
  async function setThirdAgent(agentVersion: number): Promise<void> {
    cluster.nodes.nodes[2].report = { agentVersion };
    await cluster.nodes.pass(20);
  }
  return { cluster, computer, setThirdAgent };
}

describe('An agent below the floor', () => {
  for (const which of ['the asked one', 'another one'])
    it(`stops changes and offers the update, but values can be read, if it is ${which}`, async (t) => {
      const { cluster, computer, setThirdAgent } = await shop(t);
      if (which === 'another one') await setThirdAgent(OLDEST_AGENT - 1);
      else cluster.version = OLDEST_AGENT - 1;

      assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /newer agent on node-\d.*Repair Cluster/);
      const shown = await computer.deployFromRow('shop', answering());
      assert.match(textOf(shown, 'error'), /newer agent/, textOf(shown));
      await assert.rejects(computer.setConfig('shop', { A: '2' }), { remedy: 'updateAgents' });
      assert.equal((await computer.readConfig('shop'))['A'], '1');
      assert.equal(cluster.running('shop')?.code, 'one');
    });

  it("lets a program search logs, whose answer also counts the app's requests", () => {
    for (const name of ['searchLogs', 'traffic'] as const) assert.equal(needOf(name, {} as never).version, 1);
  });

  it('is never sent what came with protocol 10, and no other agent stores that beside it', async (t) => {
    const { cluster, setThirdAgent } = await shop(t);
    await setThirdAgent(9);
    const requests = ['addGitKey', 'setGitKeyRight', 'addDomain', 'addCertificate', 'setModes'] as const;
    for (const name of [...requests, 'beginAppRestore', 'restoreRedis'] as const) {
      assert.equal(needOf(name, {} as never).version, 10);
      const sent = cluster.onAgent((agent) => handleRequest(agent, {} as never, { name, input: {} }));
      await assert.rejects(sent, /needs a newer agent on node-3/);
    }
  });

  it('stops a push', async (t) => {
    const { cluster, computer, setThirdAgent } = await shop(t);
    await setThirdAgent(OLDEST_AGENT - 1);
    assert.match(textOf(await computer.push('shop')), /A push needs a newer agent on node-3/);
    assert.equal(cluster.running('shop')?.code, 'one');
  });

  it('is not suspected on a node that is still joining, but on a silent one that is down', () => {
    const members = ['ready', 'down'].map((state) => ({ hostname: state, address: state, state }));
    const cluster = { view: { known: { members } }, peers: { lastReport: () => undefined } } as never;
    assert.deepEqual(findOlderAgents(cluster, OLDEST_AGENT), ['down']);
    assert.throws(() => requireFloor(cluster), /powered on, replaced or removed/);
  });
});

describe('An agent at the floor', () => {
  it('stops neither a deploy nor a push at another node', async (t) => {
    const { cluster, computer, setThirdAgent } = await shop(t);
    await setThirdAgent(OLDEST_AGENT);
    await computer.deployAsApiCaller('shop');
    assert.equal(cluster.running('shop')?.code, 'two');
    computer.write({ code: 'three' });
    await computer.push('shop');
    assert.equal(cluster.running('shop')?.code, 'three');
  });
});

describe('A cluster in which no agent has the gate', () => {
  async function beforeGate(t: TestContext) {
    const all = await shop(t);
    all.cluster.version = GATE_NEED.version - 1;
    all.cluster.warnings = [{ kind: 'sqlite', subject: '/app/shop.db', text: '' }];
    return all;
  }

  it('offers the update for a deploy, a variable and scaling down', async (t) => {
    const { cluster, computer } = await beforeGate(t);
    for (const [command, args] of [
      [deployApp, { folder: computer.folder }],
      [setConfig, { values: { A: '2' } }],
      [scaleApp, { processes: { web: 1 } }],
    ] as const)
      await assert.rejects(computer.call(command, { app: 'shop', ...args, eraseData: true }), {
        remedy: 'updateAgents',
      });
    assert.equal(cluster.builds, 1);
  });

  it('scales up', async (t) => {
    const { cluster, computer } = await beforeGate(t);
    await computer.call(scaleApp, { app: 'shop', processes: { web: 4 } });
    assert.equal(cluster.record('shop').scale['web'], 4);
  });

  it('rolls back after a question that names the known data', async (t) => {
    const { cluster, computer } = await beforeGate(t);
    await assert.rejects(computer.call(rollBack, { app: 'shop', release: 1 }), /shop\.db.*"eraseData": true/);
    const row = new Target(CLUSTER, undefined, undefined, { name: 'shop', release: 1 });
    assert.match(textOf(await computer.run(rollBack, row, answering('Roll')), 'dialog'), /shop\.db/);
    assert.equal(cluster.record('shop').releases.length, 2);
    await computer.run(rollBack, row, answering('Roll', 'Erase'));
    assert.equal(cluster.record('shop').releases.length, 3);
  });
});
