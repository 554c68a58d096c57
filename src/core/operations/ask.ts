import { missingAbility } from '../model/cluster/abilities';
import type { OperationContext } from '../model/cluster/requests';
import type { PlainRequests } from '../ports/plainRequests';
import type { OperatorParts } from './operatorParts';

/** Sends a request about which core decides nothing. @throws ClusterError invalidInput if the platform lacks the ability */
export type SendRequest = <Name extends keyof PlainRequests>(
  clusterId: string,
  ability: PlainRequests[Name]['ability'],
  name: Name,
  input: PlainRequests[Name]['input'],
  context: OperationContext,
) => Promise<PlainRequests[Name]['result']>;

export const createAsk =
  (parts: Pick<OperatorParts, 'deps' | 'runner' | 'platformOf'>): SendRequest =>
  async (id, ability, name, input, context) => {
    try {
      return (await parts.runner.use(id, ability, context, (_, run) => {
        if (run.platform.plainRequests === undefined) throw missingAbility(run.platform, ability);
        return run.platform.plainRequests.send(run, name, input);
      })) as never;
    } finally {
      // A request that has failed may still have taken effect.
      if (parts.platformOf(id).plainRequests?.changesSnapshot(name) === true) await parts.deps.observer.refresh(id);
    }
  };
