import assert from 'node:assert/strict';
import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { describe, it, type TestContext } from 'node:test';
import { changeApp } from '../../../../src/agent/apps/changes/change';
import { withDatabase } from '../../../../src/agent/apps/variables/databaseVariables';
import { folderMounts, mountedFolder } from '../../../../src/agent/apps/containers/folderMount';
import { createAppRecord, readApp, updateApp, type AppRecord } from '../../../../src/agent/cluster/appRecord';
import { databaseRecordName } from '../../../../src/agent/cluster/databaseRecord';
import { claimDomain } from '../../../../src/agent/cluster/domainRecord';
import { createGitRecord } from '../../../../src/agent/cluster/gitRecord';
import { storeMover } from '../../../../src/agent/cluster/moverRecord';
import { updateRedis } from '../../../../src/agent/cluster/redisRecord';
import { readRelease } from '../../../../src/agent/cluster/releaseRecord';
import { readState, type State } from '../../../../src/agent/cluster/state';
import { createRecord } from '../../../../src/agent/cluster/recordStore';
import { claimApp, restoreGitKeys } from '../../../../src/agent/restore/cluster/beginApp';
import { endPause } from '../../../../src/agent/restore/cluster/endPause';
import {
  chooseDump,
  describeApp,
  domainsOf,
  findObstacle,
  stateOf,
} from '../../../../src/agent/restore/cluster/findApps';
import { withConfiguration } from '../../../../src/agent/restore/cluster/finishApp';
import { parseContents, type Contents, type SavedApp } from '../../../../src/agent/backups/contents';
import { describeCluster } from '../../../../src/agent/backups/saveApps';
import { removeGitKey } from '../../../../src/agent/git/keys';
import { Issuer } from '../../../../src/agent/https/issuer';
import { storeAccount } from '../../../../src/agent/https/store';
import { startScheduler } from '../../../../src/agent/jobs/scheduler';
import { planRoutes } from '../../../../src/agent/router/routes';
import { Changes } from '../../../../src/agent/system/timing';
import { createClusterRestoreOperations } from '../../../../src/core/restore/clusterRestoreOperations';
import type { FoundApp } from '../../../../src/core/model/data/restoreCluster';
import { parsePublicKey } from '../../../../src/core/model/publicKey';
import { generateHostKey } from '../../../../src/core/ssh/keys/firstLogin';
import { BUILD, FakeCluster, UNREAD_STREAM } from '../../../unit/agent/fakes/fakeCluster';

const SHOP: SavedApp = {
  name: 'shop',
  release: { config: { KEY: 'old', HOST: '${{database.host}}' }, templates: ['HOST'] },
  scale: { web: 2, worker: 3 },
  settings: { stickySessions: true, primaryDomain: 'shop.1-2-3-4.sslip.io' },
  domains: ['shop.test'],
  databases: [{ id: 'shop', lifetime: 'first', scheme: 'postgres' }],
  copiedLogins: [],
};
const alerts = { url: 'https://hooks.test/a', format: 'json' } as const;
const CONTENTS: Contents = { format: 1, trustedProxies: [], gitKeys: [], certificates: [], alerts, apps: [SHOP] };
const PAUSE = { scale: SHOP.scale, hosts: SHOP.domains, alerts };

const BACKUP = { id: 'aaaaaaaa', cluster: 'old', takenAt: 100 };

async function started(test: TestContext) {
  const cluster = new FakeCluster(test);
  await cluster.start();
  for (const node of cluster.nodes) node.progress = { tags: [], routed: { hosts: [], ids: [] } };
  return {
    cluster,
    edit: (changes: Partial<AppRecord>) => cluster.run(() => updateApp('shop', (app) => ({ ...app, ...changes }))),
    claim: (from = {}) => cluster.run(async () => claimApp(await readState(), CONTENTS, SHOP, { ...BACKUP, ...from })),
    state: () => cluster.run(async () => stateOf(await readState(), 'shop', BACKUP)),
  };
}

