/** Decides where each configuration value of an app comes from. What the user wrote wins, unless it can't be right in the cluster. */
import { isPublicName, isSecretName } from '../../model/buildValues';
import { checkConfigKey } from '../../model/nameRules';
import { internalHost, LOCAL_DOMAIN } from '../../model/names';
import type { Meaning, Secret } from '../frameworks/framework';
import { addressMark, hostMark } from './plan';
import * as rules from './valueRules';
import type { Variable } from './variables';

/** What a host in a value stands for. `gone`: a service that is left out. */
export type Destination = rules.Store | 'gone' | { readonly app: string };

export interface Surroundings {
  readonly app: string;
  readonly stores: readonly rules.Store[];
  /** The variables that the cluster sets itself. */
  readonly provided: readonly string[];
  readonly hosts: ReadonlyMap<string, Destination>;
  /** The apps by the port that they have on the developer's computer. */
  readonly localPorts: ReadonlyMap<string, { readonly app: string; readonly isPrivate: boolean }>;
  /** The names under which the other apps reach this one. */
  readonly internalHosts: readonly string[];
  readonly meanings: ReadonlyMap<string, Meaning>;
  /** The user has agreed to send the values of `.env`. */
  readonly sendsOwn: boolean;
}

export type Group = rules.Store | 'secret' | 'address' | 'production' | 'file' | 'example' | 'options' | 'own';

export interface Decision extends Pick<Variable, 'name' | 'source' | 'isForBuild'> {
  readonly set?: { readonly group: Group; readonly value: string | Secret };
  /** Why it gets no value. */
  readonly lack?: 'unreachable' | 'tool' | 'name' | 'empty' | 'missing' | 'engine' | undefined;
}

const NAME_LENGTH = 200;
const FOR_DEVELOPMENT = /(?:^|\.)(?:dev|development|local|debug|test|1|true|on|yes)$/i;
/** Code reads these to learn where it runs. */
const OF_RUNTIME =
  /^(?:HOME|HOSTNAME|PATH|PWD|NEXT_RUNTIME|(?:VERCEL|REPL|REPLIT|RAILWAY|RENDER|FLY|HEROKU)(?:_\w+)?)$/;
const OTHER_ENGINE = /^(django\.db\.backends\.)?(?:(?:better-)?sqlite3?|mysql2?|mariadb)$/i;
/** The words by which apps choose a store. */
const NAMES_STORE = {
  database: /^(?:django\.db\.backends\.)?(?:pg|pgsql|postgres\w{0,12})(?:\+\w+)?(?::\/\/)?$/,
  redis: /^redis$/,
};

/** The first variable that says something about a name counts. As in Compose, a value in its file hides the one in .env. */
export function merge(variables: readonly Variable[]): Variable[] {
  const merged = new Map<string, Variable>();
  for (const next of variables) {
    const first = merged.get(next.name);
    const said = Object.fromEntries(Object.entries(first ?? {}).filter(([, value]) => value !== undefined));
    const own = first?.value ? first.own : (first?.own ?? next.own);
    merged.set(next.name, { ...next, ...said, own, ...(next.isRequired === true && { isRequired: true }) });
  }
  return [...merged.values()];
}

const filled = (text: string | undefined): string | undefined => (text === '' ? undefined : text);

/** A secret in `.env` that is a copy of the example's, or only asks to be changed, is not the user's own. */
function ownValueOf({ name, own, example }: Variable): string | undefined {
  const isCopy = isSecretName(name) && (own?.value === example || /^change[\W_]?(?:me|this)/i.test(own?.value ?? ''));
  return isCopy ? undefined : filled(own?.value);
}

export const writtenOf = (variable: Variable, sendsOwn: boolean): string | undefined =>
  (sendsOwn ? ownValueOf(variable) : undefined) ?? filled(variable.value);

/** Whether the text names a server that the cluster can reach as it is. */
export function isRemote(name: string, text: string | undefined, hosts: { has(host: string): boolean }): boolean {
  const host = rules.findHost(name, text ?? '')?.[1]?.toLowerCase() ?? '';
  return host.includes('.') && !rules.isLocal(host) && !hosts.has(host) && host !== '0.0.0.0';
}

/** Keeps the form of the sample: a JSON list, or words with spaces or commas between them. */
const listLike = (sample: string, items: readonly string[], isSpaced = /^[^,]+ [^,]+$/.test(sample)): string =>
  sample.startsWith('["') ? `["${items.join('","')}"]` : items.join(isSpaced ? ' ' : ',');

