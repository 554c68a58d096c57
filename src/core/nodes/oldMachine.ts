import { effect, ensureSameAccount } from '../provision/account';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { LeavingNode } from '../model/cluster/journal';
import { isBilled, machineWord } from '../model/machines/providers';
import { partOf } from '../ports/cloud';
import { nodeNamed } from '../ssh/nodes';
import { waitFor } from '../steps/poll';
import type { Run, Step } from '../ports/step';

const DELETE_MS = 5 * 60_000;

export const leavingOf = (run: Run): LeavingNode | undefined => run.journal.data.nodeChange?.leaving;

/** True if the new machine exists: the old one has been removed then. */
export const hasLeft = (run: Run, name: string): boolean =>
  leavingOf(run)?.instanceId !== nodeNamed(run, name).instanceId;

export const deleteMachineStep = (name: string, spec: ClusterSpec): Step => ({
  id: `${name}.deleteDroplet`,
  title: `Delete the old ${machineWord(spec)} of ${name}`,
  observe: async (run) => (await findLeft(run)).length === 0,
  async apply(run) {
    let left = await findLeft(run);
    for (const id of left) await effect(run, (signal) => partOf(run.provider, 'creation').deleteMachine(id, signal));
    await waitFor(run, async () => (left = await findLeft(run)).length === 0, {
      timeoutMs: DELETE_MS,
      message: () =>
        `The old ${machineWord(spec)} of ${name} (${left.join(', ')}) still exists 5 minutes after it was deleted${isBilled(spec) ? ' and is still billed' : ''}. Run Resume Setup to try again.`,
      remedy: 'resumeSetup',
    });
    run.provider.nodes.forget(run.clusterId, name);
  },
});

/** The ids of the node's old machines that still exist. */
async function findLeft(run: Run): Promise<number[]> {
  const { instanceId, namesakeIds = [] } = leavingOf(run) ?? {};
  const ids = [instanceId, ...namesakeIds].filter((id) => id !== undefined);
  const machines = await Promise.all(ids.map((id) => run.provider.cloud.getMachine(id, run.signal)));
  const left = ids.filter((_, i) => machines[i] !== undefined);
  // With another team's token every machine looks deleted.
  if (left.length === 0) await ensureSameAccount(run);
  return left;
}
