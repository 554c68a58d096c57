import { invalidInput } from '../model/errors';
import type { Journal } from '../model/cluster/journal';
import type { ServerLogin } from '../model/machines/serverLogin';
import { withNode } from '../ssh/nodes';
import type { Planning } from '../ports/platformTraits';
import type { Provider } from '../ports/provider';
import type { Member, Server, Servers, ServerSoftware } from '../ports/servers';
import type { Run } from '../ports/step';

/** @throws ClusterError invalidInput unless the provider has servers and the platform runs on them */
export function serversOf({ servers }: Provider, { onServers }: Planning): [Servers, ServerSoftware] {
  if (servers === undefined || onServers === undefined) {
    throw invalidInput('A server can only be added to a cluster that runs on your own servers.');
  }
  return [servers, onServers];
}

/** The nodes that have a server. */
export const serverNodes = ({ nodes }: Pick<Journal, 'nodes'>): (Member & { readonly name: string })[] =>
  nodes.flatMap(({ name, login, privateAddress }) =>
    login === undefined || privateAddress === undefined ? [] : [{ name, login, privateAddress }],
  );

/** Runs work on the server of a node, over its shared connection. */
export function withServer<T>(
  run: Run,
  { name, login }: { readonly name: string; readonly login: ServerLogin },
  work: (server: Server) => Promise<T>,
): Promise<T> {
  const [servers, software] = serversOf(run.provider, run.platform.planning);
  const use = { clusterId: run.clusterId, login, software };
  return withNode(run, name, (node) => work(servers.open(node, use, run.signal)));
}
