import type { AppRules } from '../model/appRules';
import { ClusterError } from '../model/errors';
import type { OperatorParts } from '../operations/operatorParts';
import type { DeployContext, DeploySource, PlannedDeploy } from '../ports/apps';
import type { PlatformRun } from '../ports/platform';
import { findBuild, type Deployed } from './appDeploy';
import { findContext } from './source/buildContext';
import { readPorts, type ExposedPorts } from './dockerfile/exposedPorts';
import { readFolder, readSubfolders } from './facts/folder';
import { deployFolder, type FolderContext } from './folderDeploy';
import { draftsOf, explainNoDraft } from './templates/drafts';
import type { WindowsScripts } from './diagnosis/windowsScripts';

export type { Deployed };

/** Deploys a folder or an image as an app. */
export type DeployOperations = ReturnType<typeof createDeployOperations>;

export function createDeployOperations(parts: OperatorParts) {
  const { deps, runner, operations } = parts;
  const tools = deps.deployTools;
  const running = new Set<{ readonly clusterId: string; readonly apps: readonly string[]; isReleased: boolean }>();

  async function deploying<T>(
    clusterId: string,
    apps: readonly string[],
    cancel: AbortSignal,
    work: (run: PlatformRun, onReleased: () => void) => Promise<T>,
  ): Promise<T> {
    const busy = apps.find((app) =>
      [...running].some((each) => each.clusterId === clusterId && each.apps.includes(app)),
    );
    if (busy !== undefined) {
      throw new ClusterError(`${busy} is already being deployed. Wait until that deploy has ended, or cancel it.`, {
        code: 'locked',
      });
    }
    const state = { clusterId, apps, isReleased: false };
    running.add(state);
    try {
      parts.changed();
      return await operations.beside(clusterId, cancel, async (signal) =>
        work(await runner.open(clusterId, signal), () => (state.isReleased = true)),
      );
    } finally {
      running.delete(state);
      parts.changed();
    }
  }

  return {
    /** The apps that this window is deploying and has not released yet. A new app may not exist in the cluster yet. */
    building: (id: string) =>
      [...running].filter(({ clusterId, isReleased }) => clusterId === id && !isReleased).flatMap(({ apps }) => apps),
    /** Whether the platform accepts git push now. Undefined: it never does. */
    async canPush(clusterId: string, signal: AbortSignal): Promise<boolean | undefined> {
      const run = await runner.open(clusterId, signal);
      return await run.platform.deployer.canPush?.(run);
    },
    // An unreadable Dockerfile counts as present. The error is reported when the user chooses its folder.
    hasDockerfile: async (folder: string) =>
      (await tools.folders.readText(folder, 'Dockerfile').catch(() => '')) !== undefined,
    /** The file that is built, which may be named `dockerfile` or be the target of a link. `name`: see `DeploySource`. */
    locateDockerfile: (folder: string, name?: string) =>
      tools.folders.withDockerfile(name).locate(folder, 'Dockerfile'),
    /** Why there is no draft. Undefined: nothing in the folder was recognized. */
    async explainNoDraft(folder: string) {
      const facts = await readFolder(tools.folders, folder);
      return explainNoDraft(facts, await readSubfolders(tools.folders, folder, facts));
    },
    /** For a folder without a Dockerfile. Writes nothing. */
    draftDockerfiles: async (folder: string) => draftsOf(await readFolder(tools.folders, folder)),
    /** Undefined if the folder has no Dockerfile. */
    async readPorts(folder: string, rules: AppRules, name?: string): Promise<ExposedPorts | undefined> {
      const dockerfile = await tools.folders.withDockerfile(name).readText(folder, 'Dockerfile');
      return dockerfile === undefined ? undefined : readPorts(dockerfile, rules.readsPortVariable);
    },
    /** The folder above that the Dockerfile needs. `known` is one that was chosen earlier. */
    findContext: (folder: string, name?: string, known?: string) =>
      findContext(tools.folders.withDockerfile(name), folder, known),
    async convertLineEnds({ folder, names }: WindowsScripts) {
      for (const name of names) await tools.folders.convertLineEnds(folder, name);
    },
    readGit: (folder: string, signal: AbortSignal) => tools.git.read(folder, signal),
    /** What a deploy of this folder without its plan would build. */
    findBuild: async (clusterId: string, app: string, source: DeploySource & { kind: 'docker' }, signal: AbortSignal) =>
      await findBuild(await runner.open(clusterId, signal), tools.folders, app, source),
    /**
     * Creates the app if it does not exist. Runs beside other operations on the cluster.
     * @throws ClusterError buildFailed, with the `line` of the Dockerfile if it is known
     */
    deploy: (clusterId: string, app: string, source: DeploySource, context: DeployContext): Promise<Deployed> =>
      deploying(clusterId, [app], context.signal, async (run, onReleased) => {
        const alone = { signal: context.signal, contextOf: () => context, beforeRelease: () => Promise.resolve([]) };
        const [deployed] = await deployFolder(parts, run, [{ app, source }], alone, onReleased);
        if (deployed === undefined) throw new Error(`The deploy of ${app} has no result.`);
        return deployed;
      }),
    /** The same for the apps of a plan, which must exist. None changes until all are built. @throws FolderFailure */
    deployFolder: (clusterId: string, deploys: readonly PlannedDeploy[], context: FolderContext): Promise<Deployed[]> =>
      deploying(
        clusterId,
        deploys.map(({ app }) => app),
        context.signal,
        (run, onReleased) => deployFolder(parts, run, deploys, context, onReleased),
      ),
  };
}
