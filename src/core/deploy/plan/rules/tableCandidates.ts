/** The SQL and the scripts that could create an app's tables, and which of them are likely to be meant. */
import path from 'node:path';
import type { SqlText } from '../../../model/tables';
import { findCreatedTables, type SqlFile } from '../../facts/sqlFile';
import type { TableFiles } from '../../facts/tableFiles';
import { inFolder, type App } from './app';
import type { Doubt } from './findings';
import {
  expandIncludes,
  groupBy,
  groupSql,
  isMigration,
  isSampleData,
  numberedFolderOf,
  sortSamples,
  tablesIn,
  withIncluded,
  type SqlGroup,
} from './sqlGroups';
import { findCreationAtStart } from './tablesAtStart';
import { findTableScripts, sourcesOf, type TableScript } from './tableScripts';

export interface Candidate extends SqlGroup {
  readonly sql: readonly SqlText[];
  readonly script?: TableScript;
  /** The texts of the files whose later changes are named. */
  readonly watched: ReadonlyMap<string, string>;
  /** As far as they are known. */
  readonly tables: readonly string[];
  readonly doubt: Doubt | undefined;
}

export interface Candidates {
  readonly all: readonly Candidate[];
  /** If there are several, the user is asked. */
  readonly likely: readonly Candidate[];
  readonly samples: readonly Candidate[];
}

const textsOf = (files: readonly SqlFile[]) => files.map(({ name, text }) => [name, text] as const);

function doubtSql(files: readonly SqlFile[]): Doubt | undefined {
  if (files.some(({ isForSupabase }) => isForSupabase)) return { kind: 'forSupabase' };
  return files.some(({ name, hasRows }) => hasRows && /backup/i.test(name)) ? { kind: 'isBackup' } : undefined;
}

function ofSql({ source, files: given }: SqlGroup, all: readonly SqlFile[]): Candidate {
  const files = withIncluded(given, all);
  const watched = new Map(textsOf([...files, ...all.filter(isMigration)]));
  return { source, files, sql: expandIncludes(given, all), watched, tables: tablesIn(files), doubt: doubtSql(files) };
}

const isNamedIn = (text: string, { name }: SqlFile): boolean => text.includes(path.posix.basename(name));

function ofScript(app: App, script: TableScript, all: readonly SqlFile[]): Candidate {
  const { source, kind, text, doubt } = script;
  const migrates = kind === 'migrates';
  const read = all.filter(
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
    doubt,
  };
}

/** Each preference counts only if it leaves a candidate. */
function narrow(all: readonly Candidate[], commands: string): readonly Candidate[] {
  const usable = all.filter(({ doubt }) => doubt === undefined);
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
export function findCandidates(app: App, files: TableFiles, mounted: readonly SqlFile[]): Candidates {
  const { sql } = files;
  const sources = sourcesOf(app, files);
  const scripts = findTableScripts(app, sources).map((script) => ofScript(app, script, sql));
  const isForRows = ({ script, tables, source }: Candidate): boolean =>
    script?.kind === 'rows' || (script?.kind === 'appliesFiles' && tables.length === 0 && /seed/i.test(source));
  const withSamples = (all: readonly Candidate[], likely: readonly Candidate[]): Candidates => {
    const rows = sql.filter((file) => isSampleData(file) || (file.kind === 'rows' && mounted.includes(file)));
    const sorted = sortSamples(rows, (likely[0] ?? all[0])?.tables ?? []);
    const groups = groupBy(sorted, ({ name }) => /^(?:.*\/)?seed\w{0,5}\//.exec(name)?.[0] ?? name);
    const seeding = scripts.filter((each) => isForRows(each) && /seed|populate/i.test(each.source));
    return { all, likely, samples: [...groups.map((group) => ofSql(group, sql)), ...seeding] };
  };

  const declared = mounted.filter(({ kind }) => kind !== 'rows');
  const main = withIncluded(declared, sql).find(({ kind }) => kind === 'tables');
  if (main !== undefined) {
    const only = [
      { ...ofSql({ source: numberedFolderOf(main) ?? main.name, files: declared }, sql), doubt: undefined },
    ];
    return withSamples(only, only);
  }

  const all = [...groupSql(sql).map((group) => ofSql(group, sql)), ...scripts.filter((each) => !isForRows(each))];
  if (all.length === 0) return { all, likely: [], samples: [] };
  const commands = [...Object.values(app.needs.code.scripts), ...scripts.map(({ script }) => script?.text)];
  const likely = narrow(all, commands.join('\n'));
  const place = findCreationAtStart(app, sources, sql, new Set(likely[0]?.tables));
  if (place === undefined) return withSamples(all, likely);
  const doubt: Doubt = { kind: 'createsAtStart', place };
  return withSamples(
    likely.map((each) => ({ ...each, doubt })),
    [],
  );
}
