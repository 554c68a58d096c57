-- Ends the dump once it has kept others waiting for two seconds in all, because a migration with a lock_timeout waits
-- in short tries. A dump that is itself waiting ends at once: after one second, PostgreSQL would resolve that deadlock
-- by failing the migration.
SET client_connection_check_interval = '1s';
DO $$
DECLARE dump int; seen int := 0;
BEGIN
  LOOP
    COMMIT;
    PERFORM pg_sleep(0.2);
    SELECT pid INTO dump FROM pg_stat_activity WHERE usename = 'postgres' AND application_name = current_setting('deis.dump_name')
      AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_locks WHERE NOT granted);
    CONTINUE WHEN dump IS NULL;
    seen := seen + 1;
    EXIT WHEN seen >= 10 OR cardinality(pg_blocking_pids(dump)) > 0;
  END LOOP;
  PERFORM pg_terminate_backend(dump);
END $$;
