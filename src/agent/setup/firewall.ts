import { existsSync } from 'node:fs';
import { MAX_REDIS } from '../../core/defaults/redis';
import { PRIVATE_NETWORKS } from '../../core/model/network';
import { SERVER_OPEN_MARK, SERVER_TOOL } from '../../core/model/machines/servers';
import { DATABASE_PORTS, DATABASE_PROXY, DATABASE_SETTINGS } from '../../protocol/database/server';
import { REDIS_HOST, REDIS_PORTS, REDIS_SETTINGS } from '../../protocol/redis';
import { messageOf } from '../errors';
import { OWN_REGISTRY, REGISTRY_USER } from '../deploy/registry';
import { readNodeKind } from '../limits/budget';
import { raiseConnectionLimit } from '../limits/connections';
import { PORTS } from '../../protocol';
import { INTERNAL_ROUTER } from '../../protocol/router';
import { fenceRules, readPublishedPorts } from '../router/portFence';
import { keepOnNodeRules } from '../router/trustedNetworks';
import { mustRun, runProgram } from '../system/program';
import { log } from '../system/timing';

/** Link-local addresses, and those that Alibaba and Azure use beside them. */
const METADATA = ['169.254.0.0/16', '100.100.100.200', '168.63.129.16'];
const VXLAN_PORT = 4789;
const WEB_PORTS = [PORTS.router, PORTS.https];

export interface Chain {
  readonly table: string;
  readonly name: string;
  /** The built-in chain, and which of its packets come here. */
  readonly entry: readonly string[];
}

/** The mangle table sees a packet before Docker rewrites its address, and Docker leaves that table alone. */
const APPS: Chain = { table: 'mangle', name: 'DEIS-APPS', entry: ['PREROUTING', '-i', 'docker0'] };

/** Docker's unit has the registry's group. It tells Docker's connections from those of other programs, with any cgroup version. */
const DOWNLOADS: Chain = {
  table: 'filter',
  name: 'DEIS-DOWNLOADS',
  entry: ['OUTPUT', '-p', 'tcp', '--syn', '-m', 'owner', '--gid-owner', REGISTRY_USER, '--suppl-groups'],
};

/** Whatever port an app names, it gets the router's. */
const INTERNAL: Chain = {
  table: 'nat',
  name: 'DEIS-INTERNAL',
  entry: ['PREROUTING', '-i', 'docker0', '-d', INTERNAL_ROUTER.forApps],
};

const PUBLIC: Chain = { table: 'nat', name: 'DEIS-PUBLIC', entry: ['PREROUTING', '-i', 'docker0'] };

const PUBLISHED: Chain = {
  table: 'mangle',
  name: 'DEIS-PORTS',
  entry: ['FORWARD', '-o', 'docker0', '-p', 'tcp', '--syn'],
};

const newConnections = (name: string, chain: string): Chain => ({
  table: 'mangle',
  name,
  entry: [chain, '-p', 'tcp', '--syn'],
});
const TO_PROXY = `-d ${DATABASE_PROXY.host} -p tcp --dport ${DATABASE_PROXY.port}`;
const TO_DATABASE = `-p tcp --dport ${DATABASE_PORTS.etcd}:${DATABASE_PORTS.postgres}`;
const TO_REDIS_PROXY = `-d ${REDIS_HOST} -p tcp --dport ${REDIS_PORTS.proxy}:${REDIS_PORTS.proxy + MAX_REDIS - 1}`;
const TO_REDIS = `-p tcp --dport ${REDIS_PORTS.server}:${REDIS_PORTS.proxy - 1}`;

/** What containers may reach: processes, build steps and one-off commands are all on Docker's bridge. On a node, they can reach only the router. */
function appRules(members: readonly string[]): string[] {
  const nodes = ['-m addrtype --dst-type LOCAL', ...members.map((address) => `-d ${address}`)];
  const platform = [
    ...[PORTS.swarm, PORTS.gossip, PORTS.images, PORTS.peers].map((port) => `-p tcp --dport ${port}`),
    ...[PORTS.gossip, VXLAN_PORT].map((port) => `-p udp --dport ${port}`),
  ];
  return [
    '-m conntrack --ctdir REPLY -j RETURN',
    // Some providers have their resolver at the metadata address, and a node may relay names itself.
    ...['udp', 'tcp'].map((protocol) => `-p ${protocol} --dport 53 -j RETURN`),
    ...METADATA.map((network) => `-d ${network} -j DROP`),
    ...nodes.flatMap((node) => [
      ...WEB_PORTS.map((port) => `${node} -p tcp --dport ${port} -j RETURN`),
      `${node} -j DROP`,
    ]),
    // For a node that is not a member yet. The rest of the private network stays open: a database may be there.
    ...PRIVATE_NETWORKS.flatMap((network) => platform.map((port) => `-d ${network} ${port} -j DROP`)),
  ];
}

const toPublished = (ports: string): string => `-p tcp -m conntrack --ctstate DNAT --ctorigdstport ${ports}`;

/** The provider's firewall admits all droplets of the cluster, so an app could reach a process at the public address of another one. */
const publishedRules = (ports: string): string[] => [
  ...PRIVATE_NETWORKS.map((network) => `-s ${network} -j RETURN`),
  `${toPublished(ports)} -j DROP`,
];

const REJECT = '-j REJECT --reject-with tcp-reset';

