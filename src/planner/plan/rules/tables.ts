/** What creates the tables of an app: its release command, or else its own SQL or script. */
import path from 'node:path';
import { TABLE_LIMITS } from '../../../core/defaults/deploy';
import { APP_FILE } from '../../../core/model/apps/appFile';
import type { TableFiles } from '../../facts/tableFiles';
import { has, type App } from './app';
import { findInitScripts } from './initScripts';
import type { Layout } from './parts';
import { refuseUnfitMigrations, writeRelease, offerOfMigration } from './release';
import { findCandidates, type Candidate, type Candidates } from './tableCandidates';
import { isAsked, judgeRowSecurity, mayRun, showCommand } from './tableCaveats';
import { isRepeatable } from './tableScripts';
import type { Offer } from './commands';
import { caveatOfRelease } from './releaseCaveats';
import type { SqlFile } from '../../../core/deploy/sql/sqlFile';
import { numberedFolderOf } from '../../../core/deploy/sql/includes';
import { isMigration, withTablesFirst, migrationFolderOf } from '../../../core/deploy/sql/migrations';
import { joinNames, formatSize } from '../../../core/model/format';
import { describeCaveat } from './caveats';
import { because, type Sheet } from '../sheet';
import { DATABASE_VARIABLE } from '../../../core/model/data/database';

export interface LayoutWithTables extends Layout {
  readonly tableFiles: TableFiles;
}

/** The SQL in its own folder. The first app with a database also gets what is in no app's folder. */
function filesOf(app: App, isFirst: boolean, { parts, tableFiles }: LayoutWithTables): TableFiles {
  const places = parts.flatMap(({ build }) => build?.place ?? []).sort((a, b) => b.length - a.length);
  const isOwn = (name: string): boolean => {
    const place = places.find((each) => name.startsWith(each)) ?? '';
    return place === '' ? isFirst || app.build?.place === '' : place === app.build?.place;
  };
  return { ...tableFiles, sql: tableFiles.sql.filter(({ name }) => app.build !== undefined && isOwn(name)) };
}

type InitScripts = NonNullable<ReturnType<typeof findInitScripts>>;

const MAX_NAMED = 8;

const fitsInRequest = ({ files, sql }: Candidate): boolean =>
  files.every(({ kind }) => kind !== 'unread') && Buffer.byteLength(JSON.stringify(sql)) <= TABLE_LIMITS.sqlBytes;

/** The SQL of a workspace's member may be in its sibling. */
const isOutside = ({ sql }: Candidate): boolean => sql.some(({ file }) => file.startsWith('../'));

function leaveOutLarge(sheet: Sheet, source: string): void {
  sheet.leaveOut(
    source,
    `The SQL in ${source}, because it can't be read, or exceeds the ${formatSize(TABLE_LIMITS.sqlBytes)} that a deploy sends. To fill an empty database with it, run Restore Database`,
  );
}

const nameOf = ({ script, source }: Candidate): string => (script === undefined ? source : showCommand(script.command));

/** The tool that records its migrations, as a release command. */
function findTool(app: App, { likely }: Candidates) {
  const [only] = likely;
  if (only?.script === undefined || likely.length > 1 || !isRepeatable(only.script)) return undefined;
  const source = path.posix.relative(`/${app.build?.place ?? ''}`, `/${only.source}`);
  return { command: only.script.command, source, caveat: only.caveat };
}

const FLAWS: Readonly<Record<NonNullable<SqlFile['flaw']>, string>> = {
  archive: 'is a binary archive from pg_dump rather than SQL text. To load it, run Restore Database after the deploy',
  markdown: 'contains a Markdown code fence. To create the tables with it, remove the lines that start with ```',
  otherDialect:
    'has SQL that PostgreSQL lacks, such as USE, AUTO_INCREMENT, DATETIME or backticks. To create the tables with it, rewrite those parts for PostgreSQL',
};

/**
 * A folder of migrations is listed as a whole, so that a deploy also finds its next file. `skip` has the files that don't run.
 * A first file without a number is also named, so that no later one runs before it.
 */
