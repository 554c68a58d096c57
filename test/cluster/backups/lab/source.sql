-- A database of another server, with much that a dump can hold. The superuser runs this.
SET search_path = public;
CREATE ROLE "Read Only";
CREATE SCHEMA "Ext" AUTHORIZATION former;
CREATE EXTENSION vector SCHEMA "Ext";
CREATE EXTENSION citext;
CREATE EXTENSION pg_stat_statements;
ALTER SCHEMA public OWNER TO former;
COMMENT ON SCHEMA public IS 'ours';
ALTER DATABASE former SET work_mem = '3MB';
COMMENT ON DATABASE former IS 'the old; one';
SET ROLE former;
CREATE TABLE notes (id serial PRIMARY KEY, owner citext, body text, place "Ext".vector(2));
CREATE TABLE "semi;colon" (note int REFERENCES notes);
INSERT INTO notes (owner, body, place) VALUES
  ('Zoë', E'it''s;\nGRANT ALL ON notes TO x;\n\\.\n\\connect other\n-- PostgreSQL database dump\n', '[1,2]'),
  ('東京', E'$$ /* " :USER \r\n\\', NULL);
CREATE FUNCTION quoted() RETURNS text LANGUAGE sql AS $f$ SELECT $$;
ALTER TABLE notes OWNER TO former;
$$ $f$;
CREATE FUNCTION counted() RETURNS bigint LANGUAGE sql BEGIN ATOMIC SELECT 1; SELECT count(*) FROM notes; END;
CREATE VIEW grouped AS SELECT id, body FROM notes GROUP BY id;
CREATE MATERIALIZED VIEW owners AS SELECT owner FROM notes;
SELECT lo_from_bytea(4711, 'large');
COMMENT ON TABLE notes IS 'kept';
ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY everything ON notes USING (true);
GRANT SELECT ON notes TO "Read Only";
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO "Read Only";
CREATE FUNCTION watch() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
RESET ROLE;
CREATE PUBLICATION everything FOR ALL TABLES;
CREATE EVENT TRIGGER watch ON sql_drop EXECUTE FUNCTION watch();
