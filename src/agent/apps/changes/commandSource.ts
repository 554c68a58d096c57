/** Tells the user where a command is written, if it has failed or takes the place of the image's. */
import { splitCommand } from '../../../core/model/apps/appSettings';
import { settingsOf, type AppRecord } from '../../cluster/appRecord';
import type { Build, ReleaseData } from '../../cluster/releaseRecord';
import type { Image } from '../../docker/images';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import { fallBackTo } from '../../system/unexpected';
import { readPlannedApp } from '../releases/keptPlans';
import { APP_FILE, fieldId, ifSaved } from '../../../core/model/apps/appFile';

const IN_SETTINGS = 'under "Commands" in App Settings';

/** Undefined if the settings have another command, which the Procfile's may have replaced. */
async function describeSource(
  app: AppRecord,
  { releaseCommand: command = '', record }: Partial<Build>,
): Promise<string | undefined> {
  const stored = new Map(settingsOf(app).commands.map(splitCommand)).get('release');
  if (stored === undefined) return 'That command is the release line of the Procfile.';
  if (stored !== command) return undefined;
  if (ifSaved(record)?.fields[fieldId('command', 'release')] === command)
    return `That command is "release" in ${APP_FILE}.`;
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

const PROCFILE_WINS = "The web processes run the web line of the Procfile, and not the image's ENTRYPOINT or CMD.";
const COMMAND_OF_BASE = /^(?:node|python3?|irb|jshell|php -a|(?:\/bin\/)?(?:ba)?sh)$/;

/** `web` is the Procfile's line. It is worth a warning only once, and not if the image has only its base's command. */
export function sayIfReplaced(
  stream: Stream,
  web: string | undefined,
  { Config }: Image,
  before: Build | undefined,
): void {
  const { Cmd, Entrypoint } = Config;
  const forms = [Cmd, [...Entrypoint, ...Cmd], Cmd.slice(-1)].map((words) => words.join(' '));
  if (web === undefined || Cmd.length + Entrypoint.length === 0 || forms.includes(web)) return;
  const isNews = before?.commands['web'] !== web && !COMMAND_OF_BASE.test(Cmd.join(' '));
  stream.send({ event: isNews ? 'warning' : 'output', text: PROCFILE_WINS });
}
