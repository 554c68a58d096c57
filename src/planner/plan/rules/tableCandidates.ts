/** The SQL and the scripts that could create an app's tables, and which of them are likely to be meant. */
import path from 'node:path';
import type { SqlText } from '../../../core/model/deploys/tables';
import { findCreatedTables, PASSWORD, type SqlFile } from '../../../core/deploy/sql/sqlFile';
import type { TableFiles } from '../../facts/tableFiles';
import { inFolder, type App } from './app';
import { groupBy, groupSql, sortSamples, tablesIn, withIncluded, type SqlGroup } from './sqlGroups';
import { expandIncludes, isSampleData, numberedFolderOf } from '../../../core/deploy/sql/includes';
import { isMigration } from '../../../core/deploy/sql/migrations';
import { findUndoing, type Undoing } from '../../../core/deploy/sql/undoing';
import { caveatOfIgnored, caveatOfSqlRows, isAsked, isIgnored, withoutUnusablePasswords } from './tableCaveats';
import { findCreationAtStart } from './tablesAtStart';
import { findTableScripts, sourcesOf, writesBesideRecord, WRITES_ROWS, type TableScript } from './tableScripts';
import type { Caveat } from './caveats';

export interface Candidate extends SqlGroup {
  readonly sql: readonly SqlText[];
  readonly script?: TableScript;
  /** The texts of the files whose later changes are named. */
  readonly watched: ReadonlyMap<string, string>;
  /** As far as they are known. */
  readonly tables: readonly string[];
  readonly caveat: Caveat | undefined;
}

export interface Candidates {
  readonly all: readonly Candidate[];
  /** If there are several, the user is asked. */
  readonly likely: readonly Candidate[];
  readonly samples: readonly Candidate[];
}

const textsOf = (files: readonly SqlFile[]) => files.map(({ name, text }) => [name, text] as const);

function caveatOfFitness(files: readonly SqlFile[]): Caveat | undefined {
  if (files.some(({ isForSupabase }) => isForSupabase)) return { kind: 'forSupabase' };
  return files.some(({ name, hasRows }) => hasRows && /backup/i.test(name)) ? { kind: 'isBackup' } : undefined;
}

interface JudgedFiles extends TableFiles {
  readonly undoing: ReadonlyMap<string, Undoing>;
  readonly migrations: readonly SqlFile[];
}

function judgeFiles(files: TableFiles): JudgedFiles {
  const undoing = findUndoing(files.sql);
  const migrations = files.sql.filter(
    (file) => isMigration(file) && !undoing.has(file.name) && !isIgnored(file.name, files),
  );
  return { ...files, undoing, migrations };
}

/** `isDeclared`: the project has said that these create its tables. */
function ofSql({ source, files: given }: SqlGroup, all: JudgedFiles, isDeclared = false): Candidate {
  const files = withIncluded(given, all.sql);
  const watched = new Map(textsOf([...files, ...all.migrations]));
  const names = files.map(({ name }) => name);
  const caveat =
    (isDeclared ? undefined : caveatOfFitness(files)) ?? caveatOfIgnored(names, all) ?? caveatOfSqlRows(files);
  return { source, files, sql: expandIncludes(given, all.sql), watched, tables: tablesIn(files), caveat };
}

const isNamedIn = (text: string, { name }: SqlFile): boolean => text.includes(path.posix.basename(name));

/** A migration may insert rows that the app needs, and notes itself in one. `steps` are those in code, by their paths. */
function caveatOfRows(
  { source, kind, text, called }: TableScript,
  read: readonly SqlFile[],
  steps: readonly (readonly [string, string])[],
): Caveat | undefined {
  const [file] =
    steps.find(([, code]) => WRITES_ROWS.test(code) && PASSWORD.test(withoutUnusablePasswords(code))) ?? [];
  if (file !== undefined) return { kind: 'hasPasswords', file };
  const code = `${text}\n${called}`;
  const isSeed =
    kind === 'migrates'
      ? writesBesideRecord(code)
      : /seed/i.test(source) || WRITES_ROWS.test(code) || read.some(isSampleData);
  return caveatOfSqlRows(read) ?? (isSeed && kind !== 'rows' ? { kind: 'isSeed' } : undefined);
}

