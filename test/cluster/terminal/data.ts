/** Data that passes through a terminal, for the app `shop`. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { POSTGRES_PROGRAMS } from '../../../src/protocol/database/server';
import { sqlAsApp, sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { stage } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';
import { aliasAt, checksumOf, MB, pipeThrough } from './shell';

type Alias = ReturnType<typeof aliasAt>;

/** Longer than Docker and the agent's socket wait for a reader, and than a reader may stall while it blocks others. */
const PAUSE_MS = 20_000;

export async function passesBytes({ command }: Alias): Promise<void> {
  const raw = [...command, 'run', '--raw'];
  const input = randomBytes(200 * MB);
  for (const pause of [0, PAUSE_MS]) {
    const { stdout, stderr, code } = await pipeThrough([...raw, 'cat'], input, sleep(pause));
    assert.deepEqual([stdout.length, checksumOf(stdout), `${stderr}`, code], [input.length, checksumOf(input), '', 0]);
  }
  const small = input.subarray(0, MB);
  const apart = await pipeThrough([...raw, 'printf out; cat >&2; exit 7'], small);
  assert.deepEqual([`${apart.stdout}`, checksumOf(apart.stderr), apart.code], ['out', checksumOf(small), 7]);
}

/** With these sizes, a command ends while its last bytes are in one or another of the buffers on their way. */
export async function waitsForReader({ command }: Alias): Promise<void> {
  const input = randomBytes(20 * MB);
  const pause = sleep(2 * PAUSE_MS);
  const readsPart = async (size: number): Promise<void> => {
    const { stdout, stderr, code } = await pipeThrough([...command, 'run', '--raw', `head -c ${size}`], input, pause);
    assert.deepEqual([stdout.length, `${stderr}`, code], [size, '', 0]);
  };
  const printsLines = async (): Promise<void> => {
    const print = `node -e 'for (let n = 0; n < 30000; n++) console.log(String(n).padEnd(150, "."))'`;
    const { stdout, stderr, code } = await pipeThrough([...command, 'run', print], '', pause);
    assert.deepEqual([stdout.length, `${stderr}`, code], [30_000 * 151, '', 0]);
  };
  await Promise.all([printsLines(), ...[2.5, 3, 3.5, 4, 4.25, 4.5, 5].map((size) => readsPart(size * MB))]);
}

export const CONTENT = 'SELECT count(*), md5(string_agg(note, id::text ORDER BY id)) FROM orders';

export async function addOrders(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  if ((await cluster.look()).database?.databases.some(({ app }) => app === 'shop') === true) return;
  await operator.databases.add(id, 'shop', context);
  await operator.databases.add(id, 'shop', context, { names: ['cache'] });
  // The dump must be larger than all buffers on its way.
  await sqlAsApp(
    cluster,
    'shop',
    `CREATE TABLE orders (id serial PRIMARY KEY, note text);
    INSERT INTO orders (note) SELECT string_agg(md5(random()::text), '') FROM generate_series(1, 1500000) n GROUP BY n / 1000`,
  );
}

export async function dumpsRows(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  await addOrders(cluster);
  const { primary } = await waitForDatabase(cluster);
  const standby = (await nodesOf(id)).find(({ name }) => name !== primary) ?? assert.fail();
  const deis = aliasAt(standby.address);
  const { stdout: values } = await deis('run', '--raw', 'env');
  assert.match(values, /^DATABASE_URL=postgres\w*:\/\/app_shop:\w{48}@/m);
  await sqlAsApp(cluster, 'shop', `INSERT INTO orders (note) VALUES ($v$${values}$v$), ('15432')`);
  const rows = await sqlAsApp(cluster, 'shop', CONTENT);

  const { stdout, stderr, code } = await pipeThrough([...deis.command, 'pg:dump'], '', sleep(2 * PAUSE_MS));
  assert.equal(code, 0, `${stderr}`);
  assert.match(`${stderr}`, /^Warning: .* additional databases of shop are: cache\./);
  const restore = ['docker', 'exec', '-i', standby.container, `${POSTGRES_PROGRAMS}/pg_restore`, '--file=/dev/null'];
  assert.equal((await pipeThrough(restore, stdout)).code, 0);
  const path = `${stage.folder}/shop.dump`;
  writeFileSync(path, stdout);
  await operator.backups.restore(id, 'shop.cache', { kind: 'file', path }, context);
  assert.equal(await sqlAsApp(cluster, 'shop.cache', CONTENT), rows);

  assert.match((await deis('pg:dump', 'cache')).stdout, /^PGDMP[^]*app__shop_cache/);
  const log = (await deis('logs')).stdout;
  assert.match(log, /git key .* runs: run --raw env[^]*git key .* runs: pg:dump\n[^]*has finished pg:dump/);
  assert.doesNotMatch(log, /DATABASE_URL=/);
}

export async function givesWay(cluster: OpenCluster, { command }: Alias): Promise<void> {
  await addOrders(cluster);
  const { primary } = await waitForDatabase(cluster);
  const awaitSession = (condition: string) =>
    eventually(async () =>
      assert.notEqual(await sqlOn(cluster, primary, `SELECT pid FROM pg_stat_activity WHERE ${condition}`), ''),
    );
  const migrate = () =>
    sqlAsApp(cluster, 'shop', "SET lock_timeout = '60s'; ALTER TABLE orders ALTER note DROP DEFAULT");
  const isWriting = "wait_event = 'ClientWrite' AND datname = 'app_shop'";

  const dump = await pipeThrough([...command, 'pg:dump'], '', awaitSession(isWriting).then(migrate));
  assert.match(`${dump.stderr}`, /Error: The dump was stopped.* The output is incomplete/);
  assert.equal(dump.code, 1);

  const copy = await pipeThrough([...command, 'run', '--raw', 'node'], EXPORT, awaitSession(isWriting).then(migrate));
  assert.match(`${copy.stderr}`, /^Error: The command was ended, because its output had not been read/);
  assert.equal(copy.code, 1);
}

/** The image has no client for PostgreSQL, so this script logs in by itself, and prints the server's answer to a query as it comes. */
const EXPORT = String.raw`const { createHash, createHmac, pbkdf2Sync } = require('crypto');
const { hostname, port, username, password } = new URL(process.env.DATABASE_URL);
const socket = require('net').connect(port, hostname);
const sized = (text, own) => Buffer.concat([Buffer.from([0, 0, 0, text.length + own]), Buffer.from(text)]);
const send = (type, text) => socket.write(Buffer.concat([Buffer.from(type), sized(text, 4)]));
const hmac = (key, text) => createHmac('sha256', key).update(text).digest();
const ask = (type, text) => (send(type, text), new Promise((resolve) => socket.once('data', resolve)));
(async () => {
  await ask('', '\0\x03\0\0user\0' + username + '\0\0');
  const challenge = (await ask('p', 'SCRAM-SHA-256\0' + sized('n,,n=,r=once', 0))).toString('latin1', 9);
  const [nonce, salt, rounds] = challenge.split(',').map((part) => part.slice(2));
  const key = hmac(pbkdf2Sync(password, Buffer.from(salt, 'base64'), +rounds, 32, 'sha256'), 'Client Key');
  const answer = 'c=biws,r=' + nonce;
  const signature = hmac(createHash('sha256').update(key).digest(), ['n=,r=once', challenge, answer].join());
  await ask('p', answer + ',p=' + key.map((byte, at) => byte ^ signature[at]).toString('base64'));
  send('Q', 'COPY orders TO STDOUT\0');
  socket.pipe(process.stdout);
})();`;
