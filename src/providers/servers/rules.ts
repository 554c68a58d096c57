import { formatMb } from '../../core/model/format';
import { obstacle, warning, type Obstacle } from '../../core/model/obstacles';
import type { ServerLogin } from '../../core/model/machines/serverLogin';
import { OLD_UNDO_WARNING, UNDO_COMMAND } from '../../core/model/machines/servers';
import type { ServerSoftware } from '../../core/ports/servers';
import type { Facts } from './facts';
import { groupBy } from '../../core/model/groupBy';
import { checkFirewall } from './userFirewall';

export interface Probed {
  readonly login: ServerLogin;
  readonly facts: Facts;
}

const ARCHITECTURES = ['amd64', 'arm64'];
/** The kernel keeps a part of a server's 512 MB. */
const MIN_MEMORY_MB = 420;
const MIN_AVAILABLE_MB = 200;
const MIN_DISK_MB = 4 * 1024;
/** Clocks matter because the nodes compare timestamps, and a certificate is not valid before its start time. */
const MAX_AHEAD_SECONDS = 30;

const when = (isSo: boolean, found: Obstacle): Obstacle[] => (isSo ? [found] : []);

/** The problems of one server. `isLeaving`: what the cluster has put on it is undone before it joins again. */
export function checkServer(server: Probed, software: ServerSoftware, isLeaving = false): Obstacle[] {
  const { name } = server.login;
  const cluster = server.facts.one('cluster');
  const general = [...checkSystem(server), ...checkLogin(server), ...checkClock(server)];
  if (isLeaving && cluster !== '') return general;
  if (cluster !== '') {
    const advice = `Remove it from that cluster, or run "${UNDO_COMMAND}" on it. ${OLD_UNDO_WARNING}`;
    return [...general, obstacle(`${name} already belongs to the cluster ${cluster}. ${advice}`)];
  }
  return [
    ...general,
    ...checkRoom(server),
    ...checkPorts(server, software),
    ...checkStopped(server),
    ...checkDocker(server),
    ...checkFirewall(name, server.facts, [...software.ports.public, ...privateTcp(software)]),
  ];
}

function checkSystem({ login: { name }, facts }: Probed): Obstacle[] {
  const architecture = facts.one('architecture');
  if (facts.one('system') !== 'debian 13') {
    return [obstacle(`${name} runs ${facts.one('title') || 'an unknown system'}. Install Debian 13 on it.`)];
  }
  return [
    ...when(
      !ARCHITECTURES.includes(architecture),
      obstacle(`${name} has the architecture ${architecture}. Use a server with amd64 or arm64.`),
    ),
    ...when(facts.one('systemd') === '', obstacle(`${name} does not run systemd. Use a server that boots with it.`)),
    ...when(
      facts.one('audit') !== '',
      obstacle(`${name} has packages that are half installed. Run "sudo dpkg --configure -a" on it.`),
    ),
  ];
}

const checkLogin = ({ login: { name, user, acceptedKey = '' }, facts }: Probed): Obstacle[] => [
  ...when(
    facts.all('restricted').some((end) => acceptedKey.includes(end)),
    obstacle(
      `Your key is not allowed to forward ports on ${name}, which the extension needs to reach the node. Remove "restrict" and "no-port-forwarding" from its line in authorized_keys.`,
    ),
  ),
  ...when(
    !facts.isRoot,
    obstacle(
      `${user} does not have passwordless sudo on ${name}. Log in as root, or add "${user} ALL=(ALL) NOPASSWD:ALL" to a file in /etc/sudoers.d.`,
    ),
  ),
  ...when(
    facts.all('sshd').length > 0,
    obstacle(
      `sshd on ${name} forbids forwarding (${facts.all('sshd').join(', ')}), which the extension needs to reach the node. Allow it for ${user} in sshd_config.`,
    ),
  ),
];

const checkClock = ({ login: { name }, facts: { aheadSeconds } }: Probed): Obstacle[] =>
  when(
    Math.abs(aheadSeconds) > MAX_AHEAD_SECONDS,
    obstacle(
      `The clock of ${name} is ${Math.abs(aheadSeconds)} s ${aheadSeconds > 0 ? 'ahead of' : 'behind'} this computer's. Run "timedatectl set-ntp true" on the one that is wrong.`,
    ),
  );

function checkRoom({ login: { name }, facts }: Probed): Obstacle[] {
  const memory = Number(facts.one('memory'));
  const available = Number(facts.one('available'));
  const disk = Number(facts.one('disk'));
  return [
    ...(memory < MIN_MEMORY_MB
      ? [obstacle(`${name} has ${formatMb(memory)} of memory. Use a server with at least 512 MB.`)]
      : when(
          available < MIN_AVAILABLE_MB,
          obstacle(
            `${name} has ${formatMb(available)} of free memory, and a node needs ${formatMb(MIN_AVAILABLE_MB)}. Stop other programs on it.`,
          ),
        )),
    ...when(
      disk < MIN_DISK_MB,
      obstacle(
        `${name} has ${formatMb(disk)} of free disk space in /var/lib, and a node needs ${formatMb(MIN_DISK_MB)}. Free some space.`,
      ),
    ),
  ];
}

