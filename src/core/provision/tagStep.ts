import type { Machine } from '../model/machines/cloud';
import { clusterTag } from '../model/cluster/cluster';
import { ClusterError } from '../model/errors';
import { vendorWord } from '../model/machines/providers';
import { tryAgain } from '../steps/tryAgain';
import { partOf } from '../ports/cloud';
import type { Run, Step } from '../ports/step';
import { effect } from './account';
import { instanceIds, readByTagAndIds } from './readMachines';

/**
 * Existing machines of the journal that lack the cluster's tag. Deleting a tag removes it from every machine. Lists by
 * tag and the cloud firewall then miss them.
 */
export async function findUntagged(run: Run): Promise<Machine[]> {
  const known = instanceIds(run.journal.data);
  if (known.length === 0) return [];
  const { others } = await readByTagAndIds(run.provider.cloud, run.clusterId, known, run.signal);
  // The list may be outdated.
  return others.filter(({ tags }) => !tags.includes(clusterTag(run.clusterId)));
}

/** Creates the tag if it is missing and adds it to the cluster's machines. Returns the machines that lacked it. */
export async function restoreTag(run: Run): Promise<Machine[]> {
  const cloud = partOf(run.provider, 'tags');
  const tag = clusterTag(run.clusterId);
  const untagged = await findUntagged(run);
  if (!(await cloud.hasTag(tag, run.signal))) {
    await effect(run, (signal) => cloud.createTag(tag, signal));
  }
  if (untagged.length > 0) {
    const ids = untagged.map(({ id }) => id);
    await effect(run, (signal) => cloud.tagMachines(tag, ids, signal));
  }
  return untagged;
}

/** Runs before the firewall and the machines are created, because both use the tag. */
export const tagStep: Step = {
  id: 'tag',
  title: 'Create the tag',
  needs: 'tags',

  async observe(run) {
    return (
      (await partOf(run.provider, 'tags').hasTag(clusterTag(run.clusterId), run.signal)) &&
      (await findUntagged(run)).length === 0
    );
  },

  async apply(run) {
    await restoreTag(run);
  },

  noEffect: (run) =>
    new ClusterError(
      `${vendorWord(run.journal.data.spec)} accepted the tag ${clusterTag(run.clusterId)} but does not list it. ${tryAgain(run)}`,
      { code: 'badReply', remedy: 'tryAgain' },
    ),
};
