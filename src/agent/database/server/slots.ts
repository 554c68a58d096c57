import { runSql, quoteText } from '../sql';

/**
 * A slot that has once passed its limit never keeps any log again, although its standby streams from it after a rebuild. Patroni leaves
 * it on the primary, but creates a slot that is missing. So this drops one of the lost slots of the standbys with these names.
 */
export const renewLostSlot = (names: readonly string[]): Promise<unknown> =>
  runSql(`DO $$ DECLARE lost record; BEGIN
  SELECT slot_name, active_pid INTO lost FROM pg_replication_slots
    WHERE invalidation_reason IS NOT NULL AND slot_name = ANY (ARRAY[${names.map(quoteText).join()}]::name[]) LIMIT 1;
  IF NOT FOUND THEN RETURN; END IF;
  -- The standby connects again sooner than pg_terminate_backend would notice the end of its sender.
  PERFORM pg_terminate_backend(lost.active_pid);
  FOR attempt IN 1..500 LOOP
    BEGIN PERFORM pg_drop_replication_slot(lost.slot_name); RETURN;
    EXCEPTION WHEN object_in_use THEN PERFORM pg_sleep(0.002); END;
  END LOOP;
END $$`);
