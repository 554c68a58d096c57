import type { ClusterNode } from '../model/cluster/cluster';
import { formatMb } from '../model/format';
import type { NodeSnapshot, NodeState, NodeVitals, Vote } from '../model/cluster/snapshot';
import { currentStatus, type MachineSeen, type NodeSeen, type Observation } from './observation';
import type { TrackedCluster } from './tracked';
import { memberOf, OUTDATED_RECORDS, type Member } from '../model/quorum';
import { findLeader, lacksQuorum as isWithoutQuorum } from './seenVotes';
import { DRILL_TIMER } from '../model/machines/outage';
import { isBilled, hasAccount, canPowerOn, machineWord } from '../model/machines/providers';
import { isDiskNearlyFull } from '../model/disks';

/** How long an active machine may take to boot, in the provider's time, before it counts as unreachable. */
const BOOT_MS = 5 * 60_000;
const MIN_FREE_MEMORY_MB = 64;

/** The nodes of the journal in their order, then unexpected machines with the cluster's tag. */
export function describeNodes(cluster: TrackedCluster, seen: Observation, providerNow: number): NodeSnapshot[] {
  const knownIds = new Set(cluster.nodes.map((node) => node.instanceId));
  const unexpectedMachines = seen.machines.filter(({ id, status }) => status !== 'gone' && !knownIds.has(id));
  const leaderId = findLeader(Object.values(seen.nodes));
  return [
    ...cluster.nodes.map((node) => describeNode({ cluster, seen, providerNow, leaderId }, node)),
    ...unexpectedMachines.map((machine) => describeUnexpected(cluster, machine, seen.members)),
  ];
}

interface View {
  readonly cluster: TrackedCluster;
  readonly seen: Observation;
  readonly providerNow: number;
  readonly leaderId: string | undefined;
}

function describeNode(view: View, node: ClusterNode): NodeSnapshot {
  const machine = view.seen.machines.find(({ id }) => id === node.instanceId);
  const seen = view.seen.nodes[node.instanceId];
  const state = stateOf(view, machine, seen);
  const publicAddress = machine?.publicAddress ?? node.publicAddress;
  const privateAddress = machine?.privateAddress ?? node.privateAddress;
  const machineId = seen?.machineId;
  const lacksQuorum = state === 'ready' && isWithoutQuorum(view.seen, seen);
  const problem = problemOf({ cluster: view.cluster, state, machine, seen, lacksQuorum });
  return {
    name: node.name,
    instanceId: node.instanceId,
    state,
    vote: findVote(view, { state, seen, member: memberOf(view.seen.members, { privateAddress, machineId }) }),
    ...(lacksQuorum ? { lacksQuorum } : {}),
    ...(publicAddress === undefined ? {} : { publicAddress }),
    ...(privateAddress === undefined ? {} : { privateAddress }),
    ...(machineId === undefined ? {} : { machineId }),
    ...(seen?.vitals === undefined ? {} : { vitals: seen.vitals }),
    ...(seen?.seenAt === undefined ? {} : { seenAt: seen.seenAt }),
    ...(problem === undefined ? {} : { problem }),
  };
}

function stateOf(view: View, machine: MachineSeen | undefined, seen: NodeSeen | undefined): NodeState {
  if (machine === undefined) {
    return seen === undefined ? 'missing' : seen.isAnswering ? 'ready' : 'unreachable';
  }
  if (seen?.isAnswering === true && currentStatus(view.seen, machine.id) === undefined) {
    return 'ready';
  }
  switch (machine.status) {
    case 'gone':
      return view.cluster.activity === 'creating' ? 'missing' : 'gone';
    case 'new':
      return 'new';
    case 'off':
    case 'archive':
      return 'off';
    case 'active': {
      if (seen?.isAnswering === true) {
        return 'ready';
      }
      // While a command creates the node, it may not know the new key yet.
      if (seen?.hasOtherHostKey === true && view.cluster.isBusy !== true) {
        return 'unreachable';
      }
      const activeOn = machine.activeOn ?? view.providerNow;
      const hasAnswered = (seen?.seenOn ?? -Infinity) >= activeOn;
      return !hasAnswered && view.providerNow - activeOn < BOOT_MS ? 'booting' : 'unreachable';
    }
  }
}

