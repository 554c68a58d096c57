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

it('Apps come back from their backups', { concurrency: true, timeout: 30 * MINUTE }, async (story) => {
  const old = await backUpOldCluster(story);
  let creating: Promise<NewCluster> | undefined;
  let moving: Promise<NewCluster> | undefined;
  let destroying: Promise<void> | undefined;
  const ensureDestroyed = (t: TestContext) => (destroying ??= destroyOldCluster(t, old));
  const ensureCreated = () => (creating ??= createNewCluster(story));
  const ensureMoved = (t: TestContext) => (moving ??= move(t));

  async function move(t: TestContext): Promise<NewCluster> {
    const next = await ensureCreated();
    await restoreShop(t, old, next);
    return next;
  }

  await runSteps(story, {
    again: { title: 'A restore can be cancelled and repeated', run: (t) => testRepeatedRestores(t, old) },
    failover: {
      title: 'A restore whose primary dies loses nothing, and the next primary goes on',
      // The failover mostly waits, so the new cluster is created meanwhile.
      run: () => Promise.all([testRestoreInFailover(old), ensureCreated()]),
    },
    sharedBucket: {
      title: "A cluster without a database is backed up unasked, and leaves another's backups alone",
      run: async (t) => testSharedBucket(t, old, await ensureCreated()),
    },
    move: {
      title: 'Restore Cluster brings back an app, while the old cluster rebuilds its standbys',
      run: (t) =>
        Promise.all([
          ensureMoved(t),
          t.test('stalled standbys get new copies in turn, and keep the old one meanwhile', () =>
            testStalledCopies(old.cluster),
          ),
        ]),
    },
    destroy: { title: 'The old cluster is destroyed only with consent', run: ensureDestroyed },
    rehearsal: {
      title: 'An app of the destroyed cluster is restored with a pause, and then for good',
      async run(t) {
        await ensureDestroyed(t);
        await testRehearsal(t, old, await ensureMoved(t));
      },
    },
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
