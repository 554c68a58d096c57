/** How an app gets its databases and their addresses. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { visit } from '../../apps/apps';
import { deployWritten } from '../../deploy/written';
import { context } from '../../rig/window';
import { subtestsOf } from '../cluster';
import { OWN_URL, type MyShop } from './myShop';

export async function testFirstDatabase(t: TestContext, { cluster, address, inShop, list }: MyShop) {
  const { operator, id } = cluster;
  const { databases } = operator;
  const step = subtestsOf(t, cluster);

  await step("the user's DATABASE_URL is replaced only with consent, and a cancelled setup resumes", async () => {
    await assert.rejects(databases.add(id, 'my-shop', context), /"replace": true/);
    await assert.rejects(databases.add(id, 'missing', context), { code: 'notFound' });
    assert.deepEqual([await list(), await inShop('echo $DATABASE_URL')], [undefined, OWN_URL]);

    const cancel = new AbortController();
    const report = (_: string, fraction = 0) => (fraction >= 0.5 ? cancel.abort() : undefined);
    await assert.rejects(databases.add(id, 'my-shop', { signal: cancel.signal, report }, { replace: true }), {
      name: 'AbortError',
    });
    await databases.add(id, 'my-shop', context, { replace: true });
    assert.equal(await visit(address), '500 relation "visits" does not exist');
  });
}

export async function testDatabaseValues(t: TestContext, { cluster, address, files, psql, inShop, list }: MyShop) {
  const { operator, id } = cluster;
  const { apps, databases } = operator;
  const step = subtestsOf(t, cluster);

  await step('the release command, the processes and Run Command reach the database', async () => {
    await deployWritten(cluster, 'my-shop', { fixture: 'sql', files });
    assert.equal(await visit(address), '200 app_my_shop');
    assert.equal(await inShop(`node query.js 'SELECT count(*) > 0 AS found FROM visits'`), '[{"found":true}]');
  });

  await step('neither a rollback, a new value nor a second Add Database changes the address', async () => {
    const url = await inShop('echo $DATABASE_URL');
    assert.match(url, /^postgresql:\/\/app_my_shop:/);
    await apps.rollBack(id, 'my-shop', 2, context);
    for (const value of [OWN_URL, null])
      await assert.rejects(apps.setConfig(id, 'my-shop', { DATABASE_URL: value }, context), /nothing was changed/);
    await databases.add(id, 'my-shop', context);
    assert.deepEqual([await inShop('echo $DATABASE_URL'), await visit(address)], [url, '200 app_my_shop']);
  });

  await step('an app keeps the scheme that its user has chosen', async () => {
    await operator.ask(id, 'databases', 'setUrlScheme', { app: 'my-shop', scheme: 'postgres' }, context);
    await databases.add(id, 'my-shop', context);
    assert.match(await inShop('echo $DATABASE_URL'), /^postgres:\/\//);
    assert.match((await databases.connect(id, 'my-shop', context.signal)).url, /^postgres:\/\//);
    assert.equal(await visit(address), '200 app_my_shop');
  });

  await step('additional databases come with one release, and variables refer to them', async () => {
    const newest = async () => (await apps.readDetails(id, 'my-shop', context.signal)).releases[0]?.version ?? 0;
    const before = await newest();
    await databases.add(id, 'my-shop', context, { names: ['cache', 'queue'] });
    assert.equal(await newest(), before + 1);
    assert.deepEqual(await list(), ['my-shop attached', 'my-shop.cache attached', 'my-shop.queue attached']);
    assert.equal(await psql('my-shop.cache', 'SELECT current_user'), 'current_user\napp__my_shop_cache');

    const COMPOSED =
      'postgresql://${{database.user}}:${{database.password}}@${{database.host}}:${{database.port}}/${{database.name}}';
    await apps.setConfig(id, 'my-shop', { COMPOSED, QUEUE: '${{database.queue.url}}', SQL: 'SELECT 1' }, context);
    const Procfile = 'release: node query.js "$SQL" "$COMPOSED"\nweb: DATABASE_URL="$COMPOSED" node server.js';
    await deployWritten(cluster, 'my-shop', { fixture: 'sql', files: { ...files, Procfile } });
    assert.equal(await visit(address), '200 app_my_shop');
    assert.equal(
      await inShop(`for url in $CACHE_DATABASE_URL $QUEUE; do node query.js 'SELECT current_user AS u' $url; done`),
      '[{"u":"app__my_shop_cache"}]\n[{"u":"app__my_shop_queue"}]',
    );
  });
}