function ofScript(app: App, script: TableScript, files: TableFiles): Candidate {
  const { source, kind, text } = script;
  const migrates = kind === 'migrates';
  const read = files.sql.filter(
    (file) => file.kind !== 'unfit' && (isNamedIn(text, file) || (migrates && numberedFolderOf(file) !== undefined)),
  );
  const steps = [...app.needs.code.texts].flatMap(([file, code]) =>
    migrates && file.includes('migrations/') ? [[inFolder(app, file), code] as const] : [],
  );
  const watched = new Map([[source, text], ...textsOf(read), ...steps]);
  return {
    source,
    files: [],
    sql: [],
    script,
    watched,
    tables: [...tablesIn(read), ...findCreatedTables(text)],
    caveat: script.caveat ?? caveatOfIgnored([...watched.keys()], files) ?? caveatOfRows(script, read, steps),
  };
}

/** Each preference counts only if it leaves a candidate. */
function narrow(all: readonly Candidate[], commands: string): readonly Candidate[] {
  const fitting = all.filter(({ caveat }) => caveat === undefined || isAsked(caveat));
  const tracked = fitting.filter(({ caveat }) => caveat?.kind !== 'isIgnored');
  const usable = tracked.length > 0 ? tracked : fitting;
  const most = Math.max(...usable.map(({ tables }) => tables.length));
  const isAppliedByScript = ({ files }: Candidate): boolean =>
    usable.some(({ script, watched }) => script?.kind === 'creates' && files.some(({ name }) => watched.has(name)));
  const preferences: ((candidate: Candidate) => boolean)[] = [
    // The others only add to an earlier version of the tables.
    ({ tables }) => tables.length === 0 || 2 * tables.length >= most,
    ({ script }) => script?.kind === 'migrates',
    // The files themselves are applied whole or not at all.
    ({ script }) => script?.kind !== 'appliesFiles',
    (candidate) => !isAppliedByScript(candidate),
    ({ source }) => !/reset|(?<![a-z])test/i.test(source),
    ({ source }) => !/seed/i.test(source),
    ({ source, files }) =>
      files.some((file) => isNamedIn(commands, file)) ||
      (!source.endsWith('/') && commands.includes(path.posix.basename(source))),
  ];
  return preferences.reduce((left, prefers) => (left.some(prefers) ? left.filter(prefers) : left), usable);
}

/** `mounted` are the files that PostgreSQL runs under Compose. If they create tables, the project has said what it wants. */
export function findCandidates(
  app: App,
  given: TableFiles,
  mounted: readonly SqlFile[],
  ofCluster: ReadonlySet<string>,
): Candidates {
  const files = judgeFiles(given);
  const { sql, undoing } = files;
  const sources = sourcesOf(app, files);
  const scripts = findTableScripts(app, sources, ofCluster).map((script) => ofScript(app, script, files));
  const isForRows = ({ script, tables, source }: Candidate): boolean =>
    script?.kind === 'rows' || (script?.kind === 'appliesFiles' && tables.length === 0 && /seed/i.test(source));
  const withSamples = (all: readonly Candidate[], likely: readonly Candidate[]): Candidates => {
    const rows = sql.filter((file) => isSampleData(file) || (file.kind === 'rows' && mounted.includes(file)));
    const sorted = sortSamples(rows, (likely[0] ?? all[0])?.tables ?? []);
    const groups = groupBy(sorted, ({ name }) => /^(?:.*\/)?seed\w{0,5}\//.exec(name)?.[0] ?? name);
    const seeding = scripts.filter((each) => isForRows(each) && /seed|populate/i.test(each.source));
    return { all, likely, samples: [...groups.map((group) => ofSql(group, files)), ...seeding] };
  };

  const declared = mounted.filter(({ kind }) => kind !== 'rows');
  const main = withIncluded(declared, sql).find(({ kind }) => kind === 'tables');
  if (main !== undefined) {
    const only = [ofSql({ source: numberedFolderOf(main) ?? main.name, files: declared }, files, true)];
    return withSamples(only, only);
  }

  const groups = [false, true].flatMap((ignores) =>
    groupSql(sql.filter(({ name }) => isIgnored(name, files) === ignores && undoing.get(name) !== 'undoes')),
  );
  const all = [...groups.map((group) => ofSql(group, files)), ...scripts.filter((each) => !isForRows(each))];
  if (all.length === 0) return { all, likely: [], samples: [] };
  const commands = [...Object.values(app.needs.code.scripts), ...scripts.map(({ script }) => script?.text)];
  const likely = narrow(all, commands.join('\n'));
  const place = findCreationAtStart(app, sources, sql, new Set(likely[0]?.tables));
  if (place === undefined) return withSamples(all, likely);
  const caveat: Caveat = { kind: 'createsAtStart', place };
  return withSamples(
    likely.map((each) => ({ ...each, caveat })),
    [],
  );
}
