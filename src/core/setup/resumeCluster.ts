import { rememberFinishedSetup } from '../operations/finishedSetup';
import { hasOpenedPorts, rememberOpenedPorts } from '../provision/firewall';
import { refusePartlyDeleted } from '../provision/partlyDeleted';
import { createPlan } from './createPlan';
import type { OperationContext } from '../model/cluster/requests';
import type { OperatorParts } from '../operations/operatorParts';
import type { Run } from '../ports/step';

/** Work that Resume Setup finishes first. */
export interface Interrupted {
  readonly members: { finish(clusterId: string, context: OperationContext): Promise<boolean> };
  readonly recovery: { recover(clusterId: string, context: OperationContext): Promise<unknown> };
}

/** Finishes an interrupted recovery or node change, then runs the create plan. */
export async function resumeCluster(
  parts: OperatorParts & Interrupted,
  clusterId: string,
  context: OperationContext,
): Promise<void> {
  const { deps, clusterStore, runner, members, recovery } = parts;
  // Another computer may have left a node change unfinished.
  await runner.catchUp(clusterId, context.signal);
  if ((await clusterStore.open(clusterId)).data.recovery !== undefined) {
    await recovery.recover(clusterId, context);
  }
  if (await members.finish(clusterId, context)) {
    const isSetUp = parts.snapshotOf(clusterId).steps.every(({ state }) => state === 'done');
    if (isSetUp) return;
  }
  await runner.run({
    clusterId,
    activity: 'creating',
    context,
    needsQuorum: true,
    changesNodes: true,
    steps: (journal, platform) => createPlan(journal.data.spec, platform),
    before: prepare,
  });
  await deps.observer.refresh(clusterId);
}

async function prepare(run: Run): Promise<void> {
  await refusePartlyDeleted(run);
  await rememberFinishedSetup(run);
  const { journal } = run;
  if (journal.data.problem !== undefined) {
    await journal.change((data) => {
      delete data.problem;
    });
  }
  // Saved before the plan resets the states of its steps.
  if (hasOpenedPorts(journal.data)) {
    await rememberOpenedPorts(run);
  }
}
