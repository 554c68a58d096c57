import { ClusterError, invalidInput } from '../model/errors';
import { clusterTag } from '../model/cluster';
import { wildcardDomain } from '../model/names';
import type { ClusterSnapshot } from '../model/snapshot';
import type { Run } from '../ports/step';

const CONNECT_MS = 5_000;

export interface GitAddress {
  readonly host: string;
  readonly port: number;
}

/** The addresses of the cluster, the most lasting first. */
const addressesOf = ({ nodes, reservedIp }: ClusterSnapshot): string[] => [
  ...(reservedIp === undefined || ['deleted', 'elsewhere'].includes(reservedIp.state) ? [] : [reservedIp.address]),
  ...nodes
    .filter(({ state }) => state !== 'gone')
    .sort((a, b) => Number(b.state === 'ready') - Number(a.state === 'ready'))
    .flatMap(({ publicAddress }) => publicAddress ?? []),
];

/**
 * Where to push: the first is for the remote, the others lead to the same server. The cluster's name counts only if it points to
 * the cluster, not to a proxy, and is more than another spelling of one address.
 */
export async function findGitAddresses(run: Run, cluster: ClusterSnapshot, port: number): Promise<GitAddress[]> {
  const { computer, names } = run.provider;
  // A push would reach the server's own sshd, and known_hosts would get a wrong key for it.
  const taken = run.journal.data.nodes.filter(({ login }) => login?.port === port).map((node) => node.publicAddress);
  const addresses = addressesOf(cluster).filter((address) => !taken.includes(address));
  const [first] = addresses;
  if (first === undefined && taken.length > 0)
    throw invalidInput(
      `The servers of ${cluster.name} use port ${port} for SSH, so they take no git push. Run Deploy App.`,
    );
  if (first === undefined)
    throw new ClusterError(`No node of ${cluster.name} has an address.`, { code: 'notFound', remedy: 'refresh' });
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

/** Whether a node that is up accepts a connection from this computer. */
export async function isGitPortOpen(run: Run, { nodes }: ClusterSnapshot, port: number): Promise<boolean> {
  const { computer, clock, dialer } = run.provider;
  if (computer !== undefined) return true;
  const deadline = clock.deadline(CONNECT_MS, run.signal);
  const tries = nodes
    .flatMap(({ state, publicAddress }) => (state === 'ready' ? (publicAddress ?? []) : []))
    .map(async (address) => (await dialer.connect(address, port, deadline.signal)).destroy());
  try {
    return (await Promise.allSettled(tries)).some(({ status }) => status === 'fulfilled');
  } finally {
    deadline.dispose();
  }
}
