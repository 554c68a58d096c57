import { it } from 'node:test';
import { MINUTE } from '../../../src/core/model/measures';
import { testDumpFiles } from './backups/dumpFiles';
import { openEmptiedCluster } from './cluster';
import { testLargeData } from './databases/largeData';
import { testRealClients } from './databases/realClients';

it('Data goes in and out of databases', { concurrency: true, timeout: 20 * MINUTE }, async (story) => {
  const cluster = await openEmptiedCluster(story);
  await Promise.all([
    story.test('Real clients', (t) => testRealClients(t, cluster)),
    story.test('Dumps in files', (t) => testDumpFiles(t, cluster)),
    story.test('Large data', (t) => testLargeData(t, cluster)),
  ]);
});
