import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { visit } from '../../apps/apps';
import { context } from '../../rig/window';
import { subtestsOf } from '../cluster';
import { logIn } from './client';
import type { MyShop } from './myShop';

/** It needs the app `postgres` of `testIsolation`. */
export async function testDeletion(t: TestContext, { cluster, address, psql, inShop, list }: MyShop) {
  const { operator, id } = cluster;
  const { apps, databases } = operator;
  const step = subtestsOf(t, cluster);

  await step('Destroy App keeps the data, and a new app inherits it only with consent', async () => {
    await psql('postgres', `CREATE TABLE kept AS SELECT 'grüße' AS word`);
    await apps.destroy(id, 'postgres', context);
    await apps.create(id, 'postgres', context);
    await assert.rejects(databases.add(id, 'postgres', context), /"inherit": true/);
    assert.deepEqual(await list(), ['my-shop attached', 'postgres kept']);
    await databases.add(id, 'postgres', context, { inherit: true });
    assert.equal(await psql('postgres', 'TABLE kept'), 'word\ngrüße');
  });

  await step(
    'Destroy Database ends its sessions and takes the address away, and the next database is empty',
    async () => {
      await logIn((await databases.connect(id, 'my-shop', context.signal)).url);
      await databases.destroy(id, 'my-shop', context);
      assert.deepEqual([await list(), await inShop('echo $DATABASE_URL')], [['postgres attached'], '']);
      await databases.add(id, 'my-shop', context);
      assert.equal(await visit(address), '500 relation "visits" does not exist');
    },
  );
}
