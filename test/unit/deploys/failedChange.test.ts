import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Computer } from './computer';
import { MemoryCluster } from './memoryCluster';
import { openTerminal } from './terminal';

it('deis info says that the processes of a failed change still serve', async (t) => {
  const cluster = await MemoryCluster.start(t);
  await new Computer(t, cluster, { Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n' }).deployAsProgram('shop');
  const { nodes, node, stdoutOf } = await openTerminal(cluster);
  assert.doesNotMatch(await stdoutOf('info'), /still serve/);
  node.report.containers = [{ id: 'a', app: 'shop', type: 'web', number: 1, version: 2, state: 'up' }];
  await nodes.pass(5);
  assert.match(await stdoutOf('info'), /Release: v1[^]*change to v2 has failed, but processes of it still serve/);
});
