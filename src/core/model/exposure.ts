import type { Machine, Firewall, FirewallRule } from './cloud';
import { joinNames } from './format';
import { SSH_PORT } from './network';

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

const isOpenToInternet = (rule: FirewallRule, port: number): boolean =>
  rule.protocol === 'tcp' && hasPort(rule, port) && rule.addresses?.some(isInternet) === true;

/** If several firewalls cover a machine, each adds what it allows. Without a firewall, all ports are open. */
export function findExposure(
  machines: readonly Guarded[],
  firewalls: readonly Firewall[],
  platform: PlatformPorts,
): Exposure {
  const bare = machines.filter((machine) => !firewalls.some((firewall) => coversMachine(firewall, machine)));
  const covering = firewalls.filter((firewall) => machines.some((machine) => coversMachine(firewall, machine)));
  const opened = covering.flatMap(({ name, inbound }) => {
    const services = platform.private.flatMap((service) => {
      const ports = service.ports.filter((port) => inbound.some((rule) => isOpenToInternet(rule, port)));
      return ports.length === 0 ? [] : [{ ...service, ports }];
    });
    return services.length === 0 ? [] : [{ firewall: name, services }];
  });
  const ssh = covering.flatMap(({ inbound }) =>
    inbound.filter((rule) => rule.protocol === 'tcp' && hasPort(rule, SSH_PORT)),
  );
  const isOpen = (port: number): boolean =>
    covering.length === 0 || covering.some(({ inbound }) => inbound.some((rule) => isOpenToInternet(rule, port)));
  return {
    bare: bare.map(({ name }) => name),
    opened,
    publicPorts: [SSH_PORT, ...platform.public].filter(isOpen),
    ...(isOpen(SSH_PORT) ? {} : { sshFrom: [...new Set(ssh.flatMap(({ addresses = [] }) => addresses))] }),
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