describe('A backup of the apps', () => {
  it("has neither the provider's token nor a generated password, and fails rather than leave out an app", async (test) => {
    const { cluster, edit } = await started(test);
    await cluster.run(async () => {
      await createAppRecord('shop');
      await createRecord(databaseRecordName('shop'), { kind: 'database', app: 'shop', password: 'abc123' });
      await storeMover({ token: 'dop_v1_secret', ip: '203.0.113.5', apiUrl: 'https://api.test', droplets: {} });
    });
    await edit({ database: { url: 'postgres://app_shop:abc123@db/app_shop' }, scale: { worker: 0 }, pause: PAUSE });
    const save = () => cluster.run(async () => JSON.stringify(await describeCluster(await readState())));
    assert.doesNotMatch(await save(), /dop_v1|abc123/);
    const saved = parseContents(await save());
    assert.deepEqual(
      [saved.apps[0]?.databases, saved.apps[0]?.scale, saved.alerts],
      [[{ id: 'shop', scheme: 'postgres' }], { worker: 3 }, alerts],
    );
    cluster.makeUnreadable('deis.app.shop');
    await assert.rejects(save(), /could lack an app.*deis\.app\.shop/);
  });

  it('is refused if it is damaged or newer, without showing a value', () => {
    const parse = (changes: object) => () => parseContents(JSON.stringify({ ...CONTENTS, ...changes }));
    assert.doesNotThrow(parse({}));
    assert.throws(() => parseContents('{"format'), /not valid at the file/);
    assert.throws(parse({ format: 4 }), /Update the extension/);
    const build = { ...BUILD, tag: '../secret' };
    for (const changes of [{ name: '../secret' }, { domains: ['a secret'] }, { release: { config: {}, build } }])
      assert.throws(parse({ apps: [{ ...SHOP, ...changes }] }), /^(?!.*secret).*not valid at apps\.0/);
  });

  it('goes with the last dump before it, and never with one of an earlier database of that name', () => {
    const dump = (takenAt: number, lifetime = 'first') => ({
      id: '',
      app: 'shop',
      cluster: '',
      bytes: 1,
      takenAt,
      lifetime,
    });
    const dumps = [dump(40, 'second'), dump(30), dump(20), dump(10, 'earlier')];
    const choose = (until: number) => chooseDump(dumps, { id: 'shop', lifetime: 'first', scheme: 'postgres' }, until);
    assert.deepEqual(
      [Infinity, 25, 15].map((until) => choose(until)?.takenAt),
      [30, 20, 20],
    );
    // A month has ended between the dumps and the apps, so only the next dump has stayed.
    const day = 86_400_000;
    const monthly = [dump(61 * day), dump(31 * day), dump(0)];
    assert.deepEqual(
      [30.96, 31.01, 45].map((days) =>
        chooseDump(monthly, { id: 'shop', lifetime: 'first', scheme: 'postgres' }, days * day),
      ),
      [monthly[1], monthly[1], monthly[1]],
    );
  });
});

/** An app that a restore of `BACKUP` has brought so far. */
function earlier(stage: string, noted: { backup?: string } = { backup: BACKUP.id }): AppRecord {
  const release = { id: 'a', version: 1, summary: '', createdAt: 200, ...(stage === 'done' && { tag: 'a' }) };
  const marks = { restore: { cluster: 'old', stage, ...noted }, pause: PAUSE };
  const releases = stage === 'data' ? [] : [release];
  return { kind: 'app', name: 'shop', releases, configNames: [], scale: {}, restarts: {}, ...marks };
}

function find(state: Partial<State>, app = SHOP, backup = BACKUP, dumpedAt = backup.takenAt): FoundApp {
  const dumps = [{ id: 'dump', app: 'shop', cluster: 'old', bytes: 1, takenAt: dumpedAt, lifetime: 'first' }];
  return describeApp({ apps: [], domains: [], ...state }, CONTENTS, app, { backup, dumps, isNewest: true });
}

