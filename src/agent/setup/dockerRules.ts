/**
 * Docker writes its firewall rules again only when it restarts, which ends every container and takes the node's vote away. So they are
 * rebuilt here, exactly as Debian's Docker writes them without its userland proxy. Docker can then delete them as its own.
 */
import { isIPv4 } from 'node:net';
import * as v from 'valibot';
import { Labels, readDocker } from '../docker/api';
import { mustRun, runProgram } from '../system/program';
import { MINUTE } from '../system/timing';

const Network = v.object({
  Id: v.string(),
  Name: v.string(),
  Internal: v.boolean(),
  IPAM: v.object({ Config: v.nullish(v.array(v.object({ Subnet: v.optional(v.string(), '') })), []) }),
  Options: Labels,
});
type Network = v.InferOutput<typeof Network>;

const Port = v.object({
  IP: v.optional(v.string(), ''),
  PrivatePort: v.number(),
  PublicPort: v.optional(v.number(), 0),
  Type: v.string(),
});
const Container = v.object({
  Ports: v.nullish(v.array(Port), []),
  NetworkSettings: v.object({ Networks: v.nullish(v.record(v.string(), v.object({ IPAddress: v.string() })), {}) }),
});

const STAGE_1 = 'DOCKER-ISOLATION-STAGE-1';
const STAGE_2 = 'DOCKER-ISOLATION-STAGE-2';
const RETURNING_CHAINS = ['DOCKER-USER', STAGE_1, STAGE_2].map((chain) => `filter ${chain}`);
const FIRST_JUMPS = [`filter FORWARD -j ${STAGE_1}`, 'filter FORWARD -j DOCKER-USER'];
const natEntry = (chain: string): string => `nat ${chain} -m addrtype --dst-type LOCAL -j DOCKER`;

/** A rule is its table, its chain and its options, with spaces between them. */
function command(verb: string, rule: string): string[] {
  const [table = '', ...words] = rule.split(' ');
  return ['iptables', '--wait', '-t', table, verb, ...words];
}

const exists = async (rule: string): Promise<boolean> => (await runProgram(command('--check', rule))) === 0;

async function ensure(verb: string, rules: readonly string[]): Promise<void> {
  for (const rule of rules) if (!(await exists(rule))) await mustRun(command(verb, rule));
}

const optionOf = ({ Options }: Network, name: string) => Options[`com.docker.network.bridge.${name}`];
const bridgeOf = (network: Network): string => optionOf(network, 'name') ?? `br-${network.Id.slice(0, 12)}`;
const isOff = (network: Network, name: string): boolean => /^[0f]/i.test(optionOf(network, name) ?? '');

function networkRules(network: Network): string[] {
  const bridge = bridgeOf(network);
  const subnet = network.IPAM.Config.find(({ Subnet }) => Subnet.includes('.'))?.Subnet;
  if (subnet === undefined) return [];
  const inside = `filter FORWARD -i ${bridge} -o ${bridge} -j ${isOff(network, 'enable_icc') ? 'DROP' : 'ACCEPT'}`;
  if (network.Internal) {
    return [
      inside,
      ...[`-i ${bridge} ! -d`, `-o ${bridge} ! -s`].map((way) => `filter ${STAGE_1} ${way} ${subnet} -j DROP`),
    ];
  }
  const source = network.Options['com.docker.network.host_ipv4'] ?? '';
  const target = isIPv4(source) ? `SNAT --to-source ${source}` : 'MASQUERADE';
  return [
    `filter ${STAGE_2} -o ${bridge} -j DROP`,
    `filter ${STAGE_1} -i ${bridge} ! -o ${bridge} -j ${STAGE_2}`,
    inside,
    `filter FORWARD -i ${bridge} ! -o ${bridge} -j ACCEPT`,
    `filter FORWARD -o ${bridge} -j DOCKER`,
    `filter FORWARD -o ${bridge} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
    ...(isOff(network, 'enable_ip_masquerade') ? [] : [`nat POSTROUTING -s ${subnet} ! -o ${bridge} -j ${target}`]),
    `nat POSTROUTING -m addrtype --src-type LOCAL -o ${bridge} -j ${target}`,
  ];
}

async function readPortRules(networks: readonly Network[]): Promise<string[]> {
  // Docker publishes a container's ports on the first of its networks that leads outside.
  const outer = networks.filter(({ Internal }) => !Internal).sort((a, b) => (a.Name < b.Name ? -1 : 1));
  return (await readDocker(v.array(Container), '/containers/json')).flatMap(
    ({ Ports, NetworkSettings: { Networks } }) => {
      const network = outer.find(({ Name }) => Name in Networks);
      const address = Networks[network?.Name ?? '']?.IPAddress ?? '';
      if (network === undefined || !isIPv4(address)) return [];
      const bridge = bridgeOf(network);
      return Ports.filter(({ IP }) => isIPv4(IP)).flatMap(({ IP, PrivatePort, PublicPort, Type }) => [
        `nat DOCKER -p ${Type} -d ${IP === '0.0.0.0' ? '0/0' : IP} --dport ${PublicPort} -j DNAT --to-destination ${address}:${PrivatePort}`,
        `nat POSTROUTING -p ${Type} -s ${address} -d ${address} --dport ${PrivatePort} -j MASQUERADE`,
        `filter DOCKER ! -i ${bridge} -o ${bridge} -p ${Type} -d ${address} --dport ${PrivatePort} -j ACCEPT`,
      ]);
    },
  );
}

export const hasDockerFilter = (): Promise<boolean> => exists('filter FORWARD -o docker0 -j DOCKER');
export const hasDockerNat = (): Promise<boolean> => exists(natEntry('PREROUTING'));

/** Adds the rules that are missing. A Docker that is starting answers only after it has written its own. */
export async function restoreDockerRules(): Promise<void> {
  // Without quorum, Docker first waits for Swarm's networks.
  const networks = await readDocker(v.array(Network), '/networks', { filters: { driver: ['bridge'] }, idleMs: MINUTE });
  for (const chain of ['nat DOCKER', 'filter DOCKER', ...RETURNING_CHAINS])
    await runProgram(command('--new-chain', chain));
  await ensure(
    '--append',
    RETURNING_CHAINS.map((chain) => `${chain} -j RETURN`),
  );
  await ensure('--insert', networks.flatMap(networkRules));
  for (const jump of FIRST_JUMPS) await runProgram(command('--delete', jump));
  await ensure('--insert', FIRST_JUMPS);
  const ports = await readPortRules(networks);
  await ensure('--append', ports);
  // The port of a container that has ended meanwhile must not lead to the next one with its address.
  const present = await readPortRules(networks);
  for (const rule of ports) if (!present.includes(rule)) await runProgram(command('--delete', rule));
  await ensure('--append', [natEntry('OUTPUT'), natEntry('PREROUTING')]);
}
