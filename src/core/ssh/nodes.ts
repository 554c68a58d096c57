import { ClusterError, notFound } from '../model/errors';
import type { Journal, JournalNode } from '../model/cluster/journal';
import { missingSecret, privateKeySecret } from '../model/cluster/secretKeys';
import type { NodeConnection, NodeEndpoint } from '../ports/nodeConnection';
import type { SecretStore } from '../ports/host';
import { isTransient } from '../steps/retry';
import type { Run } from '../ports/step';
import { tryAgain } from '../steps/tryAgain';

/** Waiting longer for a connection would delay the work on the other nodes. */
const CONNECT_MS = 15_000;

/** The parts of a run that are needed to log in to a node. */
interface NodeContext {
  readonly clusterId: string;
  readonly journal: { readonly data: Readonly<Journal> };
  readonly secrets: SecretStore;
}

/** How to log in to a node, and the host keys to accept. */
export async function endpointOf(run: NodeContext, name: string): Promise<NodeEndpoint> {
  const node = nodeNamed(run, name);
  const { login, publicAddress: address = '' } = node;
  const { accessKeys, bootstrapHostKey } = run.journal.data;
  const privateKey = await run.secrets.get(privateKeySecret(run.clusterId));
  if (login !== undefined) {
    // fail2ban counts failed logins, so a key that is known not to be in the cluster's list is left out.
    const accessKey = accessKeys?.some(({ isOwn }) => isOwn) === false ? '' : (privateKey ?? '');
    return { clusterId: run.clusterId, name, address, trustedHostKeys: login.hostKeys, privateKey: accessKey, login };
  }
  if (privateKey === undefined) throw missingSecret('The SSH key', run.journal.data);
  const trusted = node.hostKeys.length > 0 ? node.hostKeys : bootstrapHostKey === undefined ? [] : [bootstrapHostKey];
  if (node.publicAddress === undefined || trusted.length === 0) {
    throw new ClusterError(`Node ${name} has no address yet.`, { code: 'sshUnreachable', remedy: 'tryAgain' });
  }
  return { clusterId: run.clusterId, name, address: node.publicAddress, trustedHostKeys: trusted, privateKey };
}

/** The nodes that this run works on. */
export const nodesInScope = ({ journal, scope }: Pick<Run, 'journal' | 'scope'>): readonly JournalNode[] =>
  journal.data.nodes.filter(({ name }) => scope?.includes(name) ?? true);

export function nodeNamed(run: Pick<NodeContext, 'clusterId' | 'journal'>, name: string): JournalNode {
  const node = run.journal.data.nodes.find((candidate) => candidate.name === name);
  if (node === undefined) {
    throw notFound(`The cluster has no node ${name}.`, 'refresh');
  }
  return node;
}

/** The connection is shared, so what belongs to one piece of work is put on a view of it. */
export const connectionFor = (
  node: NodeConnection,
  { replies, approver }: Pick<Run, 'replies' | 'approver'>,
): NodeConnection =>
  (replies ?? approver) === undefined
    ? node
    : Object.assign(Object.create(node) as NodeConnection, { replies, approver });

/** Runs work over a node's shared connection. A time-out is reported as `sshUnreachable`, so that it is tried again. */
export async function withNode<T>(run: Run, name: string, work: (node: NodeConnection) => Promise<T>): Promise<T> {
  const node = await connectTo(run, await endpointOf(run, name));
  try {
    return await work(connectionFor(node, run));
  } catch (error) {
    throw ClusterError.is(error, 'timedOut') ? tooBusy(run, name, error) : error;
  } finally {
    node.dispose();
  }
}

/** A node of 512 MB that swaps may take long for a simple command. */
const tooBusy = (run: Run, name: string, cause: ClusterError): ClusterError =>
  new ClusterError(`Node ${name} is too busy to answer: ${cause.message} ${tryAgain(run)}`, {
    code: 'sshUnreachable',
    remedy: run.command?.remedy ?? 'tryAgain',
    cause,
  });

