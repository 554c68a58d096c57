import { ClusterError } from '../model/errors';
import type { ClusterNode } from '../model/cluster';
import type { Log } from '../ports/log';
import type { Provider } from '../ports/provider';
import { currentStatus, withNode, type Observation } from './observation';
import { waitForAnswer, type UserTime } from './pollInterval';
import type { SharedReads } from './sharedReads';
import type { TrackedCluster } from './tracked';
import type { Role } from '../ports/votes';

/** Full checks may be 15 seconds apart and wait long for a slow node. These limits detect a dead node within ten seconds. */
const INTERVAL_MS = 2_000;
const MIN_AGE_MS = 1_000;
const ANSWER_MS = 2_000;
const PING_MS = 3_000;

export interface HeartbeatDeps {
  readonly time: UserTime;
  readonly log: Log;
  provider(): Provider | undefined;
  cluster(): TrackedCluster;
  seen(): Observation;
  /** Called only if something has changed. */
  update(change: (seen: Observation) => Observation): void;
  /** By node name. */
  readonly reads: SharedReads;
}

/** Checks between two full checks whether the nodes that answered last time still do. */
export async function watchHeartbeats(deps: HeartbeatDeps, signal: AbortSignal): Promise<void> {
  for (;;) {
    await deps.time.sleep(INTERVAL_MS, signal);
    const provider = deps.provider();
    if (signal.aborted) {
      return;
    }
    if (provider !== undefined && deps.cluster().activity !== 'destroying') {
      const nodes = deps.cluster().nodes.filter((node) => isDue(deps, node));
      nodes.forEach((node) => void deps.reads.run(node.name, () => checkNode(deps, provider, node, signal)));
    }
  }
}

function isDue(deps: HeartbeatDeps, { dropletId }: ClusterNode): boolean {
  const hasPower = currentStatus(deps.seen(), dropletId) !== 'off';
  const node = deps.seen().nodes[dropletId];
  return hasPower && node?.isAnswering === true && deps.time.now() - (node.seenAt ?? 0) >= MIN_AGE_MS;
}

async function checkNode(
  deps: HeartbeatDeps,
  provider: Provider,
  node: ClusterNode,
  signal: AbortSignal,
): Promise<void> {
  const wait: UserTime['sleep'] = (ms, until) => waitForAnswer(provider.clock, deps.time, ms, until);
  const role = await withTimeout(wait, ANSWER_MS, signal, (until) => askForRole(deps, node, until));
  const address = deps.seen().droplets.find(({ id }) => id === node.dropletId)?.publicAddress ?? node.publicAddress;
  if (role !== undefined || address === undefined) {
    noteRole(deps, node, role);
    return;
  }
  // A node that swaps may answer everything late except this.
  const isAlive = await withTimeout(wait, PING_MS, signal, (until) => provider.dialer.probe(address, until));
  if (isAlive !== true && !signal.aborted && provider.clock.isHung?.() !== true) {
    deps.log.debug(`${deps.cluster().name}: ${node.name} no longer answers.`);
    deps.update((seen) => withNode(seen, node, { isAnswering: false, failure: 'It does not answer over SSH.' }));
  }
}

/** Asks the node for its leader. Empty if its member is down. */
async function askForRole(deps: HeartbeatDeps, node: ClusterNode, until: AbortSignal): Promise<Partial<Role>> {
  const connection = await deps.cluster().connect(node.name, until);
  try {
    return await deps.cluster().platform.votes.readRole(connection, until);
  } catch (error) {
    if (ClusterError.is(error, 'sshUnreachable', 'sshClosed') || until.aborted) {
      throw error;
    }
    return {};
  } finally {
    connection.dispose();
  }
}

function noteRole(deps: HeartbeatDeps, node: ClusterNode, role: Partial<Role> = {}): void {
  const before = deps.seen().nodes[node.dropletId]?.vote;
  const hasChanged = (key: 'leaderId' | 'isCutOff'): boolean => role[key] !== undefined && role[key] !== before?.[key];
  if (before !== undefined && (hasChanged('leaderId') || hasChanged('isCutOff'))) {
    deps.update((seen) => withNode(seen, node, { isAnswering: true, vote: { ...before, ...role } }));
  }
}

/** Undefined if there was no answer in time. */
async function withTimeout<T>(
  wait: UserTime['sleep'],
  ms: number,
  signal: AbortSignal,
  ask: (until: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const over = new AbortController();
  const until = AbortSignal.any([signal, over.signal]);
  const answer = ask(until).catch(() => undefined);
  try {
    return await Promise.race([answer, wait(ms, until).then(() => undefined)]);
  } finally {
    over.abort();
  }
}
