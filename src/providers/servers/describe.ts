/** The servers' part of the plan, in markdown. */
import { formatMb } from '../../core/model/format';
import { listPorts } from '../../core/model/network';
import { describeLogin } from '../../core/model/machines/serverLogin';
import { SERVER_TOOL } from '../../core/model/machines/servers';
import type { ServerSoftware } from '../../core/ports/servers';
import { plain } from '../../core/preflight/planDocument';
import type { Card } from './facts';
import { groupBy } from '../../core/model/groupBy';
import { privateTcp, type Probed } from './rules';
import { TRIAL_SECONDS } from './server';
import { SPARE_NETWORK } from './tool';

type Placed = Probed & { readonly card: Card | undefined; readonly publicAddress: string | undefined };

const FULL_MTU = 1500;

export function describeServers(servers: readonly Placed[]): string {
  const rows = servers.map(({ login, facts, card, publicAddress }) => [
    plain(describeLogin(login)),
    publicAddress ?? 'none',
    card === undefined ? 'none' : `${card.address} on ${plain(card.name)}, MTU ${card.mtu}`,
    plain(
      `${facts.one('architecture')}, ${formatMb(Number(facts.one('memory')))}, ${formatMb(Number(facts.one('disk')))} free`,
    ),
  ]);
  const head = ['Login', 'Address for visitors', 'Private address', 'Size'];
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

export function describeChanges(servers: readonly Placed[], software: ServerSoftware): string[] {
  const namesOf = (some: readonly Placed[]): string => some.map(({ login }) => plain(login.name)).join(', ');
  const missingOn = ({ facts }: Placed): string[] =>
    software.packages.filter((name) => !facts.all('package').includes(name));
  const installs = [...groupBy(servers, (server) => missingOn(server).join(', '))].filter(([list]) => list !== '');
  const withBusybox = servers.filter(
    (server) => server.facts.all('package').includes('busybox') && missingOn(server).includes('busybox-static'),
  );
  const narrow = servers.filter(({ card, facts }) =>
    facts.cards.some((each) => each.mtu < FULL_MTU && (each.isOuter || each.address === card?.address)),
  );
  const { ports } = software;
  return [
    `The server's current state is recorded in \`/var/lib/deis-server\`, and the program that undoes all changes is installed as \`${SERVER_TOOL}\`.`,
    "apt's lists are updated, and its cache is emptied.",
    ...installs.map(
      ([list, some]) =>
        `Debian's packages ${list} are installed on ${namesOf(some)}, with the packages and system users that they need.`,
    ),
    ...(withBusybox.length === 0 ? [] : [`busybox-static replaces busybox on ${namesOf(withBusybox)}.`]),
    `A host firewall (\`deis-firewall.service\`) closes ${listPorts(privateTcp(software))}, UDP ${listPorts(ports.privateUdp)}, and all ports that Docker publishes, to all but the nodes, on IPv4 and IPv6. It does not affect SSH or your other services. A timer undoes it after ${TRIAL_SECONDS} s unless a new login succeeds.`,
    `The cluster listens on ${listPorts(ports.public)}, at all addresses.`,
    "A firewall of your own stays on, and its files are not changed. Rules named `DEIS-OPEN` admit visitors on these ports, unless you allow a port only for certain source addresses. They also let the nodes reach the cluster's ports, and let containers make outgoing connections.",
    ...software.changes,
    `On a server that talks to addresses in 172.16.0.0/12, Docker takes its networks from ${SPARE_NETWORK}.`,
    ...(narrow.length === 0 ? [] : [`Docker's containers get the smaller MTU of the network on ${namesOf(narrow)}.`]),
  ];
}
