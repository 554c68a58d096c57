/** Recognizes why an app does not work from what it has printed. A wrong cause costs more than none, so each pattern is a known message. */
import { splitLines } from '../parse/lines';

export type Cause =
  | { readonly kind: 'database' | 'sqlite' | 'redis' }
  | { readonly kind: 'values'; readonly names: readonly string[] }
  | { readonly kind: 'table'; readonly migrate: string | undefined }
  /** Miniflux migrates its database itself, but only on request. */
  | { readonly kind: 'schema' }
  | { readonly kind: 'host'; readonly framework: 'django' | 'rails' | 'vite' | 'starlette' };

/** How much of the output is read: its last lines, and the start of each. Chained tracebacks can have hundreds of lines. */
export const CAUSE_LINES = 1_000;
const LINE_LENGTH = 2_000;

const pattern = (source: string, flags = ''): RegExp => new RegExp(source, flags);

/** The app's own container, or a name from a Compose file. A host with dots is a server elsewhere, which the user has chosen. */
const NEARBY = String.raw`(?<![\w.:-])(?:127\.0\.0\.1|\[?::1\]?|[a-z][\w-]{0,40})`;
const UNRESOLVED = String.raw`(?:ENOTFOUND|EAI_AGAIN|dial tcp: lookup|getaddrinfo for)`;

/** A line that says that nothing answers at this port, or that the usual name of the service is unknown. */
function showsNoServer(line: string, port: number, names: string): boolean {
  if (pattern(String.raw`${UNRESOLVED} (?:${names})(?![\w.-])`).test(line)) return true;
  return (
    /refused|Can't reach database server|Cannot assign requested address|nxdomain|Error -[23] connecting/i.test(line) &&
    pattern(String.raw`${NEARBY}(?:\x60?:\x60?|\\?"(?: \([\w.:]{1,40}\))?, port |', )${port}\b`).test(line)
  );
}

const NO_DATABASE = [
  /connection to server on socket \\?"[^"]{0,80}\.s\.PGSQL\.5432\\?" failed/,
  /dial unix \S{0,80}\.s\.PGSQL\.5432: connect: no such file/,
  /could not translate host name \\?"[\w-]{1,40}\\?" to address/,
  /settings\.DATABASES is improperly configured/,
];

const NAME = String.raw`\b([A-Z][A-Z\d_]{2,80})\b`;
const QUOTED = String.raw`\\?["'\x60]?${NAME}\\?["'\x60]?`;

const MISSING_VALUE = [
  // Prisma
  `(?:Environment variable not found|Cannot resolve environment variable): ${NAME}`,
  // django-environ and python-decouple
  `ImproperlyConfigured: Set the ${NAME} environment variable`,
  String.raw`${NAME} not found\. Declare it as envvar`,
  'The (SECRET_KEY) setting must not be empty',
  // Ruby's ENV.fetch, Elixir's System.fetch_env!, Phoenix and Spring
  `key not found: ${QUOTED}`,
  `could not fetch environment variable ${QUOTED}`,
  `environment variable ${NAME} is missing`,
  `Could not resolve placeholder '${NAME}'`,
  'Missing `(secret_key_base)` for',
  // zod and t3-env
  String.raw`${NAME}"?: (?:\{\s{0,20}_errors: )?\[\s{0,20}["'](?:Required|Invalid input: expected \w{1,10}, received undefined)`,
  String.raw`path"?: \[\s{0,20}${QUOTED}\s{0,20}\],\s{0,20}"?message"?: ["'](?:Required|Invalid input: expected \w{1,10}, received undefined)`,
].map((source) => pattern(source, 'g'));

/** What apps write themselves. They use the same words for a value that they can do without. */
const OWN_WORDS = [
  String.raw`(?=[A-Z\d]{1,40}_)${QUOTED} (?:env(?:ironment)? var(?:iable)? )?(?:is required|is not set|is missing|must be set)`,
  `[Mm]issing (?:required )?env(?:ironment)? var(?:iable)?s?:? ${QUOTED}`,
].map((source) => pattern(source, 'g'));
const IS_ERROR = /error|fatal|panic|exception/i;
const IS_HARMLESS = /warn|default|fall(?:ing)? ?back|skip|disabl|optional/i;

