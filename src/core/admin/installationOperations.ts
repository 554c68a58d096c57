import { refuseStoppedSetup } from '../operations/finishedSetup';
import type { Operation } from '../operations/operationRunner';
import type { OperatorParts } from '../operations/operatorParts';
import { GUIDE_STEPS } from '../model/cluster/guideSteps';
import { required } from '../model/cluster/abilities';
import type { OperationContext, PlatformVerb } from '../model/cluster/requests';
import { PLATFORM_COMMANDS } from '../steps/tryAgain';
import type { Run } from '../ports/step';
import { orderSteps } from './remainingSteps';

export type InstallationOperations = ReturnType<typeof createInstallationOperations>;

/** `rereadUsers`: reads again what depends on the administrator, whom Start Platform may have registered. */
export function createInstallationOperations(
  { deps, runner }: OperatorParts,
  rereadUsers: (clusterId: string) => Promise<void>,
) {
  async function change(operation: Omit<Operation, 'activity'>): Promise<void> {
    const steps: Operation['steps'] = (journal, platform) => {
      refuseStoppedSetup(journal.data);
      return operation.steps(journal, platform);
    };
    await runner.run({ ...operation, steps, activity: 'working', needsQuorum: true });
    await deps.observer.refresh(operation.clusterId);
  }
  return {
    registerSwap: (clusterId: string, context: OperationContext) =>
      change({
        clusterId,
        context,
        command: GUIDE_STEPS.swap,
        steps: (journal, platform) => required(platform, 'installation').swapSteps(journal.data.spec),
      }),
    async run(clusterId: string, verb: PlatformVerb, context: OperationContext) {
      await change({
        clusterId,
        context,
        command: PLATFORM_COMMANDS[verb],
        before: (run) => keepChoice(run, verb),
        steps: (_, platform) => [
          ...(verb === 'install' || verb === 'start' ? orderSteps(platform, verb) : []),
          ...required(platform, 'installation').steps(verb),
        ],
      });
      if (verb === 'start') await rereadUsers(clusterId);
    },
    /** The parts of the default platform that the practice cloud can make fail. */
    parts: (release: string) => required(deps.platformOf({}), 'installation').parts(release),
  };
}

/**
 * Stores whether the cluster should have a platform, which Resume Setup then installs if it is missing. The choice is
 * made when the cluster is created, and changed by installing, starting or uninstalling the platform.
 */
async function keepChoice({ journal }: Run, verb: PlatformVerb): Promise<void> {
  if (journal.data.spec.stepByStep === true) return; // Its remaining steps always install the platform.
  const installPlatform =
    verb === 'install' || verb === 'start' || (verb !== 'uninstall' && journal.data.spec.installPlatform);
  if (installPlatform !== journal.data.spec.installPlatform) {
    await journal.change((data) => {
      data.spec = { ...data.spec, installPlatform };
    });
  }
}
