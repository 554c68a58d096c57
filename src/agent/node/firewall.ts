import { PORTS } from '../protocol';
import { mustRun, runProgram } from '../system/program';

const CHAIN = 'DEIS-APPS';
const PRIVATE_NETWORKS = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'];
/** Link-local addresses, and those that Alibaba and Azure use beside them. */
const METADATA = ['169.254.0.0/16', '100.100.100.200', '168.63.129.16'];
const VXLAN_PORT = 4789;

/**
 * What containers may reach: processes, build steps and one-off commands are all on Docker's bridge. Of a node they reach only the
 * router. The mangle table sees a packet before Docker rewrites its address, and Docker leaves that table alone.
 */
export function firewallRules(members: readonly string[]): string {
  const nodes = ['-m addrtype --dst-type LOCAL', ...members.map((address) => `-d ${address}`)];
  const platform = [
    ...[PORTS.swarm, PORTS.gossip, PORTS.images, PORTS.peers].map((port) => `-p tcp --dport ${port}`),
    ...[PORTS.gossip, VXLAN_PORT].map((port) => `-p udp --dport ${port}`),
  ];
  const rules = [
    '-m conntrack --ctdir REPLY -j RETURN',
    // Some providers have their resolver at the metadata address, and a node may relay names itself.
    ...['udp', 'tcp'].map((protocol) => `-p ${protocol} --dport 53 -j RETURN`),
    ...METADATA.map((network) => `-d ${network} -j DROP`),
    ...nodes.flatMap((node) => [`${node} -p tcp --dport ${PORTS.router} -j RETURN`, `${node} -j DROP`]),
    // For a node that is not a member yet. The rest of the private network stays open: a database may be there.
    ...PRIVATE_NETWORKS.flatMap((network) => platform.map((port) => `-d ${network} ${port} -j DROP`)),
  ];
  return ['*mangle', `:${CHAIN} - [0:0]`, ...rules.map((rule) => `-A ${CHAIN} ${rule}`), 'COMMIT', ''].join('\n');
}

/** Replaces the rules in one step. */
export async function applyFirewall(members: readonly string[]): Promise<void> {
  await mustRun(['iptables-restore', '--wait', '--noflush'], { stdin: [firewallRules(members)] });
  const jump = (verb: string) => [
    'iptables',
    '--wait',
    '-t',
    'mangle',
    verb,
    'PREROUTING',
    '-i',
    'docker0',
    '-j',
    CHAIN,
  ];
  if ((await runProgram(jump('--check'))) !== 0) await mustRun(jump('--insert'));
}