/** What the command does with an app when the old cluster is gone. */
async function restoreOver(app: FoundApp, apps?: string[]): Promise<string> {
  const steps: string[] = [];
  const step = (name: string, result: unknown) => async () => (steps.push(name), result);
  const backups = { restore: step('load', []) };
  const requests = {
    readClusterBackup: async () => ({ ...BACKUP, apps: [app] }),
    beginAppRestore: step('begin', { notes: [] }),
    endPause: step('unpause', undefined),
    finishAppRestore: step('start', { notes: [] }),
  };
  const ask = (...[, , name]: [string, string, keyof typeof requests]) => requests[name]();
  const parts = {
    runner: { use: (...given: unknown[]) => (given.at(-1) as (port: unknown) => unknown)({ backups }) },
    snapshotOf: () => ({ provider: 'local' }),
    deps: { observer: { refresh: async () => undefined } },
  };
  const add = async (...[, , , { inherit }]: [string, string, unknown, { inherit: boolean }]) =>
    steps.push(inherit ? 'inherit' : 'add');
  const services = { ask, databases: { add }, apps: { reread: () => undefined } };
  const bucket = { url: 'https://s3.test/a', accessKeyId: 'a', secretAccessKey: 'b', passphrase: 'c' };
  const request = { bucket, id: BACKUP.id, apps, isOldClusterGone: true };
  const context = { signal: UNREAD_STREAM.signal, report: () => undefined };
  const operations = createClusterRestoreOperations(parts as never, services as never);
  const [{ outcome, notes } = assert.fail()] = (await operations.restore('new', request, context)).apps;
  return `${[...steps, outcome].join(' ')}. ${notes.join(' ')}`;
}

describe('"Restored" means the chosen backup', () => {
  const newer = { ...BACKUP, id: 'bbbbbbbb', takenAt: 300 };
  const over = (app: AppRecord, backup = BACKUP, dumpedAt?: number) => find({ apps: [app] }, SHOP, backup, dumpedAt);
  const kept = (lifetime: string) => find({ databases: [{ kind: 'database', app: 'shop', password: '', lifetime }] });
  const LOADED = /^begin add load unpause start restored/;
  const RESUMED = /^unpause start restored/;
  const REFUSED = /^skipped.*nothing was loaded, and it stays paused.*Destroy App/;
  const CASES: [string, FoundApp, RegExp, named?: string[]][] = [
    ['in an empty cluster', find({}), LOADED],
    ['without the other app of its site', { ...find({}), partners: ['api'] }, /one site, but api is not restored/],
    ['after a rehearsal', over(earlier('done'), newer), REFUSED],
    ['after a rehearsal of the same backup', over(earlier('done')), REFUSED],
    ['after a rehearsal by the last release', over(earlier('done', {}), newer), REFUSED],
    ['after a cancel before the rows of another backup', over(earlier('data'), newer), LOADED],
    ['after a cancel behind the rows of this backup', over(earlier('start')), RESUMED],
    ['after a cancel behind the rows of an older one', over(earlier('start'), newer), REFUSED],
    ['after a cancel behind the rows of a newer one', over(earlier('start', { backup: newer.id })), REFUSED],
    ['after a cancel, if the dumps have gone on', over(earlier('start'), BACKUP, 300), REFUSED],
    ['after a cancel in the last release', over(earlier('start', {})), RESUMED],
    ['after a cancel in the last release, with a newer backup', over(earlier('start', {}), newer), REFUSED],
    ['unless the very database was kept', kept('first'), /^begin inherit unpause start restored.*was kept/],
    ["over another app's database, unasked", kept('second'), /^skipped.*name shop in "apps"/],
    ["over another app's database", kept('second'), /^begin inherit load unpause start restored.*undo/, ['shop']],
  ];
  for (const [name, app, expected, named] of CASES)
    it(name, async () => assert.match(await restoreOver(app, named), expected));
});

