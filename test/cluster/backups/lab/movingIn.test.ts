/** Dumps in the forms that other hosts write, and the order of text afterwards. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { ADD_LOCALE_NAMES, databaseOptions } from '../../../../src/agent/database/collation';
import { runSql } from '../../../../src/agent/database/sql';
import { backUp, create, load, type Database } from './loading';
import { shop } from './shop';

const fixture = (name: string): string => readFileSync(`test/cluster/backups/lab/hosts/${name}.sql`, 'utf8');
const HEADER = "SELECT pg_catalog.set_config('search_path', '', false);\n";

describe('a dump from another host', () => {
  it('from Heroku has a citext that ignores case, also after our own backup', async () => {
    const whole = await load(fixture('heroku'));
    const withoutSchema = await load(fixture('heroku').replace('CREATE SCHEMA heroku_ext;', ''));
    for (const loaded of [whole, withoutSchema, await load(await backUp(whole))]) {
      assert.deepEqual([loaded.missing, loaded.searchPath], [[], '"$user", public, "heroku_ext"']);
      assert.equal(await loaded.ask("SELECT id <> uuid_generate_v4() FROM users WHERE email = 'zoë@example.COM'"), 't');
    }
  });

  for (const schema of ['public', 'extensions'])
    it(`of only public gets the extensions that it uses from ${schema}`, async () => {
      const source = await create('');
      await source.ask('CREATE SCHEMA extensions');
      const names = ['citext', 'vector', 'pg_trgm', 'hstore', '"uuid-ossp"', 'pgcrypto', 'unaccent', 'btree_gist'];
      await runSql(names.map((name) => `CREATE EXTENSION ${name} SCHEMA ${schema};`).join(''), source);
      await source.ask(`SET search_path = public, extensions;
        CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
        CREATE FUNCTION hashed() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN crypt('a', gen_salt('bf')); END $$;
        CREATE TABLE cube (id uuid DEFAULT uuid_generate_v4(), email citext, place vector(2), tags hstore, name text,
          slug text GENERATED ALWAYS AS (plain(name)) STORED, room int, EXCLUDE USING gist (room WITH =));
        CREATE INDEX ON cube USING gin (name gin_trgm_ops);
        INSERT INTO cube (email, name) VALUES ('Ada@x', 'Éva')`);
      const loaded = await load(await backUp(source, '--schema=public'));
      assert.deepEqual(loaded.missing, []);
      assert.equal(await loaded.ask("SELECT slug, length(hashed()) FROM cube WHERE email = 'aDA@X'"), 'Eva|60');
      assert.match(loaded.notes.join(), new RegExp(`extension citext .* in the schema ${schema}`));
    });

  it("from Supabase's joined files keeps its rows, and fires no trigger meanwhile", async () => {
    const schema = fixture('supabaseSchema');
    const data = fixture('supabaseData');
    const first = await load(schema + data);
    assert.match(first.notes.join(), /pg_graphql.*auth\.uid.*anon and authenticated.*auth\.users/);
    for (const loaded of [await load(await backUp(first)), first]) {
      assert.deepEqual(loaded.missing, []);
      const state = "SELECT posts, name, count FROM profiles, names, totals WHERE email = 'zoë@example.com'";
      assert.equal(await loaded.ask(`${state}; SELECT encrypted_password FROM auth.users`), '1|Zoë|2\nhash');
      assert.equal(await loaded.ask(`INSERT INTO posts DEFAULT VALUES RETURNING id; ${state}`), '3\n2|Zoë|2');
      await assert.rejects(loaded.ask('DELETE FROM auth.users'), /posts_author_fkey/);
    }
    const orphan = await load(schema + '\ufeff' + data.replace('(2, NULL', '(2, gen_random_uuid()'));
    assert.match(orphan.missing.join(), /^The constraint posts_author_fkey of public\.posts is NOT VALID/);
    for (const file of [data, data + schema]) await assert.rejects(load(file), /cat schema\.sql data\.sql > all\.sql/);
    assert.match((await load(schema)).notes.join(), /has tables, but no rows.*cat schema\.sql data\.sql/);
  });

  it("from pg_dump's --schema-only and --data-only is whole when joined", async () => {
    const source = await create('');
    await source.ask(`CREATE TABLE a (id int PRIMARY KEY, b int); CREATE TABLE b (id int PRIMARY KEY, a int REFERENCES a);
      INSERT INTO a VALUES (1, 2); INSERT INTO b VALUES (2, 1); ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b;
      CREATE RULE twice AS ON INSERT TO b DO ALSO (DELETE FROM a; DELETE FROM b)`);
    const schema = await backUp(source, '-Fp', '--schema-only');
    for (const option of ['--disable-triggers', '--inserts']) {
      const loaded = await load(Buffer.concat([schema, await backUp(source, '-Fp', '--data-only', option)]));
      assert.deepEqual([loaded.missing, await loaded.ask('SELECT * FROM a, b')], [[], '1|2|2|1']);
    }
  });

  it('from PostgreSQL 18 lacks only what 17 does not have', async () => {
    const loaded = await load(fixture('postgres18'));
    assert.deepEqual(loaded.missing, []);
    const insert = (table: string, price: number): Promise<string> =>
      loaded.ask(`INSERT INTO ${table} (id, price, kind) VALUES (gen_random_uuid(), ${price}, 1) RETURNING label`);
    assert.equal(await loaded.ask('SELECT twice FROM items'), '8');
    assert.equal(await insert('items', 1), 'a, NOT NULL (');
    await assert.rejects(insert('items', 0), /positive/);
    await assert.rejects(insert('shoes', 1), /"size"/);
  });

  it('from PostgreSQL 18 makes rising ids of version 7, also after our own backup', async () => {
    const first = await load(fixture('postgres18'));
    assert.match(first.notes.join(), /function uuidv7 of version 18/);
    for (const loaded of [await load(await backUp(first)), first]) {
      const facts = `WITH new AS (INSERT INTO items (price, kind) SELECT generate_series(1, 500), 1 RETURNING *)
        SELECT array_agg(price ORDER BY id) = array_agg(price ORDER BY price), min(uuid_extract_version(id)),
          bool_and(abs(('x' || left(replace(id::text, '-', ''), 12))::bit(48)::bigint / 1000 - extract(epoch FROM now())) < 60) FROM new`;
      assert.equal(await loaded.ask(facts), 't|7|t');
    }
  });

  it('keeps a uuidv7 of its own, and gets ours for the body of a function', async () => {
    const caller = `${HEADER}CREATE FUNCTION public.next() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN uuidv7(); END';`;
    const own = await load(`${caller} CREATE FUNCTION public.uuidv7() RETURNS text RETURN 'own';`);
    assert.equal(await own.ask('SELECT next()'), 'own');
    assert.match(await (await load(caller)).ask('SELECT next()'), /^.{14}7/);
  });

  it('gets advice that works for another function of PostgreSQL 18', async () => {
    const loaded = await load(fixture('postgres18').replace("'a, NOT NULL ('::text", "casefold('A'::text)"));
    const [, sql = ''] = /may need PostgreSQL 18.* Create a function .* run: (.*)/.exec(loaded.missing.join()) ?? [];
    await loaded.ask(`CREATE FUNCTION casefold(text) RETURNS text RETURN lower($1); ${sql}`);
    assert.equal(await loaded.ask('INSERT INTO items (price, kind) VALUES (1, 1) RETURNING label'), 'a');
  });

  it('names PostgreSQL 18 for a cast and for the default of a domain', async () => {
    const cast = await load(`${HEADER}CREATE TABLE public.t (\n    a integer DEFAULT ('a'::bytea)::integer\n);`);
    assert.match(cast.missing.join(), /may need PostgreSQL 18.* Replace that cast/);
    await assert.rejects(
      load(`${HEADER}CREATE DOMAIN public.slug AS text DEFAULT casefold('A'); CREATE TABLE public.t (a public.slug);`),
      /The domain public\.slug .* may need PostgreSQL 18.* Change it/,
    );
  });

  it("of only public is restored although it has an extension's table, but not the extension", async () => {
    const dump = fixture('unusedExtensions').replaceAll(/^(?:CREATE EXTENSION|ALTER TABLE cron).*/gm, '');
    const loaded = await load(dump.replace('proj4text) FROM stdin;\n', '$&9\ta\t1\tb\tc\n'));
    assert.match(loaded.notes.join(), /kept as text .* public\.spatial_ref_sys/);
    assert.equal(await loaded.ask('TABLE notes; SELECT srid FROM spatial_ref_sys'), '1|a\n9');
    const rows = `${HEADER}COPY public.forgotten (a) FROM stdin;\n1\n\\.\n`;
    await assert.rejects(load(dump + rows), /"public\.forgotten" does not exist/);
  });

  it('is restored without the extensions that its tables do not use, and keeps their rows', async () => {
    const loaded = await load(fixture('unusedExtensions'));
    assert.deepEqual(
      loaded.missing.map((each) => /^The extension (\w+) /.exec(each)?.[1]),
      ['pg_cron', 'postgis', 'postgis_topology', 'timescaledb'],
    );
    assert.match(
      loaded.notes.join(),
      /^The extensions of these tables .*: _timescaledb_catalog\.metadata, cron\.job\.$/,
    );
    assert.equal(await loaded.ask("INSERT INTO notes (body) VALUES ('b'); SELECT * FROM notes"), '1|a\n2|b');
    assert.equal(await loaded.ask('SELECT command FROM cron.job'), 'VACUUM');
    const left = "SELECT to_regclass('spatial_ref_sys'), to_regnamespace('_timescaledb_config')";
    assert.equal(await loaded.ask(left), '|');
    assert.deepEqual((await load(await backUp(loaded))).missing, []);
  });

  it('fails for rows without a table, unless an extension is missing, and for a table that needs one', async () => {
    const dump = fixture('unusedExtensions');
    await assert.rejects(
      load(dump.replaceAll(/pg_cron .*|(?:postgis|timescaledb)\w* .*/g, 'citext;')),
      /spatial_ref_sys/,
    );
    const chunk = 'CREATE TABLE _timescaledb_internal._hyper_1_1_chunk () INHERITS (public.notes);\nCOPY';
    await assert.rejects(load(dump.replace('COPY', chunk)), /_timescaledb_internal.* An earlier failure/);
  });

  it('names an extension that does not exist here, and fails only if rows need it', async () => {
    const start = `${HEADER}CREATE EXTENSION IF NOT EXISTS postgis WITH SCHEMA public;\n`;
    const { missing } = await load(`${start}CREATE TABLE public.t (a int);`);
    assert.match(missing.join(), /^The extension postgis could not be created: .*not available.* line 2 /);
    await assert.rejects(
      load(`${start}CREATE TABLE public.t (\n a public.geometry DEFAULT NULL\n);`),
      /line 5 .*geometry" does not exist\. An earlier failure .* extension postgis/,
    );
  });
});

