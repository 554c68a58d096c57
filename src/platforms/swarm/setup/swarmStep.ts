import type { NodeStatus, Result } from '../../../protocol';
import { noticeLostQuorum } from '../../../core/provision/explain';
import { commandFailed, type ClusterError } from '../../../core/model/errors';
import { holdsOnAll, nodeNamed, nodesInScope, withNode } from '../../../core/ssh/nodes';
import { tryAgain } from '../../../core/steps/tryAgain';
import { waitFor } from '../../../core/steps/poll';
import { record, type Run, type Step } from '../../../core/ports/step';
import { callAgent, callCluster, failedWith, readStatus } from '../client';

/** A node that has rebooted needs up to a minute. */
const TIMEOUT_MS = 3 * 60_000;

/** Whether the node has quorum and sees all nodes of this run as managers. Its firewall admits them only then. */
const isManager = (run: Run, { hasQuorum, members }: NodeStatus): boolean =>
  hasQuorum &&
  nodesInScope(run).every(({ privateAddress }) =>
    members.some((member) => member.address === privateAddress && member.isManager && member.isReachable),
  );

const areManagers = (run: Run): Promise<boolean> =>
  holdsOnAll(run, async (node) => isManager(run, await readStatus(node, run.signal)));

async function waitForManagers(run: Run): Promise<void> {
  const message = `Some nodes have not become Swarm managers after 3 minutes. Power on the nodes that are off, or run Repair Cluster. ${tryAgain(run)}`;
  const look = noticeLostQuorum(run, () => areManagers(run));
  await waitFor(run, look, { timeoutMs: TIMEOUT_MS, firstWaitMs: 100, maxWaitMs: 500, message });
}

/** The token goes only through the agents' sockets. */
async function join(run: Run, name: string, invitation: Result<'invite'>): Promise<void> {
  run.report(`${name} is joining`);
  await withNode(run, name, (node) => callAgent(node, 'join', invitation, run.signal));
}

/** Swarm adds one voter at a time. A node becomes a voter early in its join, so the next join starts at that point. */
async function joinFounder(run: Run, founder: string, names: readonly string[]): Promise<void> {
  const invite = (after?: string) => withNode(run, founder, (node) => callAgent(node, 'invite', { after }, run.signal));
  const invitation = await invite();
  const joins: Promise<void>[] = [];
  try {
    for (const name of names) {
      joins.push(join(run, name, invitation));
      await Promise.race([Promise.all(joins), invite(nodeNamed(run, name).privateAddress)]);
    }
  } finally {
    // Wait for these joins, so that the next attempt does not overlap them. A join's own error is also more useful than a timeout.
    await Promise.allSettled(joins);
    await Promise.all(joins);
  }
}

/** The node that starts the swarm. It is always the same, so that a resumed setup never starts a second swarm. */
export const founderOf = (run: Run): string => run.journal.data.nodes[0]?.name ?? '';

/** Can be repeated. Swarm then needs three seconds to issue long-lived certificates, and no node is invited before that. */
export const startSwarm = (run: Run): Promise<unknown> =>
  withNode(run, founderOf(run), (node) => callAgent(node, 'init', {}, run.signal));

async function found(run: Run): Promise<void> {
  const founder = founderOf(run);
  const others = run.journal.data.nodes.map(({ name }) => name).filter((name) => name !== founder);
  await startSwarm(run);
  await joinFounder(run, founder, others).catch((error: unknown) => {
    throw failedWith(error, 'taken') ? mixedUp() : error;
  });
  const { members } = await callCluster(run, 'status', {});
  if (members.length > run.journal.data.nodes.length) throw mixedUp();
}

const mixedUp = (): ClusterError =>
  commandFailed(
    'A machine was deleted while the swarm was being formed. Destroy the cluster and create a new one.',
    'destroyCluster',
  );

/** Every node is a manager: five of them keep the quorum when any two die. */
export const swarmStep: Step = {
  id: 'swarm',
  title: 'Form the swarm',

  observe: async (run) => run.journal.data.isFormed === true && (await areManagers(run)),

  async apply(run) {
    // Later, a node joins only by Add Node or Replace Node, which remove its old vote first.
    if (run.journal.data.isFormed !== true) await found(run);
    await waitForManagers(run);
    await record(run, { isFormed: true });
  },
};

/** Makes the nodes in scope managers of the swarm that runs. */
export const joinStep: Step = {
  id: 'join',
  title: 'Join the swarm',

  observe: areManagers,

  async apply(run) {
    const invitation = await callCluster(run, 'invite', {});
    for (const { name } of nodesInScope(run)) await join(run, name, invitation);
    await waitForManagers(run);
  },
};
