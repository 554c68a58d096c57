import { ClusterError, isCancelled } from '../model/errors';
import { hasWholeSwap, machineWord, type ClusterNode } from '../model/cluster';
import { findExposure } from '../model/exposure';
import type { Log } from '../ports/log';
import type { NodeConnection } from '../ports/nodeConnection';
import type { Provider } from '../ports/provider';
import type { FirewallList } from './firewallList';
import { readUntaggedNamesakes } from './namesakes';
import { separatesNodes } from '../machines/nodeTraffic';
import {
  currentStatus,
  withNode,
  without,
  type DropletSeen,
  type NodeSeen,
  type Observation,
  type VoteSeen,
} from './observation';
import { probeNode, readVitals, withDeadline } from './probeNode';
import { readCloud } from './readCloud';
import { createFailover, type Failover } from './failover';
import { waitForAnswer, type UserTime } from './pollInterval';
import type { SharedReads } from './sharedReads';
import type { TrackedCluster } from './tracked';
import { offers } from '../ports/cloud';
import { memberOf } from '../model/members';
import type { Look, UnitsSeen } from '../ports/unitWatch';
import type { ReadOrder } from './readOrder';

const CLOUD_MS = 20_000;
/** Shorter than the time for which a failing scheduler lets a call hang, so that another node is asked soon. */
const UNITS_MS = 6_000;
/** How long to wait for the provider before the nodes are checked, and for nodes that do not answer. */
const MAX_WAIT_MS = 1_500;
const VITALS_INTERVAL_MS = 15_000;
/** Each deleted node costs a call. */
const NAMESAKES_INTERVAL_MS = 30_000;

/** Reads the units for one check. */
type UnitReader = Failover<Answering>;

/** What the overlapping checks of one cluster have in common. */
export interface CheckReads {
  readonly cloud: SharedReads;
  /** By node name. The check that asked a node also reads the units. */
  readonly nodes: SharedReads<UnitReader>;
  readonly units: ReadOrder;
}

export interface CheckDeps {
  readonly provider: Provider;
  readonly time: UserTime;
  readonly log: Log;
  /** Called for each result as it arrives, so that a slow node does not delay the others. */
  update(change: (seen: Observation) => Observation): void;
  seen(): Observation;
  readonly reads: CheckReads;
  readonly isCloudDue: boolean;
  readonly firewalls: FirewallList;
  /** How long a node took to answer everything. */
  onAnswer(tookMs: number): void;
}

/** Checks a cluster once: the provider, each node, and the units through the first node with quorum. */
export async function checkCluster(deps: CheckDeps, cluster: TrackedCluster, signal: AbortSignal): Promise<void> {
  const cloud = deps.isCloudDue
    ? deps.reads.cloud.run('droplets', () => checkCloud(deps, cluster, signal))
    : Promise.resolve();
  if (cluster.activity !== 'destroying') {
    await waitBriefly(deps, cloud, signal);
    await checkNodes(deps, cluster, signal);
  }
  await cloud;
}

async function checkNodes(deps: CheckDeps, cluster: TrackedCluster, signal: AbortSignal): Promise<void> {
  const connections: NodeConnection[] = [];
  try {
    const connect: NodeTask['connect'] = async (node, until) => {
      const connection = await cluster.connect(node.name, until);
      connections.push(connection);
      return connection;
    };
    const { failover, answers, isEarlierPending } = askNodes(deps, { cluster, connect }, signal);
    await waitBriefly(deps, answers, signal);
    if (!(await failover.settled()) && !isEarlierPending && !signal.aborted && !isHung(deps)) {
      deps.update((seen) => ({ ...seen, missedLooks: (seen.missedLooks ?? 0) + 1 }));
    }
    await Promise.all((await answers).map((reader) => reader.settled()));
  } finally {
    connections.forEach((connection) => connection.dispose()); // This returns the connections to the pool; the next check uses them again.
  }
}

