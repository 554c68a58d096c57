/** From which environment variables a program takes the address of its database. */
import { READ } from '../../core/deploy/project/facts/indirectReads';

/** The name of a variable. Undefined: the address comes from something else, or the code does not show it. */
type Origin = string | undefined;

/** The origin of an address that the program gets on its command line. */
export const FIRST_ARGUMENT = '$1';

/** Each ends where the arguments of a client, or the value of a setting, begin. */
const CLIENTS = [
  String.raw`\bnew (?:\w{1,20}\.)?(?:Pool|Client|Sequelize|DataSource)\(`,
  String.raw`(?<![\w.])(?:postgres|pgp|[kK]nex)\((?!["'\x60]\w{1,80}["'\x60]\))`,
  String.raw`\brequire\(["'](?:knex|postgres)["']\)\(`,
  String.raw`\b(?:create_(?:async_)?engine|(?:psycopg2?|asyncpg|pg8000)\.(?:connect|create_pool))\(`,
  String.raw`\b(?:ConnectionPool|\w{1,20}ConnectionPool|PostgresqlDatabase)\(`,
  String.raw`\bSQLALCHEMY_DATABASE_URI["'\]]{0,2} ?=(?!=)`,
];
const CLIENT = new RegExp(CLIENTS.join('|'), 'g');
const ADDRESS_OPTION =
  /^["']?(connectionString|connection|url|uri|dsn|conninfo|host|use_env_variable)["']?\s*(?:[:=]([^]*))?$/;
const STARTS_WITH_READ = new RegExp(`^${READ}`);
const TOKEN = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`|\n\s*(?=[?:|.+])|(?:[?:|=+]|\bor)\s*\n|[^]/g;
/** A URL of PostgreSQL at the start of a text, or a host among options that also name a database. */
const WRITTEN_URL = /["'`](?:jdbc:)?postgres(?:ql)?(?:\+\w+)?:\/\/([^\s"'`]{1,500})/g;
const WRITTEN_HOST = /\bhost["']? ?[:=] ?["'`]([\w.-]{1,253})["'`]/gi;
const NAMES_DATABASE = /\b(?:database|dbname|ENGINE)["']? ?[:=]/;
/** It ends where the default of a variable begins. */
const BEFORE_DEFAULT = /([A-Z][A-Z\d_]{2,80})["'\])!]{0,3}\s{0,40}(?:\|\||\?\?|or|,)\s{0,40}(?:default ?= ?)?f?$/;
/** The uses of the environment that can't change a value behind the name of another. */
const HARMLESS_USE =
  /(?:\} ?= ?|\.\.\.|\bin |\bimport )(?:process\.env|(?:os\.)?environ)\b|\b(?:process\.env\??\.\w|environ\.(?:get|setdefault|copy)\()|\b(?:process\.env|environ)\[(?:["']\w+["']\]|[^\]\n]{1,80}\](?! ?=(?!=)))/g;
/** An object in the code, a module of the project, or an instance of a class. */
const VISIBLE_OBJECT = /^(?:\{|require\(["'][.@~#]|process\.env\b|(?:new )?[A-Z]\w*\(\)|Object\.freeze\(\{)/;
const LIMITS = { characters: 2000, places: 20, names: 50 } as const;

/** The expressions at the start of the text, as commas separate them. `isStatement`: there is one, which also ends with its line. */
function splitExpressions(text: string, isStatement = false): string[] {
  const expressions: string[] = [];
  let current = '';
  let depth = 0;
  for (const [token] of text.slice(0, LIMITS.characters).trimStart().matchAll(TOKEN)) {
    depth += Number('([{'.includes(token)) - Number(')]}'.includes(token));
    if (depth < 0 || (depth === 0 && isStatement && ',;\n'.includes(token))) break;
    if (depth === 0 && token === ',') expressions.push(current);
    current = depth === 0 && token === ',' ? '' : current + token;
  }
  return [...expressions, current].map((each) => each.trim()).filter(Boolean);
}

/** What the code gives to the variables and properties of this name, except for a change of the value itself. */
function findAssigned(name: string, code: string): string[] {
  const places = code.matchAll(new RegExp(String.raw`\b${name}["'\]]{0,2}(?:: ?\w{1,20})? ?(?::|=(?![=>]))`, 'g'));
  return [...places]
    .flatMap(({ 0: start, index }) => splitExpressions(code.slice(index + start.length), true))
    .filter((expression) => !new RegExp(String.raw`^${name}(?:\.replace\(.*)?$`).test(expression));
}

const isOverwritten = (name: string, code: string): boolean =>
  new RegExp(String.raw`\benv(?:\.|(?:iron)?\[["'])${name}["'\]]{0,2} ?\+?=(?!=)`).test(code);

/** Whether the code hands the environment to something that can write to it, or lets a file override it. */
export const mayChangeEnvironment = (code: string): boolean =>
  /\bprocess\.env\b|\benviron\b|\bputenv\(/.test(code.replaceAll(HARMLESS_USE, '')) ||
  (/dotenv|read_env/i.test(code) && /\bover(?:ride|load|write)\b(?!["']? ?[:=] ?false)/i.test(code));

/** Whether all that this variable gets is in the code, and not in a file of data, a package or the result of a call. */
function isInCode(name: string, code: string): boolean {
  const inBraces = String.raw`\{(?:[^{}]{0,1000}[\s,])?${name}\b[^{}]{0,1000}\}`;
  const taken = new RegExp(String.raw`(?:${inBraces} ?=|(?:${inBraces}|\b${name}) from) ?(.{1,200})`, 'g');
  const sources = [...code.matchAll(taken)].map(([, source = '']) => source);
  return sources.every((source) => VISIBLE_OBJECT.test(source) || /^["'][.@~#]|^[\w.]+(?:;|$)/.test(source));
}

function originsOfOptions(options: readonly string[], code: string, seen: Set<string>): Origin[] {
  const addresses = options.flatMap((option) => {
    const [, key, value = key] = ADDRESS_OPTION.exec(option) ?? [];
    if (key === 'use_env_variable') return `process.env.${/\w+/.exec(value ?? '')?.[0] ?? ''}`;
    return value?.trim() ?? /^(?:\.\.\.|\*\*)(.*)/.exec(option)?.[1] ?? [];
  });
  return addresses.flatMap((address) => originsOf(address, code, seen));
}

/** `seen` are the variables that have been followed. */
function originsOf(expression: string, code: string, seen: Set<string>): Origin[] {
  if (expression.startsWith('{')) return originsOfOptions(splitExpressions(expression.slice(1)), code, seen);
  if (/[^?]\?\s|\sif\s/.test(expression)) return [undefined];
  const read = STARTS_WITH_READ.exec(expression)?.[1];
  if (read !== undefined) return [isOverwritten(read, code) ? undefined : read];
  if (/^(?:process\.)?argv\[2\]|^args\[0\]/.test(expression)) return [FIRST_ARGUMENT];
  const host = /^f?["'`][^@\s]{1,300}@\$?\{([^{}]{1,200})\}[:/]/.exec(expression)?.[1];
  if (host !== undefined) return originsOf(host, code, seen);

  const name = /^(?:\w+\.)*(\w+)!?$/.exec(expression)?.[1];
  if (name === undefined || seen.has(name) || seen.size > LIMITS.names) return [undefined];
  seen.add(name);
  // Otherwise any variable of this name in any module would answer for it.
  const [owner = name] = expression.split(/[.!]/);
  const isVisible = owner === name || findAssigned(owner, code).every((each) => VISIBLE_OBJECT.test(each));
  if (!isVisible || !isInCode(owner, code)) return [undefined];
  const assigned = findAssigned(name, code);
  const isUnpacked = new RegExp(String.raw`[{,]\s{0,40}${name}\s{0,40}(?:,[^{}]{0,1000})?\} ?= ?process\.env\b`).test(
    code,
  );
  if (assigned.length === 0 || assigned.length > LIMITS.places) return [isUnpacked ? name : undefined];
  return [...new Set(assigned)].flatMap((each) => originsOf(each, code, seen));
}

/**
 * For each address of a server that the code spells out, whichever client gets it: the value whose default it is. `services` are the
 * hosts of the Compose file.
 */
export function findWrittenAddresses(code: string, services: ReadonlySet<string>): Origin[] {
  const ofUrls = [...code.matchAll(WRITTEN_URL)].map(({ 1: rest = '', index }) => ({
    host: /^[\w.-]*/.exec(rest.slice(rest.lastIndexOf('@') + 1))?.[0] ?? '',
    index,
  }));
  const ofOptions = [...code.matchAll(WRITTEN_HOST)].flatMap(({ 1: host = '', index }) =>
    NAMES_DATABASE.test(code.slice(Math.max(0, index - 200), index + 200)) ? { host, index } : [],
  );
  return [...ofUrls, ...ofOptions]
    .filter(({ host }) => !/^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|)$/.test(host) && !services.has(host))
    .map(({ index }) => {
      const before = code.slice(Math.max(0, index - 200), index);
      // dj-database-url reads this variable.
      return /\.config\(\s{0,40}default ?= ?$/.test(before) ? 'DATABASE_URL' : BEFORE_DEFAULT.exec(before)?.[1];
    });
}

/** For each connection that the code opens. */
export function findConnections(code: string): Origin[] {
  const clients = [...code.matchAll(CLIENT)];
  if (clients.length > LIMITS.places || mayChangeEnvironment(code)) return [undefined];
  return clients.flatMap(({ 0: start, index }) => {
    const [first, ...rest] = splitExpressions(code.slice(index + start.length), start.endsWith('='));
    // node-postgres and libpq read this variable if they get no address.
    if (first === undefined) return 'PGHOST';
    const options = [first, ...rest].flatMap((each) => (each.startsWith('{') ? splitExpressions(each.slice(1)) : each));
    const named = originsOfOptions(options, code, new Set());
    const origins = named.length > 0 ? named : originsOf(first, code, new Set());
    return origins.length > 0 ? origins : [undefined];
  });
}

/** For a tool's configuration, which has the options of each environment under its name. */
export function findConnectionsOf(environment: string, configuration: string): Origin[] {
  return findAssigned(environment, configuration).flatMap((options) => originsOf(options, configuration, new Set()));
}
