import { findSign, PACKAGE, PYTHON, type SentFiles, type Sign } from '../signs';

/** The files in which projects list their dependencies, and the PostgreSQL clients of each language. */
const CLIENTS: readonly (readonly [files: RegExp, name: RegExp])[] = [
  [
    PACKAGE,
    /"(pg|pg-promise|pg-boss|postgres|slonik|@prisma\/adapter-pg|@mikro-orm\/postgresql|@payloadcms\/db-postgres)"\s*:/,
  ],
  [/\.prisma$/, /provider\s*=\s*"(postgres(?:ql|))"/],
  [PYTHON, /(?<![\w.-])(psycopg2?|asyncpg|pg8000|aiopg)(?![a-z\d])/i],
  [/(?:^|\/)Gemfile$/, /\bgem[ (]+["'](pg)["']/],
  [/(?:^|\/)go\.mod$/, /\b(jackc\/pgx|lib\/pq|driver\/postgres|go-pg\/pg)\b/],
  [/(?:^|\/)Cargo\.toml$/, /\b((?:tokio-|)postgres)\b/],
  [/(?:^|\/)(?:pom\.xml|build\.gradle(?:\.kts|))$/, /\b(org\.postgresql)\b/],
  [/\.csproj$/, /\b(Npgsql)\b/],
  [/(?:^|\/)mix\.exs$/, /:(postgrex)\b/],
  [/(?:^|\/)composer\.json$/, /"ext-((?:pdo_|)pgsql)"/],
];

/** The PostgreSQL client that the app depends on. */
export const findClient = (files: SentFiles): Promise<Sign | undefined> =>
  findSign(
    files,
    CLIENTS.map(([names, pattern]) => ({ files: names, pattern })),
  );
