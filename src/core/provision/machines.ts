import { clusterTag } from '../model/cluster/cluster';
import type { Machine } from '../model/machines/cloud';
import type { JournalNode } from '../model/cluster/journal';
import { machineWord } from '../model/machines/providers';
import { partOf } from '../ports/cloud';
import type { Run } from '../ports/step';
import { effect } from './account';
import { withOwnAddress } from './readMachines';
import { nodesInScope } from '../ssh/nodes';

/** For this long after its creation, the API may answer 404 for a machine and leave it out of lists. */
const INVISIBLE_MS = 60_000;
/** A `docker run` outlives its window only for seconds, and Docker refuses a second container with the same name. */
const INVISIBLE_ON_COMPUTER_MS = 15_000;

/**
 * Finds the cluster's machines by tag and stores them in the journal. Machines that the list does not show yet are read
 * by id. A machine that is being removed from the cluster is left out.
 */
export async function findMachines(run: Run): Promise<Map<string, Machine>> {
  const leavingId = run.journal.data.nodeChange?.leaving?.instanceId;
  const all = await run.provider.cloud.listMachinesByTag(clusterTag(run.clusterId), run.signal);
  const listed = all.filter((machine) => machine.id !== leavingId && !isNamesake(run, machine));
  const byName = new Map<string, Machine>();
  for (const machine of listed.toSorted((a, b) => a.id - b.id)) {
    if (!byName.has(machine.name)) {
      byName.set(machine.name, machine);
    }
  }
  await Promise.all(
    run.journal.data.nodes.map(async ({ name, instanceId }) => {
      const seen = byName.get(name);
      if (instanceId !== undefined && instanceId !== leavingId && seen?.id !== instanceId) {
        const machine =
          listed.find(({ id }) => id === instanceId) ?? (await run.provider.cloud.getMachine(instanceId, run.signal));
        if (machine !== undefined) {
          byName.set(name, machine);
        }
      }
    }),
  );
  for (const [name, machine] of byName) byName.set(name, withOwnAddress(machine, run.journal.data.nodes));
  await adoptMachines(run, byName);
  return byName;
}

/**
 * A machine that was made by hand under the name of a node. It is not a member of the cluster, so the node's records must not follow it:
 * Replace Node needs the old address to remove the member.
 */
function isNamesake({ journal }: Run, { id, name }: Machine): boolean {
  const { isFormed, nodes, nodeChange, machinesRequestedAt } = journal.data;
  if (nodeChange?.leaving?.namesakeIds?.includes(id) === true) return true;
  const isRequested = nodeChange?.node === name && machinesRequestedAt !== undefined;
  const instanceId = nodes.find((node) => node.name === name)?.instanceId ?? id;
  return isFormed === true && instanceId !== id && !isRequested;
}

/** The ids of the other machines with the node's name and the cluster's tag. */
export async function findNamesakes(run: Run, node: Pick<JournalNode, 'name' | 'instanceId'>): Promise<number[]> {
  const all = await run.provider.cloud.listMachinesByTag(clusterTag(run.clusterId), run.signal);
  return all.filter(({ id, name }) => name === node.name && id !== node.instanceId).map(({ id }) => id);
}

/** Stores the ids and addresses of the machines in the journal, if they have changed. */
export async function adoptMachines(run: Run, byName: ReadonlyMap<string, Machine>): Promise<void> {
  const isNew = run.journal.data.nodes.some(({ name, instanceId, publicAddress, privateAddress }) => {
    const machine = byName.get(name);
    return (
      machine !== undefined &&
      (machine.id !== instanceId ||
        (machine.publicAddress !== undefined && machine.publicAddress !== publicAddress) ||
        (machine.privateAddress !== undefined && machine.privateAddress !== privateAddress))
    );
  });
  if (!isNew) {
    return;
  }
  await run.journal.change((journal) => {
    journal.nodes = journal.nodes.map((node) => {
      const machine = byName.get(node.name);
      if (machine === undefined) {
        return node;
      }
      // A new machine has other host keys and addresses.
      const isSame = node.instanceId === undefined || node.instanceId === machine.id;
      const known: JournalNode = isSame ? node : { name: node.name, hostKeys: [] };
      const { publicAddress = known.publicAddress, privateAddress = known.privateAddress } = machine;
      return {
        ...known,
        instanceId: machine.id,
        ...(publicAddress === undefined ? {} : { publicAddress }),
        ...(privateAddress === undefined ? {} : { privateAddress }),
      };
    });
  });
}

/**
 * Deletes duplicates: a second machine with the name of a node, created because the reply to the first call was lost. The user, or
 * another computer, may have given the tag to other machines.
 */
export async function deleteDuplicates(run: Run): Promise<void> {
  const listed = await run.provider.cloud.listMachinesByTag(clusterTag(run.clusterId), run.signal);
  const kept = new Set(run.journal.data.nodes.map(({ instanceId }) => instanceId));
  const names = new Set(nodesInScope(run).map(({ name }) => name));
  for (const { id, name } of listed) {
    if (!kept.has(id) && names.has(name)) {
      run.log.warn(
        `${run.clusterId}: ${machineWord(run.journal.data.spec)} ${id} (${name}) is a duplicate and is deleted`,
      );
      await effect(run, (signal) => partOf(run.provider, 'creation').deleteMachine(id, signal));
    }
  }
}

/** Whether machines of a creation request without a reply may still appear. */
export function mayStillAppear(run: Run): boolean {
  const { machinesRequestedAt } = run.journal.data;
  if (machinesRequestedAt === undefined) {
    return false;
  }
  const ageMs = run.provider.clock.now() - machinesRequestedAt;
  return ageMs >= 0 && ageMs < (run.provider.computer === undefined ? INVISIBLE_MS : INVISIBLE_ON_COMPUTER_MS);
}
