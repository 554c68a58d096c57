-- The procedures that the adapted SQL calls. They exist only during a restore. Unless they are SECURITY DEFINER, they
-- run with the app's rights, like the dump itself. helper.ts sets the variable max_build_mb.
BEGIN;
CREATE SCHEMA deis_restore;
GRANT USAGE ON SCHEMA deis_restore TO PUBLIC;

-- Every index build gets 64 MB. One that asks for more gets it up to this limit.
CREATE FUNCTION deis_restore.max_build_mb() RETURNS int RETURN :max_build_mb;

-- `state` is the SQLSTATE of the last attempt, if there was one.
CREATE TABLE deis_restore.postponed (id serial PRIMARY KEY, line int, statement text NOT NULL, path text DEFAULT current_setting('search_path'),
  state text, cause text, outcome text NOT NULL DEFAULT 'open');
GRANT SELECT, INSERT, UPDATE, DELETE ON deis_restore.postponed TO PUBLIC;
GRANT USAGE ON SEQUENCE deis_restore.postponed_id_seq TO PUBLIC;

-- Debian does not mark these two extensions as trusted, but their scripts only declare types and functions that are
-- written in C.
CREATE PROCEDURE deis_restore.create_untrusted(extension text, place text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF extension NOT IN ('vector', 'moddatetime') THEN RAISE insufficient_privilege; END IF;
  EXECUTE format('CREATE EXTENSION IF NOT EXISTS %I SCHEMA %I', extension, place);
END $$;

CREATE PROCEDURE deis_restore.add_collation(name text, provider text, locale text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  EXECUTE format('CREATE COLLATION IF NOT EXISTS pg_catalog.%I (provider = %L, locale = %L)', name, provider, locale);
END $$;

CREATE PROCEDURE deis_restore.silence_triggers(silent boolean)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM set_config('session_replication_role', CASE WHEN silent THEN 'replica' ELSE 'origin' END, false);
END $$;

-- A full disk, a shutdown or a damaged file says nothing about the statement, and ends the restore.
CREATE FUNCTION deis_restore.run(statement text, mb int DEFAULT 64, OUT state text, OUT cause text) LANGUAGE plpgsql AS $$
BEGIN
  IF pg_size_bytes(current_setting('maintenance_work_mem')) < mb * 2 ^ 20 THEN
    PERFORM set_config('maintenance_work_mem', mb || 'MB', true);
  END IF;
  EXECUTE statement;
EXCEPTION WHEN OTHERS THEN
  IF SQLSTATE ~ '^(25006|53100|57|58|XX00[12])' THEN RAISE; END IF;
  state := SQLSTATE; cause := SQLERRM;
  DECLARE needed int := substring(cause FROM '^memory required is ([0-9]{1,9}) MB'); BEGIN
    IF needed BETWEEN mb AND deis_restore.max_build_mb() THEN SELECT * INTO state, cause FROM deis_restore.run(statement, needed + 1); END IF;
  END;
END $$;

CREATE PROCEDURE deis_restore.attempt(line int, statement text) LANGUAGE plpgsql AS $$
DECLARE failure record := deis_restore.run(statement);
BEGIN
  IF failure.state IS NOT NULL THEN
    INSERT INTO deis_restore.postponed (line, statement, state, cause) VALUES (line, statement, failure.state, failure.cause);
  END IF;
END $$;

CREATE PROCEDURE deis_restore.postpone(line int, statement text, outcome text) LANGUAGE sql AS $$
  INSERT INTO deis_restore.postponed (line, statement, outcome) VALUES (line, statement, outcome) $$;

CREATE PROCEDURE deis_restore.load_late_rows() LANGUAGE plpgsql AS $$
DECLARE job deis_restore.postponed;
BEGIN
  FOR job IN SELECT * FROM deis_restore.postponed WHERE outcome = 'rows' ORDER BY id LOOP EXECUTE job.statement; END LOOP;
  DELETE FROM deis_restore.postponed WHERE outcome = 'rows';
END $$;

CREATE PROCEDURE deis_restore.create_table(line int, whole text, bare text, parts text[]) LANGUAGE plpgsql AS $$
DECLARE part text;
BEGIN
  IF (deis_restore.run(whole)).state IS NULL THEN RETURN; END IF;
  EXECUTE bare;
  FOREACH part IN ARRAY parts LOOP CALL deis_restore.attempt(line, part); END LOOP;
END $$;

CREATE PROCEDURE deis_restore.create_extension(extension text, place text) LANGUAGE plpgsql AS $$
BEGIN
  IF EXISTS (SELECT FROM pg_extension WHERE extname = extension) THEN RETURN; END IF;
  place := coalesce(place, current_schema(), 'public');
  IF to_regnamespace(quote_ident(place)) IS NULL THEN EXECUTE format('CREATE SCHEMA %I', place); END IF;
  IF extension IN ('vector', 'moddatetime') THEN CALL deis_restore.create_untrusted(extension, place);
  ELSE EXECUTE format('CREATE EXTENSION %I SCHEMA %I CASCADE', extension, place); END IF;
END $$;

CREATE FUNCTION deis_restore.lacks_any(extensions text[]) RETURNS boolean
  RETURN NOT extensions <@ ARRAY(SELECT extname::text FROM pg_extension);

-- The plain tables that hold the rows of a missing extension's tables.
CREATE TABLE deis_restore.stand_ins (name text NOT NULL, has_new_schema boolean NOT NULL);
GRANT SELECT, INSERT, DELETE ON deis_restore.stand_ins TO PUBLIC;

CREATE PROCEDURE deis_restore.stand_in(may_lack boolean, name text, columns text) LANGUAGE plpgsql AS $$
DECLARE place text := quote_ident((parse_ident(name))[1]);
BEGIN
  IF NOT may_lack OR to_regclass(name) IS NOT NULL THEN RETURN; END IF;
  INSERT INTO deis_restore.stand_ins VALUES (name, to_regnamespace(place) IS NULL);
  EXECUTE format('CREATE SCHEMA IF NOT EXISTS %s; CREATE TABLE %s (%s)', place, name, columns);
END $$;

CREATE PROCEDURE deis_restore.set_sequence(may_lack boolean, name text, statement text) LANGUAGE plpgsql AS $$
BEGIN
  IF NOT may_lack OR to_regclass(name) IS NOT NULL THEN EXECUTE statement; END IF;
END $$;

-- A policy of the extension could hide rows from their owner, but not the size of the table.
CREATE PROCEDURE deis_restore.drop_empty_stand_ins() LANGUAGE plpgsql AS $$
DECLARE each text; places text[] := ARRAY(SELECT (parse_ident(name))[1] FROM deis_restore.stand_ins WHERE has_new_schema);
BEGIN
  FOR each IN DELETE FROM deis_restore.stand_ins WHERE pg_relation_size(to_regclass(name)) = 0 RETURNING name LOOP
    PERFORM deis_restore.run('DROP TABLE ' || each);
  END LOOP;
  FOREACH each IN ARRAY places LOOP PERFORM deis_restore.run(format('DROP SCHEMA %I', each)); END LOOP;
END $$;

-- They are in pg_catalog, so a dump of this database names them as one of PostgreSQL 18 does. As there, the 12 bits
-- after the version hold the fraction of the millisecond, so that ids rise.
CREATE PROCEDURE deis_restore.supply_function(name text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF to_regprocedure(format('pg_catalog.%I()', name)) IS NOT NULL THEN RETURN; END IF;
  IF name = 'uuidv4' THEN
    CREATE FUNCTION pg_catalog.uuidv4() RETURNS uuid PARALLEL SAFE RETURN gen_random_uuid();
  ELSIF name = 'uuidv7' THEN
    CREATE FUNCTION pg_catalog.uuidv7(shift interval) RETURNS uuid STRICT PARALLEL SAFE RETURN (
      SELECT (lpad(to_hex(micros / 1000), 12, '0') || '7' || lpad(to_hex(micros % 1000 * 4096 / 1000), 3, '0')
        || right(gen_random_uuid()::text, 17))::uuid
      FROM (SELECT (extract(epoch FROM clock_timestamp() + shift) * 1000000)::bigint) AS clock (micros));
    CREATE FUNCTION pg_catalog.uuidv7() RETURNS uuid PARALLEL SAFE RETURN pg_catalog.uuidv7(interval '0');
  END IF;
END $$;

-- Parents lose their constraints first, and get them back last, so that children keep those of their own. One
-- transaction can't lock thousands of tables, so these procedures commit after each, unless the file has begun a
-- transaction.
-- A domain's constraint that can only depend on its value stays: PostgreSQL can't validate it again if arrays use the
-- domain.
CREATE PROCEDURE deis_restore.set_aside(kinds "char"[], may_commit boolean) LANGUAGE plpgsql AS $$
DECLARE c record;
BEGIN
  FOR c IN SELECT conname, pg_get_constraintdef(oid) AS definition, obj_description(oid, 'pg_constraint') AS comment,
      CASE WHEN contypid = 0 THEN 'TABLE' ELSE 'DOMAIN' END AS kind,
      (pg_identify_object(CASE WHEN contypid = 0 THEN 'pg_class' ELSE 'pg_type' END::regclass, greatest(conrelid, contypid), 0)).identity
    FROM pg_constraint WHERE contype = ANY (kinds) AND conislocal AND conparentid = 0 AND oid >= 16384
      AND (contypid = 0 OR conbin::text ~ 'SQLVALUEFUNCTION' OR EXISTS (
        SELECT FROM regexp_matches(conbin::text, 'funcid ([0-9]+)', 'g') used JOIN pg_proc p ON p.oid = used[1]::oid
        WHERE provolatile <> 'i' OR (p.oid >= 16384 AND probin IS NULL)))
    ORDER BY coninhcount > 0, oid
  LOOP
    CONTINUE WHEN (deis_restore.run(format('ALTER %s %s DROP CONSTRAINT %I', c.kind, c.identity, c.conname))).state IS NOT NULL;
    INSERT INTO deis_restore.postponed (id, statement) VALUES (-nextval('deis_restore.postponed_id_seq'),
      format('ALTER %s %s ADD CONSTRAINT %I %s;', c.kind, c.identity, c.conname, c.definition));
    IF c.comment IS NOT NULL THEN
      CALL deis_restore.postpone(NULL, format('COMMENT ON CONSTRAINT %I ON %s %s IS %L;', c.conname, nullif(c.kind, 'TABLE'), c.identity, c.comment), 'open');
    END IF;
    IF may_commit THEN COMMIT; END IF;
  END LOOP;
END $$;

CREATE FUNCTION deis_restore.run_again(job deis_restore.postponed, statement text, success text) RETURNS boolean LANGUAGE plpgsql
SET check_function_bodies = off AS $$
DECLARE failure record; before text := current_setting('search_path');
BEGIN
  PERFORM set_config('search_path', job.path, true);
  failure := deis_restore.run(statement);
  PERFORM set_config('search_path', before, true);
  IF failure.state IS NULL THEN UPDATE deis_restore.postponed SET outcome = success WHERE id = job.id;
  ELSIF statement = job.statement THEN UPDATE deis_restore.postponed SET state = failure.state, cause = failure.cause WHERE id = job.id; END IF;
  RETURN failure.state IS NULL;
END $$;

CREATE PROCEDURE deis_restore.put_back(may_commit boolean) LANGUAGE plpgsql AS $$
DECLARE job deis_restore.postponed;
BEGIN
  FOR job IN SELECT * FROM deis_restore.postponed WHERE outcome = 'open' AND state IS NULL ORDER BY id LOOP
    PERFORM deis_restore.run_again(job, job.statement, 'done');
    IF may_commit THEN COMMIT; END IF;
  END LOOP;
END $$;

-- pg_dump does not know what a function's body uses, so a statement may only work after later ones. Duplicates and a
-- lack of memory stay.
-- PostgreSQL 17 builds indexes, refreshes materialized views and analyzes without a search path. Only a function's own
-- setting helps there, so each function gets one until the end.
CREATE PROCEDURE deis_restore.retry(success text) LANGUAGE plpgsql AS $$
DECLARE job deis_restore.postponed; progress boolean;
BEGIN
  FOR round IN 1..10 LOOP
    progress := false;
    FOR job IN SELECT * FROM deis_restore.postponed WHERE outcome = 'open' AND state !~ '^(23505|23P01|53|54)' ORDER BY id LOOP
      progress := deis_restore.run_again(job, job.statement, success) OR progress;
      COMMIT;
    END LOOP;
    EXIT WHEN NOT progress;
  END LOOP;
END $$;

CREATE PROCEDURE deis_restore.refresh_later() LANGUAGE sql AS $$ INSERT INTO deis_restore.postponed (statement)
  SELECT format('REFRESH MATERIALIZED VIEW %s.%I;', relnamespace::regnamespace, relname) FROM pg_class WHERE relkind = 'm' ORDER BY oid $$;

CREATE PROCEDURE deis_restore.finish(needed text, others text) LANGUAGE plpgsql AS $$
DECLARE job deis_restore.postponed; routine record; pinned oid[] := '{}'; each text;
BEGIN
  CALL deis_restore.drop_empty_stand_ins();
  CALL deis_restore.put_back(true);
  -- A dump does not name default operator classes, so only the error shows that it uses these extensions.
  FOR each IN SELECT DISTINCT substring(cause FROM 'no default operator class for access method "(gist|gin)"') FROM deis_restore.postponed LOOP
    IF each IS NOT NULL THEN CALL deis_restore.create_extension('btree_' || each, 'public'); END IF;
  END LOOP;
  CALL deis_restore.retry('done');

  FOR routine IN SELECT oid, oid::regprocedure AS name, pronamespace::regnamespace AS schema FROM pg_proc
    WHERE proowner = (SELECT oid FROM pg_roles WHERE rolname = current_user) AND prokind = 'f' AND prosqlbody IS NULL
      AND NOT EXISTS (SELECT FROM unnest(proconfig) setting WHERE starts_with(setting, 'search_path='))
  LOOP
    IF (deis_restore.run(format('ALTER FUNCTION %s SET search_path = %s', routine.name, concat_ws(', ', needed, routine.schema, nullif(others, ''))))).state IS NULL
    THEN pinned := pinned || routine.oid; END IF;
    COMMIT;
  END LOOP;
  CALL deis_restore.retry('pinned');

  FOR job IN SELECT * FROM deis_restore.postponed WHERE outcome = 'open' AND statement ~* '^ALTER\s.*\sADD\s.*\m(CHECK|FOREIGN\s+KEY)\M' ORDER BY id LOOP
    PERFORM deis_restore.run_again(job, rtrim(job.statement, ';') || E'\nNOT VALID', 'unchecked');
    COMMIT;
  END LOOP;
  FOR job IN SELECT * FROM deis_restore.postponed WHERE outcome = 'last' OR (outcome = 'open' AND statement ~* '^COMMENT') ORDER BY id LOOP
    PERFORM deis_restore.run_again(job, job.statement, 'done');
    COMMIT;
  END LOOP;

  FOR each IN SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'p', 'm') AND NOT relispartition AND pg_has_role(relowner, 'USAGE') LOOP
    PERFORM deis_restore.run('ANALYZE ' || each);
    COMMIT;
  END LOOP;
  FOR each IN SELECT unnest(pinned)::regprocedure LOOP
    EXECUTE format('ALTER FUNCTION %s RESET search_path', each);
    COMMIT;
  END LOOP;
END $$;

COMMIT;
