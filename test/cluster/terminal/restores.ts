/** `pg:restore`, with the rows of the app `shop`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { createRepository, remoteAt } from '../git/userGit';
import { sqlAsApp, sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { containers, nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';
import { addOrders, CONTENT } from './data';
import { withProfile } from './profile';
import { aliasAt, filesOfShop, pipeThrough, type Ended } from './shell';

const INTO_CACHE = 'pg:restore -a shop cache --force';
const LOADING = "SELECT datname FROM pg_database WHERE datname LIKE 'deis\\_restore\\_%'";
const MARK = 'SELECT note FROM untouched';

async function inShell(host: string, line: string, input: Buffer | string = ''): Promise<Ended> {
  const { stdout, stderr, code } = await pipeThrough(['sh', '-c', withProfile(host, line)], input);
  return { stdout: `${stdout}`, stderr: `${stderr}`, code };
}

function assertRefused({ stderr, code }: Ended, cause: RegExp): void {
  assert.match(stderr, cause);
  assert.equal(code, 1);
}

/** A standby has to pass the dump on to the primary. */
async function findNodes(cluster: OpenCluster) {
  await addOrders(cluster);
  const { primary: name } = await waitForDatabase(cluster);
  const nodes = await nodesOf(cluster.id);
  const [standby = assert.fail(), other = assert.fail()] = nodes.filter((node) => node.name !== name);
  return { primary: nodes.find((node) => node.name === name) ?? assert.fail(), standby, other };
}

export async function copiesToStaging(t: TestContext, cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  const { standby } = await findNodes(cluster);
  const run = (line: string, input?: string) => inShell(standby.address, line, input);
  const { git, commitFiles, addRemote } = await createRepository(cluster, 'staging');
  await addRemote();
  t.after(async () => {
    await operator.databases.destroy(id, 'staging', context);
    await operator.apps.destroy(id, 'staging', context);
  });
  await operator.databases.add(id, 'staging', context);
  await commitFiles({ ...filesOfShop('staging', false), Procfile: 'web: node /server.js\nworker: sleep 3600\n' });
  assert.match(await git('push', remoteAt(standby, 'staging'), 'main'), /Released/);
  assert.equal((await run('deis ps:scale -a staging web=1 worker=1')).code, 0);
  assert.equal((await run('deis pg:psql -a staging', "CREATE TABLE untouched AS SELECT 'old' AS note")).code, 0);

  const copy = 'deis pg:dump -a shop | deis pg:restore -a staging --force';
  assertRefused(await run(copy), /staging has workers.*jobs:off/);
  const paused = await run('deis jobs:off -a staging');
  assert.equal(paused.code, 0, paused.stderr);
  const { stdout, stderr } = await run(copy);
  assert.match(stdout, /^Restored the database of staging/, stderr);
  assert.equal(await sqlAsApp(cluster, 'staging', CONTENT), await sqlAsApp(cluster, 'shop', CONTENT));
  await operator.backups.restore(id, 'staging', { kind: 'undo' }, context);
  assert.match(await sqlAsApp(cluster, 'staging', MARK), /old$/);
}

/** Puts a mark into the additional database, and gives a dump that would replace it. */
async function prepare(cluster: OpenCluster, host: string) {
  await sqlAsApp(cluster, 'shop.cache', "CREATE TABLE IF NOT EXISTS untouched AS SELECT 'old' AS note");
  const { stdout: dump, code } = await pipeThrough([...aliasAt(host).command, 'pg:dump', '-a', 'shop'], '');
  assert.equal(code, 0);
  return { dump, assertUntouched: async () => assert.match(await sqlAsApp(cluster, 'shop.cache', MARK), /old$/) };
}

