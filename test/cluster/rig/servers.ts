/** Servers as a user has them: Debian 13 from a vendor, which has never seen the product's user data. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import net, { type AddressInfo } from 'node:net';
import path from 'node:path';
import { addressingOf } from '../../../practice/src/network/addressing';
import { createClock } from '../../../src/adapters/net/clock';
import { createServerLogins } from '../../../src/adapters/ssh/login/serverLogins';
import { generateHostKey } from '../../../src/core/ssh/keys/firstLogin';
import { cloudConfigText } from '../../../src/core/provision/cloudConfigText';
import type { ServerLogin } from '../../../src/core/model/machines/serverLogin';
import { eventually } from './eventually';
import { Machine } from './machine';
import { stage } from './stage';
import { context, secretsOf } from './window';

export interface TestServer {
  readonly machine: Machine;
  readonly login: ServerLogin;
  readonly publicAddress: string;
  readonly privateAddress: string;
  /** Runs a script as root, over a new connection. Gives what it printed. */
  sh(script: string): Promise<string>;
}

export interface ServerOptions {
  /** It lacks a node's packages and sudo, and its apt really installs them. Its login is root. Otherwise that is `ada`. */
  readonly isBare?: boolean;
  /** It has ufw and nftables, both turned off. */
  readonly hasFirewalls?: boolean;
  readonly port?: number;
  /** It is reached through this one, at its private address. */
  readonly behind?: Promise<TestServer>;
}

export const testLogins = createServerLogins({ clock: createClock(), secrets: secretsOf('tester') });

/** `number`: 1 to 50. Resolves when it has booted. Remove its machine afterwards. */
export async function startServer(number: number, options: ServerOptions = {}): Promise<TestServer> {
  const { isBare = false, hasFirewalls = false, port = 22 } = options;
  const name = `web${number}`;
  const publicAddress = `203.0.113.${200 + number}`;
  const privateAddress = `10.132.9.${number}`;
  const [hostKey, userKey] = await Promise.all([generateHostKey(), generateHostKey()]);
  const keyFile = path.join(mkdtempSync(path.join(stage.folder, 'key-')), 'id_ed25519');
  writeFileSync(keyFile, userKey.privateFile, { mode: 0o600 });
  const ada = {
    name: 'ada',
    shell: '/bin/bash',
    sudo: 'ALL=(ALL) NOPASSWD:ALL',
    ssh_authorized_keys: [userKey.publicLine],
  };
  const userData = cloudConfigText({
    ...(isBare ? { users: [], disable_root: false, ssh_authorized_keys: [userKey.publicLine] } : { users: [ada] }),
    manage_etc_hosts: true,
    ssh_keys: { ed25519_private: hostKey.privateFile, ed25519_public: hostKey.publicLine },
    write_files: [{ path: '/etc/ssh/sshd_config.d/port.conf', content: `Port ${port}\n` }],
  });
  const addressing = addressingOf({ dropletId: 9000 + number, publicAddress, privateAddress });
  const layers = isBare ? stage.serverLayers : hasFirewalls ? stage.firewallLayers : stage.dropletLayers;
  const machine = new Machine({ name, addressing, userData, layers });
  await machine.powerOn();
  const jump = await options.behind;
  const login: ServerLogin = {
    name,
    host: jump === undefined ? publicAddress : privateAddress,
    port,
    user: isBare ? 'root' : 'ada',
    keyFiles: [keyFile],
    identitiesOnly: true,
    hostKeys: [hostKey.publicLine],
    jumps: jump === undefined ? [] : [jump.login],
  };
  async function sh(script: string): Promise<string> {
    const node = await testLogins.connect(login, context.signal);
    const ran = node.exec([...(isBare ? [] : ['sudo']), 'bash', '-es'], { stdin: script, timeoutMs: 180_000 });
    const { exitCode, stdout, stderr } = await ran.finally(() => node.dispose());
    if (exitCode !== 0) throw new Error(`A script on ${name} failed: ${stdout}${stderr}`);
    return stdout.trim();
  }
  await eventually(() => sh('systemctl is-system-running --wait || true'));
  return { machine, login, publicAddress, privateAddress, sh };
}

/** All that leaving must restore, and all that the cluster must never touch. */
export const describeServer = (server: TestServer): Promise<string> =>
  server.sh(String.raw`set +e; exec 2> /dev/null
    dpkg-query -Wf '${'$'}{Package} ${'$'}{Version} ${'$'}{db:Status-Status}\n'; apt-mark showmanual
    systemctl list-unit-files --no-legend --state=enabled,disabled,static,masked,indirect,bad | tr -s ' '
    systemctl list-units --plain --no-legend --state=running,failed,listening,waiting | cut -d' ' -f1 | grep -E 'deis|docker|container|haproxy|ssh'
    cat /etc/passwd /etc/group /etc/hostname /proc/sys/net/ipv4/ip_forward
    nft -s list ruleset; (iptables-save; ip6tables-save) | grep -v '^#' | sed 's/ \[.*//'
    ls /sys/class/net; findmnt -rno TARGET | grep -E 'docker|containerd'
    find /etc/ssh /root/.ssh /home -type f -exec sha256sum {} + | sort
    find /etc /opt /root /usr/local /var/lib /var/backups -xdev | grep -E 'deis|docker|containerd|haproxy|policy-rc' | sort; true`);

/** The lines of `describeServer` that differ. */
export async function findChanges(server: TestServer, before: string): Promise<{ added: string[]; lost: string[] }> {
  const old = before.split('\n');
  const now = (await describeServer(server)).split('\n');
  return { added: now.filter((line) => !old.includes(line)), lost: old.filter((line) => !now.includes(line)) };
}

export async function assertAsBefore(server: TestServer, before: string): Promise<void> {
  assert.equal(JSON.stringify(await findChanges(server, before)), '{"added":[],"lost":[]}');
}

/** Those of the ports that answer `from` over the private network. */
export const findOpen = (
  from: TestServer,
  to: Pick<TestServer, 'privateAddress'>,
  ports: readonly string[],
): Promise<string> =>
  from.sh(`for port in ${ports.join(' ')}; do
    (timeout 3 bash -c "< /dev/tcp/${to.privateAddress}/$port" && echo $port) &
  done | sort -n | xargs`);

/** A script that starts a service of the user, `own-PORT`, on IPv4 and IPv6. */
export const listenOn = (port: number): string =>
  `systemd-run -q --unit=own-${port} perl -MIO::Socket::IP -e 'my $s = IO::Socket::IP->new(LocalHost => "::", LocalPort => ${port}, Listen => 9, ReuseAddr => 1); 1 while $s->accept'
  until ss -Hltn sport ${port} | grep -q .; do sleep 0.1; done`;

/** A way to a server's SSH port that the test can cut. */
export async function startRelay({ login }: TestServer) {
  const sockets = new Set<net.Socket>();
  let onAnswer = (): void => undefined;
  const relay = net.createServer({ noDelay: true }, (near) => {
    const far = net.connect({ host: login.host, port: login.port, noDelay: true });
    for (const socket of [near, far]) {
      sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => [near, far].forEach((each) => each.destroy()));
    }
    near.pipe(far).pipe(near);
    far.on('data', () => onAnswer());
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const cut = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    login: { ...login, host: '127.0.0.1', port: (relay.address() as AddressInfo).port },
    cut,
    /** Replaces the listener for each piece of data from the server. */
    onAnswer: (listener: () => void): void => void (onAnswer = listener),
    /** Refuses new connections. The open ones stay. */
    refuse: (): void => void relay.close(),
    close(): void {
      relay.close();
      cut();
    },
  };
}