/** The ports that only the nodes may reach. */
export const privateTcp = ({ ports }: ServerSoftware): number[] => ports.private.flatMap((service) => service.ports);

function checkPorts({ login, facts }: Probed, software: ServerSoftware): Obstacle[] {
  const { ports } = software;
  const needed = { tcp: [...ports.public, ...ports.loopback, ...privateTcp(software)], udp: ports.privateUdp };
  return Object.entries(needed).flatMap(([protocol, numbers]) =>
    numbers.flatMap((port) => {
      const line = facts.all('port').find((each) => `${each} `.startsWith(`${protocol} ${port} `));
      if (line === undefined) return [];
      const inUse = `${protocol === 'udp' ? 'UDP port' : 'Port'} ${port} of ${login.name} is in use by ${line.split(' ')[2] ?? 'a program'}`;
      const lost = ports.optional.find((each) => each.port === port)?.purpose;
      return lost === undefined
        ? obstacle(`${inUse}. Stop and disable it, or move it to another port.`)
        : warning(`${inUse}, so this node does not accept ${lost}. The other nodes do.`);
    }),
  );
}

const checkStopped = ({ login: { name }, facts }: Probed): Obstacle[] =>
  facts
    .all('stopped')
    .map((unit) =>
      obstacle(
        `${unit} on ${name} is stopped but still enabled, so it may take port 80 or 443 at the next boot. Run "sudo systemctl disable ${unit}", or start it on other ports.`,
      ),
    );

/** The cluster's Docker is reconfigured, restarted, and killed in a drill, so it can't be one that the user has in use. */
function checkDocker({ login: { name }, facts }: Probed): Obstacle[] {
  const hasDocker = facts.one('dockerd') !== '';
  const isDebians = facts.all('package').includes('docker.io');
  // A socket unit that is only listening has not started its service yet.
  const running = facts.all('active').filter((unit) => !unit.endsWith('.socket'));
  const data = facts.all('data');
  const others = facts
    .all('package')
    .filter((each) => ['containerd.io', 'docker-ce-cli', 'podman-docker'].includes(each));
  const problems = [
    ...when(
      (hasDocker && !isDebians) || others.length > 0,
      obstacle(`${name} has a Docker installation other than Debian's docker.io. Remove it, or use another server.`),
    ),
    ...when(
      running.length > 0,
      obstacle(
        `${name} already runs ${running.join(', ')}. The cluster needs Docker, HAProxy and the registry for itself: stop and disable them, or use another server.`,
      ),
    ),
    ...when(
      data.length > 0,
      obstacle(
        `${name} has Docker data in ${data.join(', ')}, and the cluster needs an unused Docker installation. Move the data elsewhere, or use another server.`,
      ),
    ),
    ...when(
      facts.all('daemon').length > 0,
      obstacle(`/etc/docker/daemon.json on ${name} sets ${facts.all('daemon').join(', ')}. Remove that setting.`),
    ),
    ...facts
      .all('order')
      .map((file) =>
        obstacle(
          `${file} on ${name} starts HAProxy after Docker, but the cluster needs it before. Remove docker.service from its After= line.`,
        ),
      ),
  ];
  const unused = `${name} has Docker installed, but unused. The cluster takes it over, and leaves it installed when the server is removed.`;
  return problems.length > 0 ? problems : when(isDebians, warning(unused));
}

/** The problems of the servers as a group. `members` already belong to the cluster. */
export function checkTogether(servers: readonly Probed[], members: readonly Probed[]): Obstacle[] {
  const all = [...members, ...servers];
  const twice = servers.flatMap((server) => {
    const first = all.find((other) => isSameMachine(other, server));
    return first === undefined || first === server
      ? []
      : obstacle(`${first.login.name} and ${server.login.name} are the same machine. List each server only once.`);
  });
  const kinds = groupBy(all, ({ facts }) => facts.one('architecture'));
  const list = [...kinds].map(([kind, each]) => `${kind}: ${each.map(({ login }) => login.name).join(', ')}`);
  const mixed = `The servers have different architectures (${list.join('; ')}). Use only one, because every node runs the same images.`;
  return [...twice, ...when(kinds.size > 1, obstacle(mixed))];
}

export const isSameMachine = (a: Probed, b: Probed): boolean => a.facts.one('identity') === b.facts.one('identity');
