import { baseOf } from '../../platforms/deis/bases/base';
import { hasWholeSwap } from '../../platforms/deis/bases/shared/swapUnit';
import { ClusterError, isCancelled } from '../model/errors';
import { DOMAIN_KEY } from '../model/names';
import type { ClusterNode } from '../model/cluster';
import { findExposure } from '../model/exposure';
import type { Log } from '../ports/log';
import type { NodeConnection } from '../ports/nodeConnection';
import type { Provider } from '../ports/provider';
import { findArrivals } from '../../platforms/deis/watch/arrivals';
import { crashedOn, rememberCrashes, withUpTimes } from '../../platforms/deis/watch/crashes';
import { isMachineId, memberOf } from './describeNodes';
import type { FirewallList } from './firewallList';
import { readUntaggedNamesakes } from './namesakes';
import { separatesNodes } from '../machines/nodeTraffic';
import {
  currentStatus,
  withNode,
  without,
  type DropletSeen,
  type FleetSeen,
  type NodeSeen,
  type Observation,
} from './observation';
import { probeNode, readVitals, withDeadline } from './probeNode';
import { readCloud } from './readCloud';
import { createFailover, type Failover } from './failover';
import type { UserTime } from './pollInterval';
import { readFleet } from '../../platforms/deis/watch/readFleet';
import type { ReadOrder } from './readOrder';
import type { SharedReads } from './sharedReads';
import type { TrackedCluster } from './tracked';
import { waitForAnswer } from './waitForAnswer';
import { DEIS_PORTS } from '../../platforms/deis/model/ports';
import { offers } from '../ports/cloud';
import { readUpTimes } from '../nodes/systemctl';

const CLOUD_MS = 20_000;
/** Shorter than the time for which a failing fleetd lets a call hang, so that another node is asked soon. */
const FLEET_MS = 6_000;
/** How long to wait for the provider before the nodes are checked, and for nodes that do not answer. */
const MAX_WAIT_MS = 1_500;
const VITALS_INTERVAL_MS = 15_000;
/** Each deleted node costs a call. */
const NAMESAKES_INTERVAL_MS = 30_000;

/** Reads fleet for one check. */
type FleetReader = Failover<NodeConnection>;

/** What the overlapping checks of one cluster have in common. */
export interface CheckReads {
  readonly cloud: SharedReads;
  /** By node name. The check that asked a node also reads fleet. */
  readonly nodes: SharedReads<FleetReader>;
  readonly fleet: ReadOrder;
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

/** Checks a cluster once: the provider, each node, and fleet through the first node with quorum. */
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
      deps.update(withFailedCheck);
    }
    await Promise.all((await answers).map((reader) => reader.settled()));
  } finally {
    connections.forEach((connection) => connection.dispose()); // This returns the connections to the pool; the next check uses them again.
  }
}

