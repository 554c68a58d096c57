/** The variables for the app's database beyond the usual names: those that their use or their words show, and its switches. */
import { isPublicName } from '../../../core/model/apps/buildVariables';
import { findPackage, findText, type Code } from '../../../core/deploy/project/facts/code';
import type { Variable } from '../read/variables';
import { pointTo } from './references';
import { filled, type Surroundings, type ExaminedVariable } from './examinedVariable';
import { isAbout, isRemote, OF_ANOTHER } from './variableSigns';

const DATABASE = '(?:DB|DATABASE|POSTGRES(?:QL)?|PG|PGSQL|PSQL|RDS)';
const STAGE = '(?:_(?:PROD|PRODUCTION))?';
const URL_NAME = new RegExp(
  `^(?:(?:APP_|PROD_|A?SYNC_)?${DATABASE}_?(?:URL|URI|SOURCE|CONN|CONN(?:ECTION)?_?STR(?:ING)?)|(?:\\w+_)?${DATABASE}_DSN|DSN|CONN(?:ECTION)?_STR(?:ING)?)${STAGE}$`,
);
const FIELD_NAME = new RegExp(
  `^${DATABASE}_?(?:SERVER_|CONTAINER_|DB_?)?(HOST|HOSTNAME|SERVER|PORT|USER|USERNAME|PASS|PASSWORD|NAME|DB|DATABASE)${STAGE}$`,
);
const SSL_MODE = new RegExp(`^(?:${DATABASE}_?)?SSL_?MODE$`);
const SSL_SWITCH = new RegExp(`^${DATABASE}_?(?:USE_|REQUIRE_|ENABLE_)?SSL(?:_ENABLED|_REQUIRED?)?$`);
const DIALECT = /^(?:DB|DATABASE)_(?:DIALECT|DRIVER|TYPE)$/;
const ALL_PAIRS = 'host=localhost user= password= dbname=';

function usualNameOf({ name, usedAs }: Variable): string | undefined {
  const words = name.toUpperCase();
  if (OF_ANOTHER.test(words) || isPublicName(name)) return undefined;
  const field = FIELD_NAME.exec(words)?.[1];
  if (field !== undefined) return usedAs ?? `DB_${field}`;
  return URL_NAME.test(words) ? 'DB_URL' : usedAs;
}

const hasOwnServer = ({ variables, hosts }: Surroundings): boolean =>
  [...variables.values()].some(
    (each) => /HOST|SERVER|URL/.test(usualNameOf(each) ?? '') && isRemote('HOST', each.value, hosts),
  );

/** Other clients refuse a URL that names a driver, and a test of its scheme would fail. */
const NEEDS_PLAIN_URL =
  /\b(?:psycopg2?|asyncpg)\.(?:connect|pool|create_pool)\b|\b(?:django|psql|pg_isready)\b|startswith\([^)]{0,40}postgresql:/;

/** SQLAlchemy's default driver is psycopg2 up to version 2.0, and psycopg from 2.1 on. Code that names a driver adapts the URL itself. */
function findDriver(code: Code, sample: string): string | undefined {
  const has = (pattern: RegExp): boolean => findText(code, /\.(?:py|sh)$/, pattern).length > 0;
  if (/^\w+\+/.test(sample) || has(/postgresql\+\w/)) return undefined;
  // There, a plain sample is meant for another engine.
  if (has(/\bcreate_async_engine\(/))
    return sample.includes('://') ? undefined : findPackage(code, 'asyncpg psycopg')?.name;
  if (!has(/\b(?:create_engine|SQLAlchemy)\(/) || has(NEEDS_PLAIN_URL)) return undefined;
  return findPackage(code, 'psycopg2 psycopg2-binary') === undefined ? findPackage(code, 'psycopg')?.name : 'psycopg2';
}

export function pointUrl(
  { name, sample, written }: ExaminedVariable,
  { needs, provided }: Surroundings,
): string | undefined {
  // A default of SQLite is for a computer without a database.
  const form = written === undefined && sample.startsWith('sqlite:') ? '' : sample;
  if (!isAbout('database', 'DB_URL', form)) return undefined;
  const driver = findDriver(needs.code, form);
  if (driver !== undefined) return pointTo('database', 'DB_URL', `postgresql+${driver}://localhost`, 0);
  return provided.includes(name) ? undefined : pointTo('database', 'DB_URL', form, 0);
}

/** The server's certificate is the cluster's own, which a client that verifies it rejects. */
function chooseSwitch({
  name,
  written,
  fallback,
  sample,
  isRead,
  lacksDefault,
  source,
}: ExaminedVariable): string | undefined {
  if (written !== undefined || isRead !== true) return undefined;
  const isMode = SSL_MODE.test(name) || (SSL_SWITCH.test(name) && /^(?:disable|require)$/.test(sample));
  if (isMode) return /^(?:disable|prefer)$/.test(fallback ?? '') ? undefined : 'disable';
  if (SSL_SWITCH.test(name)) return /^true$/i.test(fallback ?? '') ? 'false' : undefined;
  if (!DIALECT.test(name) || lacksDefault !== true || filled(sample) !== undefined) return undefined;
  return source.endsWith('.py') ? 'postgresql' : 'postgres';
}

function chooseText(value: ExaminedVariable, around: Surroundings): string | undefined {
  const { name, sample } = value;
  const isPairs = /(?:^| )dbname=/.test(sample) && !OF_ANOTHER.test(name) && !isPublicName(name);
  if (isPairs && !around.provided.includes(name)) return pointTo('database', 'DB_URL', ALL_PAIRS, 0);
  const usual = usualNameOf(value);
  if (usual === undefined) return chooseSwitch(value);
  if (usual === 'DB_URL') return pointUrl(value, around);
  return sample.includes('://') ? undefined : pointTo('database', usual, sample, 0);
}

/** Undefined: the variable is not for the database that the app gets. */
export function findDatabaseValue(value: ExaminedVariable, around: Surroundings): string | undefined {
  if (!around.stores.includes('database')) return undefined;
  const text = chooseText(value, around);

  return isRemote(value.name, value.written, around.hosts) || hasOwnServer(around) ? undefined : text;
}
