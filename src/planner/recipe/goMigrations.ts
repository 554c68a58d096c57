/** The tool that a Go project's migration files are written for. A written image gets it, unless the app applies them itself. */
import path from 'node:path';
import type { Code } from '../../core/deploy/project/facts/code';
import { isPlain } from '../../core/deploy/project/facts/project';
import type { SqlFile } from '../../core/deploy/sql/sqlFile';

/** These versions build with the oldest Go that a Dockerfile gets. The tags leave out the drivers of other databases. */
const TOOLS = [
  {
    program: '/usr/local/bin/goose',
    module: 'github.com/pressly/goose/v3/cmd/goose@v3.24.1',
    tags: 'no_clickhouse,no_libsql,no_mssql,no_mysql,no_sqlite3,no_vertica,no_ydb',
    reads: ({ name, text }: SqlFile) => /(?:^|\/)\d+_[^/]*$/.test(name) && /^--[ \t]*\+goose up/im.test(text),
    // goose puts the values of these variables before its arguments, and a project's .env often sets them.
    commandFor: (folder: string) =>
      `GOOSE_DRIVER=postgres GOOSE_DBSTRING="$DATABASE_URL" /usr/local/bin/goose -dir ${folder} up`,
  },
  {
    program: '/usr/local/bin/migrate',
    module: 'github.com/golang-migrate/migrate/v4/cmd/migrate@v4.17.1',
    tags: 'postgres',
    reads: ({ name }: SqlFile) => /(?:^|\/)\d+_[^/]*\.up\.sql$/.test(name),
    commandFor: (folder: string) => `/usr/local/bin/migrate -path ${folder} -database "$DATABASE_URL" up`,
  },
] as const;

export interface GoMigrations {
  readonly tool: (typeof TOOLS)[number];
  readonly folder: string;
}

/** Such a program is not part of the server. */
export const GO_SETUP_PROGRAM =
  /(?:^|\/)(?:cmd|tools|scripts)\/[\w-]{0,20}(?:migrat|seed|init|setup|goose)|(?:^|\/)tools\.go$/;
const APPLIES = /"github\.com\/(?:pressly\/goose|golang-migrate\/migrate)|\.up\.sql"|\.AutoMigrate\(|schema_migrations/;

/** The names of `sql` start at the module's folder. */
export function findGoMigrations(sql: readonly SqlFile[], { texts }: Code): GoMigrations | undefined {
  const isOfServer = (file: string): boolean => file.endsWith('.go') && !GO_SETUP_PROGRAM.test(file);
  if ([...texts].some(([file, text]) => isOfServer(file) && APPLIES.test(text))) return undefined;
  const found = TOOLS.flatMap((tool) => {
    const files = sql.filter((file) => file.kind === 'tables' && tool.reads(file));
    const folders = [...new Set(files.map(({ name }) => path.posix.dirname(name)))];
    return folders.flatMap((folder) =>
      isPlain(folder) && !/sqlite|mysql|clickhouse/i.test(folder) ? { tool, folder } : [],
    );
  });
  return found.length === 1 ? found[0] : undefined;
}
