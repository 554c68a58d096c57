/** Which of the SQL steps that its app's database lacks a push applies. */
import { answerTo, offerSql } from '../../core/deploy/sql/offer';
import { APP_FILE } from '../../core/model/apps/appFile';
import { plannedApp, type KeptPlan } from '../../core/model/deploys/keptPlan';
import {
  listSqlFiles,
  SQL_CHOICES,
  type OpenSqlFiles,
  type SqlAnswer,
  type SqlFileHash,
  type SqlChoice,
  type Tables,
} from '../../core/model/deploys/tables';
import { AgentError } from '../errors';
import { readPushOptions } from './history';

function readSqlChoice(): SqlChoice | undefined {
  const given = new Set(readPushOptions().filter((option) => /^sql(?:=|$)/.test(option)));
  const choice = SQL_CHOICES.find((each) => given.has(`sql=${each}`));
  if (given.size === Number(choice !== undefined)) return choice;
  throw new AgentError('invalidInput', 'Nothing was deployed. Push with either -o sql=apply or -o sql=skip.');
}

/**
 * For a push without a deis.jsonc to an app without a release. Only a release records how the plan prepares the database.
 * @throws AgentError invalidInput
 */
export function refuseUnfinishedPlan(app: string, plan: KeptPlan | undefined): void {
  const planned = plannedApp(plan, app);
  const needsPlan = planned?.hasInit === true || planned?.release?.isDeclared === false;
  if (plan === undefined || !needsPlan || readSqlChoice() === 'skip') return;
  throw new AgentError(
    'invalidInput',
    `Nothing was built, because the first deploy of ${app} has ended without a release, and this commit has no ${APP_FILE} with the SQL files and commands of its plan. Repeat that deploy, or run Deploy This Folder in VS Code as ${plan.app}. To release without them, push with -o sql=skip.`,
  );
}

/** @throws AgentError invalidInput if the push has a wrong option */
export async function answerForPush(
  tables: Tables | undefined,
  askForOpen: (files: SqlFileHash[]) => Promise<OpenSqlFiles | undefined>,
): Promise<SqlAnswer | undefined> {
  const choice = readSqlChoice();
  const files = tables === undefined ? [] : listSqlFiles(tables);
  const open = files.length < 2 ? undefined : await askForOpen(files);
  if (tables === undefined || open === undefined) return undefined;
  return answerTo(offerSql(tables, open), choice);
}
