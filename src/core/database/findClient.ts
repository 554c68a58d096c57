import type { FolderReader } from '../ports/tools';

/** The files in which projects list their dependencies, and the PostgreSQL clients of each language. */
const CLIENTS: readonly (readonly [files: RegExp, name: RegExp])[] = [
  [
    /^package\.json$/,
    /"(pg|pg-promise|pg-boss|postgres|slonik|@prisma\/adapter-pg|@mikro-orm\/postgresql|@payloadcms\/db-postgres)"\s*:/,
  ],
  [/\.prisma$/, /provider\s*=\s*"(postgres(?:ql|))"/],
  [
    /^(?:requirements.*\.(?:txt|in)|pyproject\.toml|Pipfile|setup\.py)$/,
    /(?<![\w.-])(psycopg2?|asyncpg|pg8000|aiopg)(?![a-z\d])/i,
  ],
  [/^Gemfile$/, /\bgem[ (]+["'](pg)["']/],
  [/^go\.mod$/, /\b(jackc\/pgx|lib\/pq|driver\/postgres|go-pg\/pg)\b/],
  [/^Cargo\.toml$/, /\b((?:tokio-|)postgres)\b/],
  [/^(?:pom\.xml|build\.gradle(?:\.kts|))$/, /\b(org\.postgresql)\b/],
  [/\.csproj$/, /\b(Npgsql)\b/],
  [/^mix\.exs$/, /:(postgrex)\b/],
  [/^composer\.json$/, /"ext-((?:pdo_|)pgsql)"/],
];
const PLACES = ['', 'requirements/', 'prisma/'];
const MAX_FILES = 20;

/** The PostgreSQL client that the app in `folder` depends on. */
export async function findClient(folders: FolderReader, folder: string): Promise<string | undefined> {
  const list = async (place: string) => (await folders.list(folder, place).catch(() => [])).map((name) => place + name);
  const names = (await Promise.all(PLACES.map(list))).flat();
  for (const [files, name] of CLIENTS) {
    for (const file of names.filter((each) => files.test(each)).slice(0, MAX_FILES)) {
      const text = (await folders.readText(folder, file).catch(() => undefined)) ?? '';
      const found = name.exec(text.replaceAll(/(?:^|\s)(?:#|\/\/).*/g, ''))?.[1];
      if (found !== undefined) return found;
    }
  }
  return undefined;
}
