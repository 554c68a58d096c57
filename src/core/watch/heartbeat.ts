import { ClusterError } from '../model/errors';
import type { ClusterNode } from '../model/cluster/cluster';
import { currentStatus, withNode, without } from './observation';
import { waitForAnswer } from './pollInterval';
import type { Role } from '../ports/platformTraits';
import { isHung, type Check } from './check';
import type { SharedReads } from './sharedReads';

/** Full checks may be 15 seconds apart and wait long for a slow node. These limits detect a dead node within ten seconds. */
export const HEARTBEAT_MS = 2_000;
const MIN_AGE_MS = 1_000;
const ANSWER_MS = 2_000;
const PING_MS = 3_000;

/** Asks between two full checks whether the nodes that answered last time still do. Updates only what has changed. */
export function checkHeartbeats(check: Check, reads: SharedReads): void {
  if (check.cluster.activity === 'destroying') return;
  for (const node of check.cluster.nodes)
    if (isDue(check, node)) void reads.run(node.name, () => checkNode(check, node));
}

function isDue(check: Check, { instanceId }: ClusterNode): boolean {
  const hasPower = currentStatus(check.seen(), instanceId) !== 'off';
  const node = check.seen().nodes[instanceId];
  return hasPower && node?.isAnswering === true && check.time.now() - (node.seenAt ?? 0) >= MIN_AGE_MS;
}

async function checkNode(check: Check, node: ClusterNode): Promise<void> {
  const role = await withTimeout(check, ANSWER_MS, (until) => askForRole(check, node, until));
  const address = check.seen().machines.find(({ id }) => id === node.instanceId)?.publicAddress ?? node.publicAddress;
  if (role !== undefined || address === undefined) {
    noteRole(check, node, role);
    return;
  }
  // A node that swaps may answer everything late except this.
  const isAlive = await withTimeout(check, PING_MS, (until) => check.provider.dialer.probe(address, until));
  if (isAlive !== true && !check.signal.aborted && !isHung(check)) {
    check.log.debug(`${check.cluster.name}: ${node.name} no longer answers.`);
    check.update((seen) => withNode(seen, node, { isAnswering: false }));
  }
}

/** Asks the node for its leader. Empty if its member is down. */
async function askForRole(check: Check, node: ClusterNode, until: AbortSignal): Promise<Partial<Role>> {
  const connection = await check.cluster.connect(node.name, until);
  try {
    return await check.cluster.platform.votes.readRole(connection, until);
  } catch (error) {
    if (ClusterError.is(error, 'sshUnreachable', 'sshClosed') || until.aborted) {
      throw error;
    }
    return {};
  } finally {
    connection.dispose();
  }
}

function noteRole(check: Check, node: ClusterNode, role: Partial<Role> = {}): void {
  const before = check.seen().nodes[node.instanceId]?.vote;
  const { leaderId = before?.leaderId, isCutOff = before?.isCutOff } = role;
  if (before !== undefined && (leaderId !== before.leaderId || isCutOff !== before.isCutOff)) {
    // Whether it is cut off is left to the full check, which follows every update.
    const vote = { ...before, ...without(role, 'isCutOff') };
    check.update((seen) => withNode(seen, node, { isAnswering: true, vote }));
  }
}

/** Undefined if there was no answer in time. */
async function withTimeout<T>(
  check: Check,
  ms: number,
  ask: (until: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const over = new AbortController();
  const until = AbortSignal.any([check.signal, over.signal]);
  const answer = ask(until).catch(() => undefined);
  const timeout = waitForAnswer(check.provider.clock, check.time, ms, until).then(() => undefined);
  return await Promise.race([answer, timeout]).finally(() => over.abort());
}
