import assert from 'node:assert/strict';
import { it } from 'node:test';
import { REDIS_MEMORY_MB } from '../../src/core/model/redis';
import {
  APPS_ROLE,
  DATABASE_PORTS,
  DATABASE_PROXY,
  DATABASE_UNITS,
  POSTGRES_PROGRAMS,
  POSTGRES_SOCKETS,
} from '../../src/protocol/database/server';
import { swapSizeMbFor } from '../../src/platforms/swarm/setup/userData';
import { TURN_SYNCHRONOUS_MODE_OFF } from '../cluster/rig/database';
import { eventually } from '../cluster/rig/eventually';
import { userData } from '../cluster/rig/login';
import { mountBackupPrograms, startS3Server } from '../cluster/rig/s3Server';
import { UNRULY_APP } from '../cluster/rig/unrulyApp';
import { CARDS, PATIENCE_MS, startGuest } from './guest';

const PSQL = `${POSTGRES_PROGRAMS}/psql -At -h ${POSTGRES_SOCKETS} -p ${DATABASE_PORTS.postgres} -U postgres`;
const PGBENCH = `${POSTGRES_PROGRAMS}/pgbench`;
const URL = `postgres://load:secret@${DATABASE_PROXY.host}/load?sslmode=disable`;
const megabytesOf = (...units: string[]): string =>
  `cd /sys/fs/cgroup/system.slice; for unit in ${units.join(' ')}; do cat $unit/memory.stat; echo swap $(cat $unit/memory.swap.current); done |
  awk '$1 ~ /^(anon|shmem|pagetables|swap)$/ { sum += $2 } END { print int(sum / 2^20) }'`;
/** What the limits of apps leave to the database on such a node. */
const SHARE_MB = 356;
const REDIS_AND_FOLDER_MB = 40;

/** Runs in the app's image. It stores a file, and prints the first answers of Redis and of the database. */
const USE_ALL = String.raw`node -e '
const ask = (url, request) => new Promise((resolve) => {
  const socket = require("net").connect(url.port, url.hostname);
  socket.on("data", (data) => { resolve(data.toString("latin1")); socket.destroy(); }).write(request);
});
const [redis, database] = [new URL(process.env.REDIS_URL), new URL(process.env.DATABASE_URL)];
const login = Buffer.from("\0\0\0\0\0\x03\0\0user\0app_steady\0\0");
login.writeUInt32BE(login.length);
require("fs").writeFileSync("/uploads/note", "stored");
Promise.all([ask(redis, "AUTH " + redis.password + "\r\nINCR visits\r\n"), ask(database, login)]).then((all) => console.log(all.join()))'`;

it('A droplet of 1 GB holds an app with Redis, a shared folder, and the database with all its connections', async (t) => {
  const guest = startGuest(userData(swapSizeMbFor(25)), 1024);
  t.after(() => guest.stop());
  // Each attempt takes the emulated processor for seconds.
  const patiently = <T>(attempt: () => Promise<T>) => eventually(attempt, PATIENCE_MS, 10_000);
  const node = await guest.logIn();
  assert.equal(await node.shell("until grep -sE '^(ready|failed)' /run/deis/base; do sleep 1; done"), 'ready');
  await node.form(CARDS.private.v4.address);

  await node.call('installDatabase', {});
  await node.call('startDatabase', {});
  // One node has no standby to wait for.
  await node.shell(`node -e '${TURN_SYNCHRONOUS_MODE_OFF}'`);
  const { connections } = await patiently(async () => {
    const { database } = await node.call('status', {});
    return database?.isSetUp === true ? database : assert.fail(JSON.stringify(database));
  });
  assert.equal(connections, 50);

  const s3 = await startS3Server(await mountBackupPrograms());
  t.after(() => s3.stop());
  // The guest's clock falls behind, and the bucket refuses old signatures.
  const setClock = () => node.shell(`date -s @${Math.floor(Date.now() / 1000)}`);
  const added = { app: 'steady', inherit: false, replace: false };
  const memoryMb = REDIS_MEMORY_MB.usual;
  await node.call('createApp', { app: 'steady' });
  await node.job('addDatabase', added);
  await node.call('prepareRedis', { app: 'steady', memoryMb });
  await node.job('addRedis', { ...added, memoryMb, isCache: false });
  await setClock();
  await node.job('addFolder', {
    ...added,
    path: '/uploads',
    storage: { kind: 'bucket', bucket: s3.bucket('backups') },
  });
  await node.deploy('steady', UNRULY_APP);
  const steady = await node.visit('steady', '/hold/100');
  await setClock();
  const inApp = (command: string) =>
    node.shell(`docker exec $(docker ps -q --filter label=deis.app=steady | head -1) ${command}`);
  await t.test(`Redis and the folder work, and take at most ${REDIS_AND_FOLDER_MB} MB when idle`, async (each) => {
    assert.match(await inApp(USE_ALL), /^\+OK\r\n:1\r\n,R.*SCRAM-SHA-256/s);
    assert.equal(await inApp('cat /uploads/note'), 'stored');
    const redis = Number(await node.shell(megabytesOf('deis-redis-*')));
    const folder = Number(await node.shell(megabytesOf('deis-folder-*')));
    each.diagnostic(`Redis has ${redis} MB with its Sentinel and proxy, and the folder has ${folder} MB.`);
    assert.ok(redis > 0 && folder > 0 && redis + folder <= REDIS_AND_FOLDER_MB);
  });
  const idle = await node.shell(megabytesOf(...Object.values(DATABASE_UNITS)));

  await node.shell(
    `${PSQL} -c "CREATE ROLE load LOGIN PASSWORD 'secret' IN ROLE ${APPS_ROLE}" -c 'CREATE DATABASE load OWNER load'`,
  );
  await node.shell(
    `${PGBENCH} --initialize '${URL}' && systemd-run --unit=load ${PGBENCH} -N --client=${connections} --rate=20 --time=600 '${URL}'`,
  );
  await patiently(async () =>
    assert.ok(Number(await node.shell(`${PSQL} -c 'SELECT count(*) FROM pgbench_history' load`)) > 10 * connections),
  );
  assert.equal(
    await node.shell(`${PSQL} -c "SELECT count(*) FROM pg_stat_activity WHERE usename = 'load'"`),
    `${connections}`,
  );
  const busy = Number(await node.shell(megabytesOf(...Object.values(DATABASE_UNITS))));

  t.diagnostic(
    `The database has ${idle} MB when idle, and ${busy} MB with ${connections} connections.\n${await node.shell('free -m')}`,
  );
  assert.ok(busy > 0 && busy <= SHARE_MB, `The database has ${busy} MB.`);
  assert.match(await node.shell(`${PGBENCH} -nS --client=5 '${URL}' 2>&1 || true`), /connection slots are reserved/);
  assert.equal(await node.visit('steady'), steady);
  assert.doesNotMatch(await node.shell('dmesg'), /Out of memory/);
});
