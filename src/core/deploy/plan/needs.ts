/** Reads what the code in one folder needs. */
import { ClusterError } from '../../model/errors';
import type { FolderReader } from '../../ports/tools';
import { findSqlite, findUploads } from '../findUploads';
import { findSign, inGemfile, inPackage, inPython, type Rule, type Sign } from '../signs';
import { findStickyLibrary } from '../stickyLibraries';
import { findReads } from '../templates/django';
import { findMigration, findWorker, HORIZON, type Command } from './commands';
import type { Service } from './compose';
import { findClient } from './findClient';
import { findFurtherNames } from './findFurtherNames';
import type { Note } from './plan';
import { EXAMPLE_FILE, exampleVariables, ownVariables, readAppJson, readValues, type Variable } from './variables';

export interface Needs {
  readonly postgres?: Sign | undefined;
  readonly furtherNames?: readonly string[];
  readonly redis?: Sign | undefined;
  /** A library that can't work without Redis. */
  readonly queue?: Sign | undefined;
  readonly otherStore?: Sign | undefined;
  readonly sqlite?: Sign | undefined;
  readonly uploads?: (Sign & { readonly path?: string }) | undefined;
  readonly sticky?: Sign | undefined;
  readonly health?: Sign | undefined;
  readonly migration?: Command | undefined;
  readonly worker?: Command | undefined;
  /** The hosts that the code names without reading a variable. */
  readonly fixedHosts?: readonly Sign[];
  readonly procfile?: ReadonlyMap<string, string>;
  readonly counts?: ReadonlyMap<string, number | undefined>;
  /** The first that says something about a name counts. */
  readonly variables?: readonly Variable[];
  readonly leftOut?: readonly Note[];
}

