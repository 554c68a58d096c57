/** The guard of all that may only run while an app has no data. */
import { SECOND } from '../../core/model/measures';
import { DATABASE_PROXY, POSTGRES_PROGRAMS } from '../../protocol/database/server';
import { urlsOf } from '../cluster/databaseLinks';
import type { AppRecord, ReleaseData } from '../cluster/records';
import { AgentError } from '../errors';
import { runProgram } from '../system/program';
import { reportIfUnexpected } from '../system/unexpected';
import { withDatabase } from './databaseValues';
import { withLogins } from './oneOff';

const CHECK_MS = 20 * SECOND;
export const COUNT_RELATIONS = `SELECT count(*) FROM pg_catalog.pg_class JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
  WHERE nspname <> 'information_schema' AND nspname !~ '^pg_'`;

/** The environment with which psql connects to a URL. */
export function connectionOf(url: string) {
  const { hostname, port, pathname, username, password } = new URL(url);
  return { PGHOST: hostname, PGPORT: port, PGDATABASE: pathname.slice(1), PGUSER: username, PGPASSWORD: password };
}

export type Connection = ReturnType<typeof connectionOf>;

async function isEmpty(url: string): Promise<boolean> {
  const lines: string[] = [];
  const code = await runProgram([`${POSTGRES_PROGRAMS}/psql`, '-XqAtw', '-c', COUNT_RELATIONS], {
    env: connectionOf(url),
    signal: AbortSignal.timeout(CHECK_MS),
    onLine: (line) => void lines.push(line),
  }).catch(reportIfUnexpected);
  if (code === 0) return lines.at(-1) === '0';
  throw new AgentError(
    'failed',
    "The app's database could not be asked whether it is empty, so nothing was released. Check the nodes, then try again.",
    lines,
  );
}

/** The command may use such a value in place of DATABASE_URL. */
function namesOtherDatabase([name, value]: [string, string]): boolean {
  const isAddress =
    /^(?:postgres|prisma)[\w+]{0,20}:\/\/|\bdbname=/.test(value) || /(?:DB|PG|POSTGRES|DATABASE)_?HOST$/.test(name);
  return isAddress && !value.includes(DATABASE_PROXY.host);
}

export const usesOnlyOwnDatabases = (app: AppRecord, data: ReleaseData): boolean =>
  urlsOf(app).size > 0 && !Object.entries(withDatabase(app, data).config).some(namesOtherDatabase);

export async function hasOnlyEmptyDatabases(app: AppRecord, data: ReleaseData): Promise<boolean> {
  if (!usesOnlyOwnDatabases(app, data)) return false;
  const urls = urlsOf(await withLogins(app));
  return (await Promise.all([...urls.values()].map(isEmpty))).every(Boolean);
}
