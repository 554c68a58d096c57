/** The shared cluster is backed up and destroyed, and another user brings its apps back on droplets. */
import { it, type TestContext } from 'node:test';
import { MINUTE } from '../../../src/core/model/measures';
import { runSteps } from '../rig/steps.mjs';
import { testStalledCopies } from './databases/stalledCopies';
import { createNewCluster, testResize, testSharedBucket, testTokenOnly, type NewCluster } from './restore/newCluster';
import { backUpOldCluster, destroyOldCluster } from './restore/oldCluster';
import { testRepeatedRestores, testRestoreInFailover } from './restore/ownBackups';
import { testRehearsal } from './restore/rehearsal';
import { restoreShop } from './restore/shop';

it('Apps come back from their backups', { timeout: 30 * MINUTE }, async (story) => {
  const old = await backUpOldCluster(story);
  let creating: Promise<NewCluster> | undefined;
  let moving: Promise<NewCluster> | undefined;
  const ensureCreated = (t: TestContext) => (creating ??= replace(t));
  const ensureMoved = (t: TestContext) => (moving ??= move(t));

  async function replace(t: TestContext): Promise<NewCluster> {
    await destroyOldCluster(t, old);
    old.receiver.requests.length = 0;
    return await createNewCluster(story);
  }

  async function move(t: TestContext): Promise<NewCluster> {
    const next = await ensureCreated(t);
    await restoreShop(t, old, next);
    return next;
  }

  await runSteps(story, {
    again: { title: 'A restore can be cancelled and repeated', run: (t) => testRepeatedRestores(t, old) },
    failover: {
      title: 'A restore whose primary dies loses nothing, and the next primary goes on',
      run: () => testRestoreInFailover(old),
    },
    stalled: {
      title: 'Stalled standbys get new copies in turn, and keep the old one meanwhile',
      run: () => testStalledCopies(old.cluster),
    },
    destroy: { title: 'The old cluster is destroyed only with consent, and a new one is created', run: ensureCreated },
    sharedBucket: {
      title: "A cluster without a database is backed up unasked, and leaves another's backups alone",
      run: async (t) => testSharedBucket(t, old, await ensureCreated(t)),
    },
    move: { title: 'Restore Cluster brings back an app of the destroyed cluster', run: ensureMoved },
    rehearsal: { title: 'A restore can be rehearsed', run: async (t) => testRehearsal(t, old, await ensureMoved(t)) },
    resize: {
      title: 'Resize Nodes keeps the data and the disks, and raises the connection limit',
      run: async (t) => testResize(await ensureMoved(t)),
    },
    tokenOnly: {
      title: 'Destroy Cluster names the databases to a computer that has only the token',
      run: async (t) => testTokenOnly(await ensureMoved(t)),
    },
  });
});
