/**
 * An app that has taken all its connections must not lock out the psql or the migration that would fix it. Raising its limit would not
 * help, because its pools would take the new connections too. So each database has a spare login, which acts as the app's role.
 */
import { createHmac } from 'node:crypto';
import { DATABASE_PREFIX } from '../../../protocol/database/apps';
import { POSTGRES_PROGRAMS } from '../../../protocol/database/server';
import { runProgram } from '../../system/program';
import { SECOND } from '../../system/timing';
import { urlsOf, withLink, type Linked } from '../../cluster/databaseLinks';
import { reportIfUnexpected } from '../../system/unexpected';

export const SPARE_CONNECTIONS = 5;
/** As long as `DATABASE_PREFIX`, so that the name fits too. */
export const SPARE_PREFIX = 'adm_';
const PROBE_MS = 5 * SECOND;

export const spareRoleOf = (role: string): string => SPARE_PREFIX + role.slice(DATABASE_PREFIX.length);

/** `secret` is the cluster's, so the app's processes can't derive the password from their own. */
export const sparePasswordOf = (secret: string, role: string): string =>
  createHmac('sha256', secret).update(spareRoleOf(role)).digest('hex').slice(0, 48);

/** Besides the session that asks. */
const FREE_CONNECTIONS = `SELECT 1 + least(
  (SELECT nullif(rolconnlimit, -1) FROM pg_roles WHERE rolname = session_user) - count(*) FILTER (WHERE usename = session_user),
  current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - current_setting('reserved_connections')::int - count(*)
) FROM pg_stat_activity WHERE datid IS NOT NULL AND usename IS NOT NULL`;

interface Credentials {
  readonly user: string;
  readonly password: string;
}

/** Undefined if the login fails. */
async function countFree(server: Record<string, string>, database: string, { user, password }: Credentials) {
  const lines: string[] = [];
  const code = await runProgram([`${POSTGRES_PROGRAMS}/psql`, '-XqAtw', '-c', FREE_CONNECTIONS], {
    env: { ...server, PGDATABASE: database, PGUSER: user, PGPASSWORD: password },
    signal: AbortSignal.timeout(PROBE_MS),
    onLine: (line) => void lines.push(line),
  }).catch(reportIfUnexpected);
  return code === 0 ? Number(lines.at(-1)) : undefined;
}

/**
 * The app's own login, unless few of its connections are free and the spare one works. That does not exist while the primary has an older
 * agent. `server` has PGHOST and PGPORT.
 */
export async function chooseLogin(
  server: Record<string, string>,
  own: Credentials,
  sparePassword: string | undefined,
): Promise<Credentials> {
  if (sparePassword === undefined || ((await countFree(server, own.user, own)) ?? 0) >= SPARE_CONNECTIONS) return own;
  const spare = { user: spareRoleOf(own.user), password: sparePassword };
  return (await countFree(server, own.user, spare)) === undefined ? own : spare;
}

/** The app as a one-off command should see it. It is the same object if no database needs its spare login. */
export async function withSpareLogins(app: Linked, secret: string | undefined): Promise<Linked> {
  let changed = app;
  const choose = async ([name, text]: [string, string]): Promise<void> => {
    const url = new URL(text);
    const own = { user: url.username, password: url.password };
    const server = { PGHOST: url.hostname, PGPORT: url.port };
    const login = await chooseLogin(server, own, secret && sparePasswordOf(secret, own.user));
    if (login === own) return;
    [url.username, url.password] = [login.user, login.password];
    changed = withLink(changed, name, { url: url.href });
  };
  await Promise.all([...urlsOf(app)].map(choose));
  return changed;
}
