/** Deploys the apps of one folder: first all builds, and then all releases, each with its new values. */
import type { MayErase } from '../model/diskLoss';
import { guardData } from '../operations/dataGuard';
import { isCancelled } from '../model/errors';
import { joinNames } from '../model/format';
import { failedInReleaseCommand, type ReleaseOptions } from '../model/releaseCommands';
import type { OperatorParts } from '../operations/operatorParts';
import type { Built, Deploy, DeployContext, JointDeploy, Released } from '../ports/apps';
import type { PlatformRun } from '../ports/platform';
import { beginDeploy, type AppDeploy, type Deployed, type Wanted } from './appDeploy';

export interface FolderContext {
  readonly signal: AbortSignal;
  contextOf(app: string): DeployContext;
  /**
   * Called before anything is released. `built` is empty if the agents are too old to build ahead. Resolves with the apps whose release
   * command must not run. A store that it adds to a running app makes a release of its own, so it needs `mayErase`.
   */
  beforeRelease(built: readonly Built[], mayErase: MayErase): Promise<readonly string[]>;
}

/** What the error of such a deploy has in addition. */
export interface FolderFailure {
  readonly failedApp?: string;
  /** Which apps run the new code, and which the old. It is also at the end of the message. */
  readonly outcome?: string;
}

/** How far the deploy has come. */
class Progress {
  /** The app that it is working on. */
  current: AppDeploy | undefined;
  readonly released: string[] = [];
  /** The app whose values an old agent has changed ahead of its build. */
  configured: string | undefined;

  constructor(private readonly apps: readonly string[]) {}

  /** Undefined if the error says it all. */
  describe(): string | undefined {
    const { apps, released, configured } = this;
    const run = (names: readonly string[], what: string): string =>
      `${joinNames(names, Infinity)} ${names.length === 1 ? 'runs' : 'run'} ${what}`;
    const others = apps.filter((app) => !released.includes(app));
    const sentences = [
      released.length > 0 && `${run(released, 'the new code')}, and ${run(others, 'what ran before')}.`,
      released.length === 0 && apps.length > 1 && 'No app of the folder runs the new code.',
      configured !== undefined &&
        `The cluster's agents are old, so ${configured} has its new values already. After Update Nodes, values wait for their image.`,
    ];
    return sentences.filter(Boolean).join(' ') || undefined;
  }
}

const mayEraseOf =
  (deploys: readonly AppDeploy[]): MayErase =>
  async (loss) =>
    (await deploys.find(({ deploy }) => deploy.app === loss.app)?.mayErase(loss)) === true;

async function deployJointly(
  run: PlatformRun,
  joint: JointDeploy,
  deploys: readonly AppDeploy[],
  context: FolderContext,
  progress: Progress,
) {
  const built: Built[] = [];
  for (const each of deploys) {
    progress.current = each;
    built.push(await joint.build(each.deploy));
  }
  progress.current = undefined;
  const skipped = await context.beforeRelease(built, mayEraseOf(deploys));
  for (const each of deploys) await guardData(run, each.deploy.app, each, { kind: 'deploy' });
  context.signal.throwIfAborted();
  return await joint.release((app) => {
    const index = built.findIndex((each) => each.app === app);
    progress.current = deploys[index];
    progress.released.splice(0, Infinity, ...built.slice(0, index).map((each) => each.app));
  }, skipped);
}

/** Resolves with whether the app has got new values. */
async function applyChanges(run: PlatformRun, { app, changes }: Deploy): Promise<boolean> {
  if (changes === undefined) return false;
  const { values, settings } = changes;
  const request = { title: `Configure ${app}`, signal: run.signal };
  if (Object.keys(settings).length > 0) await run.platform.appSettings?.set(app, settings)(run, request);
  const config = await run.platform.apps.readConfig(run, app);
  if (Object.entries(values).every(([name, value]) => config[name] === value)) return false;
  const set = (options?: ReleaseOptions) => run.platform.apps.setConfig(app, values, options)(run, request);
  // The old code's release command must not block the deploy that follows, which runs its own.
  await set().catch(async (error: unknown) => {
    if (!failedInReleaseCommand(error)) throw error;
    await set({ skipReleaseCommand: true });
  });
  return true;
}

/** Old agents can only build and release in one step, and a build may need the new values. */
async function deployInTurn(
  run: PlatformRun,
  deploys: readonly AppDeploy[],
  context: FolderContext,
  progress: Progress,
) {
  await context.beforeRelease([], mayEraseOf(deploys));
  for (const each of deploys) await guardData(run, each.deploy.app, each, { kind: 'deploy' });
  const released: Released[] = [];
  for (const each of deploys) {
    const { app } = each.deploy;
    progress.current = each;
    progress.configured = (await applyChanges(run, each.deploy)) ? app : undefined;
    released.push(await run.platform.deployer.deploy(run, each.deploy));
    progress.released.push(app);
    progress.configured = undefined;
  }
  return released;
}

function withOutcome(error: unknown, progress: Progress): unknown {
  if (!(error instanceof Error)) return error;
  const outcome = progress.describe();
  // The message of a cancel is read-only, and is not shown.
  if (outcome !== undefined) Reflect.set(error, 'message', `${error.message} ${outcome}`);
  const isNews = progress.released.length > 0 || progress.configured !== undefined || !isCancelled(error);
  return Object.assign(error, { failedApp: progress.current?.deploy.app }, isNews && { outcome });
}

export async function deployFolder(
  parts: OperatorParts,
  run: PlatformRun,
  planned: readonly Wanted[],
  context: FolderContext,
  onReleased: () => void,
): Promise<Deployed[]> {
  const apps = planned.map(({ app }) => app);
  const joint = await run.platform.deployer.beginJointly?.(run, apps);
  const deploys: AppDeploy[] = [];
  for (const each of planned) deploys.push(await beginDeploy(parts, run, each, context.contextOf(each.app)));
  const progress = new Progress(apps);
  const deploying = joint
    ? deployJointly(run, joint, deploys, context, progress)
    : deployInTurn(run, deploys, context, progress);
  const released = await deploying
    .catch((error: unknown) => progress.current?.explain(error) ?? Promise.reject(error as Error))
    .catch((error: unknown) => {
      throw withOutcome(error, progress);
    });
  onReleased();
  const deployed: Deployed[] = [];
  for (const [index, { finish }] of deploys.entries()) deployed.push(await finish(released[index] ?? {}));
  return deployed;
}
