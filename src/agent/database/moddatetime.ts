/** Debian does not mark this extension as trusted, although it only declares one trigger function. */
import { quoteText } from './sql';

const PROCEDURE = 'pg_catalog.deis_create_moddatetime';

const CREATE_PROCEDURE = `CREATE PROCEDURE ${PROCEDURE}(place text)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN EXECUTE format('CREATE EXTENSION IF NOT EXISTS moddatetime SCHEMA %I', place); END $$;`;

/**
 * Lets the owner of the current database create the extension. It needs the superuser. No dump has what is in pg_catalog.
 * An existing procedure is left alone, because PostgreSQL fails one of two sessions that replace it at once.
 */
export const ALLOW_MODDATETIME = `SELECT ${quoteText(CREATE_PROCEDURE)} WHERE to_regproc('${PROCEDURE}') IS NULL \\gexec`;

/** What must precede its CREATE EXTENSION IF NOT EXISTS. A database that an older agent has made lacks the procedure. */
export const prepareModdatetime = (schema: string | undefined): string =>
  `DO ${quoteText(`BEGIN IF to_regproc('${PROCEDURE}') IS NOT NULL THEN CALL ${PROCEDURE}(${schema === undefined ? 'current_schema()' : quoteText(schema)}); END IF; END`)};`;