describe('Restore Cluster', () => {
  it('starts no image of another processor type, and no app whose rows are missing', () => {
    const image = { manifest: '', architecture: 's390x' };
    assert.match(findObstacle({ ...SHOP, image }, []) ?? '', /for s390x processors.*Deploy the app from its source/);
    assert.match(findObstacle(SHOP, ['shop.cache']) ?? '', /no backup of the database shop\.cache/);
    assert.equal(findObstacle(SHOP, []), undefined);
  });

  it("brings the app's former name along only if it can lead to the new cluster", () => {
    const from = (domain: string) => domainsOf({ apps: [], domains: [] }, { ...CONTENTS, domain }, SHOP).slice(1);
    assert.deepEqual(['apps.test', 'localhost', '1-2-3-4.sslip.io'].flatMap(from), ['shop.apps.test']);
  });

  it('resumes its own app, but takes none that the user has made or deployed', async (test) => {
    const { cluster, claim, state } = await started(test);
    await claim();
    await claim();
    assert.equal(await state(), 'needsData');
    await assert.rejects(claim({ cluster: 'another' }), { code: 'taken' });
    await cluster.release('shop');
    await assert.rejects(claim(), { code: 'taken' });
  });

  it('goes on with another backup until the rows are back, and remembers what it has taken over', async (test) => {
    const { cluster, claim } = await started(test);
    await cluster.run(() =>
      createRecord(databaseRecordName('shop'), { kind: 'database', app: 'shop', password: 'ab' }),
    );
    await claim();
    await claim({ id: 'bbbbbbbb' });
    const { restore } = await cluster.run(() => readApp('shop'));
    assert.deepEqual(restore, { cluster: 'old', backup: 'bbbbbbbb', stage: 'data', kept: ['shop'] });
  });

  it('adds the git keys, but none that the user has removed since', async (test) => {
    const hostKey = await generateHostKey();
    const { line, fingerprint } = parsePublicKey(hostKey.publicLine);
    const { cluster } = await started(test);
    await cluster.run(() => createGitRecord(hostKey));
    const restore = () =>
      cluster.run(async (agent) => {
        const contents = { ...CONTENTS, gitKeys: [{ line, comment: 'ada' }] };
        const notes = await restoreGitKeys(agent, await readState(), contents);
        return `${(await readState()).git?.keys.length} ${notes.join()}`;
      });
    assert.deepEqual([await restore(), await restore()], ['1 ', '1 ']);
    await cluster.run((agent) => removeGitKey(agent, { fingerprint }));
    assert.match(await restore(), /^0 .*not added: ada/);
  });

  it('leaves an internal name to the app that has it, and names the processes that will not start', () => {
    const saved = { ...SHOP, databases: [], scale: { web: 0, worker: 1 }, settings: { internalName: 'api' } };
    const state = { apps: [{ ...earlier('done'), name: 'blog', settings: saved.settings }], domains: [] };
    assert.match(find(state, saved).notes.join(), /with web scaled to 0.*internal name api, because blog has it/);
    const change = { id: 'a', old: earlier('data'), data: { config: {} } } as never;
    assert.equal(withConfiguration(state, change, saved)?.app.settings?.internalName, null);
  });

  it('stores the configuration only with the databases, and resolves its references anew', async (test) => {
    const { cluster, claim, edit } = await started(test);
    await claim();
    const configure = () =>
      cluster.run((agent) =>
        changeApp(agent, UNREAD_STREAM, { app: 'shop', what: 'restore' }, async (change) =>
          withConfiguration(await readState(), change, SHOP),
        ),
      );
    await assert.rejects(configure(), /database shop is missing/);
    await edit({ database: { url: 'postgresql://app_shop:new@db/app_shop' } });
    await configure();
    const app = await cluster.run(() => readApp('shop'));
    const { config } = withDatabase(app, await cluster.run(() => readRelease(app.releases[0])));
    assert.deepEqual(config, { KEY: 'old', HOST: 'db', DATABASE_URL: 'postgres://app_shop:new@db/app_shop' });
    assert.deepEqual([app.settings, app.formerScale], [{ stickySessions: true, primaryDomain: null }, { web: 2 }]);
  });
});

