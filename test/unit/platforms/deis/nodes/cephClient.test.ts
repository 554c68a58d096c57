import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ceph } from '../../../../../src/platforms/deis/nodes/cephClient';
import type { ExecResult } from '../../../../../src/core/ports/nodeConnection';
import { installed, runOnNodes, type BareNode } from '../../../../nodesRun';
import { FakeClock } from '../../../fakes/fakeClock';

const HEALTHY: ExecResult = { exitCode: 0, signal: null, stdout: 'HEALTH_OK\n', stderr: '' };

/** Asks a node whose first command fails. All later ones succeed. */
function healthAfter(stderr: string): Promise<string> {
  const results = [{ exitCode: 1, signal: null, stdout: '', stderr }];
  const node: BareNode = {
    name: 'deis-1',
    publicAddress: '203.0.113.1',
    privateAddress: '10.132.0.1',
    isUp: true,
    exec: () => Promise.resolve(results.shift() ?? HEALTHY),
    request: () => assert.fail('not part of this test'),
  };
  return ceph(runOnNodes(() => [node], { clock: new FakeClock(), fleet: installed }).run, ['health']);
}

describe('A Ceph command', () => {
  for (const refusal of ['No such container: deis-store-monitor', 'Container 0123456789ab is not running']) {
    it(`A Ceph command is repeated if its monitor starts right after "${refusal}"`, async () => {
      assert.equal(await healthAfter(`Error response from daemon: ${refusal}\n`), 'HEALTH_OK\n');
    });
  }

  it('A command that Ceph refuses is not repeated', async () => {
    await assert.rejects(healthAfter('Error EINVAL: invalid command\n'), { code: 'commandFailed', message: /EINVAL/ });
  });

  it('A Ceph command without a majority of monitors says what to do', async () => {
    await assert.rejects(healthAfter('Error connecting to cluster: TimedOut\n'), {
      code: 'quorumLost',
      message: /Power on more nodes, or wait until their monitors have started/,
    });
  });
});
