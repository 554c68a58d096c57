/** The commands that give an app data: cancelled halfway, done before, and done from a second cluster with the same bucket. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { OperationContext } from '../../../src/core/model/requests';
import { deploy, siteOf } from '../apps/apps';
import { deletingData, sqlAsApp } from '../rig/database';
import { eventually } from '../rig/eventually';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { visitNode } from '../rig/visitRouter';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

const APP = 'shop';
const DOMAIN = 'www.shop.test';

type Question = 'cancelled halfway' | 'done before' | 'on a second cluster';
type Answer = readonly [answer: string, check: () => Promise<void>];

async function cancelAt(step: RegExp, work: (context: OperationContext) => Promise<unknown>): Promise<void> {
  const cancel = new AbortController();
  const report = (text: string): void => (step.test(text) ? cancel.abort() : undefined);
  await assert.rejects(work({ signal: cancel.signal, report }), { name: 'AbortError' });
}

it('A command that gives an app data', { timeout: 1_800_000 }, async (story) => {
  const [operator, s3] = await Promise.all([openOperator('again'), mountBackupPrograms().then(startS3Server)]);
  story.after(() => (operator.dispose(), s3.stop()));
  const { apps, backups, clusterRestores, clusters, databases, redis } = operator;
  const bucket = s3.bucket('backups');
  let id = '';

  const sql = (script: string) => sqlAsApp(openCluster(operator, id), APP, script);
  const rows = async () => /^rows: (.*)$/m.exec(await sql("SELECT 'rows: ' || string_agg(n::text, ' ') FROM t"))?.[1];
  const key = async () => (await redis.runCli(id, APP, 'GET key', context)).output.trim();
  const shell = async (command: string) => (await apps.run(id, APP, command, context)).output.trim();
  const isPaused = async () => (await apps.list(id, context.signal))[0]?.isPaused === true;
  const addFolder = async (inherit: boolean, on = context) =>
    (await apps.folders.add(id, { app: APP, path: '/data', storage: { kind: 'bucket', bucket }, inherit }, on))
      .existing;

  /** The ids of the first cluster's backups with the rows 1, and with 1 and 2. */
  const older = { apps: '', dump: '' };
  const newer = { apps: '', dump: '' };
  async function backUp(ids: typeof older): Promise<void> {
    await operator.ask(id, 'databases', 'backUpNow', {}, context);
    ids.apps = (await clusterRestores.list(id, bucket, context))[0]?.id ?? '';
    ids.dump = (await backups.list(id, context))[0]?.id ?? '';
  }
  const restoreRows = ({ dump }: typeof older, on = context) =>
    backups.restore(id, APP, { kind: 'backup', id: dump, bucket }, on);
  const undo = () => backups.restore(id, APP, { kind: 'undo' }, context);
  async function restoreApp(ids: typeof older, more: { apps?: string[]; isOldClusterGone?: boolean }, on = context) {
    const [app] = (await clusterRestores.restore(id, { bucket, id: ids.apps, ...more }, on)).apps;
    return `${app?.outcome}: ${app?.notes.join(' ')}`;
  }

  const COMMANDS: Record<string, Record<Question, Answer>> = {
    'Add Database': {
      'cancelled halfway': [
        'is finished without a question',
        async () => {
          await cancelAt(/Starting|Waiting for the routers/, (on) => databases.add(id, APP, on));
          await databases.add(id, APP, context);
          await sql('CREATE TABLE t AS SELECT 1 AS n');
          assert.equal(await rows(), '1');
        },
      ],
      'done before': [
        'keeps the rows and the URL',
        async () => {
          const url = await shell('echo $DATABASE_URL');
          await databases.add(id, APP, context);
          assert.deepEqual([await rows(), await shell('echo $DATABASE_URL')], ['1', url]);
        },
      ],
      'on a second cluster': [
        "is empty, and its backups leave the first cluster's alone",
        async () => {
          const before = await backups.list(id, context, bucket);
          await databases.add(id, APP, context);
          await assert.rejects(rows(), /relation "t" does not exist/);
          await backups.setUp(id, bucket, context);
          const after = await backups.list(id, context);
          assert.deepEqual(
            after.filter(({ cluster }) => cluster !== id),
            before,
          );
        },
      ],
    },
    'Add Redis': {
      'cancelled halfway': [
        'is finished without a question',
        async () => {
          await cancelAt(/Starting Redis/, (on) => redis.add(id, APP, on));
          await redis.add(id, APP, context);
          await redis.runCli(id, APP, 'SET key first', context);
          assert.match(await key(), /first/);
        },
      ],
      'done before': [
        'keeps the keys',
        async () => {
          await redis.add(id, APP, context);
          assert.match(await key(), /first/);
        },
      ],
      'on a second cluster': [
        'is empty',
        async () => {
          await redis.add(id, APP, context);
          assert.doesNotMatch(await key(), /first/);
        },
      ],
    },
    'Add Shared Folder': {
      'cancelled halfway': [
        'is finished',
        async () => {
          await cancelAt(/Mounting/, (on) => addFolder(false, on));
          await addFolder(true);
          assert.equal(await shell('echo first > /data/file; cat /data/file'), 'first');
        },
      ],
      'done before': [
        'keeps the files without a question',
        async () => assert.deepEqual([await addFolder(false), await shell('cat /data/file')], [undefined, 'first']),
      ],
      'on a second cluster': [
        'shares no file without a question',
        async () => {
          assert.match((await addFolder(false)) ?? '', /shared-folders\/shop/);
          assert.match(await shell('cat /data/file'), /No such file/);
        },
      ],
    },
    'Restore Database': {
      'cancelled halfway': [
        'leaves the old or the new rows, and can be repeated',
        async () => {
          await backUp(older);
          await sql('INSERT INTO t VALUES (2)');
          await backUp(newer);
          await cancelAt(/ of /, (on) => restoreRows(older, on));
          assert.match((await rows()) ?? '', /^1( 2)?$/);
          await eventually(() => restoreRows(older), 60_000);
          assert.equal(await rows(), '1');
        },
      ],
      'done before': [
        'loads the backup again, and keeps what it replaces',
        async () => {
          await sql('INSERT INTO t VALUES (3)');
          await restoreRows(older);
          assert.equal(await rows(), '1');
          await undo();
          assert.equal(await rows(), '1 3');
        },
      ],
      'on a second cluster': [
        "loads the first cluster's rows",
        async () => {
          await restoreRows(newer);
          await sql('INSERT INTO t VALUES (4)');
          assert.equal(await rows(), '1 2 4');
        },
      ],
    },
    'Restore Cluster': {
      'cancelled halfway': [
        'is resumed, and gives a destroyed app its kept rows, keys and files',
        async () => {
          await apps.destroy(id, APP, context);
          await cancelAt(/Downloading the image/, (on) => restoreApp(newer, { isOldClusterGone: true }, on));
          assert.match(await restoreApp(older, { isOldClusterGone: true }), /^skipped: .*choose its backup/);
          assert.match(await restoreApp(newer, { isOldClusterGone: true }), /^restored: .*that was kept/);
          assert.deepEqual([await rows(), await shell('cat /data/file'), await isPaused()], ['1 3', 'first', false]);
          assert.match(await key(), /first/);
        },
      ],
      'done before': [
        'changes nothing, and says so',
        async () => {
          assert.match(await restoreApp(newer, {}), /^skipped: .*nothing was loaded.*Destroy App/);
          assert.deepEqual([await rows(), await isPaused()], ['1 3', false]);
        },
      ],
      'on a second cluster': [
        'never takes a rehearsal for the chosen backup',
        async () => {
          await apps.destroy(id, APP, context);
          assert.match(await restoreApp(older, {}), /^skipped: .*name shop in "apps"/);
          assert.match(await restoreApp(older, { apps: [APP] }), /^restored: .*replaces the rows/);
          const [{ publicAddress = '' } = {}] = (await openCluster(operator, id).look()).nodes;
          const visit = () => visitNode(publicAddress, 'shop.test');
          assert.deepEqual([await rows(), await visit()], ['1', 'shop is up']);

          const gone = { apps: [APP], isOldClusterGone: true };
          assert.match(await restoreApp(newer, gone), /^skipped: .*stays paused.*Destroy App and Destroy Redis/);
          assert.deepEqual([await rows(), await isPaused()], ['1', true]);

          await apps.destroy(id, APP, context);
          await redis.destroy(id, APP, context);
          assert.match(await restoreApp(newer, gone), /^restored: /);
          // Without the pause, that name is redirected to the primary domain.
          assert.deepEqual([await rows(), await isPaused(), await visit()], ['1 2', false, undefined]);
          await undo();
          assert.equal(await rows(), '1');
        },
      ],
    },
  };

  async function onCluster(name: string, prepare: () => Promise<unknown>, ...questions: Question[]) {
    ({ id } = await clusters.create(swarmSpec(name, { instances: 3 }), context));
    try {
      await prepare();
      for (const [command, answers] of Object.entries(COMMANDS))
        for (const question of questions)
          await story.test(`${command}, ${question}, ${answers[question][0]}`, answers[question][1]);
    } finally {
      await clusters.destroy(id, deletingData);
    }
  }

  async function openShop(): Promise<void> {
    await deploy({ operator, id }, APP, siteOf('shop is up'));
    for (const domain of [DOMAIN, 'shop.test']) await apps.addDomain(id, APP, domain, context);
    await apps.setSettings(id, APP, { primaryDomain: DOMAIN }, context);
    await backups.setUp(id, bucket, context);
  }
  await onCluster('first', openShop, 'cancelled halfway', 'done before');
  await onCluster('second', () => deploy({ operator, id }, APP, siteOf('another shop')), 'on a second cluster');
});