function listSql({ sql: texts, watched }: Candidate, known: readonly SqlFile[]) {
  const files = [...new Set(texts.map(({ file }) => file))];
  const [first = ''] = files;
  const unrun = [...watched.keys()].filter((file) => !files.includes(file));
  const sql = new Set([
    ...(numberedFolderOf({ name: first }) === undefined ? [first] : []),
    ...files.map((file) => migrationFolderOf(file) ?? file),
    ...unrun.flatMap((file) => migrationFolderOf(file) ?? []),
  ]);
  const below = (folder: string) =>
    withTablesFirst(known.filter(({ name, isDownward }) => name.startsWith(folder) && !isDownward));
  const all = [
    ...new Set([...sql].flatMap((entry) => (entry.endsWith('/') ? below(entry).map(({ name }) => name) : entry))),
  ];
  const hasSameOrder = all.filter((file) => files.includes(file)).join() === files.join();
  const skip = hasSameOrder ? all.filter((file) => !files.includes(file)) : unrun;
  return { sql: hasSameOrder ? [...sql] : files, skip: skip.length === 0 ? undefined : skip };
}

/** Undefined: none of them runs. */
function chooseCandidate(sheet: Sheet, likely: readonly Candidate[]): Candidate | undefined {
  const [only, ...others] = likely;
  if (only === undefined) return undefined;
  if (others.length === 0)
    return mayRun(sheet, 'tables', { name: nameOf(only), when: 'to create the tables', caveat: only.caveat })
      ? only
      : undefined;
  const answer = sheet.ask('tables', {
    title: 'What creates the tables? Choose the one that is up to date',
    answers: [
      ...likely.map((each) => {
        const caveat = describeCaveat(each.caveat);
        const check = caveat === undefined ? '' : `. Check it first, because ${caveat}`;
        return { label: each.source, detail: `Runs ${nameOf(each)}, only while the database is empty${check}` };
      }),
      { label: 'None of These', detail: 'The database stays empty' },
    ],
    warning: `The database stays empty, because each of these may create its tables: ${joinNames(likely.map(({ source }) => source))}. Run the right one with Open psql or Run Command in App.`,
  });
  return answer === undefined ? undefined : likely[answer];
}

/** Of those that don't run, the first becomes a comment, and the others are named. */
function writeInit({ sheet }: App, candidates: Candidates, { sql }: TableFiles): void {
  const found = [...new Set([...candidates.likely, ...candidates.all])].slice(0, MAX_NAMED);
  for (const each of found) if (!fitsInRequest(each)) leaveOutLarge(sheet, each.source);
  for (const { source } of found.filter(isOutside))
    sheet.warn(
      source,
      `${source} is not applied, because ${APP_FILE} names only files in its own folder. If it creates the tables, deploy the root of the workspace instead.`,
    );
  const all = found.filter((each) => fitsInRequest(each) && !isOutside(each));
  const likely = all.filter((each) => candidates.likely.includes(each));
  const chosen = chooseCandidate(sheet, likely);
  const first = chosen ?? all[0];
  if (first === undefined) return;
  const { source, script, files, caveat } = first;
  const listed = script === undefined ? listSql(first, sql) : undefined;
  const init = listed ?? { command: script?.command };
  const why = describeCaveat(caveat) ?? 'other files may create the tables too';
  if (first === chosen) sheet.write({ init }, script === undefined ? '' : because(source));
  else if (listed && likely.includes(first) && caveat?.kind !== 'isIgnored' && files.some(isMigration)) {
    // The folder stays listed, so that a deploy still finds the next migration.
    const skip = [...new Set([...first.sql.map(({ file }) => file), ...(listed.skip ?? [])])];
    sheet.write({ init: { sql: listed.sql } });
    sheet.write(
      { init: { skip } },
      `These files are never run, because ${why}. To create the tables with them, remove them from this list`,
    );
  } else sheet.offer({ init }, `This is off, because ${why}`);

  for (const other of all.filter((each) => each !== first))
    sheet.leaveOut(other.source, `${nameOf(other)}, which may create the tables too. To use it, put it into "init"`);
  for (const sample of chosen === undefined ? [] : candidates.samples.slice(0, MAX_NAMED))
    sheet.leaveOut(sample.source, `The sample data of ${nameOf(sample)}. To insert it, add it to "init"`);
}

