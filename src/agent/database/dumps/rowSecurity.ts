/** PostgreSQL applies no policy to the owner of a table. The roles of a dump or a project are left out, so the app owns all tables. */
import { joinNames } from '../../../core/model/format';

/** Selects the name of each table whose policies don't bind its owner. */
export const UNPROTECTED_TABLES = `SELECT relname::text AS name FROM pg_catalog.pg_class
  WHERE relrowsecurity AND NOT relforcerowsecurity ORDER BY 1 LIMIT 1000`;

export const warnOfRowSecurity = (tables: readonly string[]): string[] =>
  tables.length === 0
    ? []
    : [
        `Row level security does not protect ${joinNames(tables)}, so the app can read and change every row. The app connects as the owner of the tables, because other roles are left out. Check access in the app, or run ALTER TABLE … FORCE ROW LEVEL SECURITY, which binds migrations too.`,
      ];