/** The address of an app, for a value that pointed to it on the user's computer, or that its framework needs. */
function findAddress(variable: Variable, sample: string, isWritten: boolean, around: Surroundings): string | undefined {
  const meaning = around.meanings.get(variable.name);
  const items = sample.split(/[\s,"[\]]+/).filter(Boolean);
  const isNear = (item: string): boolean =>
    rules.isLocal(rules.findHost('HOST', item)?.[1]) || /^(?:0\.0\.0\.0|::1)$/.test(item);
  const kept = isWritten ? items.filter((item) => !isNear(item)) : [];
  const names = [...kept, hostMark(around.app), `${around.app}.${LOCAL_DOMAIN}`, ...around.internalHosts];
  if (meaning === 'hosts') return kept.includes('*') ? undefined : listLike(sample, names, variable.isSpaced);
  const [, port = '', path = ''] = /^https?:\/\/[^/:]+(?::(\d+))?(\S*)$/.exec(items.find(isNear) ?? '') ?? [];
  const owner = around.localPorts.get(port);
  // A default in the code may be the address of another service, and a path is no address.
  const isOpen = isWritten
    ? items.some(isNear)
    : !/^\/|^\w+:\/\/(?!localhost|127)/.test(variable.fallback ?? '') && !sample.startsWith('/');
  if (meaning === 'host' && isOpen && !sample.includes('://')) return hostMark(around.app);
  if (owner === undefined && !((meaning === 'address' || meaning === 'host') && isOpen)) return undefined;
  const isInside = owner?.isPrivate === true && !isPublicName(variable.name);
  const address = isInside ? `http://${internalHost(owner.app)}` : addressMark(owner?.app ?? around.app);
  return listLike(sample, [address + path, ...kept], variable.isSpaced);
}

/** Points the value to the app that its service has become. Undefined: it points to something that the cluster lacks. */
function follow(name: string, value: string, { hosts }: Surroundings): string | undefined {
  const found = rules.findHost(name, value);
  const host = found?.[1]?.toLowerCase();
  const destination = hosts.get(host ?? '');
  if (found === undefined || destination === undefined) return rules.isLocal(host) ? undefined : value;
  if (typeof destination === 'string') return undefined;
  const end = found.index + found[0].length;
  return value.slice(0, end - (host?.length ?? 0)) + internalHost(destination.app) + value.slice(end);
}

/** A login follows the host beside it. Without one, only the usual names do. */
function followsHost(name: string, all: ReadonlyMap<string, Variable>, around: Surroundings): boolean {
  const family = name.replace(/(?:PORT|USER(?:NAME)?|PASS(?:WORD|WD)?|PWD|NAME|DB|DATABASE)$/i, '');
  const host = ['HOST', 'HOSTNAME', 'SERVER', 'ADDR', 'host'].map((ending) => all.get(family + ending)).find(Boolean);
  if (host !== undefined) return !isRemote(host.name, writtenOf(host, around.sendsOwn), around.hosts);
  return family === name || name.endsWith('HOSTNAME') || /^(?:DB|DATABASE|POSTGRES|PG|SQL|REDIS|VALKEY)/i.test(name);
}

type Outcome = Pick<Decision, 'set' | 'lack'>;
const set = (group: Group, value: string | Secret): Outcome => ({ set: { group, value } });

/** Undefined: the value is about none of the stores that the app gets. */
function decideForStores(
  variable: Variable,
  all: ReadonlyMap<string, Variable>,
  around: Surroundings,
): Outcome | undefined {
  const { name } = variable;
  const written = writtenOf(variable, around.sendsOwn);
  const sample = written ?? rules.sampleOf(variable);
  const destination = around.hosts.get(rules.findHost(name, sample)?.[1]?.toLowerCase() ?? '');
  const isFree = !isPublicName(name) && !isRemote(name, written, around.hosts) && followsHost(name, all, around);
  const store = around.stores.find((each) => isFree && rules.isAbout(each, name, sample, destination === each));
  const usual = all.get('REDIS_URL') ?? { name, source: '' };
  const usualNumber = rules.redisNumberOf(writtenOf(usual, around.sendsOwn) ?? rules.sampleOf(usual));
  const reference = store && rules.pointTo(store, name, sample, usualNumber);
  // A driver in the scheme, as in postgresql+asyncpg, is the only reason to compose one of the cluster's own URLs.
  if (around.provided.includes(name) && reference?.includes('+') !== true) return {};
  if (store !== undefined && reference !== undefined) return set(store, reference);
  // The app would go on without the database that it gets, and only Django's word for PostgreSQL is known.
  const engine = OTHER_ENGINE.exec(
    written === undefined ? (filled(variable.fallback) ?? sample) : /DB|DATABASE|SQL/.test(name) ? written : '',
  );
  // A value in .env does not count unless it is sent.
  const namesPostgres = NAMES_STORE.database.test(written ?? variable.example ?? '');
  if (engine === null || !around.stores.includes('database') || namesPostgres) return undefined;
  return engine[1] === undefined ? { lack: 'engine' } : set('database', `${engine[1]}postgresql`);
}

function decide(variable: Variable, around: Surroundings): Outcome {
  const { name, example, fallback, isRequired } = variable;
  const written = writtenOf(variable, around.sendsOwn);
  const sample = written ?? rules.sampleOf(variable);
  const isOwn = written !== undefined && written !== variable.value;
  // The port of the developer's computer would take the place of the image's own.
  if (name === 'PORT' && variable.value === undefined) return { lack: variable.own && 'tool' };
  const meaning = variable.secret ?? around.meanings.get(name) ?? rules.ownSecret(name);
  const known = typeof meaning === 'object' ? meaning : undefined;
  if (known && 'switchTo' in known && FOR_DEVELOPMENT.test(written ?? 'dev')) {
    if (known.switchTo !== 'False') return set('production', known.switchTo);
    if (variable.offWord !== undefined) return set('production', variable.offWord);
    // Some code takes any text for true, so DEBUG stays unset if that is known to turn it off.
    const isOff = variable.isRead === true && isRequired !== true && !FOR_DEVELOPMENT.test(fallback ?? '');
    if (isOff || !/^(?:[01]|true|false|on|yes)?$/i.test(sample)) return { lack: written ? 'tool' : undefined };
    return set('production', /^\d$/.test(fallback ?? sample) ? '0' : 'False');
  }
  const address = findAddress(variable, sample, written !== undefined, around);
  if (address !== undefined) return set('address', address);

  if (!isOwn && known && 'bytes' in known) return set('secret', known);
  const hasLogin = /:\/\/[^/:]*:[^/@]+@/.test(sample) && isRemote(name, written, around.hosts);
  const isSecret = !isOwn && (hasLogin || (isSecretName(name) && !/^(?:true|false)$/i.test(sample)));
  // Unlike an example, the code's own default goes live, even if it is `changeme`.
  const hasDefault =
    !/^(?:None)?$/.test(fallback ?? '') || (isRequired !== false && !rules.isPlaceholder(example ?? ''));
  // A secret in the repository is not secret. Compose would have taken the one in .env.
  if (isSecret && (written !== undefined || hasDefault || (variable.shape && ownValueOf(variable))))
    return { lack: 'missing' };
  const lack = (why?: Decision['lack']): Outcome => ({ lack: isRequired === true ? 'missing' : why });
  const value = follow(name, written ?? filled(example) ?? ownValueOf(variable) ?? '', around);
  if (value === undefined) return lack('unreachable');
  if (written !== undefined) return set(isOwn ? 'own' : 'file', value);
  if (variable.value === '') return {};
  const isListed = example !== undefined || (variable.lacksDefault === true && !OF_RUNTIME.test(name));
  if (!example || rules.isPlaceholder(value) || isSecret)
    return lack(isListed && !ownValueOf(variable) ? 'empty' : undefined);
  // An example is written for a developer's computer, or for its author's servers.
  const isSafe =
    value !== example || (isRequired === true && rules.findHost(name, value) === undefined && !value.includes('@'));
  return isSafe || around.stores.some((each) => NAMES_STORE[each].test(value))
    ? set('example', value)
    : { ...set('options', value), ...lack() };
}

export function decideValues(variables: readonly Variable[], around: Surroundings): Decision[] {
  const all = new Map(variables.map((each) => [each.name, each]));
  return variables.map((variable) =>
    checkConfigKey(variable.name, NAME_LENGTH) === undefined
      ? { ...variable, ...(decideForStores(variable, all, around) ?? decide(variable, around)) }
      : { ...variable, lack: 'name' },
  );
}
