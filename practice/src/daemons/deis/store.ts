import { CEPH_JOURNAL_MB } from '../../node/memory/weights';
import { hostAddress, bootSleep, defaults, publish, work } from './boot';
import { staleGroups, viewCeph } from './ceph';
import { addMonitor, addOsd, markOsds, readCephMap } from './cephMap';
import { CephStore } from './cephStore';
import type { Behaviour, ContainerContext } from './context';
import { untilStopped } from './context';
import { greeting, send } from './http';

const MONITOR_PORT = 6789;
const OSD_PORT = 6800;
/** Ceph's messenger says its version first. */
const CEPH_BANNER = 'ceph v027';
const JOURNAL_FILE = '/var/lib/docker/volumes/deis-store-daemon-data/journal';
/** Written at a monitor's first start. `alone`: it has founded a second Ceph. */
const JOINED_FILE = '/var/lib/docker/volumes/deis-store-monitor-data/joined';
/** `mon data avail crit`, in percent. */
const CRITICAL_PERCENT = 5;
const DISK_CHECK_MS = 60_000;
const SETTINGS: Readonly<Record<string, string>> = { size: '3', minSize: '1', pgNum: '128', delayStart: '15' };

/** ceph-mon: the first one makes the cluster, the others wait until it has. */
export const monitor: Behaviour = async (context) => {
  const { etcd, log, host, inside } = context;
  const address = hostAddress(context);
  if (isDiskCritical(context)) {
    return diskCritical(context);
  }
  await etcd.waitUntil('/deis', () => host.daemon('etcd') !== undefined);
  await defaults(context, prefixed('/deis/store/', SETTINGS));
  if (etcd.peek('/deis/store/monSetupComplete') === undefined) {
    if (await etcd.create('/deis/store/monSetupLock', host.name)) {
      log('store-monitor: Ceph has not yet been deployed. Deploying...');
      await makeCluster(context);
    } else if (etcd.peek('/deis/store/monSetupLock') === host.name) {
      await makeCluster(context);
    }
  }
  await etcd.waitFor('/deis/store/monSetupComplete');
  const known = readCephMap(inside).monitors.find(({ name }) => name === host.name);
  if (known !== undefined && known.address !== address) {
    log(`unable to bind monitor to ${known.address}:${MONITOR_PORT}/0`);
    return 1;
  }
  // The lock names the only initial member. An empty monitor with that name elects itself, and the others never hear of it.
  if (inside.tree.find(JOINED_FILE) === undefined) {
    const isAlone = known === undefined && etcd.peek('/deis/store/monSetupLock') === host.name;
    inside.tree.write(JOINED_FILE, isAlone ? 'alone' : '');
  }
  await etcd.set(`/deis/store/hosts/${address}`, host.name);
  await work(context, 3000);
  if (inside.tree.text(JOINED_FILE) === 'alone') {
    log(`mon.${host.name}@0 won leader election with quorum 0`);
  } else if (known === undefined) {
    await etcd.waitUntil('/deis/store', () => viewCeph(inside).hasQuorum);
    addMonitor(inside, host.name, address);
  }
  log(`starting mon.${host.name} rank 0 at ${address}:${MONITOR_PORT}/0 mon_data /var/lib/ceph/mon/ceph-${host.name}`);
  context.listen(
    MONITOR_PORT,
    greeting(() => CEPH_BANNER),
  );
  context.ready();
  context.every(DISK_CHECK_MS, () => {
    if (isDiskCritical(context)) {
      context.exit(diskCritical(context));
    }
    const view = viewCeph(inside);
    if (view.hasQuorum) {
      markOsds(inside, new Set(view.osds.filter(({ isUp }) => isUp).map(({ id }) => id)), staleGroups(view));
    }
  });
  return await untilStopped(context.signal);
};

async function makeCluster(context: ContainerContext): Promise<void> {
  const { etcd, simulation, inside, host } = context;
  addMonitor(inside, host.name, hostAddress(context));
  const secret = Buffer.from(simulation.random.hex(32), 'hex').toString('base64');
  await etcd.set('/deis/store/fsid', simulation.random.uuid());
  await etcd.set('/deis/store/monKeyring', `[mon.]\n\tkey = ${secret}\n\tcaps mon = "allow *"`);
  await etcd.set('/deis/store/adminKeyring', `[client.admin]\n\tkey = ${secret}\n\tauid = 0`);
  await etcd.set('/deis/store/monSetupComplete', 'youBetcha');
}

