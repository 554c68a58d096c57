import { hasWholeSwap, type ClusterNode } from '../model/cluster/cluster';
import { ClusterError, isCancelled } from '../model/errors';
import { memberOf } from '../model/quorum';
import type { NodeConnection } from '../ports/nodeConnection';
import type { UnitReading, UnitsSeen } from '../ports/units';
import { connectionFor } from '../ssh/nodes';
import { isHung, logFailure, tryToRead, withDeadline, type Check } from './check';
import { createFirstAnswer, type FirstAnswer } from './firstAnswer';
import { currentStatus, withNode, without, type NodeSeen, type Observation, type VoteSeen } from './observation';
import { waitForAnswer } from './pollInterval';
import { probeNode, readVitals } from './probeNode';
import type { ReadOrder, SharedReads } from './sharedReads';
import type { TrackedCluster } from './tracked';
import { isThrottled } from './overload';

/** Shorter than the time for which a failing scheduler lets a call hang, so that another node is asked soon. */
const UNITS_MS = 6_000;
/** How long to wait for the provider before the nodes are checked, and for nodes that do not answer. */
const MAX_WAIT_MS = 1_500;
const VITALS_INTERVAL_MS = 15_000;

export interface Answering {
  readonly node: ClusterNode;
  readonly connection: NodeConnection;
}

/** Checks of one cluster overlap, and have their reads in common. */
interface NodesCheck extends Check {
  /** By node name. The check that asked a node also reads the units. */
  readonly nodeReads: SharedReads<FirstAnswer<Answering>>;
  readonly unitReads: ReadOrder;
  /** How long a node took to answer everything. */
  onAnswer(tookMs: number): void;
}

/** Checks a cluster once: each node, and the units through the first node with quorum. `cloud`: the provider's answer. */
export async function checkCluster(check: NodesCheck, cloud: Promise<void>): Promise<void> {
  if (check.cluster.activity !== 'destroying') {
    await waitBriefly(check, cloud);
    const computerLoad = check.provider.computer?.loadPerProcessor?.();
    if (computerLoad !== undefined) check.update((seen) => ({ ...seen, computerLoad }));
    const connections: NodeConnection[] = [];
    const connect: TrackedCluster['connect'] = async (name, until) => {
      const connection = await check.cluster.connect(name, until);
      connections.push(connection);
      return connectionFor(connection, { replies: new Map() });
    };
    // The connections return to the pool, and the next check uses them again.
    await checkNodes({ ...check, cluster: { ...check.cluster, connect } }).finally(() =>
      connections.forEach((each) => each.dispose()),
    );
  }
  await cloud;
}

/** Asks all nodes in parallel. */
async function checkNodes(check: NodesCheck): Promise<void> {
  const firstAnswer = createFirstAnswer<Answering>(
    (answering) => checkUnits(check, answering),
    (error) => logFailure(check, 'the units', error),
  );
  const onVote = readOnce(check, firstAnswer);
  const nodes = check.cluster.nodes.filter((node) => canAnswer(check.seen(), node));
  // The last answer of a machine that was replaced or removed would count as a vote permanently.
  const rest = [
    ...new Set([
      ...check.cluster.nodes.map(({ instanceId }) => instanceId),
      ...Object.keys(check.seen().nodes).map(Number),
    ]),
  ].filter((id) => !nodes.some(({ instanceId }) => instanceId === id));
  check.update((seen) => rest.reduce((all, instanceId) => withNode(all, { instanceId }, { isAnswering: false }), seen));
  const pending = new Set(nodes);
  const answers = Promise.all(
    nodes.map((node) =>
      check.nodeReads.run(node.name, async () => {
        pending.delete(node);
        await checkNode(check, node, onVote);
        return firstAnswer;
      }),
    ),
  );
  // A slow node may still answer an earlier check. That check then reads the units.
  const isEarlierPending = [...pending].some(({ instanceId }) => check.seen().nodes[instanceId]?.isAnswering === true);
  await waitBriefly(check, answers);
  if (!(await firstAnswer.settled()) && !isEarlierPending && !isHung(check)) {
    check.update((seen) => ({ ...seen, missedLooks: (seen.missedLooks ?? 0) + 1 }));
  }
  await Promise.all((await answers).map((reader) => reader.settled()));
}

type OnVote = (answering: Answering, vote: VoteSeen) => Promise<void>;

/** Reads the cluster-wide state once, through the first node that can provide it. */
function readOnce(check: Check, units: FirstAnswer<Answering>): OnVote {
  let hasMembers = false;
  let hasDomain = false;
  return async (answering, { isUp, unhealthyLooks }) => {
    if (!isUp) return;
    if (unhealthyLooks === 0) units.offer(answering);
    const isFirstWithQuorum = unhealthyLooks === 0 && !hasDomain;
    // A member without quorum may have an outdated list.
    const members = !hasMembers || isFirstWithQuorum ? checkMembers(check, answering) : undefined;
    hasMembers = true;
    hasDomain ||= isFirstWithQuorum;
    await Promise.all([members, isFirstWithQuorum ? checkDomain(check, answering) : undefined]);
  };
}

