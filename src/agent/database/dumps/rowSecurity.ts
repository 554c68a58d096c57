/** PostgreSQL applies no policy to the owner of a table. The roles of a dump or a project are left out, so the app owns all tables. */
import type { Piece } from '../../../core/deploy/sql/lexer';
import { namesOwnRole } from '../../../core/deploy/sql/rowSecurity';
import { joinNames } from '../../../core/model/format';
import { starting } from './names';

const ABOUT_ROLES = starting('GRANT ', 'CREATE (?:ROLE|USER|POLICY) ', 'ALTER DEFAULT PRIVILEGES ', 'DO ');
/** Its roles are those of its API, which does not come along, so they have never bound the app's own connections. */
const OF_SUPABASE = /\bTO\s+"?(?:anon|authenticated|service_role)\b/i;

/** Tells whether a dump has a role of its own, which its row level security has bound on the old server. */
export class DumpedRoles {
  #hasRole = false;
  #isOfSupabase = false;

  get hasOwnRole(): boolean {
    return this.#hasRole && !this.#isOfSupabase;
  }

  async *watch(script: AsyncIterable<Piece[]>): AsyncGenerator<Piece[]> {
    for await (const pieces of script) {
      for (const { kind, text } of pieces)
        if (kind === 'statement' && ABOUT_ROLES.test(text)) {
          this.#isOfSupabase ||= OF_SUPABASE.test(text);
          this.#hasRole ||= namesOwnRole(text);
        }
      yield pieces;
    }
  }
}

/** Selects the name of each table whose policies don't bind its owner. */
export const UNPROTECTED_TABLES = `SELECT relname::text AS name FROM pg_catalog.pg_class
  WHERE relrowsecurity AND NOT relforcerowsecurity ORDER BY 1 LIMIT 1000`;

export const warnOfRowSecurity = (tables: readonly string[]): string[] =>
  tables.length === 0
    ? []
    : [
        `Row level security does not protect ${joinNames(tables)}, so the app can read and change every row. The app connects as the owner of the tables, because other roles are left out. Check access in the app, or run ALTER TABLE … FORCE ROW LEVEL SECURITY, which binds migrations too.`,
      ];
