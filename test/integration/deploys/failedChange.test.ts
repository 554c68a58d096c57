import assert from 'node:assert/strict';
import { it } from 'node:test';
import { withRestart } from '../../../src/agent/apps/releases/releases';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { Computer } from './computer';
import { MemoryCluster } from './memoryCluster';
import { openTerminal } from './terminal';

it('deis info says that the processes of a failed change still serve', async (t) => {
  const cluster = await MemoryCluster.start(t);
  await new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n' }).deployAsApiCaller('shop');
  const { nodes, node, stdoutOf } = await openTerminal(cluster);
  assert.doesNotMatch(await stdoutOf('info'), /still serve/);
  node.report.containers = [{ id: 'a', app: 'shop', type: 'web', number: 1, version: 2, state: 'up' }];
  await nodes.pass(5);
  assert.match(await stdoutOf('info'), /Release: v1[^]*change to v2 has failed, but processes of it still serve/);

  async function infoWithRestarts(count: number) {
    const generation = `${cluster.record('shop').releases[0]?.id}-${count}`;
    node.report.containers = [{ id: 'a', app: 'shop', type: 'web', number: 1, version: 1, generation, state: 'up' }];
    await nodes.pass(5);
    return await stdoutOf('info');
  }
  await cluster.onAgent(() => updateApp('shop', (app) => withRestart(app, ['web'])));
  assert.match(await infoWithRestarts(2), /A change has failed, but processes of it still serve/);
  // The leader restarts a type without a lock, so an earlier process is no sign of a failure.
  for (const count of [0, 1]) assert.doesNotMatch(await infoWithRestarts(count), /still serve/);
});
