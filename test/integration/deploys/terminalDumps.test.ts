import assert from 'node:assert/strict';
import { it } from 'node:test';
import { writeTerminalDump } from '../../../src/agent/backups/backupStreams';
import { MemoryCluster } from './memoryCluster';

it('A third pg:dump is refused until another has ended, also by a failure', async (t) => {
  const cluster = await MemoryCluster.start(t);
  await cluster.onAgent(async (agent) => {
    const dump = () => writeTerminalDump(agent, 'shop', t.signal, () => Promise.resolve());
    await Promise.all([
      assert.rejects(dump(), { code: 'notFound' }),
      assert.rejects(dump(), { code: 'notFound' }),
      assert.rejects(dump(), { code: 'busy', message: /already serves 2 commands of "pg:dump"/ }),
    ]);
    await assert.rejects(dump(), { code: 'notFound' });
  });
});
