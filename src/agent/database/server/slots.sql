-- Drops one lost slot of the standbys that deis.standbys lists.
DO $$
DECLARE lost record;
BEGIN
  SELECT slot_name, active_pid INTO lost FROM pg_replication_slots
    WHERE invalidation_reason IS NOT NULL AND slot_name = ANY (string_to_array(current_setting('deis.standbys'), ',')::name[]) LIMIT 1;
  IF NOT FOUND THEN RETURN; END IF;
  -- The standby connects again sooner than pg_terminate_backend would notice the end of its sender.
  PERFORM pg_terminate_backend(lost.active_pid);
  FOR attempt IN 1..500 LOOP
    BEGIN PERFORM pg_drop_replication_slot(lost.slot_name); RETURN;
    EXCEPTION WHEN object_in_use THEN PERFORM pg_sleep(0.002); END;
  END LOOP;
END $$;
