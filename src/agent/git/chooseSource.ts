/** A push follows the deis.jsonc of its commit. Without one, it follows what the running release has recorded. */
import { folderReader } from '../../adapters/folder/folderReader';
import { hadFile, readWithoutFile } from '../../core/deploy/file/withoutFile';
import { APP_FILE } from '../../core/model/apps/appFile';
import { currentBuild, plannedApp } from '../../core/model/deploys/keptPlan';
import { fromStoredPlan } from '../../core/model/deploys/storedPlan';
import { AgentError } from '../errors';
import { refuseUnfinishedPlan } from './pushedSql';
import { readPushedFile } from './readPushedFile';
import type { PushedApp } from './requests';

const RUNS_IMAGE = `The app runs an image, so a push has nothing to build. To build it from the repository, run Write ${APP_FILE} in VS Code, replace its "image" with the "folder" to build, and commit that file.`;

export type Source = Awaited<ReturnType<typeof chooseSource>>;

/** The commits that pushes have released, without those that the editor has deployed. */
export const pushesOf = ({ expected }: PushedApp) => expected.filter(({ clone }) => clone === undefined);

/** `files` is where the commit is checked out. @throws AgentError invalidInput */
export async function chooseSource(name: string, app: PushedApp, files: string, warn: (text: string) => void) {
  const { running } = app;
  const plan = app.plan && fromStoredPlan(app.plan);
  const planned = plannedApp(plan, name);
  const build = currentBuild(planned, running.origin);
  const recorded = { app: name, kept: plan, record: running.record, hasSqlFiles: running.hasSqlFiles === true };

  const file = await readPushedFile(files, name, { site: plan?.app, hadFile: hadFile(recorded) }, build, warn);
  if (file !== undefined) return { file, build: file.origin, ports: { named: file.port }, recorded };

  // Version 0.5.0 pushed to the app of an image without recording an origin.
  const isImage = planned !== undefined && build === undefined && pushesOf(app).length === 0;
  if (isImage) throw new AgentError('invalidInput', RUNS_IMAGE);
  if (!app.isReleased) refuseUnfinishedPlan(name, plan);
  return { file, build, ports: { kept: build?.port && (running.port ?? build.port) }, recorded };
}

/** The app's SQL steps, and a warning for each thing that a push without the file does not apply. `top` is the site's folder. */
export const readSteps = async ({ file, recorded }: Source, top: string | undefined) =>
  file === undefined ? await readWithoutFile(folderReader, top, recorded) : { tables: file.tables, unapplied: [] };
