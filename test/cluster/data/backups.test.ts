import { it } from 'node:test';
import { MINUTE } from '../../../src/core/model/measures';
import { runSteps } from '../rig/steps.mjs';
import { letsOwnerLeave, survivesNeglect } from './backups/neglect';
import { addOrders } from './backups/orders';
import { restoresRedis } from './backups/redis';
import { reportsBadBackup, testsUnasked, tidiesAfterKill } from './backups/restoreTest';
import { keepsPassphrase, outlivesDatabase, reportsLostBucket, setsUpBackups } from './backups/settings';
import { agesByYear } from './backups/year';
import { openEmptiedCluster } from './cluster';

it('A cluster with backups', { timeout: 20 * MINUTE }, async (story) => {
  const orders = await addOrders(story, await openEmptiedCluster(story));
  await story.test('keeps their settings only after a first backup', () => setsUpBackups(orders));
  await runSteps(story, {
    leave: { title: 'lets its owner leave with the rows and the secrets', run: () => letsOwnerLeave(orders) },
    firstTest: { title: 'tests a restore unasked, on one standby', run: () => testsUnasked(orders) },
    year: { title: 'backs up, expires, prunes and tests by itself after a year', run: () => agesByYear(orders) },
    neglect: { title: 'notices what goes wrong while its owner is away', run: (t) => survivesNeglect(t, orders) },
    badBackup: { title: 'tells of a backup that does not restore', run: () => reportsBadBackup(orders) },
    killedTest: { title: 'leaves nothing of a test whose agent is killed', run: () => tidiesAfterKill(orders) },
    destroyed: { title: 'still has the backups of a destroyed database', run: () => outlivesDatabase(orders) },
    redis: { title: 'brings back the keys of a Redis', run: (t) => restoresRedis(t, orders.cluster, orders.bucket) },
    lostBucket: { title: 'reports a bucket that is gone, and logs no secret', run: () => reportsLostBucket(orders) },
    stop: { title: 'has the passphrase, whose copy outlasts Stop Backups', run: () => keepsPassphrase(orders) },
  });
});