function findMissing(lines: readonly string[], text: string): string[] {
  const find = (where: string, each: RegExp): string[] => [...where.matchAll(each)].map(([, name = '']) => name);
  const errors = lines.filter((line) => IS_ERROR.test(line) && !IS_HARMLESS.test(line)).join('\n');
  const names = [
    ...MISSING_VALUE.flatMap((each) => find(text, each)),
    ...OWN_WORDS.flatMap((each) => find(errors, each)),
    // Only os.environ raises it in these words.
    ...find(
      text,
      pattern(String.raw`(?:<frozen os>|/os\.py)", line \d+, in __getitem__\n(?:.*\n)?KeyError: '${NAME}'`, 'g'),
    ),
    // pydantic also checks requests and replies.
    ...(/validation errors? for \w{0,60}(?:Settings|Config)\b/.test(text)
      ? find(text, /^(\w{1,80})\n {1,8}[Ff]ield required/gm)
      : []),
    ...(text.includes('No application encryption key has been specified') ? ['APP_KEY'] : []),
  ];
  return [...new Set(names.map((name) => name.toUpperCase()))];
}

const NO_TABLE =
  /(?<!of )relation \\?"[^"\n]{1,130}" does not exist|The table `[^`\n]{1,130}` does not exist in the current database|PendingMigrationError/;

const MIGRATIONS = [
  [/django\.db\.utils/, 'python manage.py migrate'],
  [/ActiveRecord::/, 'bin/rails db:migrate'],
  [/does not exist in the current database/, 'npx prisma migrate deploy'],
  [/SQLSTATE\[42P01\].*\(Connection: pgsql/, 'php artisan migrate --force'],
] as const;

/** The group is the name that was refused. */
const REFUSED_HOST = [
  [/Invalid HTTP_HOST header: \\?'([\w.-]{1,253})/g, 'django'],
  // Without DEBUG, Django logs nothing, and its page has only this title.
  [/<title>Bad Request \(400\)<|You must set settings\.ALLOWED_HOSTS/g, 'django'],
  [/HostAuthorization\S{0,40} Blocked hosts?: ([\w.-]{1,253})/g, 'rails'],
  [/Blocked request\. This host \(/g, 'vite'],
  [/^Invalid host header$/gm, 'starlette'],
] as const;

/**
 * `output` is what the failed processes or the release command have printed, or the start of a page. `hosts` are the app's names: it may
 * refuse any other. The likeliest cause comes first.
 */
export function findCauses(output: string, hosts: readonly string[]): Cause[] {
  const lines = splitLines(output)
    .slice(-CAUSE_LINES)
    .map((line) => line.slice(0, LINE_LENGTH));
  const text = lines.join('\n');
  const missing = findMissing(lines, text);
  const names = missing.filter((name) => !['DATABASE_URL', 'REDIS_URL'].includes(name));
  const framework = REFUSED_HOST.find(([words]) =>
    [...text.matchAll(words)].some(([, host]) => host === undefined || hosts.includes(host)),
  )?.[1];
  const lacksDatabase =
    missing.includes('DATABASE_URL') ||
    NO_DATABASE.some((words) => words.test(text)) ||
    lines.some((line) => showsNoServer(line, 5432, 'postgres|postgresql|pg'));
  const lacksRedis = missing.includes('REDIS_URL') || lines.some((line) => showsNoServer(line, 6379, 'redis|valkey'));
  const causes: (Cause | false)[] = [
    lacksDatabase && { kind: 'database' },
    lacksRedis && { kind: 'redis' },
    names.length > 0 && { kind: 'values', names },
    /\bno such table: \w/.test(text) && { kind: 'sqlite' },
    NO_TABLE.test(text) && { kind: 'table', migrate: MIGRATIONS.find(([words]) => words.test(text))?.[1] },
    text.includes('the database schema is not up to date: current=v') && { kind: 'schema' },
    framework !== undefined && { kind: 'host', framework },
  ];
  return causes.filter((cause) => cause !== false);
}
