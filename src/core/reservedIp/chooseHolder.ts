import { readMachines } from '../provision/readMachines';
import type { JournalNode } from '../model/cluster/journal';
import { HTTP_PORT } from '../model/network';
import { quorumSize } from '../model/quorum';
import { JOINED_PATH } from '../model/cluster/router';
import { withNode } from '../ssh/nodes';
import { partOf } from '../ports/cloud';
import type { NodeConnection } from '../ports/nodeConnection';
import type { Run } from '../ports/step';

const ROUTER_MS = 3_000;
const NODE_MS = 8_000;

/** How well a node can serve visitors. Without quorum, its router may not know where apps run now. */
export const FITNESS = { silent: 0, answers: 1, routes: 2, routesInQuorum: 3 } as const;

export interface Candidate {
  readonly name: string;
  readonly instanceId: number;
  readonly fitness: number;
}

/** Asked over SSH, because the firewall may keep port 80 closed. A router that has left its cluster knows no app, and does not count. */
const hasRouter = (asked: NodeConnection, { privateAddress: address = '' }: JournalNode, signal: AbortSignal) =>
  asked
    .request({
      target: { address, port: HTTP_PORT },
      method: 'GET',
      path: JOINED_PATH,
      timeoutMs: ROUTER_MS,
      signal,
    })
    .then(
      ({ status }) => status === 200,
      () => false,
    );

/** Undefined if the node does not answer in time. */
async function ask<T>(
  run: Run,
  name: string,
  question: (node: NodeConnection, signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const deadline = run.provider.clock.deadline(NODE_MS, run.signal);
  try {
    return await withNode({ ...run, signal: deadline.signal }, name, (node) => question(node, deadline.signal));
  } catch (error) {
    run.log.debug(`${run.clusterId}: can't ask ${name} about routers: ${String(error)}`);
    return undefined;
  } finally {
    deadline.dispose();
  }
}

/** Undefined if the node does not answer on SSH. */
export const askForFitness = (run: Run, node: JournalNode): Promise<number | undefined> =>
  ask(run, node.name, async (own, signal) => {
    await own.exec(['true'], { signal });
    if (!(await hasRouter(own, node, signal))) return FITNESS.answers;
    const hasQuorum = await run.platform.votes.hasQuorum(own, signal).catch(() => false);
    return hasQuorum ? FITNESS.routesInQuorum : FITNESS.routes;
  });

async function measureFitness(run: Run, node: JournalNode): Promise<number> {
  const fitness = await askForFitness(run, node);
  if (fitness !== undefined) return fitness;
  // This computer may lack the SSH key.
  const { publicAddress: address = '' } = node;
  const page = { address, host: address, path: JOINED_PATH };
  const status = await run.provider.names.ask(page, run.signal).catch(() => undefined);
  return status === 200 ? FITNESS.routes : FITNESS.silent;
}

/** The best node for the reserved IP. Undefined if no other machine is on and free: each can have only one. */
export async function chooseHolder(run: Run, avoid: readonly string[] = []): Promise<Candidate | undefined> {
  const { nodes, nodeChange, isFormed } = run.journal.data;
  const [machines, ips] = await Promise.all([
    readMachines(run),
    partOf(run.provider, 'reservedIps').listReservedIps(run.signal),
  ]);
  const free = machines.filter(({ id, status }) => status === 'active' && !ips.some((ip) => ip.instanceId === id));
  // A locked machine may be going off.
  const usable = free.some(({ isLocked }) => !isLocked) ? free.filter(({ isLocked }) => !isLocked) : free;
  const candidates = nodes
    .filter(({ name }) => name !== nodeChange?.node && !avoid.includes(name))
    .flatMap((node) => usable.flatMap(({ id }) => (id === node.instanceId ? { ...node, instanceId: id } : [])));
  if (isFormed !== true) return candidates[0] && { ...candidates[0], fitness: FITNESS.answers };

  // As soon as one node is fully healthy, stop waiting for the others.
  const found = new AbortController();
  const asking = { ...run, signal: AbortSignal.any([run.signal, found.signal]) };
  const measured = await Promise.all(
    candidates.map(async (node) => {
      const fitness = await measureFitness(asking, node);
      if (fitness === FITNESS.routesInQuorum) found.abort();
      return { ...node, fitness };
    }),
  );
  run.signal.throwIfAborted();
  return measured.sort((a, b) => b.fitness - a.fitness)[0];
}

/**
 * Whether a majority of all nodes confirm that they can't reach the holder's router. Nodes that this computer can't reach confirm
 * nothing.
 */
export async function isLostToMajority(run: Run, holder: JournalNode): Promise<boolean> {
  const { nodes } = run.journal.data;
  const confirmed = new AbortController();
  const asking = { ...run, signal: AbortSignal.any([run.signal, confirmed.signal]) };
  let votes = 0;
  await Promise.all(
    nodes.map(({ name }) =>
      ask(asking, name, async (witness, signal) => {
        if (await hasRouter(witness, holder, signal)) return;
        // The request would also have failed if the witness itself were unreachable, so rule that out.
        await witness.exec(['true'], { signal });
        if (++votes === quorumSize(nodes.length)) confirmed.abort();
      }),
    ),
  );
  run.signal.throwIfAborted();
  return confirmed.signal.aborted;
}
