/** Debian does not mark this extension as trusted, although it only declares one trigger function. */
import { quoteText } from './sql';

const PROCEDURE = 'pg_catalog.deis_create_moddatetime';

/** Lets the owner of the current database create it. It needs the superuser. No dump has what is in pg_catalog. */
export const ALLOW_MODDATETIME = `CREATE OR REPLACE PROCEDURE ${PROCEDURE}(place text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN EXECUTE format('CREATE EXTENSION IF NOT EXISTS moddatetime SCHEMA %I', place); END $$;`;

/** What must precede its CREATE EXTENSION IF NOT EXISTS. A database that an older agent has made lacks the procedure. */
export const prepareModdatetime = (schema: string | undefined): string =>
  `DO ${quoteText(`BEGIN IF to_regproc('${PROCEDURE}') IS NOT NULL THEN CALL ${PROCEDURE}(${schema === undefined ? 'current_schema()' : quoteText(schema)}); END IF; END`)};`;
