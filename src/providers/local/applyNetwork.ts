import * as v from 'valibot';
import { invalidInput } from '../../core/model/errors';
import { NODE_NETWORK_FILE, parseNodeNetwork, type NodeNetwork } from '../../core/model/machines/nodeNetwork';
import type { Container } from './containers';
import type { Docker } from './docker';

const DAEMON_JSON = '/etc/docker/daemon.json';
const PROXY_FILE = '/etc/deis/proxy.env';
const RESTART_MS = 5 * 60_000;

/** The files arrive on the standard input, which keeps passwords off command lines. The record comes last, so a failure is repeated. */
const INSTALL = `folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT; cd "$folder"; tar -xm
install -D -m 600 proxy ${PROXY_FILE}
install -D -m 600 apt /etc/apt/apt.conf.d/90deis-proxy
install -D -m 644 unit /etc/systemd/system/docker.service.d/deis-network.conf
install -D -m 644 daemon ${DAEMON_JSON}.new; mv ${DAEMON_JSON}.new ${DAEMON_JSON}
trusted=/usr/local/share/ca-certificates/deis
if [ -d $trusted ] || [ -d authorities ]; then
  rm -rf $trusted
  [ ! -d authorities ] || install -D -m 644 -t $trusted authorities/*
  find /etc/ssl/certs -lname "$trusted/*" -delete
  update-ca-certificates
fi
systemctl daemon-reload
systemctl try-restart docker.service
install -D -m 600 record ${NODE_NETWORK_FILE}`;

const readFile = async (docker: Docker, node: Container, file: string, signal?: AbortSignal): Promise<string> =>
  (await docker(['exec', node.container, 'sh', '-c', '[ ! -e "$0" ] || cat "$0"', file], { signal })).join('\n');

export const readAppliedNetwork = async (docker: Docker, node: Container, signal?: AbortSignal): Promise<NodeNetwork> =>
  parseNodeNetwork(await readFile(docker, node, NODE_NETWORK_FILE, signal));

/** Replaces the settings that were `applied` before, and restarts the node's Docker if it runs. */
export async function applyNetwork(
  docker: Docker,
  node: Container,
  { applied, wanted }: Readonly<Record<'applied' | 'wanted', NodeNetwork>>,
  signal?: AbortSignal,
): Promise<void> {
  const text = (await readFile(docker, node, DAEMON_JSON, signal)).trim() || '{}';
  const present = v.safeParse(v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.unknown())), text);
  if (!present.success) throw invalidInput(`${DAEMON_JSON} on ${node.name} is not a JSON object. Correct the file.`);
  const kept = Object.entries(present.output).filter(([key]) => !(key in applied.docker));
  const { mtu } = wanted.docker;
  const files = {
    proxy: asLines(Object.entries(wanted.proxy).map(([name, value]) => `${name}="${value}"`)),
    apt: asLines(['http', 'https'].flatMap((scheme) => aptSettings(scheme, wanted.proxy))),
    unit: asLines([
      '[Service]',
      `EnvironmentFile=-${PROXY_FILE}`,
      // Docker can't change the MTU of a network that exists.
      ...(mtu === undefined ? [] : [`ExecStartPre=-ip link set eth0 mtu ${mtu}`]),
    ]),
    daemon: asLines([JSON.stringify({ ...Object.fromEntries(kept), ...wanted.docker }, undefined, 2)]),
    record: JSON.stringify(wanted),
    ...Object.fromEntries(wanted.authorities.map((pem, index) => [`authorities/deis-${index}.crt`, pem])),
  };
  await docker(['exec', '--interactive', node.container, 'sh', '-ec', INSTALL], {
    signal,
    files,
    timeoutMs: RESTART_MS,
  });
}

const asLines = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** apt knows SOCKS only as socks5h, and takes exceptions only as whole host names. */
function aptSettings(scheme: string, proxy: NodeNetwork['proxy']): string[] {
  const url = proxy[`${scheme}_proxy`]?.replace(/^socks5:/, 'socks5h:');
  if (url === undefined) return [];
  const direct = (proxy['no_proxy'] ?? '').split(',').filter((host) => /^\w[\w.-]*$/.test(host));
  return [
    `Acquire::${scheme}::Proxy "${url}";`,
    ...direct.map((host) => `Acquire::${scheme}::Proxy::${host} "DIRECT";`),
  ];
}
