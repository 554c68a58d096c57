/** What a Compose service is, judged by its image and its name. */
import type { Service } from './service';

/** `store`: it keeps data, or speaks something other than HTTP. `tool`: it is for development. */
export type Role = 'postgres' | 'redis' | 'store' | 'tool' | 'proxy' | 'app';

const MAIL_CATCHER = /mailhog|mailpit|maildev|mailcatcher|mailcrab|inbucket|smtp4dev/;
/** Patterns for a part of an image's name. */
const TOOLS = [
  'adminer|pgadmin|pgweb|phpmyadmin|mongo-express|redis-?(?:commander|insight)|flower',
  '^(?:migrate|goose|goose-docker|dbmate)$',
  'selenium|playwright|cypress',
  'localstack|ngrok|stripe-cli|fake|mock|^mc$',
  'watchtower|portainer|dozzle|certbot|backup|exporter',
];
/** Patterns for the start of an image's name. */
const STORES = [
  'mysql|mariadb|percona|mssql|cockroach|clickhouse',
  'mongo|cassandra|couchdb|neo4j|influxdb|memcached|minio',
  'elasticsearch|opensearch|solr|meilisearch|typesense|qdrant',
  'rabbitmq|(?:cp-)?kafka|(?:cp-)?zookeeper|nats',
  'smtp|postfix',
];
const ROLES: readonly (readonly [Role, RegExp])[] = [
  ['tool', new RegExp(TOOLS.join('|'))],
  ['postgres', /^(?:postgres(?:ql)?|postgis|pgvector(?:-rs)?|pgvecto-rs|timescaledb.*|pgautoupgrade|pgbouncer)$/],
  ['redis', /^(?:redis(?:-stack.*)?|valkey|keydb|dragonfly)$/],
  ['store', new RegExp(`^(?:${STORES.join('|')})`)],
  ['proxy', /^(?:nginx(?:-proxy|-unprivileged)?|traefik|caddy(?:-docker-proxy)?|haproxy|https-portal|cloudflared)$/],
];
const TOOL_NAME =
  /(?:^|[-_])(?:tests?|e2e|lint|docs|storybook|flower|debug|shell|watch|devcontainer|backups?)(?:$|[-_])/;

/** `redis` for `docker.io/library/redis:7`. */
export const shortName = (image: string): string =>
  (image.includes('mssql') ? 'mssql' : (image.replace(/@.*/s, '').split('/').at(-1) ?? ''))
    .replace(/:.*/s, '')
    .toLowerCase();

/** `bases` are the images in the FROM lines of the service's Dockerfile. */
export function roleOf({ name, image, build, command = '' }: Service, bases: readonly string[]): Role {
  if (TOOL_NAME.test(name) || /\bcelery .{0,200}flower\b/.test(command)) return 'tool';
  const short = shortName(build === undefined ? image : (bases.at(-1) ?? ''));
  if (MAIL_CATCHER.test(`${name} ${short}`)) return 'tool';
  const role = ROLES.find(([, pattern]) => pattern.test(short))?.[0] ?? 'app';
  // A build that ends in nginx is usually a site.
  const isSite = build !== undefined && (bases.length > 1 || !/nginx|proxy|traefik|caddy|gateway/.test(name));
  return role === 'proxy' && isSite ? 'app' : role;
}
