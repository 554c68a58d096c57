import type { Machine, Firewall, FirewallRule } from '../machines/cloud';
import { joinNames } from '../format';
import { SSH_PORT } from '../network';

export interface Service {
  readonly program: string;
  readonly ports: readonly number[];
  /** Only there while the platform is installed. */
  readonly isPlatform: boolean;
}

export interface PlatformPorts {
  /** Open to the Internet once the platform runs. */
  readonly public: readonly number[];
  /** Only the other nodes may reach them. Most of them need no password. */
  readonly private: readonly Service[];
  /** The port on which the voting members reach each other. */
  readonly peer: number;
}

/** A rule for a larger range than a /8 counts as open to the Internet. */
const MIN_PRIVATE_PREFIX = 8;

export type Guarded = Pick<Machine, 'id' | 'name' | 'tags'>;

/** What the firewall rules of the account expose to the Internet. */
export interface Exposure {
  /** Names of machines without a firewall: all their ports are open. */
  readonly bare: readonly string[];
  /** Private services that are open to the Internet, by firewall. */
  readonly opened: readonly { readonly firewall: string; readonly services: readonly Service[] }[];
  /** The only addresses that may use SSH. Absent if SSH is open to all. */
  readonly sshFrom?: readonly string[];
  /** Which of the SSH and router ports are open to the Internet. Absent in files of earlier versions. */
  readonly publicPorts?: readonly number[];
}

export const coversMachine = (firewall: Firewall, { id, tags }: Guarded): boolean =>
  firewall.instanceIds.includes(id) || firewall.tags.some((tag) => tags.includes(tag));

/** `"22"`, `"8000-9000"`, `"0"` for all. */
export function hasPort({ ports }: FirewallRule, port: number): boolean {
  const [low = 0, high = low] = ports.split('-').map(Number);
  return ports === '0' || (port >= low && port <= high);
}

/** Whether the range is so large that it means the Internet. IPv4 only: the machines have no public IPv6 address. */
export function isInternet(range: string): boolean {
  const [address = '', prefix = '32'] = range.split('/');
  return address.includes('.') && Number(prefix) < MIN_PRIVATE_PREFIX;
}

const hasTcpPort = (rule: FirewallRule, port: number): boolean => rule.protocol === 'tcp' && hasPort(rule, port);

const deniesToAll = ({ denied }: Firewall, port: number): boolean =>
  denied?.inbound.some((rule) => hasTcpPort(rule, port) && rule.addresses?.includes('0.0.0.0/0')) === true;

/** If several firewalls cover a machine, each adds what it allows, unless one denies it. Without a firewall, all ports are open. */
export function findExposure(
  machines: readonly Guarded[],
  firewalls: readonly Firewall[],
  platform: PlatformPorts,
): Exposure {
  const bare = machines.filter((machine) => !firewalls.some((firewall) => coversMachine(firewall, machine)));
  const covering = firewalls.filter((firewall) => machines.some((machine) => coversMachine(firewall, machine)));
  const isDenied = (machine: Guarded, port: number): boolean =>
    covering.some((firewall) => coversMachine(firewall, machine) && deniesToAll(firewall, port));
  const admittedBy = (firewall: Firewall, port: number): string[] => {
    if (machines.every((machine) => !coversMachine(firewall, machine) || isDenied(machine, port))) return [];
    return firewall.inbound.filter((rule) => hasTcpPort(rule, port)).flatMap(({ addresses = [] }) => addresses);
  };
  const opened = covering.flatMap((firewall) => {
    const services = platform.private.flatMap((service) => {
      const ports = service.ports.filter((port) => admittedBy(firewall, port).some(isInternet));
      return ports.length === 0 ? [] : [{ ...service, ports }];
    });
    return services.length === 0 ? [] : [{ firewall: firewall.name, services }];
  });
  const admitted = (port: number): string[] => covering.flatMap((firewall) => admittedBy(firewall, port));
  const isOpen = (port: number): boolean => covering.length === 0 || admitted(port).some(isInternet);
  return {
    bare: bare.map(({ name }) => name),
    opened,
    publicPorts: [SSH_PORT, ...platform.public].filter(isOpen),
    ...(isOpen(SSH_PORT) ? {} : { sshFrom: [...new Set(admitted(SSH_PORT))] }),
  };
}

/** `registry 5000/5002, database 5432`. */
export const describeServices = (services: readonly Service[], hasPlatform: boolean): string =>
  services
    .filter(({ isPlatform }) => hasPlatform || !isPlatform)
    .map(({ program, ports }) => `${program} ${ports.join('/')}`)
    .join(', ');

/** Describes `sshFrom` of an exposure. */
export const describeSshRule = (sshFrom: readonly string[]): string =>
  `the cloud firewall allows SSH from ${sshFrom.length === 0 ? 'nowhere' : `${joinNames(sshFrom)} only`}`;

export const describeSshSources = (sshFrom: readonly string[]): string =>
  `${describeSshRule(sshFrom)}. Connect from there, or add this computer's address to the rule in the control panel.`;

/** Whether the Internet reaches neither the public ports of the platform nor its private services. */
export const isShielded = ({ bare, opened, publicPorts }: Exposure, ports: readonly number[]): boolean =>
  bare.length === 0 && opened.length === 0 && publicPorts?.some((port) => ports.includes(port)) === false;