function findVote(
  view: View,
  { state, seen, member }: { state: NodeState; seen: NodeSeen | undefined; member: Member | undefined },
): Vote {
  if (state === 'off' || state === 'gone') {
    return 'down';
  }
  if (state !== 'ready' || seen?.vote === undefined) {
    return 'unknown';
  }
  if (!seen.vote.isUp) {
    return 'down';
  }
  if (view.seen.members.length > 0 && member === undefined) {
    return 'proxy';
  }
  if (seen.vote.unhealthyLooks > 0) {
    return 'member';
  }
  return view.leaderId !== undefined && seen.vote.memberId === view.leaderId ? 'leader' : 'follower';
}

function problemOf(node: {
  cluster: TrackedCluster;
  state: NodeState;
  machine: MachineSeen | undefined;
  seen: NodeSeen | undefined;
  lacksQuorum: boolean;
}): string | undefined {
  const { state, machine, seen, lacksQuorum } = node;
  const { spec, platform } = node.cluster;
  if (state === 'gone') {
    return `The ${machineWord(spec)} was deleted${isBilled(spec) ? ' and is not billed' : ''}.`;
  }
  if (state === 'off') {
    if (!canPowerOn(spec)) return `A fault drill has stopped this node. ${DRILL_TIMER}`;
    return isBilled(spec) ? 'Powered off, but still billed.' : 'Powered off.';
  }
  if (state === 'unreachable') {
    return seen?.failure ?? 'The node does not answer over SSH.';
  }
  if (machine?.hasTag === false && state !== 'missing') {
    return `The ${machineWord(spec)} has lost the cluster's tag, which the cloud firewall needs. Run Repair Cluster to restore it.`;
  }
  if (state !== 'ready') {
    return undefined;
  }
  if (lacksQuorum) {
    return `${platform.consensus} on this node has no quorum, because it can't reach enough other members. Running ${platform.unitNames.work} continue, but can't be changed or moved.`;
  }
  return seen?.vitals === undefined ? undefined : shortage(seen.vitals);
}

/** Reports low disk space or memory. */
function shortage(vitals: NodeVitals): string | undefined {
  if (isDiskNearlyFull(vitals.diskFreeMb, vitals.diskTotalMb)) {
    return `The disk is almost full: ${formatMb(vitals.diskFreeMb)} of ${formatMb(vitals.diskTotalMb)} are free.`;
  }
  const free = vitals.memoryAvailableMb + vitals.swapTotalMb - vitals.swapUsedMb;
  if (free < MIN_FREE_MEMORY_MB) {
    return `The memory is almost full: ${formatMb(free)} are free, including swap.`;
  }
  return undefined;
}

/**
 * What to do about machines with the cluster's tag that are not in the journal. A setup uses only as many as it still needs. A
 * member was added by another computer.
 */
export function unexpectedMachineRemedy(
  cluster: TrackedCluster,
  machines: readonly { readonly privateAddress?: string }[] = [],
  members: readonly Member[] = [],
): string {
  if (cluster.nodes.length < cluster.spec.instances) {
    return 'Run Resume Setup to use the ones that the cluster needs, or Destroy Cluster to delete all of them.';
  }
  return machines.some(({ privateAddress }) => memberOf(members, { privateAddress }) !== undefined)
    ? OUTDATED_RECORDS
    : `The cluster needs no more ${machineWord(cluster.spec)}s. Delete the extra ones${hasAccount(cluster.spec) ? ' in the account' : ''}, or run Destroy Cluster to delete all of them.`;
}

function describeUnexpected(cluster: TrackedCluster, machine: MachineSeen, members: readonly Member[]): NodeSnapshot {
  const state: NodeState = machine.status === 'new' ? 'new' : machine.status === 'active' ? 'unreachable' : 'off';
  const isExpected = cluster.activity !== undefined;
  const problem = `Unexpected ${machineWord(cluster.spec)} with the cluster's tag.${isBilled(cluster.spec) ? ' It is billed.' : ''} ${unexpectedMachineRemedy(cluster, [machine], members)}`;
  return {
    name: machine.name,
    instanceId: machine.id,
    state: isExpected && state === 'unreachable' ? 'booting' : state,
    vote: 'unknown',
    ...(machine.publicAddress === undefined ? {} : { publicAddress: machine.publicAddress }),
    ...(machine.privateAddress === undefined ? {} : { privateAddress: machine.privateAddress }),
    ...(isExpected ? {} : { problem }),
  };
}
