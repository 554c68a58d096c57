/** What a configuration value means, judged by its name and by where it points. */
import type { Secret } from './plan';
import type { Variable } from './variables';

/** Longer values are keys or certificates. */
const MAX_ADDRESS = 2000;

export const sampleOf = ({ shape, value, own, example }: Omit<Variable, 'source'>): string =>
  [shape, value, own?.value, example].find((text) => text !== undefined && text !== '')?.slice(0, MAX_ADDRESS) ?? '';

/** Each ends with the host. */
const HOSTS = [
  /^[\w+.:-]{1,40}:\/\/(?:[^\s/]*@|)([\w.-]+|\[::1\])/,
  /(?:^|[\s;])(?:host|server)=([\w.-]+)/i,
  /^([a-z][\w.-]*|127\.0\.0\.1)(?=:\d+$)/i,
];

/** `DB_TYPE=postgres` names no host, even if a service has that name. */
export function findHost(name: string, text: string): RegExpExecArray | undefined {
  const isHost = /(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS|ENDPOINT|DOMAIN|URL|URI)$/i.test(name);
  const forms = isHost ? [...HOSTS, /^([\w.-]+)$/] : HOSTS;
  return forms.map((form) => form.exec(text.slice(0, MAX_ADDRESS))).find((found) => found !== null);
}

export const hostOf = (variable: Omit<Variable, 'source'>): string | undefined =>
  findHost(variable.name, sampleOf(variable))?.[1]?.toLowerCase();

export const isLocal = (host: string | undefined): boolean =>
  /^(?:localhost|127\.0\.0\.1|\[::1\]|host\.docker\.internal)$|\.(?:localhost|local|test)$/.test(host ?? '');

