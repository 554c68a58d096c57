import * as v from 'valibot';
import { BUFFER_SIZE, countersTable, MAX_CONNECTIONS, shareRules } from '../../adapters/net/haproxyLimits';
import { notFound } from '../../core/model/errors';
import { HTTP_PORT } from '../../core/model/network';
import { JOINED_PATH } from '../../core/model/router';
import { appPortOf, blockOf, gitPortOf, LOOPBACK, MAX_NODES } from './addresses';
import { ignoring, type Docker } from './docker';
import { label, nameOf, withLabel } from './labels';
import { ensureNetwork } from './network';

/** Every node has this name in the cluster's network. Docker resolves it to those that run. */
export const NODES_NAME = 'nodes.invalid';

const PORT = 8080;

/** The routers decide when long requests and WebSockets time out. */
const COMMON = `global
  maxconn ${MAX_CONNECTIONS}
  ${BUFFER_SIZE}
  nbthread 1
resolvers docker
  nameserver docker 127.0.0.11:53
  accepted_payload_size 8192
  hold nx 1s
  hold other 1s
  hold refused 1s
  hold timeout 5s
listen front
  bind :${PORT}
  timeout connect 500ms
  timeout client 1d
  timeout server 1d
  retries 8
  option redispatch 1
`;

const nodesAt = (port: number): string =>
  `server-template node ${MAX_NODES} ${NODES_NAME}:${port} resolvers docker resolve-prefer ipv4 init-addr none`;

/** A new node would answer 404 for every app until it has joined. */
export const APPS_CONFIG = `${COMMON}  mode http
  option httpchk GET ${JOINED_PATH}
  http-check expect ! status 503
  option abortonclose
  option http-no-delay
${shareRules('req.hdr(host),host_only')}
  retry-on conn-failure empty-response
  http-request disable-l7-retry unless METH_GET
  ${nodesAt(HTTP_PORT)} check inter 1s fall 2 rise 1
${countersTable('expire 1h')}
`;

/** No checks: each would start a process of sshd. Pushes go to the first node that answers, so they find their build cache. */
const gitConfig = (port: number): string => `${COMMON}  mode tcp
  balance first
  ${nodesAt(port)}
`;

/** The values of the label `front`. */
const APPS = '1';
const GIT = 'git';

/** Another program may have taken the port for git push. Add Git Remote says so. */
const ignoreTakenPort = ignoring(/port|address/i);

interface Front {
  readonly tag: string;
  readonly kind: typeof APPS | typeof GIT;
  readonly image: string;
  readonly published: number;
  readonly config: string;
}

/**
 * A port belongs to one container, and any node may die. So the port of the apps belongs to a small container without privileges,
 * which passes each request to a healthy node.
 */
export async function ensureFront(
  docker: Docker,
  { tag, block, image }: { tag: string; block: number; image: string },
  signal?: AbortSignal,
): Promise<void> {
  await ensure(docker, { tag, kind: APPS, image, published: appPortOf(block), config: APPS_CONFIG }, signal);
}

/** The same for git push. It is made when it is first needed, so that older clusters get it too. */
export async function ensureGitFront(
  docker: Docker,
  { tag, nodeAddress, port }: { readonly tag: string; readonly nodeAddress: string; readonly port: number },
  signal?: AbortSignal,
): Promise<{ host: string; port: number }> {
  const { block, image } = await readPlace(docker, tag, blockOf(nodeAddress), signal);
  const published = gitPortOf(block);
  await ensure(docker, { tag, kind: GIT, image, published, config: gitConfig(port) }, signal);
  return { host: LOOPBACK, port: published };
}

/** A front runs the image that the cluster has already. */
export async function readPlace(docker: Docker, tag: string, block: number | undefined, signal?: AbortSignal) {
  const [image] = await docker(['ps', '--all', '--format={{.Image}}', withLabel('cluster', tag)], { signal });
  if (block === undefined || image === undefined)
    throw notFound('The containers of the cluster are gone. Create a new cluster.');
  return { tag, block, image };
}

async function ensure(docker: Docker, front: Front, signal?: AbortSignal): Promise<void> {
  const { tag, kind, image, published, config } = front;
  if (await start(docker, tag, kind, signal)) return;
  const name = `${nameOf(tag)}-${kind === APPS ? 'front' : kind}`;
  const run = [
    'run',
    '--detach',
    '--pull=never',
    `--name=${name}`,
    label('cluster', tag),
    label('front', kind),
    `--network=${nameOf(tag)}`,
    `--publish=${LOOPBACK}:${published}:${PORT}`,
    '--restart=unless-stopped',
    '--user=haproxy',
    '--cap-drop=ALL',
    '--read-only',
    '--tmpfs=/tmp',
    '--stop-signal=SIGTERM',
    '--env=CONFIG',
    '--log-opt=max-size=1m',
    '--log-driver=local',
    image,
    'sh',
    '-c',
    'printenv CONFIG > /tmp/front.cfg && exec haproxy -db -f /tmp/front.cfg',
  ];
  await docker(run, { signal, environment: { CONFIG: config } });
}

async function find(
  docker: Docker,
  tag: string,
  kind: Front['kind'],
  signal?: AbortSignal,
): Promise<string | undefined> {
  return (await docker(['ps', '--all', '--quiet', withLabel('cluster', tag), withLabel('front', kind)], { signal }))[0];
}

/** A container keeps the configuration with which it was made. Empty if the cluster has no such front. */
async function readConfig(docker: Docker, tag: string, kind: Front['kind'], signal?: AbortSignal): Promise<string> {
  const known = await find(docker, tag, kind, signal);
  if (known === undefined) return '';
  const [environment = ''] = await docker(['inspect', '--format={{json .Config.Env}}', known], { signal });
  const entry = v.parse(v.array(v.string()), JSON.parse(environment)).find((each) => each.startsWith('CONFIG='));
  return entry?.slice('CONFIG='.length) ?? '';
}

export const isFrontCurrent = async (docker: Docker, tag: string, signal?: AbortSignal): Promise<boolean> =>
  (await readConfig(docker, tag, APPS, signal)) === APPS_CONFIG;

/** Also renews the front for git push, if the cluster has one. */
export async function renewFront(docker: Docker, tag: string, signal?: AbortSignal): Promise<void> {
  const { block, image } = await readPlace(docker, tag, await ensureNetwork(docker, tag, signal), signal);
  const gitPort = /:(\d+) resolvers /.exec(await readConfig(docker, tag, GIT, signal))?.[1];
  // From here on, a cancel would leave the cluster without a front.
  const replace = async (kind: Front['kind'], published: number, config: string): Promise<void> => {
    const known = await find(docker, tag, kind);
    if (known !== undefined) await docker(['rm', '--force', '--volumes', known]);
    await ensure(docker, { tag, kind, image, published, config });
  };
  await replace(APPS, appPortOf(block), APPS_CONFIG);
  if (gitPort !== undefined) await replace(GIT, gitPortOf(block), gitConfig(Number(gitPort))).catch(ignoreTakenPort);
}

/** False if the cluster has none. */
async function start(docker: Docker, tag: string, kind: Front['kind'], signal?: AbortSignal): Promise<boolean> {
  const known = await find(docker, tag, kind, signal);
  if (known !== undefined) await docker(['start', known], { signal });
  return known !== undefined;
}

/** Starts those that the cluster has. */
export async function startFront(docker: Docker, tag: string, signal?: AbortSignal): Promise<void> {
  await start(docker, tag, APPS, signal);
  await start(docker, tag, GIT, signal).catch(ignoreTakenPort);
}
