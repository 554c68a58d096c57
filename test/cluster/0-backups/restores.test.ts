/** The switch to restored data and back, with Debian's PostgreSQL. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { dropLeftovers, undoRestore } from '../../../src/agent/database/restores/restore';
import { runSql } from '../../../src/agent/database/sql';
import { query, restoreFrom } from './lab';
import { connect, CONTENT, content, custom, former, sessionAppears, shop, sideDatabases } from './shop';

await restoreFrom(shop, custom);

describe('the switch', () => {
  it('works while the app holds all of its connections, and keeps its settings', async () => {
    await runSql(`ALTER ROLE "${shop.name}" CONNECTION LIMIT 2; ALTER DATABASE "${shop.name}" SET work_mem = '5MB'`);
    const sessions = [connect('SELECT 42'), connect('BEGIN; LOCK notes')];
    await Promise.all([sessionAppears("query = 'SELECT 42;'"), sessionAppears("query = 'LOCK notes;'")]);
    await restoreFrom(shop, 'CREATE TABLE other AS SELECT 8;');
    assert.deepEqual(await Promise.all(sessions.map(({ end }) => end())), [2, 2]);
    assert.equal(await query(shop, "TABLE other; SHOW work_mem; SELECT to_regclass('notes') IS NULL"), '8\n5MB\nt');
  });

  it('can be undone for a day', async () => {
    await runSql('CREATE DATABASE deis_restore_1');
    await dropLeftovers();
    assert.deepEqual(await sideDatabases('restore'), []);
    await assert.rejects(undoRestore(former.name), /nothing to undo/);
    await undoRestore(shop.name);
    assert.equal(await query(shop, CONTENT), content);
    assert.equal((await sideDatabases('replaced')).length, 1);
    await dropLeftovers(Date.now() + 25 * 3_600_000);
    assert.deepEqual(await sideDatabases('replaced'), []);
  });
});
