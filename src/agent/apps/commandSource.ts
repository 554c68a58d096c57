/** Tells the user whose release command has failed, and where it is written. */
import { splitCommand } from '../../core/model/appSettings';
import { settingsOf, type AppRecord, type Build, type ReleaseData } from '../cluster/records';
import { AgentError } from '../errors';
import { fallBackTo } from '../system/unexpected';
import { readPlannedApp } from './keptPlans';
import { APP_FILE, fieldId } from '../../core/model/appFile';

const IN_SETTINGS = 'under "Commands" in App Settings';

/** Undefined if the settings have another command, which the Procfile's may have replaced. */
async function describeSource(
  app: AppRecord,
  { releaseCommand: command = '', record }: Partial<Build>,
): Promise<string | undefined> {
  const stored = new Map(settingsOf(app).commands.map(splitCommand)).get('release');
  if (stored === undefined) return 'That command is the release line of the Procfile.';
  if (stored !== command) return undefined;
  if (record?.fields[fieldId('command', 'release')] === command) return `That command is "release" in ${APP_FILE}.`;
  const planned = (await readPlannedApp(app.name).catch(fallBackTo(undefined)))?.release;
  return planned?.command === command && !planned.isDeclared
    ? `The command "${command}" was a guess of the plan. If it is wrong, correct it ${IN_SETTINGS}.`
    : `That command is ${IN_SETTINGS}.`;
}

/** For a deploy. The release of another change may be older than the settings. */
export async function withCommandSource(error: unknown, app: AppRecord, { build }: ReleaseData): Promise<unknown> {
  if (!(error instanceof AgentError) || error.code !== 'releaseCommandFailed') return error;
  const source = await describeSource(app, build ?? {});
  return source === undefined ? error : error.withMessage(`${error.message} ${source}`);
}
