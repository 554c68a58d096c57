import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { NodeSample } from '../../../src/core/dashboard/sample';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { describeHistory } from '../../../src/ui/dashboard/data';
import { DEIS } from '../../software';

const SWARM = { ...DEIS, hasUpdates: true, nodeParts: [] };
const IDLE = { memoryUsedMb: 0, memoryTotalMb: 100, swapUsedMb: 0, swapTotalMb: 0, diskUsedMb: 0, diskTotalMb: 100 };

function adviceFor(provider: string, software: object, used: Partial<NodeSample>) {
  const cluster = {
    provider,
    software,
    state: 'healthy',
    cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
    nodes: [],
    units: [],
    missingUnits: [],
  };
  return describeHistory(cluster as unknown as ClusterSnapshot, [], { 'deis-1': { ...IDLE, ...used } }, 0).closest;
}

it('The dashboard offers Resize Nodes for a full node only where that command works', () => {
  const fullMemory = { memoryUsedMb: 95 };
  assert.equal(adviceFor('digitalocean', SWARM, fullMemory)?.action, 'resizeNodes');
  assert.equal(adviceFor('digitalocean', DEIS, fullMemory)?.action, 'openControlPanel');
  assert.equal(adviceFor('servers', SWARM, fullMemory)?.action, undefined);
  assert.match(adviceFor('digitalocean', SWARM, { diskUsedMb: 95 })?.text ?? '', /Resize Nodes, then .* Add Node/);
});
