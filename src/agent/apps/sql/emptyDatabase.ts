/** The guard of all that may only run while an app has no data. */
import { SECOND } from '../../../core/model/measures';
import { DATABASE_PROXY, POSTGRES_PROGRAMS } from '../../../protocol/database/server';
import { urlsOf } from '../../cluster/databaseLinks';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { AgentError } from '../../errors';
import { runProgram } from '../../system/program';
import { reportIfUnexpected } from '../../system/unexpected';
import { withDatabase } from '../variables/databaseVariables';
import { withLogins } from '../containers/oneOff';

const CHECK_MS = 20 * SECOND;
export const COUNT_RELATIONS = `SELECT count(*) FROM pg_catalog.pg_class JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
  WHERE nspname <> 'information_schema' AND nspname !~ '^pg_'`;

/** The environment with which psql connects to a URL. */
export function connectionOf(url: string) {
  const { hostname, port, pathname, username, password } = new URL(url);
  return { PGHOST: hostname, PGPORT: port, PGDATABASE: pathname.slice(1), PGUSER: username, PGPASSWORD: password };
}

export type Connection = ReturnType<typeof connectionOf>;

/** The lines that a query prints, with the app's rights. @throws AgentError failed, with psql's output */
export async function askDatabase(connection: Connection, query: string): Promise<string[]> {
  const lines: string[] = [];
  const code = await runProgram([`${POSTGRES_PROGRAMS}/psql`, '-XqAtw', '-c', query], {
    env: { ...connection, PGCLIENTENCODING: 'UTF8', PGOPTIONS: '-c client_min_messages=error' },
    signal: AbortSignal.timeout(CHECK_MS),
    onLine: (line) => void lines.push(line),
  }).catch(reportIfUnexpected);
  if (code === 0) return lines;
  throw new AgentError(
    'failed',
    "The app's database could not be asked whether it is empty, so nothing was released. Check the nodes, then try again.",
    lines,
  );
}

const isEmpty = async (url: string): Promise<boolean> =>
  (await askDatabase(connectionOf(url), COUNT_RELATIONS)).at(-1) === '0';

const ADDRESS = /^(?:postgres|prisma)[\w+]{0,20}:\/\/|\bdbname=|\.[\w-]{1,63}(?<!127\.0\.0\.1):5432\b/;
const USUAL_HOST = /(?:DB|PG|POSTGRES|DATABASE)_?HOST$/;
/** A name with dots, or an IP address other than the loopback's. */
const REMOTE_HOST = /^(?!127\.)[\w-]{1,63}(?:\.[\w-]{1,63}){2,10}$/;

/** The command may use such a variable in place of DATABASE_URL. Whatever its name, a host counts if a variable beside it has PostgreSQL's port. */
export function namesOtherDatabase(config: ReleaseData['config']): boolean {
  const values = Object.entries(config);
  const families = values.flatMap(([name, value]) => (value === '5432' ? (/^(.+)PORT$/.exec(name)?.[1] ?? []) : []));
  const isHost = (name: string, value: string): boolean =>
    USUAL_HOST.test(name) ||
    (REMOTE_HOST.test(value) && !/USER|PASS/.test(name) && families.some((start) => name.startsWith(start)));
  return values.some(
    ([name, value]) => (ADDRESS.test(value) || isHost(name, value)) && !value.includes(DATABASE_PROXY.host),
  );
}

export const usesOnlyOwnDatabases = (app: AppRecord, data: ReleaseData): boolean =>
  urlsOf(app).size > 0 && !namesOtherDatabase(withDatabase(app, data).config);

export async function hasOnlyEmptyDatabases(app: AppRecord, data: ReleaseData): Promise<boolean> {
  if (!usesOnlyOwnDatabases(app, data)) return false;
  const urls = urlsOf(await withLogins(app));
  return (await Promise.all([...urls.values()].map(isEmpty))).every(Boolean);
}
