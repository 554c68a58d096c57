/** Objects that work in an app, but not in a naive restore. Each recipe gets a prefix for its names, and the number of its rows. */
import { quoteText } from '../../../../src/agent/database/sql';

export type Recipe = (name: (suffix: string) => string, rows: number, bare: (suffix: string) => string) => string;

const WORDS = (rows: number): string => `SELECT 'Éa' || n || E'\\t\\\\.\\n;' FROM generate_series(1, ${rows}) n`;
/** The body names a function and a dictionary of an extension without their schema. */
const folding = (name: string, language: 'sql' | 'plpgsql'): string =>
  `CREATE FUNCTION ${name}(t text) RETURNS text IMMUTABLE LANGUAGE ${language}
    AS $$ ${language === 'sql' ? 'SELECT lower(unaccent(t))' : 'BEGIN RETURN lower(unaccent(t)); END'} $$;`;

/** `name` gives a name with its schema, and `bare` one without. */
export const RECIPES: Readonly<Record<string, Recipe>> = {
  generatedColumn: (name, rows) => `${folding(name('f'), 'sql')}
    CREATE TABLE ${name('t')} (a text, b text GENERATED ALWAYS AS (${name('f')}(a)) STORED); INSERT INTO ${name('t')} ${WORDS(rows)};`,
  functionOfOwnSchema: (name, rows, bare) => `${folding(name('f'), 'plpgsql')}
    CREATE FUNCTION ${name('g')}(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $f$ BEGIN RETURN ${bare('f')}(t); END $f$;
    CREATE TABLE ${name('t')} (a text CHECK (${name('g')}(a) <> ''), b text GENERATED ALWAYS AS (${name('g')}(a)) STORED);
    INSERT INTO ${name('t')} ${WORDS(rows)};`,
  indexedExpression: (name, rows, bare) => `${folding(name('f'), 'plpgsql')}
    CREATE TABLE ${name('t')} (a text); CREATE UNIQUE INDEX ${bare('i')} ON ${name('t')} (${name('f')}(a));
    COMMENT ON INDEX ${name('i')} IS 'it''s'; ALTER TABLE ${name('t')} CLUSTER ON ${bare('i')}; INSERT INTO ${name('t')} ${WORDS(rows)};`,
  materializedViews: (name, rows) => `CREATE TABLE ${name('t')} (a) AS ${WORDS(rows)};
    CREATE MATERIALIZED VIEW ${name('z')} AS TABLE ${name('t')};
    CREATE FUNCTION ${name('f')}(t text) RETURNS text LANGUAGE sql AS $f$ SELECT max(a) FROM ${name('z')} $f$;
    CREATE MATERIALIZED VIEW ${name('a')} AS SELECT ${name('f')}('');
    ${folding(name('g'), 'plpgsql')} ALTER FUNCTION ${name('g')} SET search_path FROM CURRENT;
    CREATE MATERIALIZED VIEW ${name('b')} AS SELECT ${name('g')}(a) FROM ${name('t')}; ALTER FUNCTION ${name('g')} RESET ALL;`,
  domains: (name, rows) => `${folding(name('f'), 'plpgsql')}
    CREATE DOMAIN ${name('d')} AS text CONSTRAINT folds CHECK (${name('f')}(VALUE) ~ '^ea'); COMMENT ON CONSTRAINT folds ON DOMAIN ${name('d')} IS 'why';
    CREATE DOMAIN ${name('e')} AS int CHECK (VALUE > 0);
    CREATE TABLE ${name('t')} (a ${name('d')}, b ${name('e')}[] DEFAULT '{1}'); INSERT INTO ${name('t')} ${WORDS(rows)};`,
  checkOfLaterTable: (name, rows, bare) => `CREATE TABLE ${name('z')} (a) AS ${WORDS(rows)};
    CREATE FUNCTION ${name('f')}(t text) RETURNS boolean LANGUAGE sql AS $f$ SELECT t IN (TABLE ${bare('z')}) $f$;
    CREATE TABLE ${name('a')} (a text CONSTRAINT known CHECK (${name('f')}(a))); COMMENT ON CONSTRAINT known ON ${name('a')} IS 'why';
    INSERT INTO ${name('a')} TABLE ${name('z')};`,
  generatedFromLaterTable: (name, rows, bare) => `CREATE TABLE ${name('z')} (a) AS ${WORDS(rows)};
    CREATE FUNCTION ${name('f')}(t text) RETURNS text IMMUTABLE LANGUAGE sql AS $f$ SELECT upper(a) FROM ${bare('z')} WHERE a = t $f$;
    CREATE TABLE ${name('a')} (a text, b varchar(99) COLLATE "C" GENERATED ALWAYS AS (${name('f')}(a)) STORED PRIMARY KEY);
    CREATE TABLE ${name('b')} () INHERITS (${name('a')});
    CREATE TABLE ${name('p')} (LIKE ${name('a')} INCLUDING GENERATED) PARTITION BY LIST (a); CREATE TABLE ${name('c')} PARTITION OF ${name('p')} DEFAULT;
    ${['a', 'b', 'p'].map((table) => `INSERT INTO ${name(table)} TABLE ${name('z')};`).join(' ')}
    CREATE MATERIALIZED VIEW ${name('m')} AS TABLE ${name('p')};`,
  inheritance: (
    name,
    rows,
  ) => `CREATE TABLE ${name('p')} (a text CONSTRAINT filled CHECK (a <> '') CONSTRAINT own CHECK (a < 'a') NO INHERIT);
    CREATE TABLE ${name('c')} (CONSTRAINT filled CHECK (a <> '')) INHERITS (${name('p')}); CREATE TABLE ${name('b')} () INHERITS (${name('c')});
    INSERT INTO ${name('b')} ${WORDS(rows)}; ALTER TABLE ${name('p')} ADD CHECK (a = '') NOT VALID;`,
  partitions: (name, rows) => `${folding(name('f'), 'plpgsql')}
    CREATE TABLE ${name('p')} (a text PRIMARY KEY CHECK (${name('f')}(a) <> '')) PARTITION BY HASH (a); CREATE INDEX ON ${name('p')} (${name('f')}(a));
    CREATE TABLE ${name('a')} PARTITION OF ${name('p')} (CHECK (now() > '2020-01-01')) FOR VALUES WITH (MODULUS 2, REMAINDER 0);
    CREATE TABLE ${name('b')} PARTITION OF ${name('p')} FOR VALUES WITH (MODULUS 2, REMAINDER 1);
    INSERT INTO ${name('p')} ${WORDS(rows)}; CREATE TABLE ${name('r')} (a text REFERENCES ${name('p')});`,
  ivfflat: (
    name,
    rows,
  ) => `CREATE TABLE ${name('t')} (v vector(1536)); CREATE INDEX ON ${name('t')} USING ivfflat (v) WITH (lists = ${rows > 2 ? 220 : 100});
    INSERT INTO ${name('t')} SELECT array_fill(1, '{1536}');`,
  citext: (
    name,
    rows,
  ) => `CREATE TABLE ${name('t')} (a citext UNIQUE, b text COLLATE "en_US.utf8"); INSERT INTO ${name('t')} ${WORDS(rows)};
    CREATE VIEW ${name('v')} AS SELECT nullif(a, upper(a)::citext) FROM ${name('t')};`,
  innerStatements: (
    name,
    rows,
  ) => `CREATE TABLE ${name('t')} (a text, id int GENERATED BY DEFAULT AS IDENTITY); INSERT INTO ${name('t')} ${WORDS(rows)};
    CREATE PROCEDURE ${name('p')}() BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; INSERT INTO ${name('t')} VALUES (';'); END;
    CREATE RULE kept AS ON DELETE TO ${name('t')} DO INSTEAD (SELECT 1; NOTIFY x);`,
  namesOfIndexes: (
    name,
    rows,
    bare,
  ) => `CREATE TABLE ${name('z')} (a int CONSTRAINT ${bare('k')} PRIMARY KEY); CREATE INDEX ${bare('i')} ON ${name('z')} (a);
    CREATE DOMAIN ${name('d')} AS regclass NOT NULL; CREATE TYPE ${name('c')} AS (a ${name('d')});
    CREATE TABLE ${name('t')} (a text PRIMARY KEY, ${bare('b')} regclass DEFAULT ${quoteText(name('i'))}::text::regclass, c regclass[] DEFAULT '{0,999999}',
      d json DEFAULT '{"a":  " "}', e int GENERATED ALWAYS AS IDENTITY, f text GENERATED ALWAYS AS (a || ' ') STORED, g text DEFAULT '', h text);
    CREATE TABLE ${name('h')} () INHERITS (${name('t')}); CREATE TABLE ${name('a')} (a text REFERENCES ${name('t')}, b ${name('c')});
    INSERT INTO ${name('t')} ${WORDS(rows)}; INSERT INTO ${name('h')} (a, e) VALUES ('heir', 1);
    INSERT INTO ${name('a')} SELECT a, ROW(${quoteText(name('k'))})::${name('c')} FROM ONLY ${name('t')};
    CREATE MATERIALIZED VIEW ${name('m')} AS TABLE ${name('t')};`,
  forcedPolicy: (
    name,
    rows,
  ) => `CREATE TABLE ${name('t')} (a text PRIMARY KEY CHECK (a <> ''), b text REFERENCES ${name('t')}); INSERT INTO ${name('t')} ${WORDS(rows)};
    ALTER TABLE ${name('t')} ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY nothing ON ${name('t')} USING (false);`,
};
