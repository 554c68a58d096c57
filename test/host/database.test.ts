import assert from 'node:assert/strict';
import type { DatabasePlan } from '../../src/core/database/databaseOperations';
import type { AppDatabase } from '../../src/core/model/data/database';
import { noteReleaseCommand } from '../../src/core/model/errors';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { describeSoftware } from '../../src/core/watch/describe';
import { swarmPlatform } from '../../src/platforms/swarm/platform';
import { destroyApp } from '../../src/ui/apps/commands';
import { configRow } from '../../src/ui/apps/configRow';
import type { Services } from '../../src/ui/calls/services';
import { databaseCommands } from '../../src/ui/database/commands';
import { appDatabaseRows } from '../../src/ui/database/databaseRows';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { reportError } from '../../src/ui/reportError';
import { appTarget, readCall } from '../../src/ui/target';
import { DEIS } from '../software';
import { addPlanned } from './fakeDeploy';
import { answerBoxes, choosing } from './window';

const cluster = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'digitalocean',
  state: 'healthy',
  nodes: [],
  units: [],
  steps: [],
  software: { ...DEIS, hasDatabases: true },
  platform: { state: 'complete' },
} as unknown as ClusterSnapshot;
const NEW: DatabasePlan = {
  app: 'shop',
  additional: [],
  existing: undefined,
  hasOwnVariable: false,
  appExists: true,
  isDeployed: false,
};

