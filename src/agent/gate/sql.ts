/** New code must not go live without the tables that it needs. Only a deploy is judged, because no other change brings SQL. */
import { listEffects } from '../../core/deploy/sql/statements';
import { APP_FILE } from '../../core/model/apps/appFile';
import { describeEntries, SQL_CAVEATS } from '../../core/model/deploys/sqlNotes';
import { listSqlFiles, textsOf, type SqlFileHash, type Tables } from '../../core/model/deploys/tables';
import { joinNames } from '../../core/model/format';
import type { Agent, Rule } from '../apps/agent';
import { hasOnlyEmptyDatabases } from '../apps/sql/emptyDatabase';
import { findGaps, findGapsSinceRelease, withDismissed, type Gaps, type Judged } from '../apps/sql/gaps';
import { connectToOwn, dismissSqlFiles } from '../apps/sql/laterSql';
import { readSqlRecord } from '../apps/sql/sqlRecord';
import { updateApp } from '../cluster/appRecord';
import { fallBackTo } from '../system/unexpected';
import type { Finding, Proposal } from '../apps/proposal';

const MAX_NAMED = 20;

const namesOf = (files: readonly SqlFileHash[]): string[] => files.map(({ file }) => file);
const listOf = (files: readonly SqlFileHash[]): string => joinNames(namesOf(files), MAX_NAMED);
const itOf = (files: readonly SqlFileHash[]): string => (files.length === 1 ? 'it' : 'them');
const allOf = ({ steps, others, changed }: Gaps): SqlFileHash[] => [...steps, ...others, ...changed];

/** Without files there is nothing to find. */
const findingOf = (files: readonly SqlFileHash[], text: string, dismiss?: (files: string[]) => Promise<unknown>) =>
  files.length === 0
    ? []
    : [
        {
          text,
          facts: files.map(({ file, hash, codeHash = hash }) => ({ name: file, detail: codeHash })),
          ...(dismiss && { dismiss: () => dismiss(namesOf(files)) }),
        } satisfies Finding,
      ];

const describeLacking = (app: string, files: readonly SqlFileHash[]): string =>
  `The database of ${app} has not got ${listOf(files)}, and the new code may need ${itOf(files)}.`;

function describeSteps(app: string, tables: Tables, steps: readonly SqlFileHash[]): string {
  const risks = [...new Set(listEffects(textsOf(tables, namesOf(steps))).risky.map(({ file }) => file))];
  const { held } = tables.answer ?? {};
  return [
    describeLacking(app, steps),
    ...(risks.length > 0 ? [`Statements in ${joinNames(risks, MAX_NAMED)} drop, rename or overwrite something.`] : []),
    ...(held === undefined ? [] : [`${held.file} runs only if you pick it in Deploy App, because ${held.reason}.`]),
  ].join(' ');
}

function describeOthers(app: string, { notes = [] }: Tables, others: readonly SqlFileHash[]): string {
  const own = notes.filter(({ file }) => namesOf(others).includes(file));
  const reasons = own.flatMap(({ file, doubt, entry }) =>
    doubt === undefined || entry !== undefined
      ? []
      : `${file} runs only if you pick it in Deploy App, because ${SQL_CAVEATS[doubt]}.`,
  );
  return [describeLacking(app, others), describeEntries(own) ?? [], reasons.slice(0, MAX_NAMED)].flat().join(' ');
}

const describeChanged = (app: string, changed: readonly SqlFileHash[]): string =>
  `The statements in ${listOf(changed)} have changed, but no file runs twice, so the database of ${app} lacks that change. Put it into a new numbered file that "init" in ${APP_FILE} covers, such as migrations/002_change.sql.`;

/** With `canApply`, the sender's order would run the files. */
type SqlFinding = Finding & { readonly canApply?: boolean };

async function findLacking(agent: Agent, { old, data, deploy }: Proposal, signal: AbortSignal): Promise<SqlFinding[]> {
  const tables = deploy?.tables;
  if (tables === undefined || data === undefined) return [];
  const { name } = old;
  if ((tables.unwatched ?? listSqlFiles(tables)).length === 0) return [];
  const connection = await connectToOwn(old, data.after);
  // The release names the files that a database outside the cluster does not get.
  if (connection === undefined) return [];
  const { releaseCommand } = deploy?.build ?? data.before.build ?? {};
  const isExpected = deploy?.build === undefined && tables.hasReleaseCommand === true;
  const judged: Judged = { app: old, tables, hasReleaseCommand: releaseCommand !== undefined || isExpected };

  if (tables.unwatched !== undefined) {
    const files = allOf(findGapsSinceRelease(judged));
    const text = `The SQL of ${name} has changed in ${listOf(files)} since its tables were created, and it has no ${APP_FILE} that says which files to run. To apply new files, run Write ${APP_FILE}.`;
    return findingOf(files, text, (names) => updateApp(name, (app) => withDismissed(app, tables, names)));
  }
  const read = async () => ((await hasOnlyEmptyDatabases(old, data.after)) ? 'empty' : await readSqlRecord(connection));
  const record = await read().catch(fallBackTo(undefined));
  if (record === 'empty') return [];
  if (record === undefined) {
    const files = allOf(findGapsSinceRelease(judged));
    const text = `The SQL of ${name} has changed in ${listOf(files)}, and its database could not be asked whether it has got that. Check the nodes, then try again.`;
    return findingOf(files, text);
  }
  const { steps, others, changed } = findGaps(judged, record.lines);
  const canApply = tables.answer?.held === undefined;
  const dismiss = (names: string[]) => dismissSqlFiles(agent, signal, connection, judged, names);
  return [
    ...findingOf(steps, describeSteps(name, tables, steps), dismiss).map((each) => ({ ...each, canApply })),
    ...findingOf(others, describeOthers(name, tables, others), dismiss),
    ...findingOf(changed, describeChanged(name, changed), dismiss),
  ];
}

/** Two rules share one search of the database. */
const searches = new WeakMap<Proposal, Promise<SqlFinding[]>>();

const ruleFor =
  (isApplicable: boolean): Rule =>
  async (agent, proposal, signal) => {
    const search = searches.get(proposal) ?? findLacking(agent, proposal, signal);
    searches.set(proposal, search);
    return (await search).filter(({ canApply = false }) => canApply === isApplicable);
  };

export const newSteps = ruleFor(true);
export const openSql = ruleFor(false);

/** A script has no transaction, so a failed one leaves some of its tables. `init` would then never run again. */
export const unfinishedInit: Rule = async (_, { old, data, deploy }) => {
  const { name, unfinishedInit: script } = old;
  if (script === undefined || deploy === undefined || data === undefined) return [];
  if ((await connectToOwn(old, data.after)) === undefined) return [];
  if (await hasOnlyEmptyDatabases(old, data.after).catch(fallBackTo(false))) return [];
  return [
    {
      text: `The script "${script}" of "init" has not finished, so the database of ${name} may have only some of its tables.`,
      facts: [{ name: script }],
      dismiss: () => updateApp(name, (app) => ({ ...app, unfinishedInit: undefined })),
    },
  ];
};
