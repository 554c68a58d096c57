/** The operations that are broken, how each starts, and how the user goes on after a failure. */
import { setTimeout } from 'node:timers/promises';
import { Computer, ZONE } from './computer.mjs';
import { recordEffects } from './effects.mjs';

export const SPEC = {
  provider: 'practice',
  prefix: 'deis',
  regionSlug: 'nyc3',
  sizeSlug: '512mb',
  image: 'coreos-stable',
  instances: 3,
  domain: `apps.${ZONE}`,
  dnsZone: ZONE,
  reservedIp: true,
  bootstrap: 'discovery',
  routerMeshSize: 3,
  swapSizeMb: 4096,
  release: '1.13.4',
  installPlatform: true,
  openPorts: true,
};
const LOST = 'deis-2';

/** `start` names the saved state, `isOver` says of the clusters on this computer whether nothing is left to be done. */
export const OPERATIONS = {
  create: {
    start: 'empty',
    first: () => ({ action: 'create', spec: SPEC }),
    next: ([cluster]) =>
      cluster === undefined ? { action: 'create', spec: SPEC } : { action: 'resume', id: cluster.id },
    leaves: 'cluster',
  },
  replace: {
    start: 'lost',
    first: ([cluster]) => ({ action: 'replace', id: cluster.id, node: LOST }),
    // Cut off before it had begun, Resume Setup knows nothing of it and says what to run.
    next: ([cluster], attempt) =>
      attempt % 2 === 0 ? { action: 'resume', id: cluster.id } : { action: 'replace', id: cluster.id, node: LOST },
    leaves: 'cluster',
  },
  destroy: {
    start: 'ready',
    first: ([cluster]) => ({ action: 'destroy', id: cluster.id }),
    next: ([cluster]) => (cluster === undefined ? undefined : { action: 'destroy', id: cluster.id }),
    leaves: 'nothing',
  },
};

const ATTEMPTS = 6;

/** What is on this computer now, as a new window sees it. */
export async function listClusters(computer) {
  const { clusters, uncaught } = await computer.start({ action: 'list' }).ended;
  if (uncaught !== undefined) throw new Error(`uncaught error: ${uncaught}`);
  return clusters ?? [];
}

/**
 * Goes on as the user would, until it has worked. Resolves with the clusters that there are then. `known` are those that the last
 * window saw; after a kill a new window has to look.
 */
export async function goOn(computer, operation, known) {
  const messages = [];
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const task = operation.next(known ?? (await listClusters(computer)), attempt);
    if (task === undefined) return [];
    const { done, clusters, message, uncaught } = await computer.start(task).ended;
    if (uncaught !== undefined) throw new Error(`uncaught error: ${uncaught}`);
    if (done) return clusters;
    known = clusters;
    messages.push(message);
  }
  throw new Error(`it never worked: ${messages.at(-1)}`);
}

/** The account with exactly this cluster, besides what the owner had. */
export function expected(before, id, hasReservedIp) {
  if (id === undefined) return before;
  const names = Array.from({ length: SPEC.instances }, (_, i) => `${SPEC.prefix}-${i + 1}`);
  return {
    droplets: [...before.droplets, ...names.map((name) => `${name} active deis-cluster:${id}`)].sort(),
    keys: [...before.keys, `deis-cluster-${id}`].sort(),
    firewalls: [...before.firewalls, `deis-cluster-${id}`].sort(),
    tags: [...before.tags, `deis-cluster:${id}`].sort(),
    records: [...before.records, ...names.map((name) => `A apps ${name}`), `CNAME *.apps ${SPEC.domain}`].sort(),
    reservedIps: [...before.reservedIps, ...(hasReservedIp ? [`at deis-cluster:${id}`] : [])].sort(),
    billed: before.billed + SPEC.instances,
  };
}

export function compare(what, actual, wanted) {
  if (JSON.stringify(actual) !== JSON.stringify(wanted)) {
    throw new Error(`${what}: ${JSON.stringify(actual)} instead of ${JSON.stringify(wanted)}`);
  }
}

const MAX_LOOKS = 10;

/** Exactly the planned cluster, and after a destroy nothing of ours and all that was there before. */
export async function evaluate(computer, operation, before, known, hasReservedIp = true) {
  let clusters = await goOn(computer, operation, known);
  if (operation.leaves === 'cluster') {
    // One look may end before a busy computer has heard from each node.
    for (let looks = 0; looks < MAX_LOOKS && clusters[0]?.state !== 'healthy'; looks++) {
      clusters = await listClusters(computer);
    }
    const [cluster, ...others] = clusters;
    compare('clusters on this computer', others.length, 0);
    compare('state', cluster.state, 'healthy');
    compare('the account after it worked', await computer.holdings(), expected(before, cluster.id, hasReservedIp));
    compare('says that it has no reserved IP', /has no reserved IP/.test(cluster.problem ?? ''), !hasReservedIp);
  }
  await goOn(computer, OPERATIONS.destroy, clusters);
  compare('the account after the destroy', await computer.holdings(), before);
}

/** The states that cells start from, each made once, and the effects of the create among them. */
export async function saveStates(folder, publicKey) {
  const states = new Map();
  const clusters = { empty: [] };
  const computer = await Computer.open();
  await computer.plantOwners(publicKey);
  let before = await computer.holdings();
  while (before.droplets.some((droplet) => !droplet.includes(' active '))) before = await computer.holdings();
  const save = async (name, from) => {
    await from.save();
    states.set(name, from.copyTo(`${folder}/${name}`));
  };
  await save('empty', computer);
  await computer.dispose();
  const second = await Computer.open(states.get('empty'));
  const created = await recordEffects(second, OPERATIONS.create.first([]));
  clusters.ready = created.clusters;
  clusters.lost = created.clusters;
  await save('ready', second);
  await second.dispose();
  const third = await Computer.open(states.get('ready'));
  const lost = created.clusters[0].nodes.find(({ name }) => name === LOST);
  // The lost node takes the reserved IP with it, so that the replace has to move it.
  const ip = `/v2/reserved_ips/${created.clusters[0].reservedIp.address}`;
  await third.call('POST', `${ip}/actions`, { type: 'assign', droplet_id: lost.instanceId });
  while ((await third.call('GET', ip)).reserved_ip.locked) await setTimeout(50);
  await third.call('DELETE', `/v2/droplets/${lost.instanceId}`);
  await save('lost', third);
  await third.dispose();
  return { states, clusters, before, createEffects: created.effects };
}
