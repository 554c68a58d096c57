/** A year of a cluster in about 15 minutes. Go programs and HAProxy ignore a faked clock, so the records are backdated instead. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Message } from '../../../src/agent/cluster/alertsRecord';
import { TRAFFIC_FOLDER } from '../../../src/agent/traffic/trafficStore';
import { DAY, HOUR } from '../../../src/core/model/measures';
import { JUDGES, type ProductionFacts } from '../../../src/core/production/lines';
import { startReceiver } from '../../webhookReceiver';
import { setUpDatabaseServer, sqlAsApp } from '../rig/database';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { restic, snapshotCopier, yearBefore } from '../rig/oldBackups';
import { recordChange } from '../rig/records';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { INTERNET } from '../rig/stage';
import { visitNode } from '../rig/visitRouter';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';
import { extrapolate, measure, ROUND } from './growth';
import { copyUpload, moveRows, readConfigInBucket, recipeWith } from './recipes';
import { APP_KEY, backUp, FORGOTTEN, openShop, ORDERS, SHOP, work } from './shop';

const YEAR = 365 * DAY;
/** On this computer, the folder of a node's database is a bind mount of this one. */
const DATABASE_FOLDER = '/var/lib/docker/deis-database';
const ALERT_MS = 300_000;

it('A cluster that is left alone for a year', { timeout: 3_000_000 }, async (story) => {
  const root = await mountBackupPrograms();
  const s3 = await startS3Server(root);
  story.after(() => s3.stop());
  const bucket = s3.bucket('backups');
  let webhookStatus = 200;
  const webhook = await startReceiver(story, INTERNET, (reply) => reply.writeHead(webhookStatus).end());
  const heartbeat = await startReceiver(story, INTERNET);

  const operator = await openOperator('ageing');
  story.after(() => operator.dispose());
  const { id } = await operator.clusters.create(swarmSpec('old', { instances: 3 }), context);
  const cluster = openCluster(operator, id);
  const nodes = (await cluster.look()).nodes.map(({ name }) => name);
  const onAll = (script: string) => Promise.all(nodes.map((node) => cluster.onNode(node, 'sudo', 'sh', '-ec', script)));
  // The nodes share this computer's disk, which no test may fill.
  await onAll(`mount --mkdir -t tmpfs -o size=16g,mode=755 tmpfs ${DATABASE_FOLDER}`);
  await setUpDatabaseServer(cluster);
  await openShop(cluster);
  await operator.backups.setUp(id, bucket, context);
  await operator.alerts.setUp(id, { url: webhook.origin, heartbeatUrl: heartbeat.origin, format: 'json' }, context);

  const sql = (text: string) => sqlAsApp(cluster, SHOP, text);
  const listBackups = () => operator.backups.list(id, context);
  const readTest = async () => (await cluster.look()).backups?.databases?.[0]?.restoreTest;
  const judgeBackups = async () =>
    JUDGES.backups({ cluster: await cluster.look(), now: Date.now() } as ProductionFacts);
  const messages = () => webhook.requests.map(({ body }) => JSON.parse(body) as Message);
  const waitForAlert = (kind: string, status = 'problem') =>
    eventually(() => {
      const found = messages().find((each) => each.kind === kind && each.status === status);
      return Promise.resolve(found?.text ?? assert.fail(`No ${kind} ${status} among ${JSON.stringify(messages())}`));
    }, ALERT_MS);
  /** `revive` is the source of a reviver for the record's JSON. An agent may write the record at the same moment. */
  const changeRecord = (name: string, revive: string) => {
    const change = recordChange(name, `(text) => JSON.stringify(JSON.parse(text, ${revive}))`);
    return eventually(() => cluster.onNode(nodes[0] ?? '', 'sudo', 'node', '-e', change));
  };
  const backdate = (name: string, ms: number) =>
    changeRecord(name, `(key, value) => (key.endsWith("At") ? value - ${ms} : value)`);

  const oldLog = `${new Date(Date.now() - YEAR).toISOString().slice(0, 13)}.1.log`;
  const routers = await nodesOf(id);

  await story.test('expires its backups, prunes the bucket, and tests a restore', async (t) => {
    // A node makes an app's folder when it first counts a request.
    for (const { address } of routers) await visitNode(address, `${FORGOTTEN}.localhost`);
    await eventually(() => onAll(`cd ${TRAFFIC_FOLDER}/apps/${FORGOTTEN}.*; echo old > ${oldLog}`));
    await eventually(async () => assert.equal((await readTest())?.outcome, 'passed'), ALERT_MS);
    const [first = assert.fail()] = await listBackups();
    const copy = await snapshotCopier(root, bucket, first.id);
    const past = yearBefore(first.takenAt);
    await copy(past);
    // Only this backup has its data, and it is too old to stay.
    const { tags } = JSON.parse(await restic(root, bucket, 'cat', 'snapshot', first.id)) as { tags: string[] };
    const labels = [`--tag=${tags.join()}`, '--time=2020-01-01 00:00:00', `--stdin-filename=${SHOP}.dump`];
    const listPacks = async () => (await restic(root, bucket, 'list', 'packs', '--no-lock')).split('\n');
    const packs = await listPacks();
    await restic(root, bucket, 'backup', ...labels, '--stdin-from-command', '--', 'head', '-c2M', '/dev/urandom');
    const expiredPacks = (await listPacks()).filter((pack) => !packs.includes(pack));
    assert.notDeepEqual(expiredPacks, []);

    const since = Date.now();
    await backdate('deis.backups', YEAR);
    await eventually(
      async () => {
        const test = await readTest();
        assert.ok(test?.outcome === 'passed' && test.testedAt > since && test.rows === ORDERS, JSON.stringify(test));
        assert.ok(!(await listPacks()).some((pack) => expiredPacks.includes(pack)), 'The bucket is not pruned.');
      },
      ALERT_MS,
      3_000,
    );
    const listedAt = Date.now();
    const ages = (await listBackups()).map(({ takenAt }) => since - takenAt);
    t.diagnostic(`${ages.length} of ${past.length + 3} backups stay, and are listed in ${Date.now() - listedAt} ms.`);
    assert.ok(ages.filter((age) => age < 4 * DAY + HOUR).length >= 96 && ages.length < 140, `${ages.length}`);
    assert.ok(Math.abs(Math.max(...ages) - YEAR) < 45 * DAY, `${Math.max(...ages) / DAY} days`);
  });

  await story.test('grows by no more than its budgets', async (t) => {
    const measureAfter = async (round: Parameters<typeof work>[2]) => {
      await work(cluster, nodes, round);
      return await measure(cluster, nodes, FORGOTTEN);
    };
    // The warm-up fills the places of old images, tasks and runs.
    const before = await measureAfter({ deploys: 3, backups: 2, jobs: 6, checks: 50 });
    const figures = extrapolate(before, await measureAfter(ROUND), await measureAfter(ROUND));
    t.diagnostic('| On one node | At first | Round 1 | Round 2 | Noise | In a year, extrapolated | Budget |');
    for (const { row } of figures) t.diagnostic(row);
    assert.deepEqual(
      figures.flatMap(({ row, isWithinBudget }) => (isWithinBudget ? [] : row)),
      [],
    );
    // The disk of this computer may really be nearly full, and Debian 13 will grow old.
    assert.deepEqual(
      messages().filter(({ kind }) => !['test', 'disk', 'oldSystem'].includes(kind)),
      [],
    );
  });

  const CONTENT = `SELECT count(*) || ' ' || md5(string_agg(id || note, '' ORDER BY id)) AS content FROM orders`;
  const readContent = async () => (await sql(CONTENT)).split('\n').at(-1);

  await story.test('lets its owner leave with the rows, the uploads and the secrets', async () => {
    const runInShop = async (command: string) => (await operator.apps.run(id, SHOP, command, context)).output;
    await runInShop('echo picture > /uploads/one.png');
    assert.ok((await runInShop('env')).includes(`APP_KEY=${APP_KEY}`));
    assert.equal((await readConfigInBucket(root, bucket, SHOP))?.['APP_KEY'], APP_KEY);
    assert.equal(await copyUpload(cluster, SHOP, 'one.png'), 'picture\n');
    assert.equal(await moveRows(cluster, root, CONTENT), await readContent());
  });

  await story.test('reports a DELETE, updates that fail, and disks that a restore will soon outgrow', async (t) => {
    assert.equal(await judgeBackups(), 'done');
    await onAll(`mount -o remount,size=$(($(du -sm ${DATABASE_FOLDER} | cut -f 1) + 4500))m ${DATABASE_FOLDER}`);
    const failure = JSON.stringify({ since: Date.now() - 3 * DAY, reason: 'apt failed' });
    await onAll(`echo '${failure}' > /var/lib/deis/update-failure.json`);
    const content = await readContent();
    await sql("DELETE FROM orders WHERE id > 100; INSERT INTO orders (note) VALUES ('newer')");
    await backUp(cluster);
    for (const kind of ['shrinkage', 'updates', 'restoreRoom']) t.diagnostic(await waitForAlert(kind));
    assert.equal(await judgeBackups(), 'noRoom');

    await t.test('while one table can still be brought back, beside the newer rows', async () => {
      const { completeAt } = (await cluster.look()).backups?.databases?.[0]?.shrinkage ?? assert.fail();
      const complete = (await listBackups()).find(({ takenAt }) => takenAt === completeAt) ?? assert.fail();
      await operator.backups.loadRestore(id, SHOP, { source: { kind: 'backup', id: complete.id }, title: '' }, context);
      await sql(recipeWith('\\connect :loaded'));
      assert.match(await sql("DELETE FROM orders WHERE note = 'newer' RETURNING id"), new RegExp(`${ORDERS + 1}`));
      assert.equal(await readContent(), content);
      await backUp(cluster);
      await waitForAlert('shrinkage', 'resolved');
    });
  });

  // An agent looks for them every ten minutes.
  await story.test('has deleted its old logs', () =>
    eventually(
      async () => assert.equal((await onAll(`find ${TRAFFIC_FOLDER} -name ${oldLog}`)).join(''), ''),
      600_000,
      5_000,
    ),
  );

  await story.test('repeats its problems after a week, and stops its heartbeat if the webhook is dead', async (t) => {
    webhookStatus = 404;
    await backdate('deis.alerts', 7 * DAY);
    const reminder = await waitForAlert('reminder');
    t.diagnostic(reminder);
    assert.match(reminder, /Security updates/);
    assert.match(reminder, /room to restore/);

    const anHourAgo = new Date(Date.now() - HOUR).toISOString();
    await changeRecord('deis.alerts', `(key, value) => (key === "time" ? "${anHourAgo}" : value)`);
    // A new agent would call the heartbeat as soon as it is in charge.
    await onAll('systemctl restart deis-agent');
    const beats = heartbeat.requests.length;
    await eventually(async () => assert.match((await cluster.look()).alerts?.heartbeatProblem ?? '', /stopped/));
    assert.equal(heartbeat.requests.length, beats);

    webhookStatus = 200;
    await operator.ask(id, 'alerts', 'testAlerts', {}, context);
    await eventually(() => Promise.resolve(assert.ok(heartbeat.requests.length > beats)));
  });
});
