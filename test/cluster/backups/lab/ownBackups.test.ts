/** Whatever an app has in its database comes back from the product's own dump. */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { ADD_LOCALE_NAMES } from '../../../../src/agent/database/collation';
import { countRows } from '../../../../src/agent/database/dumps/countRows';
import { quoteName, runSql } from '../../../../src/agent/database/sql';
import { RECIPES } from './awkward';
import { DEADLINE } from './lab';
import { backUp, create, load, type Database } from './loading';
import { shop } from './shop';

const SEED = Number(process.env['SEED'] ?? randomInt(1e6));
const count = ({ database }: Database) => countRows({ database, signal: DEADLINE });

/** The definitions and the rows of tables as pg_dump prints them, and the rows that it leaves out. */
async function contentOf(source: Database): Promise<string> {
  const computed = `SET search_path = public, extensions;
    SELECT format('SELECT %L, t::text FROM %s t ORDER BY t::text COLLATE "C"', relname, oid::regclass) FROM pg_class
    WHERE relkind IN ('r', 'm', 'v') AND oid >= 16384 ORDER BY relname \\gexec`;
  const printed = String(await backUp(source, '--format=plain')).replaceAll(/^\\(?:un)?restrict .*/gm, '');
  return printed + (await runSql(computed, source)).join('\n');
}

describe('a backup', () => {
  it(`of awkward objects comes back whole (SEED=${SEED})`, async () => {
    const use = fc.record({
      schema: fc.constantFrom('public', 'app', 'Odd "schema"; --'),
      prefix: fc.constantFrom('t', 'Zoë ', "it's.$$", 'COPY\n\\'),
      rows: fc.integer({ min: 0, max: 5 }),
    });
    const all = Object.entries(RECIPES);
    const schemas = fc.record({
      place: fc.constantFrom('public', 'extensions'),
      locale: fc.constantFrom("builtin LOCALE 'C.UTF-8'", "icu ICU_LOCALE 'de' LOCALE 'C.UTF-8'"),
      recipes: fc.shuffledSubarray(all, { minLength: all.length - 3 }),
      uses: fc.array(use, { minLength: all.length, maxLength: all.length }),
    });
    const property = fc.asyncProperty(schemas, async ({ place, locale, recipes, uses }) => {
      const source = await create(`LOCALE_PROVIDER ${locale}`);
      await source.ask('CREATE SCHEMA extensions; CREATE SCHEMA app; CREATE SCHEMA "Odd ""schema""; --"');
      const extensions = ['unaccent', 'citext', 'vector'].map((name) => `CREATE EXTENSION ${name} SCHEMA ${place};`);
      await runSql(ADD_LOCALE_NAMES + extensions.join(''), source);
      const scripts = recipes.map(([, recipe], index) => {
        const { schema, prefix, rows } = uses[index] ?? assert.fail();
        const bare = (suffix: string): string => quoteName(`${prefix}${index}${suffix}`);
        const name = (suffix: string): string => `${quoteName(schema)}.${bare(suffix)}`;
        return `SET search_path = ${quoteName(schema)}, public, extensions; ${recipe(name, rows, bare)}`;
      });
      await source.ask(scripts.join('\n'));
      const loaded = await load(await backUp(source));
      assert.deepEqual(loaded.missing, []);
      assert.equal(await contentOf(loaded), await contentOf(source));
      assert.deepEqual([loaded.dumpedRows, await count(loaded)], Array(2).fill(await count(source)));
    });
    await fc.assert(property, {
      seed: SEED,
      numRuns: Number(process.env['RUNS'] ?? 4),
      endOnFailure: true,
      includeErrorInReport: true,
    });
  });

  it('keeps rows that a CHECK no longer accepts, and the CHECK guards new rows', async () => {
    const source = await create('');
    await source.ask(`CREATE DOMAIN future AS timestamptz CONSTRAINT ahead CHECK (VALUE > now());
      CREATE TABLE plain (e timestamptz CONSTRAINT live CHECK (e > now())); CREATE TABLE heir () INHERITS (plain);
      CREATE TABLE parted (e timestamptz CONSTRAINT live CHECK (e > CURRENT_TIMESTAMP)) PARTITION BY RANGE (e);
      CREATE TABLE part PARTITION OF parted DEFAULT; CREATE TABLE typed (e future);
      ${['heir', 'parted', 'typed'].map((table) => `INSERT INTO ${table} VALUES (now() + '1 microsecond');`).join('')}`);
    const loaded = await load(await backUp(source));
    assert.deepEqual(await count(loaded), await count(source));
    assert.equal(loaded.missing.length, 3);
    assert.ok(
      loaded.missing.includes(
        'The constraint live of public.plain is NOT VALID, so it checks only new and changed rows: check constraint "live" of relation "heir" is violated by some row. If you correct the old ones, run: ALTER TABLE public.plain VALIDATE CONSTRAINT live;',
      ),
      loaded.missing.join('\n'),
    );
    const again = await load(await backUp(loaded));
    assert.deepEqual([again.missing, await count(again)], [[], await count(source)]);
    for (const table of ['plain', 'heir', 'part', 'typed'])
      await assert.rejects(again.ask(`INSERT INTO ${table} VALUES ('2020-01-01')`), /violates check constraint/);
  });

  it('keeps values that name an index, also as INSERT statements', async () => {
    const source = await create('');
    await source.ask(RECIPES['namesOfIndexes']?.(quoteName, 3, quoteName) ?? '');
    for (const options of [[], ['--inserts'], ['--format=plain', '--quote-all-identifiers']]) {
      const loaded = await load(await backUp(source, ...options));
      assert.deepEqual([loaded.missing, await contentOf(loaded)], [[], await contentOf(source)]);
    }
  });

  it('keeps the rows of a table whose generated column can no longer be computed', async () => {
    const source = await create('');
    const define = (value: string) =>
      `CREATE OR REPLACE FUNCTION f(k int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT ${value}';`;
    await source.ask(`${define('1')} CREATE TABLE t (k int, v int GENERATED ALWAYS AS (f(k)) STORED);
      INSERT INTO t VALUES (0), (1); ${define('1 / k')}`);
    const loaded = await load(await backUp(source));
    assert.equal(await loaded.ask('TABLE t'), '0|\n1|');
    assert.deepEqual(loaded.missing, [
      'The expression that fills the column public.t.v could not be created: division by zero. To create it later, run: ALTER TABLE public.t ALTER COLUMN v SET EXPRESSION AS (public.f(k));',
    ]);
  });

  it("keeps the rows under an index that needs too much memory, and uses the role's own limit", async () => {
    const source = await create('');
    await runSql('CREATE EXTENSION vector SCHEMA public', source);
    await source.ask(`CREATE TABLE t (v vector(2)); CREATE INDEX near ON t USING ivfflat (v) WITH (lists = 20000);
      INSERT INTO t VALUES ('[1,2]')`);
    const loaded = await load(await backUp(source));
    assert.equal(await loaded.ask('TABLE t'), '[1,2]');
    assert.match(
      loaded.missing.join(),
      /^The index near on public\.t .* SET maintenance_work_mem = '15\d\dMB'; CREATE INDEX near /,
    );

    await runSql(`ALTER ROLE "${shop.name}" SET maintenance_work_mem = '99MB'`);
    const seen = await load("CREATE MATERIALIZED VIEW m AS SELECT current_setting('maintenance_work_mem');");
    await runSql(`ALTER ROLE "${shop.name}" RESET ALL`);
    assert.equal(await seen.ask('TABLE m'), '99MB');
  });

  it("is counted without running the owner's functions as the superuser", async () => {
    const source = await create('');
    await source.ask(`CREATE FUNCTION f() RETURNS int IMMUTABLE LANGUAGE plpgsql
        AS $$ BEGIN IF current_user = 'postgres' THEN RAISE 'ran as the superuser'; END IF; RETURN 1; END $$;
      CREATE TABLE t (a int); CREATE INDEX ON t ((a + f())); INSERT INTO t VALUES (1); CREATE TABLE "No columns" ()`);
    assert.deepEqual(Object.fromEntries(await count(source)), { t: 1, '"No columns"': 0 });
  });
});