/** Why the project's SQL creates no tables. `isAll`: nothing else does either. */
function explainUnusedSql({ sheet }: App, { sql }: TableFiles, isAll: boolean): void {
  const archives = sql.filter(({ flaw }) => flaw === 'archive');
  const unread = sql.find(({ kind }) => kind === 'unread');
  const unfit = sql.filter(({ flaw, tables }) => flaw !== undefined && tables.length > 0).slice(0, 1);
  const isUnexplained = isAll && archives.length === 0;
  if (isUnexplained && unread !== undefined) leaveOutLarge(sheet, unread.name);
  else if (isUnexplained && unfit.length === 0)
    sheet.leaveOut(
      '',
      'Migrations, because none were found. Unless the app creates its tables itself, define the tables in a SQL file, or add a release command that keeps existing data',
    );
  else
    for (const { name, flaw } of isUnexplained ? unfit : archives)
      if (flaw !== undefined) sheet.leaveOut(name, `${name}, which ${FLAWS[flaw]}`, { isForApiCallers: true });
}

/** SQL that creates tables, and that no script of the project reads. */
function leaveOutBesideRelease({ sheet }: App, { all }: Candidates): void {
  const isRead = (name: string): boolean => all.some(({ script, watched }) => script && watched.has(name));
  for (const { source, script, files } of all.slice(0, MAX_NAMED))
    if (script === undefined && !files.some((file) => isMigration(file) || isRead(file.name)))
      sheet.leaveOut(
        source,
        `${source}, because the release command is expected to create the tables. If it does not, put that file into "init"`,
      );
}

/** The names of the variables that are known to lead to the app's database. */
function listDatabaseVariables({ sheet }: App): Set<string> {
  const names = Object.entries(sheet.set.env ?? {}).flatMap(([name, value]) =>
    typeof value === 'string' && /\{\{database\.(?:url|host)/.test(value) ? name : [],
  );
  return new Set([DATABASE_VARIABLE, ...names]);
}

/** For an app whose framework has no migrations. `release` writes the release command, of which the project's tool is the first choice. */
function writeOwnTables(
  app: App,
  files: TableFiles,
  candidates: Candidates,
  release: (tool: Offer | undefined) => Offer | undefined,
): void {
  const tool = findTool(app, candidates);
  const written = release(tool);
  const isOnlyWay = tool === undefined ? isAsked(written?.caveat) : written?.command === tool.command;
  if (isOnlyWay || (written !== undefined && written.caveat === undefined)) {
    leaveOutBesideRelease(app, candidates);
    return;
  }
  if (files.unsearched !== undefined)
    app.sheet.leaveOut(
      files.unsearched,
      'The remaining SQL files and scripts, because the project has too many for the plan to check whether they create the tables',
    );
  writeInit(app, candidates, files);
  const hasNone = candidates.all.length === 0 && written === undefined && files.unsearched === undefined;
  explainUnusedSql(app, files, hasNone && app.build !== undefined);
}

/** What PostgreSQL runs under Compose, but the deploy does not. */
function leaveOutInitScripts({ sheet }: App, { service, sql, hasOthers }: InitScripts): void {
  const entries = [sheet.set, sheet.offered].flatMap(({ init }) => init?.sql ?? []);
  const isListed = sql.some(({ name }) => entries.some((entry) => name.startsWith(entry)));
  const atStart = `that the service ${service.name} runs at its first start`;
  if (!isListed)
    sheet.leaveOut(service.source, `The scripts ${atStart}. If they create tables, run them with Open psql`);
  else if (hasOthers)
    sheet.leaveOut(service.source, `The shell scripts and compressed files ${atStart}. Only its SQL files are applied`);
}

export function writeTables(app: App, apps: readonly App[], layout: LayoutWithTables): void {
  const isFirst = app === apps.find((each) => has(each, 'database'));
  const own = filesOf(app, isFirst, layout);
  const ofCluster = has(app, 'database') ? listDatabaseVariables(app) : undefined;
  const release = (migration?: Offer) =>
    writeRelease(app, migration, (offer) => caveatOfRelease(app, offer, own, ofCluster));
  if (ofCluster === undefined) {
    release();
    return;
  }
  const init = isFirst ? findInitScripts(layout.others, layout.tableFiles) : undefined;
  const mounted = init?.sql ?? [];
  const files = { ...own, sql: [...new Set([...mounted, ...own.sql])] };
  refuseUnfitMigrations(app);
  const migration = offerOfMigration(app, layout.tableFiles);
  if (app.needs.ask('migration').length > 0) release(migration);
  else writeOwnTables(app, files, findCandidates(app, files, mounted, ofCluster), (tool) => release(tool ?? migration));
  judgeRowSecurity(app, files);
  if (init !== undefined) leaveOutInitScripts(app, init);
}