export const isPlaceholder = (text: string): boolean =>
  /^$|^<.*>$|^\[[a-z_ -]+\]$|\$\{|\*{3}|x{4}|\.{3}|(?:^|[\W_])(?:your|my)[\W_]|change[\W_]?(?:me|this|it)|replace|placeholder|todo|example\.(?:com|org)|^null$|:\/\/$/i.test(
    text.slice(0, MAX_ADDRESS),
  );

export const isSensitive = (name: string): boolean => /PASS(?:WORD|WD|)$|SECRET|TOKEN$|KEY$|KEY_ID$/i.test(name);

const FIELDS = [
  ['host', /(?:HOST|HOSTNAME|SERVER)$/],
  ['port', /PORT$/],
  ['user', /USER(?:NAME|)$/],
  ['password', /(?:PASS|PASSWORD|PASSWD|PWD)$/],
  ['name', /(?:NAME|DB|DATABASE)$/],
] as const;
export const fieldOf = (name: string): string | undefined => FIELDS.find(([, ending]) => ending.test(name))?.[0];

const OF_DATABASE = /(?:^|_)(?:DB|DATABASE|POSTGRES(?:QL|DB|)|PG|SQL|DATASOURCE)_{1,2}[A-Z]+$|^PG[A-Z]+$/;
const DATABASE_URL =
  /(?:^|_)(?:DB|DATABASE|POSTGRES(?:QL|)|PG|DATASOURCE)_(?:PRISMA_|CONNECTION_|)(?:URL|URI|DSN|STRING)(?:_NON_POOLING|)$|^DIRECT_URL$/;
const IN_CONNECTION = /(?<=^|[\s;])(host|server|port|user id|username|user|password|dbname|database)=[^\s;]*/gi;

/** The value with references to the app's database. Undefined: it is about something else. `isOurs`: its host is the service that we replace. */
export function followDatabase(given: string, sample: string, isOurs: boolean): string | undefined {
  const name = given.toUpperCase();
  const field = (each: string): string => `\${{database.${each}}}`;
  const place = `${field('host')}:${field('port')}/${field('name')}`;
  const scheme = /^(?:jdbc:|r2dbc:|)(?:postgres|pgsql|psql|ecto)[\w+]*(?=:\/\/)/.exec(sample)?.[0];
  if (scheme?.includes(':') === true) return `${scheme}://${place}`;
  if (scheme?.includes('+') === true) return `${scheme}://${field('user')}:${field('password')}@${place}`;
  if (scheme !== undefined || DATABASE_URL.test(name)) return field('url');
  const isSwitch = /(?:^|_)(?:DB|DATABASE|SQL)_(?:CONNECTION|CLIENT|TYPE|ENGINE)$|^DB$/.test(name);
  if (isSwitch && /^(?:django\.db\.backends\.|)(?:pg|pgsql|postgres(?:ql|db|))$/.test(sample)) return sample;
  if (isSwitch && /^$|sqlite|mysql|mariadb/.test(sample)) {
    const isOfDjango = sample.startsWith('django.') || (sample === '' && /^[A-Z]+_ENGINE$/.test(name));
    return isOfDjango ? 'django.db.backends.postgresql' : name === 'DB_CONNECTION' ? 'pgsql' : 'postgres';
  }
  if (isOurs && sample.includes('=')) {
    const parts = [...sample.matchAll(IN_CONNECTION)].map(([, key = '']) => key).filter((key) => !/^port$/i.test(key));
    const fill = (key: string): string => `${key}=${field(fieldOf(key.toUpperCase().replace(' ID', '')) ?? '')}`;
    return [...parts, 'port'].map(fill).join(sample.includes(';') ? ';' : ' ');
  }
  if (isOurs) return sample.includes(':') ? `${field('host')}:${field('port')}` : field('host');
  const named = OF_DATABASE.test(name) ? fieldOf(name) : undefined;
  return named === undefined ? undefined : field(named);
}

/** The same for Redis. A URL keeps the number of its database. */
export function followRedis(given: string, sample: string, isOurs: boolean): string | undefined {
  const name = given.toUpperCase();
  if (name.includes('TLS')) return undefined;
  const isUrl = /(?:REDIS|VALKEY)\w{0,20}_UR[LI]$|BROKER_URL$/.test(name) && (sample === '' || !sample.includes('://'));
  if (/^(?:rediss?|valkey):\/\//.test(sample) || isUrl)
    return `\${{redis.url}}${/\/(?:[1-9]|1[0-5])$/.exec(sample)?.[0] ?? ''}`;
  if (isOurs) return sample.includes(':') ? '${{redis.host}}:${{redis.port}}' : '${{redis.host}}';
  const named = /(?:^|_)(?:REDIS|VALKEY)_{1,2}[A-Z]+$/.test(name) ? fieldOf(name) : undefined;
  return named === undefined || named === 'name' ? undefined : `\${{redis.${named}}}`;
}

/** The words before SECRET that show that it is the app's own, and not one of a service such as Stripe. */
const OWN_WORDS =
  /^(?:DJANGO|FLASK|RAILS|APP|APPLICATION|JWT|SESSION|COOKIE|CSRF|AUTH|NEXTAUTH|BETTER|PAYLOAD|ADMIN|ACCESS|REFRESH|TOKEN|UTILS|OTP|CRON|PREVIEW|HASH|SIGNING|SECURITY|SERVER|KEY|BASE|SECRET)$/;

/** How to generate the value, if it is a secret that only the app has to know. `ownWords` are those of its image. */
export function secretFor(name: string, sample: string, ownWords: readonly string[]): Secret | undefined {
  if (name === 'APP_KEY' || sample.startsWith('base64:')) return { bytes: 32, encoding: 'base64', prefix: 'base64:' };
  if (name === 'APP_KEYS') return { bytes: 16, encoding: 'base64', count: 4 };
  if (name.endsWith('FERNET_KEY')) return { bytes: 32, encoding: 'fernet' };
  if (name.endsWith('SECRET_KEY_BASE')) return { bytes: 64, encoding: 'hex' };
  // Many apps take the 32 characters as the key of AES-256.
  if (/ENCRYPTION_(?:\w{1,20}_|)KEY$/.test(name)) return { bytes: 16, encoding: 'hex' };
  const isOwn =
    name.includes('SECRET') &&
    !name.includes('ACCESS_KEY') &&
    name.split('_').every((word) => OWN_WORDS.test(word) || ownWords.some((own) => own.endsWith(word)));
  return isOwn || /(?:^|_)(?:SALT|(?:JWT|SESSION|COOKIE)_SECRET)$/.test(name)
    ? { bytes: 32, encoding: 'hex' }
    : undefined;
}

export const OWN_ADDRESS =
  /^(?:NEXT_PUBLIC_|VITE_|PUBLIC_|NUXT_PUBLIC_|DJANGO_|)(?:(?:APP|BASE|SITE|PUBLIC|ROOT|SERVER|WEBAPP|FRONTEND|NEXTAUTH|AUTH|BETTER_AUTH|)_?(?:BASE_|)URL|ORIGIN|SITE_ROOT|FRONTEND_HOST|(?:\w{1,20}_|)CSRF_TRUSTED_ORIGINS|\w{1,20}_CORS)$/;
export const OWN_HOST =
  /^(?:PHX_HOST|(?:APP|APPLICATION|SITE|LOCAL|PUBLIC)_(?:HOST|HOSTNAME|DOMAIN)|(?!\w*(?:MAIL|SMTP|COOKIE|SESSION|AUTH|S3|CDN|LDAP))(?:[A-Z]+_|)DOMAIN(?:_NAME|))$/;

/** What takes the place of a value that turns on development. Empty: nothing does. Undefined: it is no such value. */
export function forProduction(name: string, sample: string): string | undefined {
  if (/(?:^|_)(?:ENV|ENVIRONMENT|ACTIVE)$/.test(name) && /^(?:dev|development|local|debug|production)$/i.test(sample))
    return name === 'MIX_ENV' ? 'prod' : /^[A-Z]/.test(sample) ? 'Production' : 'production';
  if (/(?:^|_)DEBUG$/.test(name) && /^(?:[01]|true|false|on|yes)$/i.test(sample))
    return /\d/.test(sample) ? '0' : /^[TF][a-z]/.test(sample) ? 'False' : 'false';
  if (name === 'DEBUG' && sample !== '') return '';
  const isLocalSettings = name === 'DJANGO_SETTINGS_MODULE' && /\.(?:dev|development|local|test)$/.test(sample);
  const isForTools =
    /^(?:COMPOSE|CHOKIDAR|WATCHPACK|XDEBUG|SAIL|PGADMIN|FORWARD)_|(?:^|_)(?:TEST|SHADOW)(?:$|_)|AUTO_RELOAD/.test(name);
  return isLocalSettings || isForTools ? '' : undefined;
}
