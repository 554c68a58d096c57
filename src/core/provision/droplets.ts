import { clusterTag } from '../model/cluster';
import type { Droplet } from '../model/cloud';
import type { JournalNode } from '../model/journal';
import type { Run } from '../ports/step';
import { effect } from './account';
import { withOwnAddress } from './ownAddress';
import { nodesInScope } from '../ssh/nodes';

/** For this long after its creation, the API may answer 404 for a droplet and leave it out of lists. */
const INVISIBLE_MS = 60_000;
/** A `docker run` outlives its window only for seconds, and Docker refuses a second container with the same name. */
const INVISIBLE_ON_COMPUTER_MS = 15_000;

/**
 * Finds the cluster's droplets by tag and stores them in the journal. Droplets that the list does not show yet are read
 * by id. A droplet that is being removed from the cluster is left out.
 */
export async function findDroplets(run: Run): Promise<Map<string, Droplet>> {
  const leavingId = run.journal.data.nodeChange?.leaving?.dropletId;
  const all = await run.provider.cloud.listDropletsByTag(clusterTag(run.clusterId), run.signal);
  const listed = all.filter((droplet) => droplet.id !== leavingId && !isNamesake(run, droplet));
  const byName = new Map<string, Droplet>();
  for (const droplet of listed.toSorted((a, b) => a.id - b.id)) {
    if (!byName.has(droplet.name)) {
      byName.set(droplet.name, droplet);
    }
  }
  await Promise.all(
    run.journal.data.nodes.map(async ({ name, dropletId }) => {
      const seen = byName.get(name);
      if (dropletId !== undefined && dropletId !== leavingId && seen?.id !== dropletId) {
        const droplet =
          listed.find(({ id }) => id === dropletId) ?? (await run.provider.cloud.getDroplet(dropletId, run.signal));
        if (droplet !== undefined) {
          byName.set(name, droplet);
        }
      }
    }),
  );
  for (const [name, droplet] of byName) byName.set(name, withOwnAddress(droplet, run.journal.data.nodes));
  await adoptDroplets(run, byName);
  return byName;
}

/**
 * A droplet that was made by hand under the name of a node. It is no member of the cluster, so the node's records must not follow it:
 * Replace Node needs the old address to remove the member.
 */
function isNamesake({ journal }: Run, { id, name }: Droplet): boolean {
  const { isFormed, nodes, nodeChange, dropletsRequestedAt } = journal.data;
  if (nodeChange?.leaving?.namesakeIds?.includes(id) === true) return true;
  const isRequested = nodeChange?.node === name && dropletsRequestedAt !== undefined;
  const dropletId = nodes.find((node) => node.name === name)?.dropletId ?? id;
  return isFormed === true && dropletId !== id && !isRequested;
}

/** The ids of the other droplets with the node's name and the cluster's tag. */
export async function findNamesakes(run: Run, node: Pick<JournalNode, 'name' | 'dropletId'>): Promise<number[]> {
  const all = await run.provider.cloud.listDropletsByTag(clusterTag(run.clusterId), run.signal);
  return all.filter(({ id, name }) => name === node.name && id !== node.dropletId).map(({ id }) => id);
}

/** Stores the ids and addresses of the droplets in the journal, if they have changed. */
export async function adoptDroplets(run: Run, byName: ReadonlyMap<string, Droplet>): Promise<void> {
  const isNew = run.journal.data.nodes.some(({ name, dropletId, publicAddress, privateAddress }) => {
    const droplet = byName.get(name);
    return (
      droplet !== undefined &&
      (droplet.id !== dropletId ||
        (droplet.publicAddress !== undefined && droplet.publicAddress !== publicAddress) ||
        (droplet.privateAddress !== undefined && droplet.privateAddress !== privateAddress))
    );
  });
  if (!isNew) {
    return;
  }
  await run.journal.change((journal) => {
    journal.nodes = journal.nodes.map((node) => {
      const droplet = byName.get(node.name);
      if (droplet === undefined) {
        return node;
      }
      // A new droplet has other host keys and addresses.
      const isSame = node.dropletId === undefined || node.dropletId === droplet.id;
      const known: JournalNode = isSame ? node : { name: node.name, hostKeys: [] };
      const { publicAddress = known.publicAddress, privateAddress = known.privateAddress } = droplet;
      return {
        ...known,
        dropletId: droplet.id,
        ...(publicAddress === undefined ? {} : { publicAddress }),
        ...(privateAddress === undefined ? {} : { privateAddress }),
      };
    });
  });
}

/**
 * Deletes duplicates: a second droplet with the name of a node, created because the reply to the first call was lost. The user, or
 * another computer, may have given the tag to other droplets.
 */
export async function deleteDuplicates(run: Run): Promise<void> {
  const listed = await run.provider.cloud.listDropletsByTag(clusterTag(run.clusterId), run.signal);
  const kept = new Set(run.journal.data.nodes.map(({ dropletId }) => dropletId));
  const names = new Set(nodesInScope(run).map(({ name }) => name));
  for (const { id, name } of listed) {
    if (!kept.has(id) && names.has(name)) {
      run.log.warn(`${run.clusterId}: droplet ${id} (${name}) is a duplicate and is deleted`);
      await effect(run, (signal) => run.provider.cloud.deleteDroplet(id, signal));
    }
  }
}

/** Whether droplets of a create call without a reply may still appear. */
export function mayStillAppear(run: Run): boolean {
  const { dropletsRequestedAt } = run.journal.data;
  if (dropletsRequestedAt === undefined) {
    return false;
  }
  const ageMs = run.provider.clock.now() - dropletsRequestedAt;
  return ageMs >= 0 && ageMs < (run.provider.computer === undefined ? INVISIBLE_MS : INVISIBLE_ON_COMPUTER_MS);
}
