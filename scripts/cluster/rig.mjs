/** Starts the rig of test/cluster (rig.sh), and removes all of it afterwards. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { CACHE } from '../base/cache.mjs';
import { contained } from '../base/contained.mjs';
import { makeGroups, removeLeftovers, runName } from '../base/leftovers.mjs';
import { buildModule } from '../build/build.mjs';
import { inGroup, secondsOf } from '../shared/meter.mjs';
import { ROOT } from '../shared/root.mjs';
import { prepareBackupLayers } from './backupLayer.mjs';
import { prepareDatabaseMirror, prepareMirrorClient } from './databaseMirror.mjs';
import { prepareGenerated } from './generators.mjs';
import { prepareImages, REGISTRIES } from './images.mjs';
import { prepareLayers } from './layers.mjs';
import { relayRegistries } from './relay.mjs';
import { prepareReplicas } from './replicas.mjs';

/** A program in the rig must find the rig's Docker, and no proxy. */
const UNSET = ['DOCKER_HOST', 'DOCKER_CONTEXT', 'DOCKER_CONFIG', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH'].concat(
  ['HTTP_PROXY', 'HTTPS_PROXY'].flatMap((name) => [name, name.toLowerCase()]),
);

/** The images and projects that only some suites need (scripts/test/suites.mjs). */
const OPTIONAL_IMAGES = ['servers', 'go', 'programs', 'svelte', 't3', 'next', 'nest'];

/** Builds what the cache lacks, and gives its folders. */
export async function prepareRig(needs = OPTIONAL_IMAGES) {
  const layers = await prepareLayers(await readNodePackages(), needs);
  return {
    layers,
    generated: prepareGenerated(needs),
    replicas: prepareReplicas(needs),
    images: prepareImages(layers),
    mirror: prepareMirrorClient(REGISTRIES.public.address),
    backupLayers: prepareBackupLayers(layers.node),
    debs: prepareDatabaseMirror(layers.node, await readStorePackages()),
  };
}

/** Calls `work` with {pid, stage}, which `enter` takes. Without `needs` the rig has all images but the replicas. */
export async function withRig(work, needs) {
  await removeLeftovers(CACHE);
  let holder;
  let relay;
  try {
    const { layers, images, mirror, backupLayers, debs, generated, replicas } = await prepareRig(needs);
    const trusting = (lower) => [path.join(images, 'trust'), ...lower].join(':');
    const folder = path.join(fs.realpathSync(CACHE), runName);
    fs.mkdirSync(folder);
    relay = await relayRegistries(
      folder,
      Object.values(replicas).flatMap(({ registries }) => registries),
    );
    const stage = {
      folder,
      groups: makeGroups({ withCpuset: true }),
      dropletLayers: trusting([mirror, ...layers.droplet]),
      serverLayers: layers.server && trusting(layers.server),
      firewallLayers: layers.firewalls && trusting([mirror, ...layers.firewalls]),
      backupLayers: backupLayers.join(':'),
      generated,
      replicas,
      registries: relay.registries,
    };
    const script = path.join(ROOT, 'scripts', 'cluster', 'rig.sh');
    const [program, ...args] = [...countedIn(stage.groups), ...contained('--net'), 'bash', script];
    const env = {
      PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
      NODE: process.execPath,
      FOLDER: folder,
      GROUP: runName,
      LAYERS: trusting(layers.computer),
      IMAGES: images,
      DEBS: debs,
      PUBLIC: REGISTRIES.public.address,
      PRIVATE: REGISTRIES.private.address,
      HOSTS: Object.values(REGISTRIES)
        .map(({ address, names }) => [address, ...names].join(' '))
        .join('\n'),
    };
    const child = spawn(program, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
    holder = { child, ended: once(child, 'exit') };
    const isReady = await Promise.race([once(child.stdout, 'data').then(() => true), holder.ended.then(() => false)]);
    if (!isReady) throw new Error(`The rig did not start:\n${fs.readFileSync(path.join(folder, 'rig.log'), 'utf8')}`);
    holder.pid = Number(fs.readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8'));
    return await work({ pid: holder.pid, stage });
  } finally {
    // unshare ends after the last process of the rig.
    if (holder?.child.exitCode === null) process.kill(...(holder.pid ? [holder.pid] : [holder.child.pid, 'SIGKILL']));
    await holder?.ended;
    relay?.close();
    await removeLeftovers(CACHE);
  }
}

/** The processor time of the rig's own Docker and registries counts as that of its machines. */
function countedIn(groups) {
  const parent = groups.find((group) => secondsOf(group) !== undefined);
  if (parent === undefined) return [];
  fs.mkdirSync(path.join(parent, 'computer'));
  return inGroup(path.join(parent, 'computer'));
}

/** The start of a command line that runs a program in the rig, in the current folder. */
export const enter = ({ pid, stage }) => [
  'nsenter',
  `--target=${pid}`,
  '--mount',
  '--net',
  '--pid',
  'env',
  `--chdir=${process.cwd()}`,
  ...UNSET.map((name) => `--unset=${name}`),
  `PATH=/run/rig/bin:${process.env.PATH}:/usr/sbin`,
  `DEIS_TEST_CLUSTER=${JSON.stringify(stage)}`,
];

const readNodePackages = async () => (await load('src/platforms/swarm/setup/nodePackages.ts')).NODE_PACKAGES;

/** What a node installs for the database, shared folders and Redis. */
export async function readStorePackages() {
  const { DATABASE_PACKAGES, FOLDER_PACKAGE, COMPILER_PACKAGES } = await load('src/protocol/packages.ts');
  return [
    ...DATABASE_PACKAGES,
    FOLDER_PACKAGE,
    ...COMPILER_PACKAGES,
    (await load('src/protocol/redis.ts')).REDIS_PACKAGE,
  ];
}

async function load(file) {
  const bundle = path.join(ROOT, 'dist', 'test', `${path.basename(file, '.ts')}.mjs`);
  await buildModule(file, bundle);
  return await import(pathToFileURL(bundle).href);
}