describe('The pause after a restore', () => {
  it('holds back jobs, workers, alerts and writes to the folder, and misses no run when it ends', async (test) => {
    const { cluster, edit } = await started(test);
    await cluster.release('shop', { cron: [{ name: 'mail', command: 'mail', schedules: ['* * * * *'] }] });
    const bucket = { url: 'https://s3.test/a', accessKeyId: 'a', secretAccessKey: 'b', region: 'c' };
    const folder = { id: '0'.repeat(24), app: 'shop', path: '/data', bucket };
    const paused = await edit({ scale: { web: 1, worker: 0 }, pause: PAUSE, folder });
    for (const node of cluster.nodes)
      cluster.on(node, (agent) => {
        agent.images.stored = new Set([BUILD.tag]);
        startScheduler(agent, new Changes());
      });
    const countRuns = () => cluster.nodes.flatMap(({ docker }) => docker.started).length;
    const isReadOnly = (app: AppRecord) => folderMounts(mountedFolder(app))[0]?.ReadOnly;
    await cluster.pass(150);
    assert.deepEqual([countRuns(), isReadOnly(paused)], [0, true]);

    await cluster.run((agent) => endPause(agent, UNREAD_STREAM, { cluster: 'new' }));
    await cluster.pass(50);
    const state = await cluster.run(() => readState());
    const [app = assert.fail()] = state.apps;
    assert.deepEqual([countRuns(), state.cron?.[0]?.missed, isReadOnly(app)], [1, undefined, undefined]);
    assert.deepEqual([app.scale, app.restarts['web'], state.alerts?.settings], [{ web: 1, worker: 3 }, 1, alerts]);
  });

  it('empties a Redis on request before the workers start, and lasts if that fails', async (test) => {
    const { cluster, claim, edit } = await started(test);
    await claim();
    await edit({ pause: PAUSE });
    const store = { id: 'shop-1', app: 'shop', slot: 0, memoryMb: 32, password: 'a', secret: 'b', isCache: false };
    const stores = [{ ...store, members: [], generation: 'first' }];
    await cluster.run(() => updateRedis((record) => ({ ...record, stores })));
    const [node] = cluster.nodes;
    const end = () => cluster.run((agent) => endPause(agent, UNREAD_STREAM, { cluster: 'new', emptyRedis: ['shop'] }));
    const isPaused = async () => (await cluster.run(() => readApp('shop'))).pause !== undefined;
    const countLoads = () => node.commands.filter((line) => line.endsWith('--pipe')).length;

    node.program = { output: 'Connection refused', code: 1 };
    await assert.rejects(end(), /Redis of shop was not emptied, so the app stays paused/);
    assert.equal(await isPaused(), true);
    node.program = { output: '', code: 0 };
    await end();
    assert.deepEqual([await isPaused(), countLoads()], [false, 2]);
    await end();
    assert.equal(countLoads(), 2, 'The Redis of an app that is in use was emptied.');
  });

  it('does not redirect to the primary domain, which leads to the old cluster', () => {
    const paused = { ...earlier('done'), settings: { primaryDomain: 'shop.test' } };
    const { routes } = planRoutes({ apps: [paused, { ...paused, pause: undefined }], domains: [] }, []);
    assert.deepEqual(
      routes.map(({ settings }) => settings.primaryDomain),
      [null, 'shop.test'],
    );
  });

  it('orders no certificate for a name of the old cluster', async (test) => {
    const { cluster, claim } = await started(test);
    await claim();
    await cluster.run(async () => {
      await claimDomain('shop.test', 'shop');
      const times = { acceptedAt: 0, onSince: 0 };
      await storeAccount({ kind: 'https', directory: 'https://ca.test/dir', key: '', thumbprint: 't', ...times });
    });
    const lookup = test.mock.method(dns.promises, 'lookup', () => Promise.reject(new Error('No such name.')));
    syncBuiltinESMExports();
    test.after(() => (lookup.mock.restore(), syncBuiltinESMExports()));
    const isChecked = async (): Promise<boolean> => {
      await cluster.pass(5);
      await cluster.run((agent) => new Issuer({ ...agent, certificates: { lost: new Set() } as never }).run());
      return lookup.mock.callCount() > 0;
    };
    assert.equal(await isChecked(), false);
    await cluster.run((agent) => endPause(agent, UNREAD_STREAM, { cluster: 'new' }));
    assert.equal(await isChecked(), true);
  });
});