/** Checks all nodes in parallel, and the units through the first one with quorum. */
function askNodes(
  deps: CheckDeps,
  { cluster, connect }: Pick<NodeTask, 'cluster' | 'connect'>,
  signal: AbortSignal,
): { failover: UnitReader; answers: Promise<UnitReader[]>; isEarlierPending: boolean } {
  const failover = createFailover<Answering>(
    (answering) => checkUnits(deps, answering, signal),
    (error) => deps.log.debug(`${cluster.name}: the units could not be read: ${describe(error)}`),
  );
  let hasMembers = false;
  let hasDomain = false;
  const onAnswer: NodeTask['onAnswer'] = async (answering, { isUp, unhealthyLooks }) => {
    if (!isUp) return;
    const isHealthy = unhealthyLooks === 0;
    if (isHealthy) {
      failover.offer(answering);
    }
    const isFirst = !hasMembers;
    const isFirstHealthy = isHealthy && !hasDomain;
    hasMembers = true;
    hasDomain ||= isHealthy;
    await Promise.all([
      // A member without quorum may have an outdated list.
      isFirst || isFirstHealthy ? checkMembers(deps, answering, signal) : undefined,
      isFirstHealthy ? checkDomain(deps, answering, signal) : undefined,
    ]);
  };
  const nodes = cluster.nodes.filter((node) => canAnswer(deps.seen(), node));
  const rest = cluster.nodes.filter((node) => !nodes.includes(node));
  deps.update((seen) => rest.reduce((all, node) => withNode(all, node, { isAnswering: false }), seen));
  const pending = new Set(nodes);
  const answers = Promise.all(
    nodes.map((node) =>
      deps.reads.nodes.run(node.name, async () => {
        pending.delete(node);
        await checkNode(deps, { cluster, node, connect, onAnswer }, signal);
        return failover;
      }),
    ),
  );
  // A slow node may still answer an earlier check. That check then reads the units.
  const isEarlierPending = [...pending].some(({ dropletId }) => deps.seen().nodes[dropletId]?.isAnswering === true);
  return { failover, answers, isEarlierPending };
}

/** Waits for a limited time, so that a node that does not answer does not delay the others. */
async function waitBriefly(deps: CheckDeps, work: Promise<unknown>, signal: AbortSignal): Promise<void> {
  const done = new AbortController();
  await Promise.race([
    work.finally(() => done.abort()),
    waitForAnswer(deps.provider.clock, deps.time, MAX_WAIT_MS, AbortSignal.any([done.signal, signal])),
  ]);
}

const isHung = ({ provider }: CheckDeps): boolean => provider.clock.isHung?.() === true;

/** Droplets without power or address are skipped. If the provider does not answer, every node is checked. */
function canAnswer(seen: Observation, node: ClusterNode): boolean {
  const status = currentStatus(seen, node.dropletId);
  return status === undefined ? node.publicAddress !== undefined : status === 'active';
}

const describe = (error: unknown): string => (error instanceof Error ? error.message : String(error));

async function checkCloud(deps: CheckDeps, cluster: TrackedCluster, signal: AbortSignal): Promise<void> {
  try {
    const droplets = await withDeadline(deps.provider, CLOUD_MS, signal, (until) =>
      readCloud(deps.provider, cluster, deps.seen().droplets, until),
    );
    const firewalls = await checkFirewalls(deps, cluster, droplets, signal);
    const namesakes = await checkNamesakes(deps, cluster, droplets, signal);
    deps.update((seen) => ({
      ...without(seen, 'cloudProblem'),
      ...namesakes,
      ...firewalls,
      droplets,
      cloudSeenAt: deps.time.now(),
    }));
  } catch (error) {
    signal.throwIfAborted();
    deps.log.debug(`${cluster.name}: can't read the droplets: ${describe(error)}`);
    if (isHung(deps)) return;
    const cloudProblem = ClusterError.is(error)
      ? error.message
      : `Can't read the ${machineWord(cluster.spec)}s from the provider.`;
    deps.update((seen) => ({ ...seen, cloudProblem }));
  }
}

