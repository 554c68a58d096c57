/** Much code reads its configuration as it loads, and a build loads it. Only the stage of the build gets these stand-ins. */
import { isPublicName, isSecretName, PLACEHOLDER_MARK } from '../../core/model/apps/buildVariables';
import { findPackage, type Code } from '../../core/deploy/project/facts/code';
import { findReads } from '../../core/deploy/project/facts/reads';
import type { Knowledge } from '../../core/deploy/project/frameworks/framework';
import type { FrameworkLookup } from '../../core/deploy/project/frameworks/frameworks';
import { findStore, QUEUES, REDIS } from '../../core/deploy/project/frameworks/libraries';

/** This domain never resolves. */
const HOST = `${PLACEHOLDER_MARK}.invalid`;
const MAX_NAMES = 100;
/** A tool's configuration uses a variable during the build, as for an upload of source maps, or copies it into the app. */
const OF_A_TOOL = /^(?!drizzle|prisma)[^/]*\.config\.\w+$/;
const OF_DATABASE = /(?:DATABASE|POSTGRES|MONGO|MYSQL|DB|DIRECT)\w*_UR[LI]/;
const OF_REDIS = /(?:REDIS|VALKEY)_URL$/;

/** A driver refuses the address of another kind of database. */
const SCHEMES = [
  ['postgres', /postgres/i],
  ['mongodb', /mongo/i],
  ['mysql', /mysql|maria/i],
  ['sqlserver', /mssql|sqlserver/i],
] as const;

/** The name decides, or else the app's store. */
function databaseUrl(name: string, store: Knowledge['store'] | undefined): string {
  const schemeIn = (text = '') => SCHEMES.find(([, sign]) => sign.test(text))?.[0];
  const scheme = schemeIn(name) ?? (store?.kind === 'other' ? schemeIn(store.sign) : undefined) ?? 'postgres';
  return scheme === 'sqlserver' ? `${scheme}://${HOST}` : `${scheme}://none:none@${HOST}/none`;
}

function placeholder(name: string, store: Knowledge['store'] | undefined): string {
  if (OF_DATABASE.test(name)) return databaseUrl(name, store);
  if (OF_REDIS.test(name)) return `redis://${HOST}`;
  // Libraries demand 32 characters of a secret.
  return /(?:UR[LI]|ORIGIN|ENDPOINT)$/.test(name) ? `https://${HOST}` : `${PLACEHOLDER_MARK}-that-is-no-secret`;
}

const runsCode = ({ scripts }: Code, ask: FrameworkLookup): boolean =>
  ['build', 'heroku-postbuild', 'postinstall'].some((name) => name in scripts) ||
  ask('build').some(({ value }) => value.before?.some((line) => line.startsWith('RUN')));

export const isOfStore = (name: string): boolean => OF_DATABASE.test(name) || OF_REDIS.test(name);

const isNeeded = (name: string): boolean => isSecretName(name) || isOfStore(name);

/** By name. */
export function choosePlaceholders(code: Code, ask: FrameworkLookup): ReadonlyMap<string, string> {
  if (!runsCode(code, ask)) return new Map();
  const reads = findReads(code).filter(({ name, fallback }) => !isPublicName(name) && fallback === undefined);
  const ofTools = new Set(reads.flatMap(({ name, source }) => (OF_A_TOOL.test(source) ? name : [])));
  const store = findStore(code, ask);
  const names = [
    ...(store?.kind === 'postgres' ? ['DATABASE_URL'] : []),
    ...(findPackage(code, `${QUEUES} ${REDIS}`, true) === undefined ? [] : ['REDIS_URL']),
    ...ask('reads').flatMap(({ value }) => value.filter(isNeeded)),
    ...reads.flatMap(({ name, isRequired }) =>
      isNeeded(name) || (isRequired && !/PORT$|^NODE_/.test(name)) ? name : [],
    ),
  ];
  const chosen = [...new Set(names)].filter((name) => !ofTools.has(name)).slice(0, MAX_NAMES);
  return new Map(chosen.map((name) => [name, placeholder(name, store)]));
}
