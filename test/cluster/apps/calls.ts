/** Scripts with which a container tries to reach others. They need only BusyBox. */
import type { Report } from '../../../src/agent/cluster/peers';
import { PORTS } from '../../../src/protocol';
import { nodesOf } from '../rig/nodes';
import type { OpenCluster } from '../rig/window';

/** Prints one line: the page, or the status of an error. */
export const call = (address: string, options = ''): string =>
  `echo "$(wget -T 20 -qO- ${options} http://${address} 2>&1 | sed -E 's#.*HTTP/1.1 ([0-9]+).*#\\1#')"`;

/** Prints the page of each other container on the node's bridge that answers on port 8080. */
export const FIND_NEIGHBOURS = `own=$(ip -4 -o address show dev eth0 | grep -oE '[0-9.]{7,}' | head -1); for n in $(seq 2 16); do [ \${own%.*}.$n = $own ] || echo "$(wget -T 2 -qO- http://\${own%.*}.$n:8080 2> /dev/null)" & done; wait`;

/** Prints whether the script itself, or the container's first process, could get raw sockets. */
export const RAW_SOCKETS = `has=no; for caps in $(grep -h CapBnd /proc/1/status /proc/self/status | cut -f 2); do [ $((0x$caps >> 13 & 1)) = 0 ] || has=; done; echo $has raw`;

/** Runs a script in every process of the app. Gives the different lines that they print. */
export async function inProcesses(cluster: OpenCluster, app: string, script: string): Promise<string[]> {
  const each = `for id in $(docker ps -q --filter label=deis.app=${app} --filter label=deis.type); do docker exec $id sh -c "$0"; done`;
  const outputs = (await nodesOf(cluster.id)).map(({ name }) => cluster.onNode(name, 'sh', '-c', each, script));
  return [...new Set((await Promise.all(outputs)).join('\n').match(/.+/g))];
}

/** What each node tells the others. */
export async function readReports(cluster: OpenCluster): Promise<Report[]> {
  const reports = (await nodesOf(cluster.id)).map(({ name, address }) =>
    cluster.onNode(name, 'busybox', 'wget', '-qO-', `http://${address}:${PORTS.peers}/report`),
  );
  return (await Promise.all(reports)).map((text) => JSON.parse(text) as Report);
}