function isDiskCritical({ inside }: ContainerContext): boolean {
  const { diskTotalMb, diskUsedMb } = inside.resources;
  return (100 * (diskTotalMb - diskUsedMb)) / diskTotalMb < CRITICAL_PERCENT;
}

function diskCritical({ log, host, inside }: ContainerContext): number {
  const { diskTotalMb, diskUsedMb } = inside.resources;
  const percent = Math.max(0, Math.floor((100 * (diskTotalMb - diskUsedMb)) / diskTotalMb));
  log(
    `mon.${host.name}@0(leader).data_health(4) reached critical levels of available space on local monitor storage -- shutdown! (${percent}% avail)`,
  );
  return 1;
}

/** ceph-osd: its number comes from the monitors, its journal takes disk. */
export const daemon: Behaviour = async (context) => {
  const { etcd, log, inside, host } = context;
  const address = hostAddress(context);
  const key = `/deis/store/osds/${address}`;
  await etcd.waitUntil('/deis/store', () => viewCeph(inside).hasQuorum);
  const id = etcd.peek(key) ?? String(addOsd(inside, address, host.name));
  if (etcd.peek(key) === undefined) {
    await etcd.set(key, id);
    log(`store-daemon: Getting initial OSD id ${id}`);
  }
  if (!readCephMap(inside).osds.some((osd) => osd.hasKey && String(osd.id) === id)) {
    log(`osd.${id} ERROR: osd init failed: (1) Operation not permitted`);
    return 1;
  }
  if (
    inside.tree.find(JOURNAL_FILE) === undefined &&
    !inside.resources.allocate(JOURNAL_FILE, CEPH_JOURNAL_MB * 1024 * 1024)
  ) {
    log('FileJournal::_open_file : unable to preallocation journal to 5368709120 bytes: (28) No space left on device');
    return 1;
  }
  await work(context, 2000);
  log(`starting osd.${id} at :/0 osd_data /var/lib/ceph/osd/ceph-${id} journal`);
  context.listen(
    OSD_PORT,
    greeting(() => CEPH_BANNER),
  );
  context.ready();
  new CephStore(inside).fill();
  return await untilStopped(context.signal);
};

export const metadata: Behaviour = async (context) => {
  const { etcd, inside, log, host } = context;
  await etcd.waitUntil('/deis/store', () => viewCeph(inside).hasQuorum && viewCeph(inside).osdsUp > 0);
  if (etcd.peek('/deis/store/filesystemSetupComplete') === undefined) {
    if (await etcd.create('/deis/store/filesystemSetupLock', host.name)) {
      log('store-metadata: creating filesystem deis');
      await work(context, 2000);
    }
    await etcd.set('/deis/store/filesystemSetupComplete', 'youBetcha');
  }
  await work(context, 2000);
  log(`starting mds.${host.name} at :/0`);
  context.ready();
  return await untilStopped(context.signal);
};

const BUCKETS =
  '<?xml version="1.0" encoding="UTF-8"?><ListAllMyBucketsResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">' +
  '<Owner><ID>anonymous</ID><DisplayName></DisplayName></Owner><Buckets></Buckets></ListAllMyBucketsResult>';

/** radosgw: ready when an anonymous list of buckets answers. */
export const gateway: Behaviour = async (context) => {
  const { etcd, inside, log, simulation, host } = context;
  await etcd.waitUntil('/deis/store', () => viewCeph(inside).hasQuorum && viewCeph(inside).osdsUp > 0);
  await etcd.create('/deis/store/gateway/masterLock', host.name);
  await defaults(context, {
    '/deis/store/gateway/accessKey': simulation.random.hex(20).toUpperCase(),
    '/deis/store/gateway/secretKey': simulation.random.hex(40),
  });
  await bootSleep(context);
  context.listen(8888, (_request, response) => send(response, 200, BUCKETS, { 'content-type': 'application/xml' }));
  log('store-gateway: radosgw is listening on 8888');
  context.ready();
  await publish(context, {
    '/deis/store/gateway/host': hostAddress(context),
    '/deis/store/gateway/port': context.environment['EXTERNAL_PORT'] ?? '8888',
  });
  return await untilStopped(context.signal);
};

/** The shell with Ceph's client: it only has to be there. */
export const admin: Behaviour = async (context) => {
  await context.etcd.waitFor('/deis/store/monSetupComplete');
  context.ready();
  return await untilStopped(context.signal);
};

const prefixed = (prefix: string, keys: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(keys).map(([key, value]) => [`${prefix}${key}`, value]));
