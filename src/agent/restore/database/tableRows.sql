-- Counts the smallest tables first, with COPY for the reason that `countRows` gives. Each has a transaction of its
-- own, so that a migration waits for one table at most. A table that was dropped meanwhile gives null.
SET lock_timeout = '50ms'; SET transaction_timeout = 0;
DO $$ DECLARE
  deadline timestamptz := clock_timestamp() + current_setting('deis.time_limit')::interval;
  counts jsonb[] := array_fill(NULL::jsonb, ARRAY[json_array_length(current_setting('deis.sources')::json)]);
  listed record; counted bigint;
BEGIN
  FOR listed IN SELECT place, source, c.oid,
      CASE WHEN reltuples > 0 THEN reltuples::bigint ELSE pg_stat_get_live_tuples(c.oid) END AS estimate
    FROM json_array_elements_text(current_setting('deis.sources')::json) WITH ORDINALITY AS given (source, place),
      parse_ident(source, false) AS parts, pg_class c
    WHERE c.oid = to_regclass(format('%I.%I', parts[1], parts[2])) ORDER BY relpages, estimate
  LOOP
    counts[listed.place] := jsonb_build_object('rows', listed.estimate, 'accuracy', CASE WHEN listed.estimate > 0 THEN 'estimate' ELSE 'unknown' END);
    CONTINUE WHEN clock_timestamp() > deadline;
    BEGIN
      IF pg_table_size(listed.oid) <= pg_size_bytes('64 MB') THEN
        EXECUTE format('COPY %s TO ''/dev/null''', listed.source);
        GET DIAGNOSTICS counted = ROW_COUNT;
        counts[listed.place] := jsonb_build_object('rows', counted, 'accuracy', 'exact');
      END IF;
    -- The table is locked, changed or damaged, so its estimate stays.
    EXCEPTION WHEN OTHERS THEN NULL;
    END;
    COMMIT;
  END LOOP;
  PERFORM set_config('deis.counts', to_jsonb(counts)::text, false);
END $$;
SHOW deis.counts;
