import assert from 'node:assert/strict';
import { waitForDatabase, waitForFullTolerance } from '../rig/database';
import { eventually } from '../rig/eventually';
import type { OpenCluster } from '../rig/window';
import type { Writers } from '../rig/writers';
import type { Observer } from './observer';

export const observeRows = (cluster: OpenCluster, writers: Writers): Observer => ({
  promise: 'no acknowledged row is lost, and only a majority accepts writes',

  async during({ kind, since, completeAt, others, hasQuorum }, t) {
    if (!hasQuorum) {
      // The stored rows are checked after Recover Quorum.
      await eventually(async () => assert.equal((await cluster.look()).state, 'noQuorum'), 300_000, 3_000);
      const late = writers.commits.filter(({ sentAt }) => sentAt > completeAt);
      return assert.deepEqual(late, [], 'A minority has acknowledged writes.');
    }
    await writers.waitForCommit(others.map(({ address }) => address));
    t.diagnostic(`Writes paused for ${writers.pauseSince(since)} s.`);
    // In a split, the minority still names its old primary. The rows are checked after the split has ended.
    if (kind === 'split') return;
    await writers.check(others.length);
    assert.equal((await waitForDatabase(cluster, others.length)).mayFail, 0);
  },

  async after(_outage, t) {
    await writers.check();
    await waitForFullTolerance(cluster);
    t.diagnostic(`All ${writers.commits.length} acknowledged rows exist.`);
  },

  stop: () => writers.stop(),
});
