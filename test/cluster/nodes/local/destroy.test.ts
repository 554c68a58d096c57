import assert from 'node:assert/strict';
import { it } from 'node:test';
import { clusterTag } from '../../../../src/core/model/cluster/cluster';
import { run } from '../../../base/program';
import { context } from '../../rig/window';
import { openNodes } from './cluster';

it('Destroy Cluster leaves no container, volume or network on this computer', async (t) => {
  const { operator, id } = await openNodes(t);
  const list = (...command: string[]) =>
    run('docker', ...command, '--quiet', `--filter=label=deis.cluster=${clusterTag(id)}`);
  assert.notEqual(await list('ps', '--all'), '');

  await operator.clusters.destroy(id, context);

  assert.equal(await list('ps', '--all'), '');
  assert.equal(await list('volume', 'ls'), '');
  assert.equal(await list('network', 'ls'), '');
});