/** Called after the droplets were read, so the token is of the right team. On failure the last result stays. */
async function checkFirewalls(
  deps: CheckDeps,
  cluster: TrackedCluster,
  droplets: readonly DropletSeen[],
  signal: AbortSignal,
): Promise<Pick<Observation, 'exposure' | 'areNodesSeparated'>> {
  if (!offers(deps.provider.cloud, 'firewalls')) return {};
  try {
    const firewalls = await withDeadline(deps.provider, CLOUD_MS, signal, (until) =>
      deps.firewalls.read(cluster.spec.provider, deps.provider, until),
    );
    const living = droplets
      .filter(({ status }) => status !== 'gone')
      .map(({ id, name, tags = [], privateAddress }) => ({ id, name, tags, privateAddress }));
    return {
      exposure: findExposure(living, firewalls, cluster.platform.ports),
      areNodesSeparated: separatesNodes(cluster.id, living, firewalls, cluster.platform.ports),
    };
  } catch (error) {
    signal.throwIfAborted();
    deps.log.debug(`${cluster.name}: the firewalls could not be read: ${describe(error)}`);
    return {};
  }
}

async function checkNamesakes(
  deps: CheckDeps,
  cluster: TrackedCluster,
  droplets: readonly DropletSeen[],
  signal: AbortSignal,
): Promise<Pick<Observation, 'untaggedNamesakes' | 'namesakesAt'>> {
  const namesakesAt = deps.time.now();
  if (cluster.activity !== undefined || namesakesAt - (deps.seen().namesakesAt ?? -Infinity) < NAMESAKES_INTERVAL_MS)
    return {};
  const untaggedNamesakes = await tryToRead(deps, `the droplets of ${cluster.name} by name`, () =>
    withDeadline(deps.provider, CLOUD_MS, signal, (until) =>
      readUntaggedNamesakes(deps.provider, cluster, droplets, until),
    ),
  );
  return { namesakesAt, ...(untaggedNamesakes === undefined ? {} : { untaggedNamesakes }) };
}

interface NodeTask {
  readonly cluster: TrackedCluster;
  readonly node: ClusterNode;
  readonly connect: (node: ClusterNode, signal: AbortSignal) => Promise<NodeConnection>;
  readonly onAnswer: (answering: Answering, vote: VoteSeen) => Promise<void>;
}

async function checkNode(
  deps: CheckDeps,
  { cluster, node, connect, onAnswer }: NodeTask,
  signal: AbortSignal,
): Promise<void> {
  const before = deps.seen().nodes[node.dropletId];
  const startedAt = deps.time.now();
  // The units may have been read through a faster node before this one was first seen.
  const record = (news: NodeSeen): void => deps.update((seen) => withMachineIds(cluster, withNode(seen, node, news)));
  try {
    const { connection, vote } = await probeNode({
      provider: deps.provider,
      votes: cluster.platform.votes,
      connect: (until) => connect(node, until),
      before: before?.isAnswering === true ? before.vote : undefined, // After a boot it needs time to find the others.
      time: deps.time,
      electionMs: cluster.platform.votes.electionMs(cluster.spec),
      signal,
    });
    const now = { seenAt: deps.time.now(), seenOn: deps.provider.clock.now() };
    record({ isAnswering: true, vote, ...now });
    const answering = { cluster, node, connection };
    await Promise.all([
      onAnswer(answering, vote),
      checkVitals(deps, answering, before, signal),
      tryToRead(deps, `the units of ${node.name}`, () =>
        cluster.platform.watch.readNode(lookAt(deps, answering, signal)),
      ),
    ]);
    deps.onAnswer(deps.time.now() - startedAt);
  } catch (error) {
    if (isCancelled(error) || signal.aborted || isHung(deps)) {
      return;
    }
    deps.log.debug(`${cluster.name}: ${node.name} does not answer: ${describe(error)}`);
    const failure =
      ClusterError.is(error) && error.code !== 'timedOut' ? error.message : 'It does not answer over SSH.';
    const otherKey = ClusterError.is(error, 'hostKeyChanged') ? { hasOtherHostKey: true } : {};
    record({ isAnswering: false, failure, ...otherKey });
  }
}

