/** Much code reads its configuration as it loads, and a build loads it. Only the stage of the build gets these stand-ins. */
import { isPublicName, isSecretName } from '../../model/buildValues';
import { findPackage, type Code } from '../code/code';
import { findReads } from '../code/reads';
import type { FrameworkLookup } from '../frameworks/frameworks';
import { findStore, QUEUES, REDIS } from '../frameworks/libraries';

const MARK = 'build-placeholder';
/** This domain never resolves. */
const HOST = `${MARK}.invalid`;
const MAX_NAMES = 100;
/** A tool's configuration uses a value during the build, as for an upload of source maps, or copies it into the app. */
const OF_A_TOOL = /^(?!drizzle|prisma)[^/]*\.config\.\w+$/;
const OF_DATABASE = /(?:DATABASE|POSTGRES|DB|DIRECT)\w*_UR[LI]/;
const OF_REDIS = /(?:REDIS|VALKEY)_URL$/;

function placeholder(name: string): string {
  if (OF_DATABASE.test(name)) return `postgres://none:none@${HOST}/none`;
  if (OF_REDIS.test(name)) return `redis://${HOST}`;
  // Libraries demand 32 characters of a secret.
  return /(?:UR[LI]|ORIGIN|ENDPOINT)$/.test(name) ? `https://${HOST}` : `${MARK}-that-is-no-secret`;
}

export function placeholderLines(code: Code, ask: FrameworkLookup): string[] {
  const reads = findReads(code).filter(({ name, fallback }) => !isPublicName(name) && fallback === undefined);
  const ofTools = new Set(reads.flatMap(({ name, source }) => (OF_A_TOOL.test(source) ? name : [])));
  const isNeeded = (name: string): boolean => isSecretName(name) || OF_DATABASE.test(name) || OF_REDIS.test(name);
  const names = [
    ...(findStore(code, ask)?.kind === 'postgres' ? ['DATABASE_URL'] : []),
    ...(findPackage(code, `${QUEUES} ${REDIS}`, true) === undefined ? [] : ['REDIS_URL']),
    ...ask('reads').flatMap(({ value }) => value.filter(isNeeded)),
    ...reads.flatMap(({ name, isRequired }) =>
      isNeeded(name) || (isRequired && !/PORT$|^NODE_/.test(name)) ? name : [],
    ),
  ];
  const lines = [...new Set(names)].filter((name) => !ofTools.has(name)).slice(0, MAX_NAMES);
  const runsCode =
    ['build', 'heroku-postbuild', 'postinstall'].some((name) => name in code.scripts) ||
    ask('build').some(({ value }) => value.before?.some((line) => line.startsWith('RUN')));
  return lines.length === 0 || !runsCode
    ? []
    : [
        '# A build has no configuration. The running app gets the real values.',
        ...lines.map((name) => `ENV ${name}=${placeholder(name)}`),
      ];
}

/** `fallback` runs if the build has asked the database. A page that catches the error would otherwise be published empty. */
export const orWithoutDatabase = (run: string, build: string, fallback: string | undefined): string[] =>
  fallback === undefined
    ? [`${run} ${build}`]
    : [
        '# A build has no database. If a page asks for it, pages are rendered when they are requested.',
        `${run} { ${build} || touch /tmp/failed; } 2>&1 | tee /tmp/log; \\`,
        `  if grep -q ${HOST} /tmp/log; then \\`,
        `    ${fallback.replaceAll(' && ', ' && \\\n    ')}; \\`,
        '  else [ ! -e /tmp/failed ]; fi',
      ];

export const checkPlaceholders: readonly string[] = [
  `RUN if grep -rl ${MARK} $(ls -d build dist .output .next/server .next/static 2>/dev/null) /dev/null; then \\`,
  '  echo "Error: the build copied a placeholder into these files. Make the app read its values when it runs."; exit 1; fi',
];
