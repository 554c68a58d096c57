import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { Operator } from '../../core/operator';
import { resolveTarget, type Call, type TargetOptions } from '../target';
import type { Command, Services } from './services';

/** Makes a command that finds its cluster before it runs `work`. `allowed` are the arguments that a program may pass besides `cluster`. */
export function clusterCommand(
  options: TargetOptions,
  allowed: readonly string[],
  work: (core: Operator, cluster: ClusterSnapshot, call: Call, services: Services) => Promise<unknown>,
): Command {
  return async (services, call) => {
    const { operator } = services;
    if (call.by === 'program') call.args.allow('cluster', ...allowed);
    const found = await resolveTarget(operator, call, options);
    return found && (await work(await operator.get(), found.cluster, call, services));
  };
}