describe('The commands for databases', () => {
  let plan: DatabasePlan;
  let done: unknown[];
  const stubs: { restore(): void }[] = [];
  function stub<T extends { restore(): void }>(made: T): T {
    stubs.unshift(made);
    return made;
  }
  beforeEach(() => ([plan, done] = [NEW, []]));
  afterEach(() => stubs.splice(0).forEach((each) => each.restore()));

  const core = {
    databases: {
      setUrlScheme: async (_id: string, app: string, scheme: string) =>
        void done.push({ setUrlScheme: { app, scheme } }),
      plan: async (_id: string, _app: string, _signal: unknown, names: string[] = []) => ({
        ...plan,
        additional: names.map((name) => ({ app: `shop.${name}`, existing: undefined, hasOwnVariable: false })),
      }),
      read: async () => ({ databases: [{ app: 'shop', state: 'attached', sizeBytes: 2 ** 23 }] }),
      add: async (_id: string, _app: string, _context: unknown, choices: object) =>
        done.push(JSON.parse(JSON.stringify(choices))),
      destroy: async () => done.push('destroyed'),
    },
    ask: async (_id: string, _ability: string, name: string, input: object) => done.push({ [name]: input }),
    snapshots: () => [cluster],
    onDidChange: () => ({ dispose: () => undefined }),
  };
  const services = {
    operator: new LazyOperator(
      async () => core as unknown as Operator,
      async () => true,
    ),
    documents: { showWhile: (_title: string, _text: string, ask: () => unknown) => ask() },
  } as unknown as Services;
  const run = async (name: string, argument: unknown = appTarget(cluster, { name: 'shop' })) =>
    databaseCommands[`deis.database.${name}`]?.(services, readCall(argument));

  it("Add Database takes over old data and replaces the user's value only after a confirmation of each", async () => {
    plan = { ...NEW, existing: 'kept', hasOwnVariable: true };
    const { shown } = stub(answerBoxes(undefined, 'Use Existing Data', undefined, 'Use Existing Data', 'Replace'));
    await run('add');
    await run('add');
    assert.equal(done.length, 0);
    await run('add');
    assert.deepEqual(done, [{ inherit: true, replace: true }]);
    for (const { text } of shown.slice(0, 3)) assert.match(text, /shop on deis/);
  });

  it('Add Database asks for additional names once the app has a database, and takes them from a script', async () => {
    plan = { ...NEW, existing: 'attached' };
    stub(answerBoxes('cache, queue cable'));
    await run('add');
    await run('add', appTarget(cluster, { name: 'shop.unfinished' }));
    await run('add', { cluster: cluster.id, app: 'shop', name: 'cache' });
    await assert.rejects(run('add', { cluster: cluster.id, app: 'shop', name: 'a', names: ['b'] }), /either/);
    const all = [['cache', 'queue', 'cable'], ['unfinished'], ['cache']];
    assert.deepEqual(
      done,
      all.map((names) => ({ inherit: false, replace: false, names })),
    );
  });

  it("A deploy's plan adds the databases of a Rails app that it still lacks", async () => {
    const names = ['cache', 'queue'];
    const found = { core: core as unknown as Operator, cluster, app: 'shop' };
    await addPlanned(found, { kind: 'database', names, hasVector: false });
    plan = { ...NEW, existing: 'attached' };
    await addPlanned(found, { kind: 'database', names, hasVector: true });
    const choices = { inherit: false, replace: false };
    assert.deepEqual(done, [choices, { ...choices, names }, { ...choices, names }, { enableVector: { app: 'shop' } }]);
  });

  it('The scheme of the URL is chosen by the user, or named by a program', async () => {
    stub(choosing('postgres://'));
    await run('setUrlScheme');
    await assert.rejects(run('setUrlScheme', { cluster: cluster.id, app: 'shop' }), /"scheme" must be/);
    assert.deepEqual(done, [{ setUrlScheme: { app: 'shop', scheme: 'postgres' } }]);
  });

  it('A cancel during the release command offers to stop it, and another cancel shows nothing', async () => {
    const { shown } = stub(answerBoxes(undefined));
    const { reason } = AbortSignal.abort();
    await reportError(reason, services.log);
    noteReleaseCommand(reason);
    await reportError(reason, services.log);
    assert.deepEqual(
      shown.map(({ buttons }) => buttons),
      [['Stop Release Command…']],
    );
  });

  it('Add Database offers Resize Nodes on small droplets, and adds nothing without it', async () => {
    plan = { ...NEW, setup: { facts: [], steps: [], nodeMb: 1024, hasSmallNodes: true } };
    stub(choosing('Add Database'));
    const { shown } = stub(answerBoxes(undefined));
    await run('add');
    assert.deepEqual([shown[0]?.buttons, done], [['Resize Nodes…'], []]);
  });

  it("Destroy App says that the kept database may need the app's keys, even if their names can't be read", async () => {
    const { shown } = stub(answerBoxes(undefined));
    Object.assign(cluster, { database: { databases: [{ app: 'shop' }] } });
    stub({ restore: () => Object.assign(cluster, { database: undefined }) });
    await destroyApp(services, readCall(appTarget(cluster, { name: 'shop' })));
    assert.match(shown[0]?.text ?? '', /database is kept.*needs its keys/);
  });

  const withDatabases = (...databases: AppDatabase[]): ClusterSnapshot =>
    ({
      ...cluster,
      software: describeSoftware(swarmPlatform),
      database: { databases, connections: 50 },
    }) as unknown as ClusterSnapshot;

  it('the row of a database without tables says so instead of a size', () => {
    const shop = { app: 'shop', state: 'attached', sizeBytes: 2 ** 23 } as const;
    const operator = { databases: { localPortOf: () => undefined } } as unknown as Operator;
    const rows = appDatabaseRows(withDatabases(shop, { ...shop, app: 'shop.cache', isEmpty: true }), operator, 'shop');
    assert.deepEqual(
      rows.map(({ facts }) => facts.description),
      ['8 MB', 'no tables'],
    );
  });

  it('Configuration lists the variables that the cluster sets, and each name once', () => {
    const shown = withDatabases(
      { app: 'shop', state: 'attached' },
      { app: 'shop.cache', state: 'unfinished' },
      { app: 'blog.queue', state: 'attached' },
    );
    const listWith = (...configNames: string[]): string[] =>
      configRow(shown, 'shop', { processes: [], releases: [], withImage: [], domains: [], configNames })
        .children()
        .map(({ facts }) => [facts.label, facts.description].join(' '));
    assert.deepEqual(listWith(), ['DATABASE_URL automatic', 'PORT automatic']);
    assert.deepEqual(listWith('PORT'), ['DATABASE_URL automatic', 'PORT ••••••']);
  });

  it('Destroy Database needs the name from a user, and "confirmed" from a program', async () => {
    const { shown } = stub(answerBoxes(undefined, 'shop'));
    await assert.rejects(run('destroy', { cluster: cluster.id, app: 'shop' }), /"confirmed": true/);
    await run('destroy');
    assert.equal(done.length, 0);
    await run('destroy');
    assert.deepEqual(done, ['destroyed']);
    assert.match(shown[0]?.text ?? '', /shop \(8 MB\) will be permanently deleted\. No backup.* on deis\./);
  });
});
