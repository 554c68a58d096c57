/** A role with one database of the same name. Both scripts can be repeated after an interruption. */
import { APPS_ROLE } from '../../../protocol/database/server';
import { ADD_LOCALE_NAMES, databaseOptions } from '../collation';
import { ALLOW_MODDATETIME } from '../moddatetime';
import { quoteName, quoteText, runSql, whileHolding, type SqlOptions } from '../sql';

/**
 * PostgreSQL fails one of two sessions that alter a role at once, so each script that changes roles takes this lock until its session ends.
 * Apps can't take it, because such a lock belongs to one database, and they may not connect to `postgres`.
 */
const LOCK = 1;
const AWAIT_LOCK = `DO $$ BEGIN PERFORM pg_advisory_lock(${LOCK}); END $$;`;
/** For a loop, whose next round makes up for it. */
export const QUIT_IF_LOCKED = `SELECT NOT pg_try_advisory_lock(${LOCK}) AS is_locked \\gset\n\\if :is_locked\n\\quit\n\\endif`;

/** It takes no lock, so it is only for a server without other clients. The limit is on the role, because the owner of a database can change the limit of that database. */
export function createRoleScript(name: string, password: string, connections: number): string {
  const role = quoteName(name);
  const text = quoteText(name);
  return `SELECT format('CREATE ROLE %I IN ROLE ${APPS_ROLE}', ${text}) WHERE ${text} NOT IN (SELECT rolname FROM pg_roles) \\gexec
SELECT format('CREATE DATABASE %1$I OWNER %1$I ', ${text}) || ${quoteText(databaseOptions())} WHERE ${text} NOT IN (SELECT datname FROM pg_database) \\gexec
REVOKE ALL ON DATABASE ${role} FROM PUBLIC;
ALTER ROLE ${role} LOGIN PASSWORD ${quoteText(password)} CONNECTION LIMIT ${connections};
\\connect ${role}
${ADD_LOCALE_NAMES}
${ALLOW_MODDATETIME}`;
}

/** The script changes to the new database, which ends its first session. So another session holds the lock. */
export async function createRole(
  name: string,
  password: string,
  connections: number,
  options: SqlOptions = {},
): Promise<void> {
  await whileHolding(AWAIT_LOCK, options, () => runSql(createRoleScript(name, password, connections), options));
}

/** The role also owns the databases that a restore has left. PostgreSQL refuses to drop one that its owner has made a template. */
export const dropRoleScript = (name: string): string => `${AWAIT_LOCK}
SELECT format('ALTER ROLE %I NOLOGIN', rolname) FROM pg_roles WHERE rolname = ${quoteText(name)} \\gexec
SELECT CASE WHEN datistemplate THEN format('ALTER DATABASE %I IS_TEMPLATE false', datname) END,
  format('DROP DATABASE %I WITH (FORCE)', datname)
  FROM pg_database WHERE pg_get_userbyid(datdba) = ${quoteText(name)} \\gexec
DO $$ BEGIN DROP ROLE IF EXISTS ${quoteName(name)};
  -- Another app has granted it something. It stays, but can't log in.
  EXCEPTION WHEN dependent_objects_still_exist THEN NULL; END $$;`;