/** Checks all nodes in parallel, and fleet through the first one with quorum. */
function askNodes(
  deps: CheckDeps,
  { cluster, connect }: Pick<NodeTask, 'cluster' | 'connect'>,
  signal: AbortSignal,
): { failover: FleetReader; answers: Promise<FleetReader[]>; isEarlierPending: boolean } {
  const failover = createFailover<NodeConnection>(
    (connection) => checkFleet(deps, { cluster, connection }, signal),
    (error) => deps.log.debug(`${cluster.name}: fleet could not be read: ${describe(error)}`),
  );
  let hasMembers = false;
  let hasDomain = false;
  const onAnswer: NodeTask['onAnswer'] = async (connection, isHealthy) => {
    if (isHealthy) {
      failover.offer(connection);
    }
    const isFirst = !hasMembers;
    const isFirstHealthy = isHealthy && !hasDomain;
    hasMembers = true;
    hasDomain ||= isHealthy;
    await Promise.all([
      isFirst ? checkMembers(deps, { cluster, connection }, signal) : undefined,
      isFirstHealthy ? checkDomain(deps, { cluster, connection }, signal) : undefined,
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
  // A slow node may still answer an earlier check. That check then reads fleet.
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

function withFailedCheck(seen: Observation): Observation {
  const { fleet } = seen;
  return fleet === undefined ? seen : { ...seen, fleet: { ...fleet, missedLooks: fleet.missedLooks + 1 } };
}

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
    const cloudProblem = ClusterError.is(error) ? error.message : "Can't read the droplets from the provider.";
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
      exposure: findExposure(living, firewalls, DEIS_PORTS),
      areNodesSeparated: separatesNodes(cluster.id, living, firewalls, DEIS_PORTS),
    };
  } catch (error) {
    signal.throwIfAborted();
    deps.log.debug(`${cluster.name}: the firewalls could not be read: ${describe(error)}`);
    return {};
  }
}

/** On failure the last result stays. */
async function checkNamesakes(
  deps: CheckDeps,
  cluster: TrackedCluster,
  droplets: readonly DropletSeen[],
  signal: AbortSignal,
): Promise<Pick<Observation, 'untaggedNamesakes' | 'namesakesAt'>> {
  const namesakesAt = deps.time.now();
  if (cluster.activity !== undefined || namesakesAt - (deps.seen().namesakesAt ?? -Infinity) < NAMESAKES_INTERVAL_MS)
    return {};
  const untaggedNamesakes = await withDeadline(deps.provider, CLOUD_MS, signal, (until) =>
    readUntaggedNamesakes(deps.provider, cluster, droplets, until),
  ).catch((error: unknown) =>
    deps.log.debug(`${cluster.name}: droplets could not be read by name: ${describe(error)}`),
  );
  return { namesakesAt, ...(untaggedNamesakes === undefined ? {} : { untaggedNamesakes }) };
}

interface NodeTask {
  readonly cluster: TrackedCluster;
  readonly node: ClusterNode;
  readonly connect: (node: ClusterNode, signal: AbortSignal) => Promise<NodeConnection>;
  readonly onAnswer: (connection: NodeConnection, isHealthy: boolean) => Promise<void>;
}

async function checkNode(
  deps: CheckDeps,
  { cluster, node, connect, onAnswer }: NodeTask,
  signal: AbortSignal,
): Promise<void> {
  const before = deps.seen().nodes[node.dropletId];
  const startedAt = deps.time.now();
  // fleet may have been read through a faster node before this one was first seen.
  const record = (news: NodeSeen): void => deps.update((seen) => withMachineIds(cluster, withNode(seen, node, news)));
  try {
    const { connection, etcd } = await probeNode({
      provider: deps.provider,
      connect: (until) => connect(node, until),
      before: before?.isAnswering === true ? before.etcd : undefined, // After a boot it needs time to find the others.
      time: deps.time,
      electionMs: baseOf(cluster.spec.image).electionMs,
      signal,
    });
    const now = { seenAt: deps.time.now(), seenOn: deps.provider.clock.now() };
    record({ isAnswering: true, etcd, ...now });
    await Promise.all([
      onAnswer(connection, etcd.isUp && etcd.unhealthyLooks === 0),
      checkVitals(deps, { cluster, node, connection, before }, signal),
      checkCrashedUnits(deps, { machineId: before?.machineId, connection }, signal),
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

interface VitalsTask extends Pick<NodeTask, 'cluster' | 'node'> {
  readonly connection: NodeConnection;
  readonly before: NodeSeen | undefined;
}

async function checkVitals(
  deps: CheckDeps,
  { cluster, node, connection, before }: VitalsTask,
  signal: AbortSignal,
): Promise<void> {
  // Missing swap is checked every time: it comes back soon after a boot or a repair.
  const hasSwap = before?.vitals === undefined || hasWholeSwap(cluster.spec, before.vitals.swapTotalMb);
  if (hasSwap && before?.vitalsAt !== undefined && deps.time.now() - before.vitalsAt < VITALS_INTERVAL_MS) {
    return;
  }
  try {
    const vitals = await readVitals(connection, signal);
    deps.update((seen) => withNode(seen, node, { isAnswering: true, vitals, vitalsAt: deps.time.now() }));
  } catch (error) {
    deps.log.debug(`${node.name}: memory and disk could not be read: ${describe(error)}`);
  }
}

/** One report of fleet does not prove that a unit has recovered, so its node is asked how long it has been up. */
async function checkCrashedUnits(
  deps: CheckDeps,
  { machineId = '', connection }: { readonly machineId: string | undefined; readonly connection: NodeConnection },
  signal: AbortSignal,
): Promise<void> {
  const names = crashedOn(deps.seen().fleet?.crashes ?? {}, machineId);
  if (names.length === 0) {
    return;
  }
  try {
    const upMs = await readUpTimes(connection, names, signal);
    deps.update((seen) => {
      const { fleet } = seen;
      const crashes = withUpTimes(fleet?.crashes ?? {}, machineId, upMs);
      return fleet === undefined ? seen : { ...seen, fleet: { ...fleet, crashes } };
    });
  } catch (error) {
    deps.log.debug(`${connection.endpoint.name}: how long units have been up could not be read: ${describe(error)}`);
  }
}

interface Answering {
  readonly cluster: TrackedCluster;
  readonly connection: NodeConnection;
}

async function checkMembers(deps: CheckDeps, { cluster, connection }: Answering, signal: AbortSignal): Promise<void> {
  try {
    const members = await deps.provider.etcd.listMembers(connection, signal);
    deps.update((seen) => withMachineIds(cluster, { ...seen, members }));
  } catch (error) {
    deps.log.debug(`${connection.endpoint.name}: etcd's members could not be read: ${describe(error)}`);
  }
}

/** `deisctl` on a node may have changed the domain. */
async function checkDomain(deps: CheckDeps, { cluster, connection }: Answering, signal: AbortSignal): Promise<void> {
  try {
    const domain = await deps.provider.etcd.getKey(connection, DOMAIN_KEY, signal);
    deps.update((seen) => ({ ...without(seen, 'domain'), ...(domain ? { domain } : {}) }));
  } catch (error) {
    deps.log.debug(`${cluster.name}: the platform's domain could not be read: ${describe(error)}`);
  }
}

async function checkFleet(deps: CheckDeps, { cluster, connection }: Answering, signal: AbortSignal): Promise<void> {
  const read = await deps.reads.fleet.run(() =>
    withDeadline(deps.provider, FLEET_MS, signal, (until) => readFleet(deps.provider, connection, cluster.spec, until)),
  );
  if (read === undefined) {
    return;
  }
  const now = { at: deps.time.now(), on: deps.provider.clock.now() };
  deps.update((seen) => {
    const crashes = rememberCrashes(seen.fleet, read.instances, now);
    const { states, ...fleet } = read;
    const away = Object.values(seen.nodes).flatMap(({ isAnswering, machineId }) => (isAnswering ? [] : [machineId]));
    const arrivals = findArrivals(seen.fleet, { units: states, instances: read.instances, away, on: now.on });
    const seenFleet: FleetSeen = { ...fleet, crashes, arrivals, seenAt: now.at, missedLooks: 0 };
    return withMachineIds(cluster, { ...seen, fleet: seenFleet });
  });
}

/** Assigns fleet's machine ids to the nodes: by private address, or by the name of the member with that address. */
function withMachineIds(cluster: TrackedCluster, seen: Observation): Observation {
  const nodes = Object.fromEntries(
    Object.entries(seen.nodes).map(([id, node]) => {
      const address =
        seen.droplets.find((droplet) => String(droplet.id) === id)?.privateAddress ??
        cluster.nodes.find((known) => String(known.dropletId) === id)?.privateAddress;
      const name = memberOf(seen.members, address, undefined)?.name;
      const machineId =
        seen.fleet?.machines.find(({ primaryIp }) => address !== undefined && primaryIp === address)?.id ??
        (name !== undefined && isMachineId(name) ? name : node.machineId);
      return [id, machineId === undefined ? node : { ...node, machineId }];
    }),
  );
  return { ...seen, nodes };
}
