/**
 * psql checks deferred constraints at each commit. A project's files share one transaction, in which PostgreSQL would refuse to index or
 * alter a table whose rows are still unchecked. So they are checked first.
 */
import { starting } from './names';

const BEGINNING = starting(String.raw`(?:BEGIN|START)\b`);
const ENDING = starting(String.raw`(?:COMMIT|END)\b`);
const DEFINING = starting(String.raw`(?:CREATE|ALTER|DROP|TRUNCATE|CLUSTER|REINDEX)\b`);
const WRITING = starting(String.raw`(?:INSERT|UPDATE|DELETE|MERGE|COPY|WITH|SELECT|CALL|DO)\b`);

/** It leaves each constraint in the mode that it was declared with. SET CONSTRAINTS ALL would also hold for those of later statements. */
const CHECK = `DO $$ DECLARE c record; BEGIN
  FOR c IN SELECT pg_catalog.format('%s.%I', connamespace::pg_catalog.regnamespace, conname) AS name, pg_catalog.bool_and(condeferred) AS is_deferred
    FROM pg_catalog.pg_constraint GROUP BY connamespace, conname HAVING pg_catalog.bool_and(condeferrable)
  LOOP
    EXECUTE 'SET CONSTRAINTS ' || c.name || ' IMMEDIATE';
    IF c.is_deferred THEN EXECUTE 'SET CONSTRAINTS ' || c.name || ' DEFERRED'; END IF;
  END LOOP; END $$;`;

export class DeferredChecks<Place> {
  private isInOwnTransaction = false;
  private unchecked: Place | undefined;

  /** The statement that must precede this one, if any. It has the place of the last rows. */
  before(statement: string, place: Place): (Place & { text: string })[] {
    if (BEGINNING.test(statement) || ENDING.test(statement)) this.isInOwnTransaction = BEGINNING.test(statement);
    if (WRITING.test(statement)) this.unchecked = place;
    const { unchecked } = this;
    if (unchecked === undefined || this.isInOwnTransaction || !DEFINING.test(statement)) return [];
    this.unchecked = undefined;
    return [{ ...unchecked, text: CHECK }];
  }
}
