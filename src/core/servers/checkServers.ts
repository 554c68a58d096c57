import { randomInt } from 'node:crypto';
import type { ClusterSpec } from '../model/cluster/cluster';
import { ClusterError, invalidInput } from '../model/errors';
import type { Journal, JournalNode } from '../model/cluster/journal';
import { obstacle } from '../model/obstacles';
import type { ServerLogin } from '../model/machines/serverLogin';
import type { Planning } from '../ports/platformTraits';
import type { Provider } from '../ports/provider';
import type { FitServer, ServerCheck } from '../ports/servers';
import type { Run } from '../ports/step';
import { serverNodes, serversOf } from './withServer';

const UNCHECKED: ServerCheck = { obstacles: [], servers: [], table: '', changes: [] };

/** The servers of a new cluster. */
export async function checkServers(
  provider: Provider,
  planning: Planning,
  { servers: logins = [], instances, network }: ClusterSpec,
  signal: AbortSignal,
): Promise<ServerCheck> {
  // The platform does not run on the user's own servers. Its own checks report that.
  if (planning.onServers === undefined) return UNCHECKED;
  if (logins.length !== instances) {
    return {
      ...UNCHECKED,
      obstacles: [obstacle(`${instances} nodes need ${instances} servers, not ${logins.length}.`)],
    };
  }
  const [servers, software] = serversOf(provider, planning);
  return await servers.check({ logins, software, network }, signal);
}

/** A server for a cluster that runs. */
export function checkNewServer(run: Run, login: ServerLogin, replaced: string | undefined): Promise<ServerCheck> {
  const [servers, software] = serversOf(run.provider, run.platform.planning);
  const nodes = serverNodes(run.journal.data);
  const leaving = nodes.find(({ name }) => name === replaced);
  const members = nodes.filter((node) => node !== leaving);
  const cluster = { id: run.clusterId, members, ...(leaving && { leaving }) };
  return servers.check({ logins: [login], software, cluster }, run.signal);
}

/** The record of the node with its new server. @throws ClusterError invalidInput, preflightFailed */
export async function admitServer(run: Run, name: string, login: ServerLogin | undefined): Promise<JournalNode> {
  if (login === undefined) throw invalidInput(`${name} needs a server. Specify one that you can reach over SSH.`);
  const { servers, obstacles } = await checkNewServer(run, login, name);
  if (servers[0] !== undefined) return toNode(name, servers[0]);
  const problems = obstacles.filter(({ isWarning }) => !isWarning).map(({ message }) => message);
  throw new ClusterError(`Nothing was changed. ${problems.join(' ')}`, { code: 'preflightFailed' });
}

/** The id is random, because a server may leave and join again, also from another computer. */
const toNode = (name: string, server: FitServer): JournalNode => ({
  name,
  instanceId: randomInt(1, 2 ** 40),
  ...server,
  hostKeys: [...server.login.hostKeys],
});

/** The journal of a new cluster, with a server for each node. */
export function withServers(journal: Journal, servers: readonly FitServer[]): Journal {
  const spec = { ...journal.spec };
  delete spec.servers;
  delete spec.network;
  const nodes = journal.nodes.map((node, i) => (servers[i] === undefined ? node : toNode(node.name, servers[i])));
  return { ...journal, spec, nodes };
}

/** Whether the server of a node answers and belongs to the cluster. */
export async function isClaimed(run: Run, login: ServerLogin | undefined): Promise<boolean> {
  const [servers, software] = serversOf(run.provider, run.platform.planning);
  if (login === undefined || run.provider.logins === undefined) return false;
  try {
    const node = await run.provider.logins.connect(login, run.signal);
    const server = servers.open(node, { clusterId: run.clusterId, login, software }, run.signal);
    return (await server.readStage().finally(() => node.dispose())) !== 'free';
  } catch (error) {
    run.signal.throwIfAborted();
    if (!ClusterError.is(error)) throw error;
    return false;
  }
}
