import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as v from 'valibot';
import { setConfig } from '../../../src/agent/apps/appStreams';
import { configForBuild, withDatabase, withVariables } from '../../../src/agent/apps/variables/databaseVariables';
import { withRelease } from '../../../src/agent/apps/releases/releases';
import { readApp, updateApp } from '../../../src/agent/cluster/appRecord';
import { databaseRecordName } from '../../../src/agent/cluster/databaseRecord';
import { newId } from '../../../src/agent/cluster/recordStore';
import { readRelease, storeRelease } from '../../../src/agent/cluster/releaseRecord';
import { setUrlScheme } from '../../../src/agent/database/apps/appDatabases';
import { withLink } from '../../../src/agent/cluster/databaseLinks';
import { Redactor } from '../../../src/core/hiding/redact';
import { VERSION, type AgentEvent } from '../../../src/protocol';
import {
  DatabaseId,
  databaseIdFrom,
  databaseNameOf,
  databaseUrlOf,
  groupByApp,
  ungroup,
} from '../../../src/protocol/database/apps';
import { AppName } from '../../../src/protocol/schemas';
import { BUILD, FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';
import { rollBack } from '../../../src/agent/apps/rollBack';

const password = newId() + newId();
const url = databaseUrlOf({ app: 'shop', password }, 'postgres');
const cacheUrl = databaseUrlOf({ app: 'shop.cache', password }, 'postgresql');
const LINKS = { database: { url }, furtherDatabases: [{ name: 'cache', url: cacheUrl }] };
const build = { ...BUILD, commands: { worker: 'work' } };

/** Version 2 of `shop` has `config`, as an agent without references has stored it. */
async function withShop(test: TestContext, config = {}) {
  const cluster = new FakeCluster(test);
  await cluster.release('shop', build);
  const id = newId();
  await cluster.run(async () => {
    await storeRelease('shop', id, { config, build });
    await updateApp('shop', (app) => ({ ...withRelease(app, id, '', { config, build }), ...LINKS }));
  });
  for (const node of cluster.nodes) {
    node.progress = { tags: [], routed: { hosts: [], ids: [] } };
    node.report = { agentVersion: VERSION };
  }
  await cluster.start();
  await cluster.pass(5);
  const warnings: string[] = [];
  const stream = {
    ...UNREAD_STREAM,
    send: (event: AgentEvent) => void (event.event === 'warning' && warnings.push(event.text)),
  };
  return {
    cluster,
    stream,
    warnings,
    set: (values: Record<string, string | null>) =>
      cluster.run((agent) => setConfig(agent, stream, { app: 'shop', values })),
    rollBackTo: (version: number, restoreVariables = false) =>
      cluster.run((agent) => rollBack(agent, stream, { app: 'shop', version, restoreVariables })),
    stored: () => cluster.run(async () => await readRelease((await readApp('shop')).releases[0])),
    /** What the process gets, once Swarm has filled in its own templates. */
    env(name: string): string | undefined {
      const { Env } = v.parse(v.object({ Env: v.array(v.string()) }), cluster.swarm.tasks.at(-1)?.Spec.ContainerSpec);
      return Env.find((entry) => entry.startsWith(`${name}=`))
        ?.slice(name.length + 1)
        .replaceAll('{{"{{"}}', '{{');
    },
  };
}

describe('A reference to a database', () => {
  for (const [text, value] of [
    [
      'jdbc:postgresql://${{database.host}}:${{database.port}}/${{database.name}}',
      'jdbc:postgresql://192.0.2.54:5432/app_shop',
    ],
    ['Username=${{ database.user }};Password=${{database.password}}', `Username=app_shop;Password=${password}`],
    ['${{database.cache.name}} ${{database.cache.url}}', `app__shop_cache ${cacheUrl}`],
    ['{"a":{"b":${{database.port}}}}', '{"a":{"b":5432}}'],
    ['$${{database.host}} $$${{database.port}} $${{database.nothing', '${{database.host}} $5432 ${{database.nothing'],
    ['$$ $& ${{secrets.A}} $${{DATABASE_URL}} ${database.host} {{database.host}}', undefined],
  ] as const)
    it(`resolves ${text}`, () => {
      const data = withVariables({ config: {} }, { A: text })?.data ?? assert.fail();
      assert.equal(withDatabase(LINKS, data).config['A'], value ?? text);
    });

  it('reaches the processes, but neither the stored release, a build nor the log', async (test) => {
    const { set, env, stored } = await withShop(test);
    await set({ A: '${{database.password}}', B: '$${{database.host}}' });
    assert.deepEqual([env('A'), env('DATABASE_URL'), env('CACHE_DATABASE_URL')], [password, url, cacheUrl]);
    assert.ok(!JSON.stringify(await stored()).includes(password));
    assert.deepEqual(configForBuild(await stored()), { config: { B: '${{database.host}}' }, leftOut: ['A'] });
    assert.ok(!new Redactor().redact(`${url} Password=${password};`).includes(password));
  });

  it('stays text if an earlier version has stored it', async (test) => {
    const OLD = '${{database.host}} $${{database.host}} ${{database.wrong}}';
    const { set, env, rollBackTo, warnings } = await withShop(test, { OLD });
    await set({ OLD, NEW: '${{database.port}}' });
    assert.deepEqual([env('OLD'), env('NEW')], [OLD, '5432']);
    assert.match(warnings.join(), /stay text: OLD\./);
    await set({ OLD: '${{database.host}}' });
    assert.equal(env('OLD'), '192.0.2.54');
    await rollBackTo(1);
    assert.equal(env('OLD'), '192.0.2.54');
    await rollBackTo(2, true);
    assert.equal(env('OLD'), OLD);
  });

  it('is refused if it is misspelt, names another database or grows too long', async (test) => {
    const { set, stored } = await withShop(test);
    for (const A of [
      '${{database.hots}}',
      '${{database}}',
      '${{database.host}',
      '${{Database.Host}}',
      '${{database.a.b.host}}',
    ])
      await assert.rejects(set({ A }), /A has a reference that is not valid.*host, port, name/, A);
    await assert.rejects(set({ A: '${{database.queue.host}}' }), /shop\.queue, which shop does not have/);
    await assert.rejects(set({ A: '${{database.url}}'.repeat(1_000) }), /With its references, A has \d+ characters/);
    assert.deepEqual((await stored()).config, {});
  });

  it('is left out once its database is destroyed, also after a rollback', async (test) => {
    const { cluster, set, env, rollBackTo, warnings } = await withShop(test);
    await set({ A: '${{database.cache.host}}', B: '${{database.port}}' });
    await set({ A: null });
    await cluster.run(() => updateApp('shop', (app) => withLink(app, 'cache', undefined)));
    await rollBackTo(3);
    assert.deepEqual([env('A'), env('CACHE_DATABASE_URL'), env('B')], [undefined, undefined, '5432']);
    assert.match(warnings.join(), /no longer has, so they are not set: A\./);
  });

  it("may take the place of a database's URL, which plain text may not", async (test) => {
    const { set, env, rollBackTo } = await withShop(test, { CACHE_DATABASE_URL: 'replaced' });
    await assert.rejects(set({ CACHE_DATABASE_URL: 'own' }), /nothing was changed/);
    await set({ DATABASE_URL: '${{database.url}}?connection_limit=5' });
    await set({ DATABASE_URL: null });
    assert.equal(env('DATABASE_URL'), url);
    await rollBackTo(3);
    assert.deepEqual([env('DATABASE_URL'), env('CACHE_DATABASE_URL')], [`${url}?connection_limit=5`, cacheUrl]);
  });

  it('follows a change of the scheme, which a rollback does not undo', async (test) => {
    const { cluster, stream, set, env, rollBackTo } = await withShop(test);
    await set({ A: '${{database.url}}' });
    await cluster.run((agent) => setUrlScheme(agent, stream, { app: 'shop', scheme: 'postgresql' }));
    assert.equal(env('A'), url.replace('postgres:', 'postgresql:'));
    await rollBackTo(2);
    assert.equal(env('DATABASE_URL'), url.replace('postgres:', 'postgresql:'));
  });
});

describe('An additional database', () => {
  it('has names that fit, and that no other database has', () => {
    const ids = ['a', 'a-b', 'a--b', 'a.b', 'a-b.c', 'a--b.c', 'a-b-c', '1.b', `${'a'.repeat(40)}.${'b'.repeat(15)}`];
    assert.deepEqual(ids.map(databaseNameOf).map(databaseIdFrom), ids);
    for (const id of ids)
      assert.ok(v.is(DatabaseId, id) && databaseNameOf(id).length <= 63 && databaseRecordName(id).length <= 64);
    for (const id of ['a.', '.b', 'a.b.c', 'a.b-c', 'a.b_c', 'a.B', 'a.1', 'a.primary', 'a.b\n', `a.${'b'.repeat(16)}`])
      assert.ok(!v.is(DatabaseId, id), id);
    for (const name of ['postgres', 'adm_shop', 'app__shop', 'app_a.b', 'app_a-b', 'deis_replaced_1'])
      assert.equal(databaseIdFrom(name), undefined);
  });

  it('is reported in a form that an extension of 0.3.0 reads, with one entry for each app', () => {
    const databases = ['blog.cache', 'shop', 'shop.cable', 'shop.cache'].map((app) => ({
      app,
      state: 'attached' as const,
    }));
    const released = v.array(v.object({ app: AppName, state: v.picklist(['attached', 'unfinished', 'kept']) }));
    assert.deepEqual(
      v.parse(released, groupByApp(databases)).map(({ app }) => app),
      ['blog', 'shop'],
    );
    assert.deepEqual(ungroup(groupByApp(databases)), databases);
  });
});

it("A value may refer to the app's Redis, and is not set without one", () => {
  const values = { A: '${{redis.url}}/1', B: '${{redis.user}}:${{redis.password}}@${{redis.host}}:${{redis.port}}' };
  const { data } = withVariables({ config: {} }, values) ?? assert.fail();
  const { config } = withDatabase({ redis: { url: 'redis://:pw@192.0.2.56:5040' } }, data);
  assert.deepEqual([config['A'], config['B']], ['redis://:pw@192.0.2.56:5040/1', 'default:pw@192.0.2.56:5040']);
  assert.deepEqual([withDatabase(LINKS, data).config['A'], configForBuild(data).leftOut], [undefined, ['A', 'B']]);
});
