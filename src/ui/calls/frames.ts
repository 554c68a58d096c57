/** Frames for commands. Each checks an API caller's arguments and finds the target, and runs its `work` unless the user has cancelled. */
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { resolveTarget, type Call, type TargetOptions } from '../target';
import { findApp, type FoundApp } from './findApp';
import type { Command, Services } from './services';

interface Accepts {
  /** The arguments that an API caller may pass besides those that name the target. */
  readonly allow?: readonly string[];
  /** The action for which an API caller must pass `confirmed: true`, such as "Removing a node". `work` asks the user. */
  readonly confirms?: string;
}

interface FoundCluster {
  readonly core: Operator;
  readonly cluster: ClusterSnapshot;
}

type Work<Found> = (found: Found, call: Call, services: Services) => unknown;

function frame<Found>(
  { allow = [], confirms }: Accepts,
  targets: readonly string[],
  find: (services: Services, call: Call) => Promise<Found | undefined>,
  work: Work<Found>,
): Command {
  const names = [...new Set([...targets, ...allow, ...(confirms === undefined ? [] : ['confirmed'])])];
  return async (services, call) => {
    if (call.by === 'apiCaller') {
      call.args.allow(...names);
      if (confirms !== undefined) call.args.confirmed(confirms);
    }
    const found = await find(services, call);
    return found && (await work(found, call, services));
  };
}

async function findTarget({ operator }: Services, call: Call, options: TargetOptions) {
  const found = await resolveTarget(operator, call, options);
  return found && { ...found, core: await operator.get() };
}

export const clusterCommand = (options: TargetOptions & Accepts, work: Work<FoundCluster>): Command =>
  frame(options, ['cluster'], (services, call) => findTarget(services, call, options), work);

export function nodeCommand(
  options: TargetOptions & Accepts & Required<Pick<TargetOptions, 'node'>>,
  work: Work<FoundCluster & { readonly node: NodeSnapshot }>,
): Command {
  const find = async (services: Services, call: Call) => {
    const found = await findTarget(services, call, options);
    return found?.node && { ...found, node: found.node };
  };
  return frame(options, ['cluster', 'node'], find, work);
}

/** Makes a frame for the apps that `find` offers. `verb` is for "Which app do you want to scale?". */
export const commandAmong =
  <Found extends FoundApp>(find: (services: Services, call: Call, verb: string) => Promise<Found | undefined>) =>
  (options: Accepts & { readonly verb: string }, work: Work<Found>): Command =>
    frame(options, ['cluster', 'app'], (services, call) => find(services, call, options.verb), work);

export const appCommand = commandAmong(findApp);
