import type { Operation } from '../operations/operationRunner';
import type { OperatorParts } from '../operations/operatorParts';
import { required } from '../model/abilities';
import type { OperationContext, PlatformVerb } from '../model/requests';
import { PLATFORM_COMMANDS, SWAP_COMMAND } from '../steps/tryAgain';
import type { Run } from '../ports/step';

export type InstallationOperations = ReturnType<typeof createInstallationOperations>;

export function createInstallationOperations({ deps, runner }: OperatorParts) {
  async function change(operation: Omit<Operation, 'activity'>): Promise<void> {
    await runner.run({ ...operation, activity: 'working', needsQuorum: true });
    await deps.observer.refresh(operation.clusterId);
  }
  return {
    registerSwap: (clusterId: string, context: OperationContext) =>
      change({
        clusterId,
        context,
        command: SWAP_COMMAND,
        steps: (journal, platform) => required(platform, 'installation').swapSteps(journal.data.spec),
      }),
    run: (clusterId: string, verb: PlatformVerb, context: OperationContext) =>
      change({
        clusterId,
        context,
        command: PLATFORM_COMMANDS[verb],
        before: (run) => keepChoice(run, verb),
        steps: (_, platform) => required(platform, 'installation').steps(verb),
      }),
    /** The parts of the default platform that the practice cloud can make fail. */
    parts: (release: string) => required(deps.platformOf({}), 'installation').parts(release),
  };
}

/**
 * Stores whether the cluster should have a platform, which Resume Setup then installs if it is missing. The choice is
 * made when the cluster is created, and changed by installing, starting or uninstalling the platform.
 */
async function keepChoice({ journal }: Run, verb: PlatformVerb): Promise<void> {
  const installPlatform =
    verb === 'install' || verb === 'start' || (verb !== 'uninstall' && journal.data.spec.installPlatform);
  if (installPlatform !== journal.data.spec.installPlatform) {
    await journal.change((data) => {
      data.spec = { ...data.spec, installPlatform };
    });
  }
}
