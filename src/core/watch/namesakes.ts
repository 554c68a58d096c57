import { clusterTag } from '../model/cluster/cluster';
import type { NodeSnapshot } from '../model/cluster/snapshot';
import type { Provider } from '../ports/provider';
import type { MachineSeen, Observation } from './observation';
import type { TrackedCluster } from './tracked';
import { memberOf } from '../model/quorum';

/** The names of deleted nodes that a machine of no cluster now has. */
export async function readUntaggedNamesakes(
  { cloud }: Provider,
  cluster: TrackedCluster,
  machines: readonly MachineSeen[],
  signal: AbortSignal,
): Promise<string[]> {
  const gone = cluster.nodes.filter(({ instanceId }) =>
    machines.some(({ id, status }) => id === instanceId && status === 'gone'),
  );
  const found = await Promise.all(gone.map(async ({ name }) => (await cloud.listMachinesByName?.(name, signal)) ?? []));
  return found
    .flat()
    .filter(({ tags }) => !tags.some((tag) => tag.startsWith(clusterTag(''))))
    .map(({ name }) => name);
}

/**
 * A machine that was made again by hand has the name of a node, but is not a member. A running operation may be about to make it one.
 */
export function markNamesakes(
  cluster: TrackedCluster,
  seen: Observation,
  nodes: readonly NodeSnapshot[],
): NodeSnapshot[] {
  if (cluster.isBusy === true || cluster.activity !== undefined) return [...nodes];
  const recorded = nodes.slice(0, cluster.nodes.length);
  const hasLostMember = seen.members.some((member) => !recorded.some((node) => memberIdOf(node, seen) === member.id));
  const isNamesake = (node: NodeSnapshot): boolean => {
    if (node.state === 'gone') return seen.untaggedNamesakes?.includes(node.name) === true;
    if (recorded.includes(node))
      return node.privateAddress !== undefined && hasLostMember && memberIdOf(node, seen) === undefined;
    const old = recorded.find(({ name, state }) => name === node.name && state === 'gone');
    return old !== undefined && !wasReplacedElsewhere(old, node, seen);
  };
  return nodes.map((node) =>
    isNamesake(node)
      ? { ...node, isNoMember: true, problem: describeNoMember(node, cluster.platform.consensus) }
      : node,
  );
}

const memberIdOf = (node: NodeSnapshot, { members }: Observation): string | undefined => memberOf(members, node)?.id;

/**
 * A new machine may reuse the address of the deleted one. In that case, only the scheduler's list of machines shows whether the
 * member with that address is up.
 */
function wasReplacedElsewhere(old: NodeSnapshot, { privateAddress }: NodeSnapshot, seen: Observation): boolean {
  const member = memberOf(seen.members, { privateAddress });
  if (member === undefined) return false;
  return (
    privateAddress !== old.privateAddress || seen.units?.machines.some(({ id }) => id === member.machineId) === true
  );
}

/** Replace Node deletes only a machine with the cluster's tag. */
const describeNoMember = ({ name, state }: NodeSnapshot, consensus: string): string =>
  `${name} is not a member of ${consensus}: run Replace Node. Its machine was deleted, and another one has its name.${state === 'gone' ? ' Delete that one in the account.' : ''}`;