describe('Handwritten SQL', () => {
  const START = 'CREATE TABLE t (a int CHECK (a > 0));\nINSERT INTO t VALUES (1), (1);\n';

  it('loses only the failed object, also within its own transaction', async () => {
    const loaded = await load(`BEGIN; ${START}CREATE UNIQUE INDEX CONCURRENTLY once ON t (a);
      CREATE USER MAPPING FOR PUBLIC SERVER far OPTIONS (password 'secret'); INSERT INTO t VALUES (2); COMMIT;`);
    assert.equal(await loaded.ask('SELECT count(*) FROM t'), '3');
    assert.match(
      loaded.missing.join('\n'),
      /^The index once on t .* run: CREATE UNIQUE INDEX once ON t \(a\);\n.*MAPPING.* line 4 /,
    );
    assert.doesNotMatch(loaded.missing.join(), /secret/);
  });

  it('still fires its triggers, and finds its constraints', async () => {
    const loaded = await load(`${START}ALTER TABLE t DROP CONSTRAINT t_a_check;
      CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.a := -NEW.a; RETURN NEW; END';
      CREATE TRIGGER f BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f(); INSERT INTO t VALUES (2);
      SET session_replication_role = replica; INSERT INTO t VALUES (3);
      SET session_replication_role = DEFAULT; INSERT INTO t VALUES (4);`);
    assert.deepEqual([loaded.missing, await loaded.ask('SELECT array_agg(a) FROM t')], [[], '{1,1,-2,3,-4}']);
  });

  it('fails with its line if a row would be lost', async () => {
    for (const statement of [
      'CREATE TABLE u (a nothing);',
      "INSERT INTO t VALUES ('x');",
      "SELECT setval('s', 1);",
      'SELECT lo_open(1, 1);',
    ])
      await assert.rejects(load(`${START}CREATE VIEW v\nAS TABLE t;\n${statement}`), /failed at line 5 /);
  });

  it('gets a bounded list of thousands of failures', async () => {
    const { missing } = await load(START + 'CREATE INDEX ON t (nothing);\n'.repeat(2000));
    assert.deepEqual([missing.length, missing.at(-1)], [201, '1800 more objects could not be created.']);
  });
});
