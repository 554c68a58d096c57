import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { describeCancelled } from '../../../../src/ui/setup/describeCancelled';

describe('Message after a cancelled setup', () => {
  const node = { name: 'deis-1', instanceId: 1, state: 'ready', vote: 'unknown' } as const;

  it('A cancelled setup says that its droplets are billed only if it has some', () => {
    const cluster = { name: 'deis-ab12c', provider: 'digitalocean', nodes: [], steps: [] } as const;

    assert.match(describeCancelled({ ...cluster, nodes: [node] }), /cancelled\. Its droplets are billed until/);
    assert.match(describeCancelled(cluster), /cancelled\. Droplets that were already requested are billed until/);
    assert.doesNotMatch(describeCancelled({ ...cluster, provider: 'practice' }), /billed/);
  });

  it('A cancelled Resume Setup of a finished cluster says that the cluster stays as it is', () => {
    const steps = [{ id: 'etcd', title: 'Wait for etcd', state: 'done' }] as const;

    assert.equal(
      describeCancelled({ name: 'deis-ab12c', provider: 'digitalocean', nodes: [node], steps }),
      'Resume Setup of deis-ab12c cancelled. The cluster stays as it is.',
    );
  });
});
