import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { describe, it, type TestContext } from 'node:test';
import { listenOnLoopback } from '../../../../../src/adapters/net/listenOnLoopback';
import { createOperator } from '../../../../../src/core/createOperator';
import type { DatabaseSnapshot } from '../../../../../src/core/model/data/database';
import type { Databases } from '../../../../../src/core/ports/database';
import type { Platform } from '../../../../../src/core/ports/platform';
import { createObserver } from '../../../../../src/core/watch/observer';
import { SETTINGS, SPEC } from '../../../../samples';
import { TinyWorld, unused } from './tinyWorld';

const context = { signal: new AbortController().signal, report: () => undefined };
const ignore = (): void => undefined;

const HEALTHY: DatabaseSnapshot = {
  isCurrent: true,
  isSetUp: true,
  isReadOnly: false,
  connections: 50,
  warnings: [],
  primary: 'tiny-3',
  copies: [1, 2, 3, 4, 5].map((n) => `tiny-${n}`),
  wantedCopies: 5,
  mayFail: 2,
  databases: [
    { app: 'blog', state: 'kept' },
    { app: 'shop', state: 'attached', sizeBytes: 2 ** 23 },
  ],
  backups: { url: 's3', lastAt: Date.now() - 3 * 3_600_000 },
};

/** Every app exists. */
const APPS = {
  rules: { appNameProblem: ignore },
  readDetails: () => Promise.resolve({ configNames: [], withImage: [] }),
} as unknown as Platform['apps'];

