/** Decides whether a release runs its release command. A command that a plan has chosen must never change existing data unasked. */
import { splitCommand } from '../../../core/model/apps/appSettings';
import { plannedApp, type PlannedApp } from '../../../core/model/deploys/keptPlan';
import {
  DRIZZLE_PUSH,
  interactivePushOf,
  isKnownMigration,
  isPlannedPush,
} from '../../../core/model/deploys/releaseCommands';
import { urlsOf } from '../../cluster/databaseLinks';
import { type AppRecord, settingsOf } from '../../cluster/appRecord';
import type { Build, ReleaseData } from '../../cluster/releaseRecord';
import type { Stream } from '../../stream';
import type { ChangeKind } from '../releases/changeKind';
import { hasOnlyEmptyDatabases } from '../sql/emptyDatabase';
import { fieldId } from '../../../core/model/apps/appFile';

/** For a command that is in the app's settings, and not in its Procfile. */
export function isChosenCommand(command: string, planned: PlannedApp | undefined): boolean {
  if (planned?.release?.command === command) return !planned.release.isDeclared;
  return interactivePushOf(command) !== undefined || isKnownMigration(command);
}

/** For a release of version 4, a `push` counts as chosen even if the settings have lost it since. Version 5 took an edited one for declared. */
function isChosen(app: AppRecord, { releaseCommand = '', isReleaseChosen }: Build): boolean {
  const isInSettings = settingsOf(app).commands.some((line) => splitCommand(line)[1] === releaseCommand);
  const isEditedPush =
    (isInSettings || releaseCommand.includes(DRIZZLE_PUSH)) &&
    interactivePushOf(releaseCommand) !== undefined &&
    isChosenCommand(releaseCommand, plannedApp(app.plan, app.name));
  const isOfVersion4 = isPlannedPush(releaseCommand) || (isInSettings && isKnownMigration(releaseCommand));
  return isEditedPush || (isReleaseChosen ?? isOfVersion4);
}

/** The command for a terminal, if the release leaves out a `push` because the app may have data. `before` is the build that runs. */
export function findPush(
  { releaseCommand = '', isReleaseChosen, schemaHash, record }: Build,
  before: Build | undefined,
) {
  const commands = [
    isReleaseChosen === true ? releaseCommand : '',
    ...(record?.fields[fieldId('init', 'command')]?.split('\n') ?? []),
  ];
  const command = before && commands.map(interactivePushOf).find((push) => push !== undefined);
  return command === undefined ? undefined : { command, hasChanged: schemaHash !== before?.schemaHash };
}

export const runsInRollBack = (app: AppRecord, build: Build): boolean => !isChosen(app, build);

/** For a release command with a `push` that is left out, or that the user has run alone in a terminal. */
export function warnOfOtherSteps(stream: Stream, { releaseCommand = '' }: Build): void {
  if (
    interactivePushOf(releaseCommand) !== undefined &&
    !isPlannedPush(releaseCommand) &&
    /&&|[;\n]/.test(releaseCommand)
  )
    stream.send({
      event: 'warning',
      text: 'The release command has a push of the schema, so its other steps have not run. Run them with Run Command in App, or put them into the Procfile.',
    });
}

type Schema = Pick<Build, 'schemaHash'>;

/** A hash can miss a file that the schema imports, so the advice is printed at every deploy. */
function adviseOnSchema(stream: Stream, command: string, build: Build, before: Schema | undefined): void {
  const how = `use Run Command in App with "${command}", and read what it asks`;
  warnOfOtherSteps(stream, build);
  if (build.schemaHash !== undefined && build.schemaHash === before?.schemaHash) {
    stream.send({ event: 'output', text: `The tables stay as they are. To make them follow the schema, ${how}.` });
    return;
  }
  const cause = before?.schemaHash === undefined ? 'may have changed' : 'has changed';
  const text = `The schema ${cause}, but the tables were left alone, because a push can change or drop data. To apply it, ${how}.`;
  stream.send({ event: 'warning', text });
}

/** For a deploy whose `init` has not run, because the database has tables. `before` has the schema that was last released or pushed. */
export function adviseOnInit(stream: Stream, scripts: readonly string[], { build }: ReleaseData, before: Schema): void {
  const push = scripts.map(interactivePushOf).find((command) => command !== undefined);
  if (push !== undefined && build !== undefined) adviseOnSchema(stream, push, build, before);
}

/** Other changes leave nothing to migrate, and after a rollback the old tool would fail at a migration that it does not know. */
const BRING_CODE_OR_DATA: readonly ChangeKind[] = ['deploy', 'restore', 'database'];

/** `before` is the build that runs now. */
export async function isReleaseCommandDue(
  stream: Stream,
  what: ChangeKind,
  { app, data }: { readonly app: AppRecord; readonly data: ReleaseData },
  before: Build | undefined,
): Promise<boolean> {
  const { build } = data;
  if (build?.releaseCommand === undefined) return false;
  if (!isChosen(app, build)) return true;
  if (what === 'rollback') return false;

  const bringsCodeOrData = BRING_CODE_OR_DATA.includes(what);
  const push = interactivePushOf(build.releaseCommand);
  // A new value may point to another database outside the cluster.
  if (push === undefined) return bringsCodeOrData || (what === 'config' && urlsOf(app).size === 0);
  if (!bringsCodeOrData) return false;
  if (await hasOnlyEmptyDatabases(app, data)) return true;
  if (what === 'deploy') adviseOnSchema(stream, push, build, before);
  return false;
}
