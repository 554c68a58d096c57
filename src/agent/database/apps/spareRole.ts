/** The role behind a database's spare login. */
import { DATABASE_PREFIX } from '../../../protocol/database/apps';
import { SPARE_CONNECTIONS, SPARE_PREFIX, sparePasswordOf, spareRoleOf } from '../../apps/variables/spareLogin';
import { quoteName, quoteText } from '../sql';

/** For a query in which `app` is a row of pg_roles: what was set with ALTER ROLE, such as a search path, and the switch to that role. */
const SETTINGS = `array(SELECT unnest(setconfig) FROM (
  SELECT setconfig FROM pg_db_role_setting WHERE setrole = app.oid
    AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = app.rolname)) ORDER BY setdatabase) own
) || ('role=' || app.rolname)`;

/** A condition for the same kind of query. */
export const HAS_CURRENT_SPARE = `EXISTS (SELECT FROM pg_roles spare JOIN pg_db_role_setting ON setrole = spare.oid AND setdatabase = 0
  WHERE spare.rolname = '${SPARE_PREFIX}' || substr(app.rolname, ${DATABASE_PREFIX.length + 1}) AND spare.rolcanlogin
    AND pg_has_role(spare.oid, app.oid, 'member') AND setconfig = ${SETTINGS})`;

export function createSpareScript(role: string, secret: string): string {
  const spare = quoteName(spareRoleOf(role));
  const text = quoteText(spareRoleOf(role));
  return `BEGIN;
SELECT format('CREATE ROLE %I', ${text}) WHERE ${text} NOT IN (SELECT rolname FROM pg_roles) \\gexec
GRANT ${quoteName(role)}, pg_use_reserved_connections TO ${spare};
ALTER ROLE ${spare} LOGIN PASSWORD ${quoteText(sparePasswordOf(secret, role))} CONNECTION LIMIT ${SPARE_CONNECTIONS};
ALTER ROLE ${spare} SET role = ${quoteText(role)};
UPDATE pg_db_role_setting SET setconfig = (SELECT ${SETTINGS} FROM pg_roles app WHERE rolname = ${quoteText(role)})
  WHERE setdatabase = 0 AND setrole = (SELECT oid FROM pg_roles WHERE rolname = ${text});
COMMIT;`;
}
