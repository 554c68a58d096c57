import assert from 'node:assert/strict';
import { it } from 'node:test';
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
import { userData } from '../cluster/rig/login';
import { mountBackupPrograms, startS3Server } from '../cluster/rig/s3Server';
import { UNRULY_APP } from '../cluster/rig/unrulyApp';
import { CARDS, patiently, startGuest } from './guest';
import { megabytesOf } from './memory';
import { testPowerCuts } from './powerCuts';
import { addRedisAndFolder, checkRedisAndFolder, inApp, REDIS_AND_FOLDER_MB } from './redisAndFolder';

const PSQL = `${POSTGRES_PROGRAMS}/psql -At -h ${POSTGRES_SOCKETS} -p ${DATABASE_PORTS.postgres} -U postgres`;
const PGBENCH = `${POSTGRES_PROGRAMS}/pgbench`;
const URL = `postgres://load:secret@${DATABASE_PROXY.host}/load?sslmode=disable`;
/** What the limits of apps leave to the database on such a node. */
const SHARE_MB = 356;

/** Runs in the app's image. It prints the first answer of the database. */
const GREET_DATABASE = String.raw`node -e '
const { port, hostname } = new URL(process.env.DATABASE_URL);
const socket = require("net").connect(port, hostname);
const login = Buffer.from("\0\0\0\0\0\x03\0\0user\0app_steady\0\0");
login.writeUInt32BE(login.length);
socket.on("data", (data) => { console.log(data.toString("latin1")); socket.destroy(); }).write(login)'`;

it('A droplet of 1 GB holds an app with Redis, a shared folder, and the database with all its connections, also through power cuts', async (t) => {
  const guest = startGuest(userData(swapSizeMbFor(25)), 1024);
  t.after(() => guest.stop());
  const node = await guest.logIn();
  assert.equal(await node.shell("until grep -sE '^(ready|failed)' /run/deis/base; do sleep 1; done"), 'ready');
  await node.form(CARDS.private.v4.address);

  // One node has no standby to wait for.
  await node.shell(TURN_SYNCHRONOUS_MODE_OFF);
  await patiently(async () => assert.ok((await node.call('status', {})).hasQuorum));
  await node.call('installDatabase', {});
  await node.call('startDatabase', {});
  const { connections } = await patiently(async () => {
    const { database } = await node.call('status', {});
    return database?.isSetUp === true ? database : assert.fail(JSON.stringify(database));
  });
  assert.equal(connections, 50);

  const s3 = await startS3Server(await mountBackupPrograms());
  t.after(() => s3.stop());
  await node.call('createApp', { app: 'steady' });
  await node.job('addDatabase', { app: 'steady', inherit: false, replace: false });
  await addRedisAndFolder(node, 'steady', s3.bucket('backups'));
  await node.deploy('steady', UNRULY_APP);
  const steady = await node.visit('steady', '/hold/100');
  assert.match(await inApp(node, 'steady', GREET_DATABASE), /^R.*SCRAM-SHA-256/s);
  await t.test(`Redis and the folder work, and take at most ${REDIS_AND_FOLDER_MB} MB when idle`, (each) =>
    checkRedisAndFolder(each, node, 'steady'),
  );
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

  await node.shell('systemctl stop load');
  await testPowerCuts(t, guest, node, { app: 'steady', psql: PSQL });
});
