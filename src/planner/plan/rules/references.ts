/** Rewrites a value that names a PostgreSQL or a Redis, so that it refers to the cluster's. */
import { findHost } from '../../../core/deploy/env/hosts';
import { SIGNS, type Store } from './variableSigns';

const FIELDS = [
  ['host', /(?:HOST|HOSTNAME|SERVER)$/],
  ['port', /PORT$/],
  ['user', /USER(?:NAME| ID)?$/],
  ['password', /(?:PASS|PASSWORD|PASSWD|PWD)$/],
  ['name', /(?:NAME|DB|DATABASE)$/],
] as const;
const fieldOf = (name: string): string | undefined => FIELDS.find(([, ending]) => ending.test(name.toUpperCase()))?.[0];

const LAST_OF_REDIS = 15;
export const redisNumberOf = (sample: string): number => Number(/^\w+:\/\/[^/]*\/(1[0-5]|\d)\b/.exec(sample)?.[1] ?? 0);

export const referenceTo = (store: Store, field: string): string => `\${{${store}.${field}}}`;

const hostAndPort = (store: Store): string => `${referenceTo(store, 'host')}:${referenceTo(store, 'port')}`;

/** As in `Host=db;Database=shop` or `host=db dbname=shop`. */
function toPairs(store: Store, sample: string): string {
  const pairs = sample.matchAll(/(?<=^|[\s;])(host|server|user id|username|user|password|dbname|database)=/gi);
  return [...[...pairs].map(([, key = '']) => key), 'port']
    .map((key) => `${key}=${referenceTo(store, fieldOf(key) ?? 'host')}`)
    .join(sample.includes(';') ? ';' : ' ');
}

/** As in `DB_USER` or `REDIS_ADDR`. */
function toField(store: Store, name: string, sample: string): string {
  const field = fieldOf(name) ?? 'host';
  const hasPort = field === 'host' && (sample.includes(':') || /ADDR/i.test(name));
  return hasPort ? hostAndPort(store) : referenceTo(store, field);
}

/** `REDIS_URL` has no number in the cluster, so the one that it had changes places with 0. */
function chooseRedisNumber(name: string, sample: string, usualNumber: number): number {
  // Clearing a cache empties its whole database.
  if (!SIGNS.redis.scheme.test(sample)) return name.includes('CACHE') ? LAST_OF_REDIS : 0;
  const number = redisNumberOf(sample);
  if (number === usualNumber) return 0;
  return number === 0 ? usualNumber : number;
}

/** A scheme such as `jdbc:postgresql` or `postgresql+asyncpg` chooses the driver, so it stays. */
function toDatabaseUrl(scheme = ''): string {
  const field = (name: string): string => referenceTo('database', name);
  const place = `${hostAndPort('database')}/${field('name')}`;
  if (scheme.includes(':')) return `${scheme}://${place}`;
  const hasDriver = /^p\w+\+/.test(scheme) && scheme !== 'prisma+postgres';
  return hasDriver ? `${scheme}://${field('user')}:${field('password')}@${place}` : field('url');
}

/** The value in its own form, with references to the store. `usualNumber` is that of the database in `REDIS_URL`. */
export function pointTo(store: Store, name: string, sample: string, usualNumber: number): string {
  const scheme = SIGNS[store].scheme.exec(sample)?.[0];
  if (scheme === undefined && sample.includes('=') && findHost('', sample) !== undefined) return toPairs(store, sample);
  if (scheme === undefined && !SIGNS[store].url.test(name.toUpperCase())) return toField(store, name, sample);
  if (store === 'database') return toDatabaseUrl(scheme);
  const number = chooseRedisNumber(name, sample, usualNumber);
  return referenceTo(store, 'url') + (number === 0 ? '' : `/${number}`);
}