interface Answering extends Pick<NodeTask, 'cluster' | 'node'> {
  readonly connection: NodeConnection;
}

/** On failure the last result stays. */
const tryToRead = <T>({ log }: CheckDeps, what: string, read: () => Promise<T>): Promise<T | undefined> =>
  read().catch((error: unknown) => void log.debug(`Can't read ${what}: ${describe(error)}`));

async function checkVitals(
  deps: CheckDeps,
  { cluster, node, connection }: Answering,
  before: NodeSeen | undefined,
  signal: AbortSignal,
): Promise<void> {
  // Missing swap is checked every time: it comes back soon after a boot or a repair.
  const hasSwap = before?.vitals === undefined || hasWholeSwap(cluster.spec, before.vitals.swapTotalMb);
  if (hasSwap && before?.vitalsAt !== undefined && deps.time.now() - before.vitalsAt < VITALS_INTERVAL_MS) {
    return;
  }
  await tryToRead(deps, `memory and disk of ${node.name}`, async () => {
    const vitals = await readVitals(connection, signal);
    deps.update((seen) => withNode(seen, node, { isAnswering: true, vitals, vitalsAt: deps.time.now() }));
  });
}

const checkMembers = (deps: CheckDeps, { cluster, connection }: Answering, signal: AbortSignal): Promise<void> =>
  tryToRead(deps, `the members of ${cluster.name}`, async () => {
    const members = await cluster.platform.votes.listMembers(connection, signal);
    deps.update((seen) => withMachineIds(cluster, { ...seen, members }));
  });

/** The domain may have been changed on a node, or from another computer. */
const checkDomain = (deps: CheckDeps, { cluster, connection }: Answering, signal: AbortSignal): Promise<void> =>
  tryToRead(deps, `the domain of ${cluster.name}`, async () => {
    const domain = await cluster.platform.routing.readDomain(connection, signal);
    deps.update((seen) => ({ ...without(seen, 'domain'), ...(domain ? { domain } : {}) }));
  });

function lookAt(deps: CheckDeps, { cluster, node, connection }: Answering, signal: AbortSignal): Look<UnitsSeen> {
  const { nodes, units: before } = deps.seen();
  const update: Look<UnitsSeen>['update'] = (change) =>
    deps.update((seen) => {
      const away = Object.values(seen.nodes).flatMap(({ isAnswering, machineId }) =>
        isAnswering ? [] : (machineId ?? []),
      );
      const units = change(seen.units, { at: deps.time.now(), on: deps.provider.clock.now(), away });
      return withMachineIds(cluster, { ...seen, units });
    });
  return { spec: cluster.spec, node: { ...nodes[node.dropletId], ...node }, connection, signal, before, update };
}

async function checkUnits(deps: CheckDeps, answering: Answering, signal: AbortSignal): Promise<void> {
  const isNewest = deps.reads.units.begin();
  const update: CheckDeps['update'] = (change) => {
    if (isNewest()) deps.update((seen) => ({ ...change(seen), unitsAt: deps.time.now(), missedLooks: 0 }));
  };
  await withDeadline(deps.provider, UNITS_MS, signal, (until) =>
    answering.cluster.platform.watch.readCluster(lookAt({ ...deps, update }, answering, until)),
  );
}

/** Assigns machine ids to the nodes: that of the machine with the node's private address, or else that of its member. */
function withMachineIds(cluster: TrackedCluster, seen: Observation): Observation {
  const nodes = Object.entries(seen.nodes).map(([id, node]): [string, NodeSeen] => {
    const privateAddress =
      seen.droplets.find((droplet) => String(droplet.id) === id)?.privateAddress ??
      cluster.nodes.find((known) => String(known.dropletId) === id)?.privateAddress;
    const machineId =
      seen.units?.machines.find(({ primaryIp }) => primaryIp === privateAddress)?.id ??
      memberOf(seen.members, { privateAddress })?.machineId;
    return [id, machineId === undefined ? node : { ...node, machineId }];
  });
  return { ...seen, nodes: Object.fromEntries(nodes) };
}