const OTHERS = /(?:^|\/)(?:go\.mod|Cargo\.toml|mix\.exs|pom\.xml|build\.gradle[.kts]*|[^/]*\.csproj)$/;
const QUEUES = [
  inPackage('bullmq|bull|bee-queue|connect-redis|@socket\\.io/redis-adapter'),
  inPython('django[-_]redis|django[-_]rq|rq|arq|channels[-_]redis|celery(?=\\[redis)'),
  inGemfile('sidekiq|resque'),
  HORIZON,
];
const REDIS = [
  inPackage('ioredis|redis'),
  inPython('redis|valkey'),
  inGemfile('redis'),
  { files: OTHERS, pattern: /\b(go-redis|redigo|redix|StackExchange\.Redis|starter-data-redis)\b/ },
];
const OTHER_STORES = [
  inPackage('mysql2?|mariadb|mongoose|mongodb|mssql'),
  inPython('mysqlclient|pymysql|mysql[-_]connector[-_]python|pymongo|mongoengine|motor'),
  inGemfile('mysql2|trilogy|mongoid'),
  { files: /\.prisma$/, pattern: /provider\s*=\s*"(mysql|mongodb|sqlserver)"/ },
  { files: OTHERS, pattern: /\b(go-sql-driver\/mysql|mongo-driver|mysql-connector|myxql|starter-data-mongodb)\b/ },
];
const HEALTH = [
  { files: /^config\/routes\.rb$/, pattern: /get ["']\/?([\w/-]+)["'](?: =>|, to:) ["']rails\/health/ },
  { files: /^bootstrap\/app\.php$/, pattern: /\bhealth: ["']\/([\w/-]+)["']/ },
  { files: /^render\.yaml$/, pattern: /healthCheckPath: ["']?\/([\w/.-]+)/ },
  { files: /^railway\.(?:json|toml)$/, pattern: /healthcheckPath"? ?[:=] ?"\/([\w/.-]+)/ },
];

const NOT_THE_APP =
  /\.|^(?:node_modules|vendor|venv|env|tests?|spec|e2e|docs?|examples?|dist|build|target|tmp|public|static|assets|locales?|templates|components|fixtures)$/;
const LIMITS = { folders: 300, depth: 4, sources: 60 } as const;

/** The paths near the top. A folder with a Dockerfile of its own is another app, unless it is `place`. */
async function listFiles(folders: FolderReader, folder: string, place: string): Promise<string[]> {
  const names: string[] = [];
  const waiting = [''];
  for (const parent of waiting) {
    const inside = await folders.list(folder, parent).catch((): string[] => []);
    if (!place.startsWith(parent) && inside.includes('Dockerfile')) continue;
    for (const name of inside) {
      names.push(parent + name);
      const isOpened = !NOT_THE_APP.test(name) && parent.split('/').length <= LIMITS.depth;
      if (isOpened && waiting.length < LIMITS.folders) waiting.push(`${parent}${name}/`);
    }
  }
  return names;
}

/** The files in which apps usually read their configuration. */
const CONFIGURATION =
  /(?:^|\/)(?:(?:settings|config)\/(?:base|common|prod|production)|settings|config|env|app|main|server|index|db|database|runtime|worker|celery|knexfile|__init__)\.(?:py|[cm]?[jt]s|go|exs)$|(?:^|\/)(?:auth|jwt|token)[\w.-]{0,20}\.(?:py|[cm]?[jt]s)$|\.prisma$|^config\/database\.yml$|entrypoint(?:\.sh|)$/;
const READ = /(?:\benv\.|\b(?:env|ENV|Getenv|get_env|ENV\.fetch)[[(]["'])([A-Z][A-Z\d_]{2,80})\b/g;

function variablesInCode(source: string, text: string): Variable[] {
  if (/entrypoint(?:\.sh|)$/.test(source))
    return [...text.matchAll(/\$\{?([A-Z][A-Z\d_]{2,80})\b/g)].map(([, name = '']) => ({ name, source }));
  if (!source.endsWith('.py')) return [...text.matchAll(READ)].map(([, name = '']) => ({ name, source }));
  // Projects have their own helpers, such as envbool().
  const code = text.replaceAll(/^[ \t]*#.*/gm, '').replaceAll(/\b(?:env[a-z_]{1,20}|get_?env\w{0,20})\(/g, 'getenv(');
  // An indented line may be under a condition.
  const unindented = new Set(findReads(code.replaceAll(/^[ \t].*|^.{0,200} if .*/gm, '')).map(({ name }) => name));
  const withScheme = new Set(code.match(/\b\w+(?==\()/g));
  return findReads(code).map(({ name, isRequired, fallback, rest }) => ({
    ...{ name, source, shape: fallback, isSpaced: /\.split\((?:["'] ["']|)\)/.test(rest) || undefined },
    isOffByDefault:
      /^(?:0|false|)$/i.test(fallback ?? 'none') ||
      (fallback === undefined && code.includes(`bool(os.environ.get("${name}"`)) ||
      undefined,
    isRequired: (isRequired && unindented.has(name) && !withScheme.has(name)) || undefined,
  }));
}

const FIXED_HOST = /(?:\bhost["']? ?[:=] ?["']|["'][a-z+]{5,20}:\/\/(?:[^\s/"']{1,200}@|))([a-z][\w-]{0,60})["':/]/gi;

/** A file that also reads such a variable has the host only as its default. */
const fixedHostsIn = (source: string, text: string): Sign[] =>
  /(?:DATABASE|DB|POSTGRES|SQL|REDIS|BROKER)_[A-Z]+["'\s]|PGHOST|dj_database_url|env\.db/.test(
    text.replaceAll(/^\w+ ?=/gm, ''),
  )
    ? []
    : [...text.matchAll(FIXED_HOST)].slice(0, 100).map(([, sign = '']) => ({ sign, source }));

const FRAMEWORKS: readonly (Rule & { readonly sets: Readonly<Record<string, string>> })[] = [
  { files: /^config\/application\.rb$/, pattern: /Rails::Application/, sets: { SECRET_KEY_BASE: '' } },
  {
    files: /^composer\.json$/,
    pattern: /"laravel\/framework"/,
    sets: { APP_KEY: '', APP_URL: '', APP_ENV: 'production', LOG_CHANNEL: 'stderr' },
  },
  {
    files: /^(?:pom\.xml|build\.gradle[.kts]*)$/,
    pattern: /spring-boot-starter-(?:data-jpa|jdbc|data-jdbc)/,
    sets: {
      SPRING_DATASOURCE_URL: 'jdbc:postgresql://localhost',
      SPRING_DATASOURCE_USERNAME: '',
      SPRING_DATASOURCE_PASSWORD: '',
    },
  },
  { ...inPackage('next-auth'), sets: { AUTH_TRUST_HOST: 'true' } },
];
const READS_CREDENTIALS = {
  files: /^config\/(?:initializers\/\w+|environments\/production)\.rb$/,
  pattern: /Rails\.application\.credentials/,
};
const LARAVEL_DATABASE = ['HOST', 'PORT', 'DATABASE', 'USERNAME', 'PASSWORD'].map((field) => `DB_${field}`);

/** `name` and `text` are those of the Dockerfile, which may still have to be written. */
export async function readNeeds(
  folders: FolderReader,
  folder: string,
  { name, text }: { readonly name: string; readonly text: string },
): Promise<Needs> {
  const place = name.slice(0, name.lastIndexOf('/') + 1);
  const names = await listFiles(folders, folder, place);
  const files = { folders, folder, names };
  const leftOut: Note[] = [];
  async function use<T>(
    source: string | undefined,
    parse: (source: string, text: string) => T,
  ): Promise<T | undefined> {
    if (source === undefined || !names.includes(source)) return undefined;
    try {
      return parse(source, ((await folders.readText(folder, source)) ?? '').replace(/^\uFEFF/, ''));
    } catch (error) {
      if (!ClusterError.is(error)) throw error;
      leftOut.push({ text: `This file: ${error.message}`, source });
      return undefined;
    }
  }
  // As in a deploy, the files beside the Dockerfile come first.
  const beside = (file: string): string | undefined =>
    names.includes(place + file) ? place + file : names.includes('Dockerfile') ? undefined : file;
  const appJson = await use(beside('app.json'), readAppJson);
  const addon = (pattern: RegExp): Sign | undefined => {
    const sign = appJson?.addons.find((each) => pattern.test(each));
    return sign === undefined ? undefined : { sign, source: 'app.json' };
  };
  const [postgres, redis, store] = [/postgres/, /redis|valkey/, /mysql|jawsdb|cleardb|maria|mongo/];
  for (const other of appJson?.addons ?? [])
    if (![postgres, redis, store].some((pattern) => pattern.test(other)))
      leftOut.push({ text: `The add-on ${other}, which only Heroku has`, source: 'app.json' });

  const variables = [...(appJson?.variables ?? [])];
  for (const rule of FRAMEWORKS) {
    const { source } = (await findSign(files, [rule])) ?? {};
    if (source !== undefined)
      variables.push(...Object.entries(rule.sets).map(([name, value]) => ({ name, source, value })));
  }
  const credentials = names.includes('config/credentials.yml.enc')
    ? await findSign(files, [READS_CREDENTIALS])
    : undefined;
  if (credentials !== undefined)
    variables.push({ name: 'RAILS_MASTER_KEY', source: credentials.source, isRequired: true });
  // Laravel switches to PostgreSQL by a value, unless the image is made for another database.
  const isForOther = /pdo[_-]mysql|php[\d.]*-mysql/.test(text) && !text.includes('pgsql');
  const laravel = names.includes('artisan') ? { sign: 'Laravel', source: 'artisan' } : undefined;
  if (laravel !== undefined && !isForOther)
    variables.push(
      ...['DB_CONNECTION', ...LARAVEL_DATABASE].map((name) => ({ name, source: 'artisan', shape: 'mysql' })),
    );
  const production = names.find((each) => /^\w+\/settings\/prod(?:uction|)\.py$/.test(each));
  if (production !== undefined)
    variables.push({
      name: 'DJANGO_SETTINGS_MODULE',
      source: production,
      value: production.slice(0, -3).replaceAll('/', '.'),
    });
  variables.push(
    ...((await use('.env', (source, content) => ownVariables(source, readValues(source, content)))) ?? []),
    ...((await use(
      names.find((each) => EXAMPLE_FILE.test(each.startsWith(place) ? each.slice(place.length) : each)),
      exampleVariables,
    )) ?? []),
  );
  const fixedHosts: Sign[] = [];
  for (const source of names.filter((each) => CONFIGURATION.test(each)).slice(0, LIMITS.sources))
    await use(source, (_, code) => {
      variables.push(...variablesInCode(source, code).slice(0, 1000));
      fixedHosts.push(...fixedHostsIn(source, code));
    });

  const lines = await use(beside('Procfile'), (_, content) => [...content.matchAll(/^[ \t]*([\w-]+)[ \t]*:(.*)/gm)]);
  const health = await findSign(files, HEALTH);
  const djangoSqlite = { files: /(?:^|\/)settings(?:\/base|)\.py$/, pattern: /backends\.(sqlite3)/ };
  return {
    postgres: addon(postgres) ?? (await findClient(files)) ?? (isForOther ? undefined : laravel),
    furtherNames: await findFurtherNames(folders, folder),
    queue: addon(redis) ?? (await findSign(files, QUEUES)),
    redis: await findSign(files, REDIS),
    otherStore:
      addon(store) ??
      (await findSign(files, OTHER_STORES)) ??
      (isForOther ? { sign: 'MySQL', source: name } : undefined),
    sqlite: (await findSqlite(files)) ?? (await findSign(files, [djangoSqlite])),
    uploads: await findUploads(files, text),
    sticky: await findStickyLibrary(files),
    health: health && { ...health, sign: `/${health.sign}` },
    migration: await findMigration(files, text),
    worker: await findWorker(files),
    procfile: new Map(lines?.slice(0, 100).map(([, type = '', command = '']) => [type, command.trim()])),
    ...(appJson && { counts: appJson.counts }),
    ...{ variables, fixedHosts, leftOut },
  };
}

/** Of an image, only the commands of its services are known. */
export function needsOfImage(services: readonly Service[]): Needs {
  const { source } = services.find(({ command = '' }) => /\bbundle exec (?:rails|puma)\b/.test(command)) ?? {};
  if (source === undefined) return {};
  return {
    migration: { command: 'bundle exec rails db:prepare', source },
    variables: [{ name: 'SECRET_KEY_BASE', source }],
  };
}