/** A cluster whose database takes no writes for 30 s after its primary goes off, and then lacks its last `losesRows` rows. */
async function createCluster(t: TestContext, changes: Partial<DatabaseSnapshot> = {}, losesRows = 0) {
  const world = new TinyWorld();
  const { clock } = world.provider;
  const server = { database: { ...HEALTHY, ...changes }, answers: true, rows: [] as number[] };
  let failedAt: number | undefined;
  const databases: Partial<Databases> = {
    read: () => Promise.resolve(server.answers ? { database: server.database, hasQuorum: true } : undefined),
    add: () => Promise.resolve(),
    destroy: () => Promise.resolve(),
    readUrl: () => Promise.resolve('postgres://app_shop:secret@192.0.2.54:5432/app_shop'),
    tunnel: ({ signal }, client) => pipeline(client, client, { signal }),
    drillRows: {
      begin: () => Promise.resolve(),
      write(_run, _node, number) {
        if (failedAt === undefined && world.machines.get(3)?.status === 'off') {
          failedAt = clock.now();
          server.rows.length -= losesRows;
        }
        const isUp = failedAt === undefined || clock.now() >= failedAt + 30_000;
        if (isUp) server.rows.push(number);
        return Promise.resolve({ isAcknowledged: isUp });
      },
      read: () => Promise.resolve(server.rows),
      end: () => Promise.resolve(void (server.rows = [])),
    },
  };
  const { watch } = world.platform;
  const platform: Platform = {
    ...world.platform,
    apps: APPS,
    databases: databases as Databases,
    watch: { ...watch, describe: (seen, view) => ({ ...watch.describe(seen, view), database: server.database }) },
  };
  const folder = await mkdtemp(path.join(os.tmpdir(), 'deis-tiny-'));
  const secrets = new Map<string, string>();
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const openProvider = () => Promise.resolve(world.provider);
  const operator = await createOperator({
    openProvider,
    log,
    platformOf: () => platform,
    settings: () => SETTINGS,
    storageFolder: folder,
    accountOf: () => assert.fail('This provider has no accounts.'),
    deployTools: unused('deployTools'),
    planner: unused('planner'),
    userTools: { listen: listenOnLoopback, ssh: unused('ssh'), repositories: unused('repositories') },
    secrets: {
      get: (key) => Promise.resolve(secrets.get(key)),
      store: (key, value) => Promise.resolve(void secrets.set(key, value)),
      delete: (key) => Promise.resolve(void secrets.delete(key)),
    },
    observer: createObserver({ providers: openProvider, log, cacheFolder: path.join(folder, 'seen') }),
  });
  t.after(async () => {
    operator.dispose();
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  const spec = {
    ...SPEC,
    provider: 'local',
    platform: 'swarm',
    prefix: 'tiny',
    image: 'tiny',
    bootstrap: 'static',
  } as const;
  const { id } = await operator.clusters.create(spec, context);
  await operator.refresh(id);
  return { world, server, folder, operator, id };
}

function giveTags({ provider }: TinyWorld, ...names: string[]): Set<string> {
  const tags = new Set(names);
  Object.assign(provider.cloud, {
    listTags: () => Promise.resolve([...tags]),
    createTag: (name: string) => Promise.resolve(void tags.add(name)),
    deleteTag: (name: string) => Promise.resolve(void tags.delete(name)),
  });
  return tags;
}

describe('A cluster with databases', () => {
  it('counts copies, not only votes, in its state and before a power-off', async (t) => {
    const { operator, id } = await createCluster(t, { copies: ['tiny-1', 'tiny-2', 'tiny-3'], mayFail: 0 });
    const [cluster] = operator.snapshots();
    assert.deepEqual([cluster?.state, cluster?.quorum?.mayFail], ['atRisk', 0]);
    assert.match(cluster?.summary ?? '', /5 of 5 .*none may fail; the database has 3 of 5 copies/);

    for (const verb of ['power_off', 'reboot'] as const)
      await assert.rejects(operator.nodes.power(id, 'tiny-2', verb, context), {
        code: 'breaksQuorum',
        message: /2 of 5 copies/,
      });
    await assert.rejects(operator.drills.run(id, { allowDegraded: true }, context), { code: 'breaksQuorum' });
    await operator.nodes.power(id, 'tiny-5', 'power_off', context);
  });

  it('says that a node is the primary before its power-off', async (t) => {
    const { operator, id } = await createCluster(t);
    const { sentence } = await operator.nodes.forecastPowerOff(id, 'tiny-3');
    assert.match(sentence, /4 of 5 copies; 1 more may fail\. tiny-3 is the database's primary/);
  });

  for (const lost of [0, 2])
    it(`a drill takes down the primary, and reports the pause and ${lost} lost rows`, async (t) => {
      const { operator, id, server } = await createCluster(t, {}, lost);
      const { nodes, database, summary } = await operator.drills.run(id, {}, context);
      assert.ok(nodes.includes('tiny-3'));
      assert.equal(database?.rowsLost, lost);
      assert.match(
        summary,
        new RegExp(`the database took no writes for 3\\d seconds and lost ${lost} of \\d+ rows\\.$`),
      );
      assert.deepEqual(server.rows, []);
    });

  it('is destroyed only with consent, also if its nodes are unreachable or its journal is damaged', async (t) => {
    const { operator, id, server, world, folder } = await createCluster(t);
    const destroy = () => operator.clusters.destroy(id, context);
    await assert.rejects(destroy, /"deleteDatabases": true.*blog, shop \(8 MB\).*3 h ago\.$/);
    server.answers = false;
    await assert.rejects(destroy, /blog, shop .*3 h ago.*out of date/);
    await writeFile(path.join(folder, 'clusters', `${id}.json`), '{');
    await assert.rejects(destroy, /blog, shop .*3 h ago/);
    assert.equal(world.machines.size, 5);

    await operator.clusters.destroy(id, { ...context, deleteDatabases: true });
    assert.deepEqual([world.machines.size, await readdir(path.join(folder, 'databases'))], [0, []]);
  });

  it('is protected by its tags on a computer that has no record of it', async (t) => {
    const { operator, world } = await createCluster(t);
    const tags = giveTags(world, 'deis-database:far-abcde:wiki:cache', 'deis-database:far-abcdef:other');
    await assert.rejects(operator.clusters.destroy('far-abcde', context), /The database of wiki\.cache will be/);
    await operator.clusters.destroy('far-abcde', { ...context, deleteDatabases: true });
    assert.deepEqual([...tags], ['deis-database:far-abcdef:other']);
  });

  it('has a tag in the account for each database', async (t) => {
    const { operator, world, id } = await createCluster(t);
    const tags = giveTags(world);
    for (const app of ['shop', 'wiki']) await operator.databases.add(id, app, context);
    await operator.databases.destroy(id, 'shop', context);
    await operator.databases.add(id, 'wiki', context, { names: ['cache'] });
    assert.deepEqual([...tags], [`deis-database:${id}:wiki`, `deis-database:${id}:wiki:cache`]);
  });

  it('needs no consent once its last database is destroyed', async (t) => {
    const { operator, id, server } = await createCluster(t);
    server.database = { ...HEALTHY, databases: [] };
    await operator.clusters.destroy(id, context);
  });

  it('gives each database a port on the loopback, until it is disconnected', async (t) => {
    const {
      operator: { databases },
      id,
    } = await createCluster(t);
    const { url, port } = await databases.connect(id, 'shop', context.signal);
    assert.equal(url, `postgres://app_shop:secret@127.0.0.1:${port}/app_shop`);
    await assert.rejects(databases.connect(id, 'blog', context.signal, port), /Choose another port/);
    assert.notEqual((await databases.connect(id, 'blog', context.signal)).port, port);

    const client = connect(port, '127.0.0.1');
    client.write('hello');
    assert.equal(String(await once(client, 'data')), 'hello');
    databases.disconnect(id, 'shop');
    await once(client, 'close');
    assert.equal((await databases.connect(id, 'shop', context.signal, port)).port, port);
  });
});
