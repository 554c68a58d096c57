/** Finds the running app that a folder is the source of, if that folder was deployed as a part of the one above it. */
import path from 'node:path';
import { contains, type ReleasedCommit } from '../../model/deploys/commit';
import { plannedApp, type KeptPlan } from '../../model/deploys/keptPlan';
import type { DeployTools } from '../../ports/programs';
import { folderAbove, hasFolder } from './origin';

export interface RunningApp {
  readonly app: string;
  readonly plan?: KeptPlan | undefined;
  readonly commit?: ReleasedCommit | undefined;
}

export interface AppOfFolder {
  readonly app: string;
  /** False: another project may just have folders of the same names. */
  readonly isSure: boolean;
}

/** The folder above, if it has the folders of all apps of the plan, and `folder` in the place of this one. */
async function findTop({ folders }: DeployTools, folder: string, { app, plan }: RunningApp) {
  const { place = '' } = plannedApp(plan, app)?.build ?? {};
  const top = folderAbove(folder, place);
  if (plan === undefined || top === undefined) return undefined;
  for (const { build } of Object.values(plan.apps))
    if (build !== undefined && !(await hasFolder(folders, top, build.place))) return undefined;
  return top;
}

async function hasCommit({ folders, git }: DeployTools, folder: string, { commit }: RunningApp, signal: AbortSignal) {
  // A Mac without git offers to install it whenever it is called.
  if (commit === undefined || (await folders.placeInRepository(folder)) === undefined) return false;
  const history = await git.readHistory(folder, commit.id, signal).catch(() => undefined);
  return history !== undefined && contains(history, commit) === 'yes';
}

/** `usualAppOf` gives the app as which this window deploys a folder. That one comes before a copy of the site, such as one for staging. */
export async function findAppOfFolder(
  tools: DeployTools,
  folder: string,
  running: readonly RunningApp[],
  usualAppOf: (folder: string) => string | undefined,
  signal: AbortSignal,
): Promise<AppOfFolder | undefined> {
  const found: AppOfFolder[] = [];
  for (const each of running) {
    const top = await findTop(tools, folder, each);
    if (top === undefined) continue;
    if (each.plan?.app === (usualAppOf(top) ?? path.basename(top))) return { app: each.app, isSure: true };
    found.push({ app: each.app, isSure: await hasCommit(tools, folder, each, signal) });
  }
  return found.find(({ isSure }) => isSure) ?? found[0];
}
