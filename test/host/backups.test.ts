import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import type { ClusterRestoreRequest } from '../../src/core/restore/clusterRestoreOperations';
import type { Bucket } from '../../src/core/model/data/backups';
import type { DatabaseSnapshot } from '../../src/core/model/data/database';
import { ClusterError } from '../../src/core/model/errors';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import type { Services } from '../../src/ui/calls/services';
import { endPause, restoreCluster } from '../../src/ui/restore/restoreCluster';
import { destroyApp } from '../../src/ui/apps/commands';
import { destroyCluster } from '../../src/ui/setup/destroyCluster';
import { resizeNodes } from '../../src/ui/nodes/resizeNodes';
import { backupCommands } from '../../src/ui/backups/commands';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { appTarget, readCall } from '../../src/ui/target';
import { backupsRow, clusterBackupRows, pauseRow } from '../../src/ui/backups/backupsRow';
import { DEIS } from '../software';
import { answerBoxes, choosing } from './window';

const cluster = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'digitalocean',
  state: 'healthy',
  units: [],
  steps: [],
  database: { databases: [] },
  nodes: [{}, {}, {}],
  cost: { hourly: 0.018, monthly: 12 },
  platform: { state: 'complete' },
  software: { ...DEIS, hasDatabases: true, hasUpdates: true },
} as unknown as ClusterSnapshot;
const PLACE = { url: 'https://s3.example.com/data', accessKeyId: 'id', secretAccessKey: 'secret' };
const TYPED = Object.values(PLACE).map((text) => ` ${text} `);
const clusterBackups = [
  { id: 'bbbbbbbb', cluster: 'old', takenAt: 2 },
  { id: 'aaaaaaaa', cluster: 'other', takenAt: 1 },
];
const APPS = [{ id: 'blog' }, { id: 'shop', isPaused: true }];
const FOUND = [
  { name: 'blog', state: 'exists', domains: [], databases: [], notes: ['A note on blog.'] },
  { name: 'shop', state: 'new', domains: [], databases: [], redis: { hasSnapshot: true }, notes: ['A note on shop.'] },
];

