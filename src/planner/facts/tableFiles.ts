/** Reads the files that may create tables. They are often outside the folder of the app that is built. */
import { TABLE_LIMITS } from '../../core/defaults/deploy';
import { byNumbers } from '../../core/model/deploys/tables';
import { findUnwalked, withoutComments } from '../../core/deploy/project/facts/code';
import { isPlainPath, type Project } from '../../core/deploy/project/facts/project';
import { isSqlName, SQL_SEARCH } from '../../core/deploy/sql/migrations';
import { describeSql, type SqlFile } from '../../core/deploy/sql/sqlFile';
import { walk } from '../../core/deploy/source/walk';

export interface TableFiles {
  /** By name, with numbers in their order. */
  readonly sql: readonly SqlFile[];
  /** The source files that may set up a database, without their comments. Python keeps its long strings, which hold its SQL. */
  readonly sources: ReadonlyMap<string, string>;
  /** The paths of the other programs that PostgreSQL's image would run at its first start. */
  readonly unsupported: readonly string[];
  /** The first folder with SQL, or the first script, that lies beyond a limit. */
  readonly unsearched?: string | undefined;
  /** The files and folders that git ignores. */
  readonly ignored?: readonly string[];
}

const SOURCE = /(?<!\.test|\.spec|\.d)\.(?:py|[cm]?[jt]s)$/;
const USUAL_FILE = /^(?:app|main|server|models|db|database|__init__)\.py$|^(?:config|database)\.json$/;
const LIMITS = { ...SQL_SEARCH.limits, sources: 150, characters: 8_000_000 } as const;

/** Of a file without its extension, or of a script in package.json. */
export const isSetupName = (name: string): boolean =>
  /(?<!__)init|set[-_]?up|create|populate|migrat|seed|schema|table|bootstrap|reset|sync|^db:/i.test(name);

function maySetUp(file: string): boolean {
  const name = file.slice(file.lastIndexOf('/') + 1);
  return isPlainPath(file) && (USUAL_FILE.test(name) || (SOURCE.test(name) && isSetupName(name)));
}

/** `ofSiblings` are the files of the packages that a member of a workspace uses. */
export async function readTableFiles(project: Project, ofSiblings: readonly string[] = []): Promise<TableFiles> {
  const walked = await walk(project, SQL_SEARCH);
  const files = [...walked.names, ...ofSiblings];
  let characters = 0;
  async function read(file: string): Promise<string | undefined> {
    if (characters > LIMITS.characters) return undefined;
    const text = await project.read(file);
    characters += text.length;
    return project.unreadable.has(file) ? undefined : text;
  }

  const sql: SqlFile[] = [];
  const sqlNames = files.filter(isSqlName);
  for (const file of sqlNames)
    sql.push(describeSql(file, sql.length < TABLE_LIMITS.files ? await read(file) : undefined, sqlNames));
  const sources = new Map<string, string>();
  for (const file of files.filter(maySetUp).slice(0, LIMITS.sources)) {
    const text = ((await read(file)) ?? '').replaceAll('\r\n', '\n');
    sources.set(file, file.endsWith('.py') ? text.replaceAll(/(?<=^|\s)#.*/g, '') : withoutComments(file, text));
  }
  const [unwalked] = await findUnwalked(project, walked, LIMITS, SQL_SEARCH.pattern);
  return {
    unsearched: unwalked?.source ?? files.filter(maySetUp)[LIMITS.sources],
    sql: sql.sort((a, b) => byNumbers(a.name, b.name)),
    sources,
    unsupported: files.filter((file) => /\.(?:sh|sql\.(?:gz|xz|zst))$/.test(file)),
  };
}
