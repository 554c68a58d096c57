/** What an environment variable means, judged by its name and by where it points. */
import { hostIn, isLocal, MAX_ADDRESS } from '../../../core/deploy/env/hosts';
import { KEY, type Meaning } from '../../../core/deploy/project/frameworks/framework';
import type { Variable } from '../read/variables';

/** The value as far as any file shows it. */
export const sampleOf = ({ shape, value, own, example, fallback }: Omit<Variable, 'source'>): string =>
  [shape, value, own?.value, example, fallback].find(Boolean)?.slice(0, MAX_ADDRESS) ?? '';

export const hostOf = (variable: Omit<Variable, 'source'>): string | undefined =>
  hostIn(variable.name, sampleOf(variable));

export const isPlaceholder = (text: string): boolean =>
  /^$|^<.*>$|^\[[a-z_ -]+\]$|\$\{|\*{3}|x{4}|\.{3}|(?:^|[\W_])(?:your|my)[\W_]|change[\W_]?(?:me|this|it)|replace|placeholder|todo|example\.(?:com|org)|^(?:null|None)$/i.test(
    text.slice(0, MAX_ADDRESS),
  );

/** As in Django's `EMAIL_BACKEND=django.core.mail.backends.console.EmailBackend`, or Laravel's `MAIL_MAILER=log`. */
export const keepsMail = (name: string, text: string): boolean =>
  /MAIL_(?:BACKEND|MAILER|DRIVER|TRANSPORT|URL)$/.test(name) &&
  /\b(?:console(?:mail)?|dummy|locmem|filebased|log|array)\b/.test(text);

/** The names that many frameworks share. The others are in the file of their framework. */
export const COMMON_VARIABLES: Readonly<Record<string, Meaning>> = {
  SECRET_KEY_BASE: { bytes: 64, encoding: 'hex' },
  FERNET_KEY: { bytes: 32, encoding: 'fernet' },
  // Many apps take the 32 characters as the key of AES-256.
  ENCRYPTION_KEY: { bytes: 16, encoding: 'hex' },
  NODE_ENV: { switchTo: 'production' },
  RAILS_ENV: { switchTo: 'production' },
  RACK_ENV: { switchTo: 'production' },
  FLASK_ENV: { switchTo: 'production' },
  GIN_MODE: { switchTo: 'release' },
  ASPNETCORE_ENVIRONMENT: { switchTo: 'Production' },
  ALLOWED_HOSTS: 'hosts',
  DOMAIN: 'host',
  APP_DOMAIN: 'host',
  APP_URL: 'address',
  BASE_URL: 'address',
  SITE_URL: 'address',
  ROOT_URL: 'address',
  ORIGIN: 'address',
};

/** The words before SECRET show that only the app has to know it, and no service such as Stripe. */
export const ownSecret = (name: string): Meaning | undefined =>
  /^(?:(?:APP|FLASK|JWT|SESSION|COOKIE|CSRF|AUTH|ACCESS|REFRESH|TOKEN)_){0,3}SECRET(?:_KEY)?$/.test(name) &&
  name !== 'ACCESS_SECRET_KEY'
    ? KEY
    : undefined;

export type Store = 'database' | 'redis';

/** How a variable shows that it is about a store: by its scheme, by its whole name, or by its name before a field such as HOST. */
export const SIGNS = {
  database: {
    scheme: /^(?:jdbc:|r2dbc:|prisma\+)?(?:postgres|pgsql|psql|ecto)[\w+]*(?=:\/\/.)/,
    url: /^(?:(?:SQLALCHEMY_)?DATABASE|DB|PG|POSTGRES(?:QL)?)_(?:PRISMA_|CONNECTION_)?(?:URL|URI|DSN|STRING)(?:_NON_POOLING|_UNPOOLED)?$|^DIRECT_URL$/,
    field:
      /(?:(?:^|_)(?:DB|DATABASE|POSTGRES(?:QL|DB)?|PG|SQL)_{0,2})(?:HOST|HOSTNAME|SERVER|PORT|USER|USERNAME|PASS|PASSWORD|PASSWD|PWD|NAME|DB|DATABASE)$/,
  },
  redis: {
    scheme: /^(?:rediss?|valkey)(?=:\/\/.)/,
    url: /(?:^|_)(?:REDIS|VALKEY)_(?:[A-Z]+_)?UR[LI]$|^(?:CELERY_)?BROKER_URL$/,
    field:
      /(?:^|_)(?:REDIS|VALKEY)_{0,2}(?:[A-Z_]{1,30}_)?(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS|PORT|USER|USERNAME|PASS|PASSWORD)$/,
  },
} as const;
/** Tests and Prisma's shadow database erase what they point to. */
export const OF_ANOTHER = /MONGO|MYSQL|MARIA|MSSQL|ORACLE|INFLUX|CLICKHOUSE|TLS|SENTINEL|(?:^|_)(?:TEST|SHADOW)/;

/** `namesService`: its host is the service that the store replaces. */
export function isAbout(store: Store, given: string, sample: string, namesService = false): boolean {
  const name = given.toUpperCase();
  const { scheme, url, field } = SIGNS[store];
  return (
    !OF_ANOTHER.test(name) &&
    (scheme.test(sample) || ((namesService || url.test(name) || field.test(name)) && !/:\/\/./.test(sample)))
  );
}

/** Whether the text names a server that the cluster can reach as it is. `services` has the hosts of the Compose file. */
export function isRemote(name: string, text: string | undefined, services: { has(host: string): boolean }): boolean {
  const host = hostIn(name, text ?? '') ?? '';
  return host.includes('.') && !isLocal(host) && !services.has(host) && host !== '0.0.0.0';
}
