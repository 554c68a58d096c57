/** Dumps as people bring them, loaded into Debian's PostgreSQL. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import { restore } from '../../../../src/agent/restore/database/restore';
import { addDatabase, dump, query, restoreFrom } from './lab';
import { CONTENT, content, custom, former, plain, root, sessionAppears, shop, sideDatabases } from './shop';

const windows = await addDatabase('app_windows');

describe("a dump of another owner's database", () => {
  const FORMS: Record<string, () => string | Buffer | Promise<Buffer>> = {
    'in the custom format': () => custom,
    'in the tar format': () => dump(former, '-Ft'),
    'as gzipped SQL': () => gzipSync(plain),
    'with --create --clean': () => dump(former, '--create', '--clean'),
    'with --clean --inserts': () => dump(former, '--clean', '--inserts', '--use-set-session-authorization'),
    'with --if-exists and quoted names': () => dump(former, '--clean', '--if-exists', '--quote-all-identifiers'),
    'as PowerShell saves it': () => Buffer.from(`\ufeff${plain.replaceAll('\n', '\r\n')}`, 'utf16le'),
  };
  for (const [form, make] of Object.entries(FORMS))
    it(`is restored ${form}`, async () => {
      await query(shop, 'DROP TABLE IF EXISTS notes CASCADE');
      assert.match((await restoreFrom(shop, await make())).join(), /pg_stat_statements.*Event triggers/);
      assert.equal(await query(shop, CONTENT), content);
      assert.equal(
        await query(
          shop,
          "SELECT tableowner, to_regnamespace('deis_restore') FROM pg_tables WHERE tablename = 'notes'",
        ),
        `${shop.name}|`,
      );
    });
});

describe('a dump that PowerShell has saved', () => {
  const saved = async (city: string): Promise<Buffer> => {
    await query(windows, "DROP TABLE IF EXISTS cities; CREATE TABLE cities AS SELECT 'Köln'");
    const sql = (await dump(windows, '--encoding=WIN1252')).toString('latin1');
    return Buffer.from(`\ufeff${sql.replace('Köln', city).replaceAll('\n', '\r\n')}`, 'utf16le');
  };

  it('keeps its letters, although it names another encoding', async () => {
    assert.deepEqual(await restoreFrom(windows, await saved('Köln')), []);
    assert.equal(await query(windows, 'TABLE cities'), 'Köln');
  });

  it('is not switched to if they are damaged already', async () => {
    await assert.rejects(restoreFrom(windows, await saved('K├╢ln')), /damaged its letters, as in "K├╢ln"/);
    assert.equal(await query(windows, 'TABLE cities'), 'Köln');
  });
});

describe('a part of a dump in the directory format', () => {
  it('is refused with the way to convert the folder', async () => {
    await dump(former, '--format=directory', '--file=/tmp/folder');
    const parts = readdirSync(`${root}/tmp/folder`).filter((name) => /^(?:toc\.dat|\d+\.dat\.gz)$/.test(name));
    assert.ok(parts.length > 1);
    for (const name of parts)
      await assert.rejects(
        restoreFrom(shop, readFileSync(`${root}/tmp/folder/${name}`)),
        /pg_restore --file=dump/,
        name,
      );
  });
});

describe("the app's data stays as it is", () => {
  const TABLE = 'CREATE TABLE t (a text);\n';
  const REFUSED: [string, string | Buffer, RegExp][] = [
    ['SQL that ends between two statements', plain.slice(0, plain.indexOf('COPY ')), /incomplete/],
    ['SQL that ends in rows', plain.slice(0, plain.indexOf('東京')), /incomplete/],
    ['a truncated archive', custom.subarray(0, -20), /incomplete/],
    ['a truncated gzip file', gzipSync(plain).subarray(0, -4), /incomplete/],
    ['an open transaction', `BEGIN; ${TABLE}`, /without a COMMIT/],
    ['an error', `GRANT ALL\nON t TO x;\n${TABLE}${TABLE}`, /line 4 .*already exists/],
    ['a shell escape within a statement', `${TABLE}SELECT 1 \\! touch /tmp/escaped\n;`, /restricted/],
    ["a need of the superuser's rights", `${TABLE}COPY t TO '/tmp/escaped';`, /permission denied/],
  ];
  for (const [name, file, message] of REFUSED)
    it(`after ${name}`, async () => {
      await assert.rejects(restoreFrom(shop, file), { message });
      assert.equal(await query(shop, CONTENT), content);
      assert.deepEqual(await sideDatabases('restore'), []);
      assert.equal(existsSync(`${root}/tmp/escaped`), false);
    });

  it('during a restore, and after a cancel', async () => {
    const file = new PassThrough();
    const cancel = new AbortController();
    file.write(plain.slice(0, plain.indexOf('東京')));
    const restoring = restore(shop, file, cancel.signal);
    await sessionAppears("query ~ '^COPY'");
    await query(shop, 'CREATE TABLE meanwhile AS SELECT 7');
    cancel.abort();
    await assert.rejects(restoring);
    assert.equal(await query(shop, `TABLE meanwhile; ${CONTENT}`), `7\n${content}`);
    assert.deepEqual(await sideDatabases('restore'), []);
  });
});