export async function connectTo(run: Run, endpoint: NodeEndpoint): Promise<NodeConnection> {
  const deadline = run.provider.clock.deadline(CONNECT_MS, run.signal);
  try {
    return await run.provider.nodes.connect(endpoint, deadline.signal);
  } catch (error) {
    if (deadline.hasPassed) {
      throw new ClusterError(`Node ${endpoint.name} (${endpoint.address}) does not answer on SSH.`, {
        code: 'sshUnreachable',
        remedy: run.command?.remedy ?? 'tryAgain',
        cause: error,
      });
    }
    throw error;
  } finally {
    deadline.dispose();
  }
}

export type Outcome<T> =
  { readonly name: string; readonly value: T } | { readonly name: string; readonly error: unknown };

/** Runs work on every node in scope in parallel. Rejects only when cancelled: each node has its own outcome. */
export async function onEachNode<T>(
  run: Run,
  work: (node: NodeConnection, name: string) => Promise<T>,
): Promise<Outcome<T>[]> {
  const outcomes = await Promise.all(
    nodesInScope(run).map(async ({ name }): Promise<Outcome<T>> => {
      try {
        return { name, value: await withNode(run, name, (node) => work(node, name)) };
      } catch (error) {
        return { name, error };
      }
    }),
  );
  run.signal.throwIfAborted();
  return outcomes;
}

/** The nodes in scope on which the condition does not hold, or that can't tell. */
export const nodesLacking = async (run: Run, holds: (node: NodeConnection) => Promise<boolean>): Promise<string[]> =>
  (await onEachNode(run, holds)).filter((outcome) => !('value' in outcome && outcome.value)).map(({ name }) => name);

export const holdsOnAll = async (run: Run, holds: (node: NodeConnection) => Promise<boolean>): Promise<boolean> =>
  (await nodesLacking(run, holds)).length === 0;

/** Throws the first error that is not transient. */
export function throwPermanentError<T>(outcomes: readonly Outcome<T>[]): void {
  for (const outcome of outcomes) {
    if ('error' in outcome && !isTransient(outcome.error)) {
      throw outcome.error;
    }
  }
}

/** Runs work on every node in scope. Rejects when it fails on any of them. */
export async function onAllNodes<T>(
  run: Run,
  work: (node: NodeConnection, name: string) => Promise<T>,
): Promise<Map<string, T>> {
  const outcomes = await onEachNode(run, work);
  const values = new Map<string, T>();
  for (const outcome of outcomes) {
    if ('error' in outcome) {
      throw outcome.error;
    }
    values.set(outcome.name, outcome.value);
  }
  return values;
}

/** For each cluster, the node that answered last. */
const lastAnswered = new Map<string, string>();

export const askFirst = ({ clusterId }: Run, name: string): void => void lastAnswered.set(clusterId, name);

/** Names of the nodes that have an address, beginning with the one that answered last. */
export function nodesToAsk(run: Run): string[] {
  const names = run.journal.data.nodes.filter((node) => node.publicAddress !== undefined).map((node) => node.name);
  const first = lastAnswered.get(run.clusterId);
  return names.sort((a, b) => Number(b === first) - Number(a === first));
}

/** Whether the error says something about this node only. Another one may answer. */
export const isNodeFailure = (error: unknown): boolean =>
  isTransient(error) || ClusterError.is(error, 'hostKeyChanged', 'sshAuthFailed');

/** A rebuilt node will never answer, but another one may. And one that is off or boots says least about the cluster. */
function weightOf(error: unknown): number {
  if (!isTransient(error)) return 0;
  const isAway = ClusterError.is(error, 'sshUnreachable', 'sshClosed');
  return isAway || (error instanceof ClusterError && error.remedy === 'repairCluster') ? 1 : 2;
}

/**
 * Runs work on one node, such as a question about the whole cluster. When a node can't be reached, the next one is
 * tried. If all fail, the last of the weightiest errors is thrown.
 */
export async function onAnyNode<T>(run: Run, work: (node: NodeConnection, name: string) => Promise<T>): Promise<T> {
  let lastError: unknown = new ClusterError(`The cluster has no node with an address.`, {
    code: 'sshUnreachable',
  });
  let weight = 0;
  for (const name of nodesToAsk(run)) {
    try {
      const value = await withNode(run, name, (node) => work(node, name));
      askFirst(run, name);
      return value;
    } catch (error) {
      run.signal.throwIfAborted();
      if (!isNodeFailure(error)) {
        throw error;
      }
      if (weightOf(error) >= weight) lastError = error;
      weight = weightOf(lastError);
    }
  }
  throw lastError;
}