describe('The commands for backups and sizes', () => {
  let done: unknown[];
  let passphrase: string;
  let found: object;
  const stubs: { restore(): void }[] = [];
  function stub<T extends { restore(): void }>(made: T): T {
    stubs.unshift(made);
    return made;
  }
  beforeEach(() => ([done, passphrase, found] = [[], 'new', {}]));
  afterEach(() => stubs.splice(0).forEach((each) => each.restore()));

  const size = { memoryMb: 1024, vcpus: 1, priceMonthly: 6, priceHourly: 0.009 };
  const core = {
    ask: async (_id: string, _ability: string, name: string) => done.push(name),
    backups: {
      suggestPassphrase: async () => 'new',
      findPassphrase: async () => ({ passphrase: 'new', isConfirmed: true, hasChanged: true }),
      testRestore: async () => [
        { app: 'blog', outcome: 'passed', tables: 1, rows: 2 },
        { app: 'shop', outcome: 'incomplete', tables: 3, rows: 1200, detail: 'The index is missing.' },
      ],
      async list(_id: string, _context: unknown, bucket?: Bucket) {
        if (bucket !== undefined && bucket.passphrase !== passphrase)
          throw new ClusterError('Wrong.', { code: 'wrongPassphrase' });
        return [{ id: 'abc', app: 'shop', cluster: 'old', takenAt: 0, bytes: 1 }];
      },
      setUp: async (_id: string, bucket: Bucket) => done.push(bucket),
      download: async (_id: string, source: unknown, file: string) => (done.push(source, file), 2 ** 23),
    },
    clusterRestores: {
      list: async () => clusterBackups,
      read: async () => ({ ...clusterBackups[0], apps: FOUND, otherDatabases: ['gone'], ...found }),
      async restore(_id: string, { id, apps, isOldClusterGone }: ClusterRestoreRequest) {
        done.push({ id, apps, isOldClusterGone });
        const records = [{ name: 'shop.example.com', addresses: ['203.0.113.9'] }];
        return { apps: [{ name: 'shop', outcome: 'restored', status: 200, notes: ['[a](b)\n# c'] }], records };
      },
      endPause: async (_id: string, _context: unknown, emptied: string[] = []) => done.push('endPause', ...emptied),
    },
    apps: {
      appsOf: () => ({ apps: APPS }),
      list: async () => APPS,
      folders: {
        readStorage: async () => ({
          locations: [`${PLACE.url}/shared-folders/shop`, `${PLACE.url}2/shared-folders/blog`],
        }),
      },
    },
    clusters: { findLosses: async () => [] },
    sizes: {
      listSizes: async () => [
        { size: { ...size, slug: 'present' }, nodes: [] },
        { size: { ...size, slug: 'refused' }, nodes: ['a'], refusal: 'No.' },
        { size: { ...size, slug: 'larger' }, nodes: ['a', 'b', 'c'] },
      ],
      resize: async (_id: string, slug: string) => done.push(slug),
    },
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
  };
  let report = '';
  const services = {
    documents: { show: async (_title: string, markdown: string) => (report = markdown) },
    operator: new LazyOperator(
      async () => core as unknown as Operator,
      async () => true,
    ),
  } as unknown as Services;
  const target = appTarget(cluster, { name: 'shop' });
  const run = async (name: string, argument: unknown = target) =>
    backupCommands[`deis.database.${name}`]?.(services, readCall(argument));

  const file = vscode.Uri.file('/dumps/shop.dump');
  function saveAs(...answers: (vscode.Uri | undefined)[]): void {
    const { showSaveDialog } = vscode.window;
    Object.assign(vscode.window, { showSaveDialog: async () => answers.shift() });
    stub({ restore: () => Object.assign(vscode.window, { showSaveDialog }) });
  }

  it('Set Up Backups begins only when the user has saved the passphrase', async () => {
    stub(answerBoxes(...TYPED, undefined, ...TYPED, 'Copy for a Password Manager', 'wrong'));
    await run('setUpBackups');
    await run('setUpBackups');
    assert.equal(done.length, 0);
    stub(answerBoxes(...TYPED, 'Copy for a Password Manager', 'new'));
    await run('setUpBackups');
    assert.deepEqual(done, [{ ...PLACE, passphrase }]);
  });

  it('Stop Backups needs a confirmation, which says that the backups stay', async () => {
    const { shown } = stub(answerBoxes(undefined, 'Stop Backups'));
    await assert.rejects(run('stopBackups', { cluster: cluster.id }), /"confirmed": true/);
    await run('stopBackups');
    assert.equal(done.length, 0);
    await run('stopBackups');
    assert.deepEqual(done, ['stopBackups']);
    assert.match(shown[0]?.text ?? '', /existing backups stay in the bucket/);
  });

  it('Set Up Backups and Stop Backups name the apps whose folders keep the old key', async () => {
    Object.assign(cluster, { backups: { url: PLACE.url } });
    stub({ restore: () => Object.assign(cluster, { backups: undefined }) });
    const { shown } = stub(answerBoxes(undefined, ...TYPED, 'Copy for a Password Manager', 'new', 'OK'));
    await run('stopBackups');
    await run('setUpBackups');
    for (const box of [shown[0], shown.at(-1)]) assert.match(box?.text ?? '', /own copy of the key.* for shop\./);
  });

  it('Download Backup asks where to save the dump, and says that it is not encrypted', async () => {
    saveAs(undefined, file);
    const { shown } = stub(answerBoxes());
    await run('download');
    await run('download');
    assert.deepEqual(done, ['shop', file.fsPath]);
    assert.match(shown[0]?.text ?? '', /shop\.dump \(8 MB\)\. The file is not encrypted/);
  });

  it('a stored backup is downloaded from Show Backups, and by its id', async () => {
    saveAs(file);
    stub(choosing('shop'));
    stub(answerBoxes());
    await run('listBackups');
    await run('download', { cluster: cluster.id, backup: 'abc', file: file.fsPath });
    const byId = { id: 'abc', app: undefined, bucket: undefined };
    assert.deepEqual(done, [{ id: 'abc', app: 'shop' }, file.fsPath, byId, file.fsPath]);
  });

  it('Test Restore Now says what has not passed', async () => {
    const { shown } = stub(answerBoxes());
    await run('testRestore');
    assert.match(shown[0]?.text ?? '', /deis has not passed.*shop.*all 1,200 rows in 3 tables.*index is missing/);
    assert.equal(((await run('testRestore', { cluster: cluster.id })) as { isPassed: boolean }).isPassed, false);
  });

  it('Set Up Backups asks before a bucket with another passphrase replaces the present one', async () => {
    passphrase = 'theirs';
    Object.assign(cluster, { backups: { url: 'https://s3.example.com/former' } });
    stub({ restore: () => Object.assign(cluster, { backups: undefined }) });
    const { shown } = stub(answerBoxes(...TYPED, 'theirs', undefined, ...TYPED, 'theirs', 'Change Passphrase'));
    await run('setUpBackups');
    await run('setUpBackups');
    assert.deepEqual(done, [{ ...PLACE, passphrase }]);
    assert.match(shown.at(4)?.text ?? '', /former can still be opened only with the old one/);
  });

  it('Destroy Cluster warns of the passphrase, even if the backups are stopped and no database is left', async () => {
    const { shown } = stub(answerBoxes(undefined));
    await destroyCluster(services, readCall(target));
    assert.match(shown[0]?.text ?? '', /forgets their passphrase.*Another computer has changed it/);
  });

  it('Destroy App and Destroy Cluster name the secrets that no backup has', async () => {
    const apps = {
      list: async () => [{ id: 'blog' }, { id: 'shop' }],
      readDetails: async (_id: string, app: string) => ({
        configNames: app === 'shop' ? ['APP_KEY', 'APP_URL', 'SECRET_KEY_BASE'] : ['NODE_ENV'],
        releases: [{ createdAt: 2 }],
      }),
    };
    const original = core.apps;
    Object.assign(core, { apps });
    stub({ restore: () => [Object.assign(core, { apps: original }), Object.assign(cluster, { backups: undefined })] });
    for (const [backups, expected] of [
      [undefined, /No backup has these secrets of shop: APP_KEY, SECRET_KEY_BASE\..*Run Command in App/],
      [{ lastAt: 3, includesApps: false }, /No backup has these secrets of shop/],
      [{ lastAt: 1, includesApps: true }, /may lack these secrets of shop: APP_KEY.*Back Up Now/],
      [{ lastAt: 3, includesApps: true }, /^(?!.*secrets).*to confirm/s],
    ] as const) {
      Object.assign(cluster, { backups });
      const { shown } = stub(answerBoxes(undefined, undefined));
      await destroyCluster(services, readCall(target));
      await destroyApp(services, readCall(appTarget(cluster, { name: 'shop' })));
      assert.equal(shown.length, 2);
      for (const { text } of shown) assert.match(text, expected);
    }
  });

  it('the row warns of a database that has shrunk, or that outgrows its restore', () => {
    const says = (fields: object) => {
      const backups = { url: PLACE.url, lastAt: Date.now(), ...fields };
      return backupsRow('id', { backups, isCurrent: true }).facts.description ?? '';
    };
    assert.match(says({ databases: [{ app: 'shop', shrinkage: { percent: 90, completeAt: 0 } }] }), /^shop has shrunk/);
    assert.match(says({ databases: [{ app: 'shop' }], outgrowing: ['shop'] }), /^little room for a restore/);
  });

  it('the row tells the worst restore test, or the age of the oldest', () => {
    const says = (...tests: (readonly [outcome: string, days: number] | undefined)[]) => {
      const databases = tests.map((test) => ({
        app: 'shop',
        restoreTest: test && { outcome: test[0], testedAt: Date.now() - test[1] * 86_400_000 },
      }));
      const backups = { url: PLACE.url, lastAt: Date.now(), databases };
      return backupsRow('id', { backups, isCurrent: true } as unknown as DatabaseSnapshot).facts.description;
    };
    assert.deepEqual(
      [
        says(undefined),
        says(['passed', 1], ['passed', 2]),
        says(['passed', 1], ['skipped', 0]),
        says(['skipped', 0], ['failed', 1]),
      ],
      [
        'just now · restore not tested yet',
        'just now · restore tested 2 days ago',
        'restore test skipped · just now',
        'restore test failed · just now',
      ],
    );
  });

  it('the row warns without backups, and when they fail or are overdue', () => {
    const says = (backups?: object) =>
      backupsRow('id', { backups, isCurrent: true } as DatabaseSnapshot).facts.description;
    const ago = (minutes: number) => ({ url: PLACE.url, lastAt: Date.now() - minutes * 60_000 });
    assert.deepEqual(
      [says(), says(ago(20)), says({ ...ago(70), problem: 'No.' }), says(ago(180))],
      ["copies don't count", '20 min ago', 'failing · 70 min ago', 'overdue · 3 h ago'],
    );
  });

  it('the apps go to an existing bucket only after the user has agreed', async () => {
    const labels = (includesApps: boolean) =>
      clusterBackupRows({ ...cluster, backups: { url: PLACE.url, lastAt: 0, includesApps } }).map(
        ({ facts }) => facts.label,
      );
    assert.deepEqual([labels(false), labels(true)], [['Backups', 'Include apps in backups…'], ['Backups']]);
    const { shown } = stub(answerBoxes(undefined, 'Include Apps'));
    await assert.rejects(run('includeApps', { cluster: cluster.id }), /"confirmed": true/);
    await run('includeApps');
    await run('includeApps');
    assert.deepEqual(done, ['includeAppsInBackups']);
    assert.match(shown[0]?.text ?? '', /configuration with its secrets/);
  });

  function takeFirstChoices(): void {
    const { showQuickPick } = vscode.window;
    const pick = async (items: vscode.QuickPickItem[], { canPickMany = false }) =>
      canPickMany ? items.filter(({ picked }) => picked) : items[0];
    Object.assign(vscode.window, { showQuickPick: pick });
    stub({ restore: () => Object.assign(vscode.window, { showQuickPick }) });
  }

  it("Restore Cluster says why it leaves a rehearsal alone, and offers no pause for the cluster's own backup", async () => {
    takeFirstChoices();
    const { shown } = stub(answerBoxes(...TYPED, undefined, ...TYPED, 'Restore'));
    const rehearsed = { ...FOUND[1], state: 'restored', refusal: 'shop stays paused.' };
    for (found of [{ apps: [rehearsed] }, { cluster: cluster.id }]) await restoreCluster(services, readCall(target));
    assert.match(shown[3]?.text ?? '', /was not restored.*shop stays paused/s);
    assert.doesNotMatch(shown[7]?.text ?? '', /pause/);
    assert.deepEqual(done, [{ id: 'bbbbbbbb', apps: ['shop'], isOldClusterGone: true }]);
  });

  it('Restore Cluster says what does not come back, and ends with the DNS records', async () => {
    takeFirstChoices();
    const { shown } = stub(answerBoxes(...TYPED, undefined, ...TYPED, 'Restore with a Pause'));
    for (let round = 0; round < 2; round++) await restoreCluster(services, readCall(target));
    assert.deepEqual(done, [{ id: 'bbbbbbbb', apps: ['shop'], isOldClusterGone: false }]);
    assert.match(
      shown[3]?.text ?? '',
      /Restore shop of old from .* into deis.*Redis of shop .* may run again.*A note on shop.*back: gone/s,
    );
    assert.match(report, /status 200.*shop\.example\.com\. \d+ IN A 203\.0\.113\.9.*run \*\*End Pause/s);
    assert.ok(report.includes('- \\[a\\]\\(b\\) \\# c'), report);
  });

  it('a program must name the backup if several clusters use the bucket, and confirm the end of the pause', async () => {
    const call = async (name: string, more: object) =>
      (name === 'restore' ? restoreCluster : endPause)(services, readCall({ cluster: cluster.id, ...more }));
    await assert.rejects(call('restore', { ...PLACE, passphrase }), /bbbbbbbb of old, aaaaaaaa of other/);
    await assert.rejects(call('endPause', {}), /"confirmed": true/);
    await call('endPause', { confirmed: true });
    assert.deepEqual(done, ['endPause']);
    assert.equal(pauseRow(cluster, core as unknown as Operator)?.facts.description, 'shop');
  });

  it('End Pause asks before the jobs in the Redis of a paused app run again', async () => {
    const redis = APPS.map(({ id: app }) => ({ app, state: 'attached', isCache: false }));
    Object.assign(cluster, { redis });
    stub({ restore: () => Object.assign(cluster, { redis: undefined }) });
    const answers = [undefined, 'Run the Jobs Again', 'Empty Redis'];
    for (const answer of answers) {
      const { shown } = stub(answerBoxes('End Pause', answer));
      await endPause(services, readCall(target));
      assert.match(shown[1]?.text ?? '', /jobs in the Redis of shop run again/);
    }
    assert.deepEqual(done, ['endPause', 'endPause', 'shop']);
  });

  it('Resize Nodes offers the possible sizes, and has the new price confirmed', async () => {
    const { lists } = stub(choosing('larger', 'larger'));
    const { shown } = stub(answerBoxes(undefined, 'Resize Nodes'));
    await resizeNodes(services, readCall(target));
    await resizeNodes(services, readCall(target));
    assert.deepEqual([lists[0], done], [['larger'], ['larger']]);
    assert.match(shown[0]?.text ?? '', /will cost .*\$18 a month.* now costs .*\$12 a month/);
  });
});
