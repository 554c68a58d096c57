import type { OperatorParts } from '../../../core/cluster/operatorParts';
import type { OperationContext, PlatformVerb } from '../../../core/model/requests';
import { PLATFORM_COMMANDS, SWAP_COMMAND } from '../../../core/plan/tryAgain';
import { platformPlan, swapPlan } from './plans';
import { keepChoice } from './platformChoice';

export interface InstallationOperations {
  registerSwap(clusterId: string, context: OperationContext): Promise<void>;
  run(clusterId: string, verb: PlatformVerb, context: OperationContext): Promise<void>;
}

export const createInstallationOperations = ({ deps, jobs }: OperatorParts): InstallationOperations => ({
  async registerSwap(clusterId, context) {
    await jobs.run({
      clusterId,
      activity: 'working',
      context,
      needsQuorum: true,
      command: SWAP_COMMAND,
      steps: (journal) => swapPlan(journal.data.spec),
    });
    await deps.observer.refresh(clusterId);
  },
  async run(clusterId, verb, context) {
    await jobs.run({
      clusterId,
      activity: 'working',
      context,
      needsQuorum: true,
      command: PLATFORM_COMMANDS[verb],
      before: (run) => keepChoice(run, verb),
      steps: () => platformPlan(verb),
    });
    await deps.observer.refresh(clusterId);
  },
});
