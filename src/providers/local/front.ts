import { HTTP_PORT } from '../../core/model/portNumbers';
import { appPortOf, LOOPBACK, MAX_NODES } from './addresses';
import type { Docker } from './docker';
import { label, nameOf, withLabel } from './labels';

/** Every node has this name in the cluster's network. Docker resolves it to those that run. */
export const NODES_NAME = 'nodes.invalid';

const PORT = 8080;

/** Long requests and WebSockets are the routers' to end. */
const CONFIG = `global
  maxconn 2000
  nbthread 1
resolvers docker
  nameserver docker 127.0.0.11:53
  accepted_payload_size 8192
  hold nx 1s
  hold other 1s
  hold refused 1s
  hold timeout 5s
listen apps
  bind :${PORT}
  mode http
  timeout connect 500ms
  timeout client 1d
  timeout server 1d
  retries 8
  option redispatch 1
  retry-on conn-failure empty-response
  http-request disable-l7-retry unless METH_GET
  server-template node ${MAX_NODES} ${NODES_NAME}:${HTTP_PORT} resolvers docker resolve-prefer ipv4 init-addr none check inter 1s fall 2 rise 1
`;

/**
 * A port belongs to one container, and any node may die. So the port of the apps belongs to a small container without privileges,
 * which passes each request to a living node.
 */
export async function ensureFront(
  docker: Docker,
  cluster: { tag: string; block: number; image: string },
  signal?: AbortSignal,
): Promise<void> {
  const { tag, block, image } = cluster;
  if (await startFront(docker, tag, signal)) return;
  const run = [
    ...['run', '--detach', '--pull=never', `--name=${nameOf(tag)}-front`, label('cluster', tag), label('front', 1)],
    ...[`--network=${nameOf(tag)}`, `--publish=${LOOPBACK}:${appPortOf(block)}:${PORT}`, '--restart=unless-stopped'],
    ...['--user=haproxy', '--cap-drop=ALL', '--read-only', '--tmpfs=/tmp', '--stop-signal=SIGTERM', '--env=CONFIG'],
    ...['--log-opt=max-size=1m', '--log-driver=local'],
    ...[image, 'sh', '-c', 'printenv CONFIG > /tmp/front.cfg && exec haproxy -db -f /tmp/front.cfg'],
  ];
  await docker(run, { signal, environment: { CONFIG } });
}

/** False if the cluster has none. */
export async function startFront(docker: Docker, tag: string, signal?: AbortSignal): Promise<boolean> {
  const [known] = await docker(['ps', '--all', '--quiet', withLabel('cluster', tag), withLabel('front')], { signal });
  if (known !== undefined) await docker(['start', known], { signal });
  return known !== undefined;
}
