import { clusterTag } from '../model/cluster/cluster';
import { invalidInput, notFound } from '../model/errors';
import { wildcardDomain } from '../model/cluster/names';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { GitServer } from '../ports/apps';
import type { Run } from '../ports/step';
import { onEachNode } from '../ssh/nodes';

export interface GitAddress {
  readonly host: string;
  readonly port: number;
}

/** The addresses of the cluster, beginning with the one that is least likely to change. */
const addressesOf = ({ nodes, reservedIp }: ClusterSnapshot): string[] => [
  ...(reservedIp === undefined || ['deleted', 'elsewhere'].includes(reservedIp.state) ? [] : [reservedIp.address]),
  ...nodes
    .filter(({ state }) => state !== 'gone')
    .sort((a, b) => Number(b.state === 'ready') - Number(a.state === 'ready'))
    .flatMap(({ publicAddress }) => publicAddress ?? []),
];

/**
 * The addresses of the user's servers on which another program has the git port. They must stay out of known_hosts, which would get
 * the wrong key for that program.
 */
async function findTaken(run: Run, cluster: ClusterSnapshot, git: GitServer): Promise<(string | undefined)[]> {
  const servers = run.journal.data.nodes.filter(({ login }) => login !== undefined);
  const scope = cluster.nodes
    .filter(({ name, state }) => state === 'ready' && servers.some((server) => server.name === name))
    .map(({ name }) => name);
  const outcomes = await onEachNode({ ...run, scope }, (node) => git.isPortTaken(node, run.signal));
  const held = outcomes.filter((outcome) => 'value' in outcome && outcome.value).map(({ name }) => name);
  return servers
    .filter(({ name, login }) => login?.port === git.port || held.includes(name))
    .map(({ publicAddress }) => publicAddress);
}

/**
 * The addresses to push to. The first becomes the remote's URL, and the others are alternatives. The cluster's domain is used only
 * if it points directly to the cluster and is not derived from an IP address, as sslip.io names are.
 */
export async function findGitAddresses(run: Run, cluster: ClusterSnapshot, git: GitServer): Promise<GitAddress[]> {
  const { port } = git;
  const { computer, names } = run.provider;
  const { nodes } = run.journal.data;
  const taken = await findTaken(run, cluster, git);
  // The user's git takes no jump host.
  const isHidden = (address: string): boolean =>
    nodes.some(({ publicAddress, login }) => publicAddress === address && (login?.jumps.length ?? 0) > 0);
  const addresses = addressesOf(cluster)
    .filter((address) => !taken.includes(address))
    .sort((a, b) => Number(isHidden(a)) - Number(isHidden(b)));
  const [first] = addresses;
  if (first === undefined && taken.length > 0)
    throw invalidInput(
      `Port ${port} is in use on the servers of ${cluster.name}, so they can't accept git push. Run Deploy App instead.`,
    );
  if (first === undefined) throw notFound(`No node of ${cluster.name} has an address.`, 'refresh');
  const direct = addresses.map((host) => ({ host, port }));
  if (computer !== undefined)
    return [
      await computer.openGitPort({ tag: clusterTag(cluster.id), nodeAddress: first, port }, run.signal),
      ...direct,
    ];
  const { domain } = cluster;
  if (domain === undefined || addresses.some((address) => wildcardDomain(address) === domain)) return direct;
  // The wildcard record of the apps covers it.
  const host = `deis.${domain}`;
  const found = await names.resolve(host, run.signal).catch((): string[] => []);
  run.signal.throwIfAborted();
  return found.length > 0 && found.every((address) => addresses.includes(address))
    ? [{ host, port }, ...direct]
    : direct;
}

export const DEFAULT_REMOTE = 'deis';

export const remoteNameProblem = (name: string): string | undefined =>
  /^[a-z0-9][\w-]{0,63}$/i.test(name)
    ? undefined
    : 'The name of a remote can have up to 64 letters, digits, dashes and underscores, such as deis-staging.';