describe('text is sorted', () => {
  const WORDS = "unnest('{Zebra,apple,fig,Éclair,Banana,Öl,de Vries,Dean,_x}'::text[]) word";
  const ENGLISH = 'apple Banana Dean de Vries Éclair fig Öl _x Zebra';
  const SWEDISH = 'apple Banana Dean de Vries Éclair fig _x Zebra Öl';
  const CODE_POINTS = 'Banana Dean Zebra _x apple de Vries fig Éclair Öl';
  const order = (of: Database, clause = '') =>
    of.ask(`SELECT string_agg(word, ' ' ORDER BY word ${clause}) FROM ${WORDS}`);
  const TABLE = 'CREATE TABLE public.t (a text);';

  it("in a new database as in en_US.UTF-8, and a migration can name glibc's locales", async () => {
    const fresh = await create(databaseOptions().replace('TEMPLATE template0', ''));
    await runSql(ADD_LOCALE_NAMES, fresh);
    for (const database of [fresh, await load(await backUp(fresh))]) {
      assert.deepEqual([await order(database), await order(database, 'COLLATE "sv_SE.utf8"')], [ENGLISH, SWEDISH]);
      assert.equal(await database.ask("SELECT 'É' ILIKE 'é', to_tsvector('simple', 'Öl')"), "t|'öl':1");
    }
  });

  it('as before in a database of an earlier release, unless the dump says otherwise', async () => {
    const old = { name: 'app_old', password: shop.password };
    await runSql(`CREATE ROLE app_old LOGIN PASSWORD '${old.password}';
      CREATE DATABASE app_old OWNER app_old TEMPLATE template0 LOCALE 'C.UTF-8' LOCALE_PROVIDER builtin`);
    const backup = await backUp({ database: old.name });
    assert.equal(await order(await load(backup)), CODE_POINTS);
    const silent = await load(TABLE, old);
    assert.equal(await order(silent), CODE_POINTS);
    assert.match(silent.notes.join(), /still sorts by code point/);
    for (const [options, expected] of [
      ["LOCALE_PROVIDER = libc LOCALE = 'en_US.UTF-8'", ENGLISH],
      ["LC_COLLATE = 'sv_SE.utf8' LC_CTYPE = 'C'", SWEDISH],
      ["LOCALE = 'Swedish_Sweden.1252'", '_x apple Banana de Vries Dean Éclair fig Zebra Öl'],
      [
        "LOCALE_PROVIDER = icu LOCALE = 'C' ICU_LOCALE = 'en-u-ka-shifted' ICU_RULES = '&z < ö <<< Ö [alternate shifted]'",
        SWEDISH,
      ],
    ] as const) {
      const loaded = await load(
        `CREATE DATABASE d WITH TEMPLATE = template0 ENCODING = 'UTF8' ${options};${TABLE}`,
        old,
      );
      assert.equal(await order(loaded), expected, options);
    }
    await runSql('DROP DATABASE app_old');
    assert.equal(await order(await load(TABLE, old)), ENGLISH);
  });

  it('by the locales that columns, indexes and collations name, also after our own backup', async () => {
    const first = await load(`${HEADER}CREATE COLLATION public.own (provider = libc, locale = 'sv_SE.utf8');
      CREATE TABLE public.t (a text COLLATE pg_catalog."en_US.utf8", b text COLLATE pg_catalog."sv_FI@euro", c text COLLATE public.own);
      CREATE INDEX ON public.t (a COLLATE "is_IS.utf8", lower(b) COLLATE pg_catalog."sv-SE");
      INSERT INTO public.t SELECT word, word, word FROM ${WORDS};`);
    for (const loaded of [first, await load(await backUp(first))]) {
      const columns = ['a', 'b', 'c'].map((column) => `SELECT string_agg(a, ' ' ORDER BY ${column}) FROM t;`);
      assert.deepEqual(
        [loaded.missing, await loaded.ask(columns.join(''))],
        [[], [ENGLISH, SWEDISH, SWEDISH].join('\n')],
      );
    }
  });
});