/** Docker itself downloads what FROM and ADD name, so it must reach no app but by a public name. Swarm's own ports stay open for it: they answer no HTTP request. */
const downloadRules = (members: readonly string[], publishedPorts: string): string[] => [
  // A fixed port that the owner's container has published stays open, because her registry may be there.
  `-p tcp -o docker0 -m conntrack ! --ctstate DNAT ${REJECT}`,
  // Docker publishes a process at every address of its node.
  `${toPublished(publishedPorts)} ${REJECT}`,
  ...[PORTS.swarm, PORTS.gossip].map((port) => `-p tcp -m conntrack --ctorigdstport ${port} -j RETURN`),
  ...members.map((address) => `-p tcp -m conntrack --ctorigdst ${address} --ctorigdstport ${publishedPorts} ${REJECT}`),
  '-p tcp --dport 53 -j RETURN',
  ...[
    ...METADATA.map((network) => `-d ${network}`),
    `-d ${OWN_REGISTRY.host}`,
    `-d ${INTERNAL_ROUTER.forNode}`,
    ...(existsSync(DATABASE_SETTINGS)
      ? members.map((address) => `-d ${address} --dport ${DATABASE_PORTS.patroni}`)
      : []),
    ...[...PRIVATE_NETWORKS, ...members].flatMap((network) =>
      [PORTS.images, PORTS.peers].map((port) => `-d ${network} --dport ${port}`),
    ),
  ].map((target) => `-p tcp ${target} ${REJECT}`),
];

const jump = (verb: string, { table, name, entry }: Chain): string[] => [
  'iptables',
  '--wait',
  '-t',
  table,
  verb,
  ...entry,
  '-j',
  name,
];
const isEntered = async (chain: Chain): Promise<boolean> => (await runProgram(jump('--check', chain))) === 0;

/** As iptables-save prints it. */
export const APP_RULES_ENTRY = `-A ${APPS.entry.join(' ')} -j ${APPS.name}`;
export const hasAppRules = (): Promise<boolean> => isEntered(APPS);

/** Replaces the rules in one step. */
async function applyChain(chain: Chain, rules: readonly string[]): Promise<void> {
  const { table, name } = chain;
  const lines = [`*${table}`, `:${name} - [0:0]`, ...rules.map((rule) => `-A ${name} ${rule}`), 'COMMIT', ''];
  await mustRun(['iptables-restore', '--wait', '--noflush'], { stdin: [lines.join('\n')] });
  if (!(await isEntered(chain))) await mustRun(jump('--insert', chain));
}

/** Only nodes reach the parts of the database or of Redis, and only this node and its apps reach its proxy. */
async function applyStoreRules(
  name: string,
  toProxy: string,
  toParts: string,
  members: readonly string[],
): Promise<void> {
  const targets = [...(existsSync(SERVER_TOOL) ? [`CONNMARK --or-mark ${SERVER_OPEN_MARK}`] : []), 'RETURN'];
  const admit = (ways: readonly string[], to: string): string[] =>
    ways.flatMap((way) => targets.map((target) => `${way} ${to} -j ${target}`));
  await applyChain(newConnections(`DEIS-${name}-IN`, 'INPUT'), [
    ...admit(['-i lo', '-i docker0'], toProxy),
    ...admit(['-i lo', ...members.map((address) => `-s ${address}`)], toParts),
    ...[toProxy, toParts].map((to) => `${to} -j DROP`),
  ]);
  await applyChain(newConnections(`DEIS-${name}-OUT`, 'OUTPUT'), [
    ...admit(['-o lo'], toProxy),
    ...admit(['-o lo', ...members.map((address) => `-d ${address}`)], toParts),
  ]);
}

export async function applyFirewall(members: readonly string[]): Promise<void> {
  // Docker's unit may close the fence while the agent applies an open one.
  for (let applied: string[] | undefined; ;) {
    const fence = await fenceRules(members);
    if (fence.join() === applied?.join()) break;
    await applyChain(APPS, [
      ...fence,
      ...(existsSync(DATABASE_SETTINGS) ? [`${TO_PROXY} -j RETURN`] : []),
      ...(existsSync(REDIS_SETTINGS) ? [`${TO_REDIS_PROXY} -j RETURN`] : []),
      ...appRules(members),
    ]);
    applied = fence;
  }
  if (existsSync(DATABASE_SETTINGS)) await applyStoreRules('DATABASE', TO_PROXY, TO_DATABASE, members);
  if (existsSync(REDIS_SETTINGS)) await applyStoreRules('REDIS', TO_REDIS_PROXY, TO_REDIS, members);
  // A server's own firewall admits only the members' private addresses, and a local node has no other.
  if (readNodeKind() === 'droplet') await applyChain(PUBLISHED, publishedRules(await readPublishedPorts()));
  await raiseConnectionLimit();
  await applyChain(INTERNAL, [`-p tcp -j REDIRECT --to-ports ${PORTS.router}`]).catch((error: unknown) =>
    log(`Apps can't reach each other by their internal names: ${messageOf(error)}`),
  );
  await applyChain(PUBLIC, await keepOnNodeRules(members)).catch((error: unknown) =>
    log(`An app may pass for a trusted proxy at other nodes: ${messageOf(error)}`),
  );
  // Debian's kernel has the owner match. The kernel under a local node may lack it, and Docker must start there too.
  await applyChain(DOWNLOADS, downloadRules(members, await readPublishedPorts())).catch((error: unknown) =>
    log(`Docker's downloads are not restricted: ${messageOf(error)}`),
  );
}
