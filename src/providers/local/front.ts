import pLimit from 'p-limit';
import * as v from 'valibot';
import { notFound } from '../../core/model/errors';
import { appPortOf, blockOf, gitPortOf, LOOPBACK } from './addresses';
import certificates from './certificates.sh';
import { ignoring, type Docker } from './docker';
import { APPS_CONFIG, FRONT_PORT, gitConfig } from './frontConfig';
import { label, LABELS, nameOf, withLabel } from './labels';
import { ensureNetwork } from './network';

/** A volume takes the permissions of the folder that it covers, and any user may write to this one. */
const CERTIFICATE_FOLDER = '/var/tmp';

/** The volume has a name, so a renewed proxy keeps its certificate authority. */
const certificateOptions = (tag: string): string[] => [
  `--mount=type=volume,source=${nameOf(tag)}-front,destination=${CERTIFICATE_FOLDER},volume-label=${LABELS.cluster}=${tag}`,
  `--workdir=${CERTIFICATE_FOLDER}`,
  '--env=PREPARE',
];

/** The values of the label `front`. */
const APPS = '1';
const GIT = 'git';

/** Another program may have taken the port for git push. Add Git Remote says so. */
const ignoreTakenPort = ignoring(/port|address/i);

/** Two calls at once would both find no container, and Docker would refuse its name to the second. */
const inTurn = pLimit(1);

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
  await inTurn(() => ensure(docker, { tag, kind: GIT, image, published, config: gitConfig(port) }, signal));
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
    `--publish=${LOOPBACK}:${published}:${FRONT_PORT}`,
    '--restart=unless-stopped',
    '--user=haproxy',
    '--cap-drop=ALL',
    '--read-only',
    '--tmpfs=/tmp',
    ...(kind === APPS ? certificateOptions(tag) : []),
    '--stop-signal=SIGTERM',
    '--env=CONFIG',
    '--log-opt=max-size=1m',
    '--log-driver=local',
    image,
    'sh',
    '-c',
    'printenv PREPARE | sh && printenv CONFIG > /tmp/front.cfg && exec haproxy -db -f /tmp/front.cfg',
  ];
  await docker(run, { signal, environment: { CONFIG: config, PREPARE: certificates } });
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
