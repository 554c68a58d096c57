import type { DeployOperations } from '../deploy/deployOperations';
import type { DrillOperations } from '../drill/drillOperations';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { OperationContext } from '../model/cluster/requests';
import { findBroken, followClusters, NO_PROGRESS, withBroken, type LessonStep } from './reachedSteps';
import { StartOver, type StartOverParts } from './startOver';

/** The guide as a lesson: which of its steps are done, and a fresh cluster for the next lesson. */
export type LessonOperations = ReturnType<typeof createLessonOperations>;

export function createLessonOperations(parts: StartOverParts) {
  const { observer } = parts.deps;
  const startOver = new StartOver(parts);
  let progress = followClusters(NO_PROGRESS, observer.snapshots());

  const update = (): void => {
    const { reached } = progress;
    const withFaults = observer.snapshots().map(({ id }) => parts.snapshotOf(id));
    const next = followClusters(progress, withFaults, (id) => startOver.isReplacing(id));
    // What Start Over does to a cluster is no progress of the learner.
    progress = startOver.isRunning ? { ...next, reached } : next;
    if (progress.reached.size > reached.size) parts.changed();
  };
  const subscription = observer.onDidChange(update);

  return {
    /** The steps of the guide that were reached since this window opened, or since the last Start Over. */
    reached: () => progress.reached,
    /** Records a step that the state of a cluster does not show. */
    reach(step: LessonStep) {
      if (progress.reached.has(step)) return;
      progress = { ...progress, reached: new Set([...progress.reached, step]) };
      parts.changed();
    },
    /** The cluster that has lost quorum and was not healthy since. Undefined: none. */
    broken: () => findBroken(progress),
    /** Continues with a cluster that has lost quorum in an earlier window: its repair is a step of the guide. */
    resumeBroken: (clusterId: string) => void (progress = withBroken(progress, clusterId)),
    /** The cluster that an interrupted Start Over has destroyed but not created again. */
    unfinished: () => startOver.unfinished(),
    /**
     * Ends all simulated failures, destroys the cluster and creates one with the same specification. With a specification, there
     * is nothing to destroy. Rejects with invalidInput for a cluster that is billed.
     */
    async startOver(from: string | ClusterSpec, context: OperationContext): Promise<ClusterSnapshot> {
      progress = { ...progress, reached: new Set() };
      try {
        return await startOver.run(from, context);
      } finally {
        update();
      }
    },
    dispose: () => subscription.dispose(),
  };
}

/** Ticks the guide's step when a deployed app answers. */
export const withDeployStep = (
  deploys: DeployOperations,
  { reach }: Pick<LessonOperations, 'reach'>,
): DeployOperations => ({
  ...deploys,
  async deploy(...request) {
    const deployed = await deploys.deploy(...request);
    if (deployed.isAnswering) reach('deploy');
    return deployed;
  },
  async run(...request) {
    const deployed = await deploys.run(...request);
    if (deployed.some(({ isAnswering }) => isAnswering)) reach('deploy');
    return deployed;
  },
});

/** Ticks the guide's step when a fault drill has its report. */
export const withDrillStep = (
  drills: DrillOperations,
  { reach }: Pick<LessonOperations, 'reach'>,
): DrillOperations => ({
  ...drills,
  async run(...request) {
    const report = await drills.run(...request);
    reach('drill');
    return report;
  },
});
