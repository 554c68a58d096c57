import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { guardDisk } from '../../../../../src/platforms/deis/deploy/diskGuard';
import type { Run } from '../../../../../src/core/ports/step';
import type { NodeConnection } from '../../../../../src/core/ports/nodeConnection';

describe('The disk during a build', () => {
  it("A build is stopped while Ceph's monitor still has its 5% of the disk", async () => {
    let freeMb = 4000;
    const exec = (): Promise<unknown> => {
      freeMb -= 400;
      const stdout = `Filesystem 1M-blocks Used Available Capacity Mounted on\n/dev/vda1 25000 1 ${freeMb} 1% /\n`;
      return Promise.resolve({ exitCode: 0, stdout });
    };
    const node = { endpoint: { name: 'deis-1' }, exec } as unknown as NodeConnection;
    const clock = { sleep: (_ms: number, signal: AbortSignal) => setImmediate(undefined, { signal }) };
    const run = { signal: new AbortController().signal, provider: { clock } } as unknown as Run;

    const building = guardDisk(node, run, async (signal) => {
      await once(signal, 'abort');
      throw new DOMException('Stopped', 'AbortError');
    });

    await assert.rejects(building, { code: 'diskTooSmall', message: /deis-1: 1\.56 GB were free/ });
  });
});