export async function refusesCutDump(t: TestContext, cluster: OpenCluster): Promise<void> {
  const { primary, standby } = await findNodes(cluster);
  const { dump, assertUntouched } = await prepare(cluster, standby.address);
  const restore = (input: Buffer | string, flag = '') => inShell(standby.address, `deis ${INTO_CACHE} ${flag}`, input);
  for (const length of [2_000, dump.length - 100])
    assertRefused(await restore(dump.subarray(0, length)), /incomplete.*data was not changed/);
  assertRefused(await inShell(standby.address, `deis pg:dump -a slip | deis ${INTO_CACHE}`), /input is empty/);

  // A restore that fails while its own dump waits for it must not wait for that dump in turn.
  const damaging = `deis pg:dump -a shop | { echo 'CREATE TABLE a (); SELECT slip;'; base64 | sed 's/^/-- /'; }`;
  const start = performance.now();
  assertRefused(await inShell(standby.address, `${damaging} | deis ${INTO_CACHE}`), /column "slip"/);
  assert.ok(performance.now() - start < 60_000);

  // This SQL would be a whole dump, if its end were that of the input.
  const [program = '', ...words] = aliasAt(standby.address).command;
  const client = spawn(program, [...words, INTO_CACHE]);
  t.after(() => client.kill('SIGKILL'));
  await eventually(async () => assert.equal(await sqlOn(cluster, primary.name, LOADING), ''), 60_000);
  client.stdin.write(`CREATE TABLE half (id int);\n${'INSERT INTO half VALUES (1);\n'.repeat(1_000)}`);
  await eventually(async () => assert.notEqual(await sqlOn(cluster, primary.name, LOADING), ''), 60_000);
  client.kill('SIGKILL');
  await eventually(async () => assert.equal(await sqlOn(cluster, primary.name, LOADING), ''), 45_000);

  const lacking = 'CREATE TABLE kept (id int);\nCREATE INDEX ON kept (slip(id));\n';
  assertRefused(await restore(lacking), /not everything else.*add --allow-missing/);
  await assertUntouched();
  const allowed = await restore(lacking, '--allow-missing');
  assert.deepEqual([/Warning: .*slip/.test(allowed.stderr), allowed.code], [true, 0], allowed.stderr);
}

/** One restore passes through a node that dies. Then the primary dies under another. Both stay off. */
export async function survivesDeadNodes(t: TestContext, cluster: OpenCluster): Promise<void> {
  const { primary, standby, other } = await findNodes(cluster);
  const { dump, assertUntouched } = await prepare(cluster, other.address);

  async function killDuringRestore(host: string, victim: typeof primary) {
    const client = spawn('sh', ['-c', withProfile(host, `deis ${INTO_CACHE}`)]);
    t.after(() => client.stdin.destroy());
    const closed = once(client, 'close');
    let stderr = '';
    client.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    client.stdin.on('error', () => undefined).write(dump.subarray(0, dump.length >> 1));
    await eventually(async () => assert.notEqual(await sqlOn(cluster, primary.name, LOADING), '', stderr), 60_000);
    // A node that loses its power does not close its connections.
    await pipeThrough(['docker', 'exec', victim.container, 'iptables', '-I', 'OUTPUT', '-j', 'DROP'], '');
    const start = performance.now();
    await containers.power(victim.id, 'power_off');
    const [code] = (await closed) as [number];
    const seconds = Math.round((performance.now() - start) / 1000);
    t.diagnostic(`The command ended after ${seconds} s: ${stderr}`);
    assert.ok(seconds < 60);
    return { stdout: '', stderr, code };
  }

  assert.equal((await killDuringRestore(standby.address, standby)).code, 255);
  await eventually(async () => assert.equal(await sqlOn(cluster, primary.name, LOADING), ''), 90_000);
  await assertUntouched();
  assertRefused(await killDuringRestore(other.address, primary), /primary has stopped answering/);
  await eventually(assertUntouched);
  await eventually(async () => {
    const { stderr, code } = await inShell(other.address, `deis ${INTO_CACHE}`, dump);
    assert.equal(code, 0, stderr);
  });
  assert.equal(await sqlAsApp(cluster, 'shop.cache', CONTENT), await sqlAsApp(cluster, 'shop', CONTENT));
}

export async function powersOn(cluster: OpenCluster): Promise<void> {
  await Promise.all((await nodesOf(cluster.id)).map(({ id }) => containers.power(id, 'power_on')));
  await addOrders(cluster);
  const { primary } = await waitForDatabase(cluster);
  await eventually(async () => assert.equal(await sqlOn(cluster, primary, LOADING), ''));
}