/** Waits for a limited time, so that a node that does not answer does not delay the others. */
async function waitBriefly({ provider, time, signal }: Check, work: Promise<unknown>): Promise<void> {
  const done = new AbortController();
  const timeout = waitForAnswer(provider.clock, time, MAX_WAIT_MS, AbortSignal.any([done.signal, signal]));
  await Promise.race([work.finally(() => done.abort()), timeout]);
}

/** Machines without power or address are skipped. If the provider does not answer, every node is checked. */
function canAnswer(seen: Observation, node: ClusterNode): boolean {
  const status = currentStatus(seen, node.instanceId);
  return status === undefined ? node.publicAddress !== undefined : status === 'active';
}

async function checkNode(check: NodesCheck, node: ClusterNode, onVote: OnVote): Promise<void> {
  const { cluster, time } = check;
  const startedAt = time.now();
  // The units may have been read through a faster node before this one was first seen.
  const record = (news: NodeSeen): void => check.update((seen) => withMachineIds(cluster, withNode(seen, node, news)));
  try {
    const { connection, vote } = await probeNode(check, node);
    record({ isAnswering: true, vote, seenAt: time.now(), seenOn: check.provider.clock.now() });
    const answering = { node, connection };
    await Promise.all([
      onVote(answering, vote),
      tryToRead(check, `memory and disk of ${node.name}`, () => checkVitals(check, answering)),
      tryToRead(check, `the units of ${node.name}`, () => cluster.platform.watch.readNode(readingOf(check, answering))),
    ]);
    check.onAnswer(time.now() - startedAt);
  } catch (error) {
    if (isCancelled(error) || check.signal.aborted || isHung(check)) return;
    logFailure(check, node.name, error);
    const failure = ClusterError.is(error) && error.code !== 'timedOut' ? { failure: error.message } : {};
    const otherKey = ClusterError.is(error, 'hostKeyChanged') ? { hasOtherHostKey: true } : {};
    record({ isAnswering: false, ...failure, ...otherKey });
  }
}

async function checkVitals(check: Check, { node, connection }: Answering): Promise<void> {
  const { vitals: before, cpu: cpuBefore, vitalsAt = -Infinity } = check.seen().nodes[node.instanceId] ?? {};
  // Missing swap is checked every time: it comes back soon after a boot or a repair.
  const hasSwap = before === undefined || hasWholeSwap(check.cluster.spec, before.swapTotalMb);
  if (hasSwap && check.time.now() - vitalsAt < VITALS_INTERVAL_MS) return;
  const { vitals, cpu: counters } = await readVitals(connection, check.signal);
  const cpu = { ...counters, isThrottled: isThrottled(cpuBefore, counters) };
  check.update((seen) => withNode(seen, node, { isAnswering: true, vitals, cpu, vitalsAt: check.time.now() }));
}

const checkMembers = (check: Check, { connection }: Answering): Promise<void> =>
  tryToRead(check, 'the members', async () => {
    const members = await check.cluster.platform.votes.listMembers(connection, check.signal);
    check.update((seen) => withMachineIds(check.cluster, { ...seen, members }));
  });

/** The domain may have been changed on a node, or from another computer. */
const checkDomain = (check: Check, { connection }: Answering): Promise<void> =>
  tryToRead(check, 'the domain', async () => {
    const domain = await check.cluster.platform.routing.readDomain(connection, check.signal);
    check.update((seen) => ({ ...without(seen, 'domain'), ...(domain ? { domain } : {}) }));
  });

function readingOf(check: Check, { node, connection }: Answering): UnitReading<UnitsSeen> {
  const { cluster, signal } = check;
  const { nodes, units: before } = check.seen();
  const update: UnitReading<UnitsSeen>['update'] = (change) =>
    check.update((seen) => {
      const away = Object.values(seen.nodes).flatMap((each) => (each.isAnswering ? [] : (each.machineId ?? [])));
      const units = change(seen.units, { at: check.time.now(), on: check.provider.clock.now(), away });
      return withMachineIds(cluster, { ...seen, units });
    });
  return { spec: cluster.spec, node: { ...nodes[node.instanceId], ...node }, connection, signal, before, update };
}

async function checkUnits(check: NodesCheck, answering: Answering): Promise<void> {
  const isNewest = check.unitReads.begin();
  const update: Check['update'] = (change) => {
    if (isNewest()) check.update((seen) => ({ ...change(seen), unitsAt: check.time.now(), missedLooks: 0 }));
  };
  await withDeadline(check, UNITS_MS, (signal) =>
    check.cluster.platform.watch.readCluster(readingOf({ ...check, update, signal }, answering)),
  );
}

/** Assigns machine ids to the nodes: that of the machine with the node's private address, or else that of its member. */
function withMachineIds(cluster: TrackedCluster, seen: Observation): Observation {
  const nodes = Object.entries(seen.nodes).map(([id, node]): [string, NodeSeen] => {
    const privateAddress =
      seen.machines.find((machine) => String(machine.id) === id)?.privateAddress ??
      cluster.nodes.find((known) => String(known.instanceId) === id)?.privateAddress;
    const machineId =
      seen.units?.machines.find(({ primaryIp }) => primaryIp === privateAddress)?.id ??
      memberOf(seen.members, { privateAddress })?.machineId;
    return [id, machineId === undefined ? node : { ...node, machineId }];
  });
  return { ...seen, nodes: Object.fromEntries(nodes) };
}
