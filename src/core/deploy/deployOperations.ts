import { announceLoss, checkRelease } from '../checks/aroundDeploy';
import type { AppWarning } from '../model/checks';
import { refuse, type AppRules } from '../model/appRules';
import { ClusterError } from '../model/errors';
import { internalAddress } from '../model/names';
import type { OperatorParts } from '../operations/operatorParts';
import { readDomain } from '../ssh/readDomain';
import { untilDestroyed } from '../steps/runningOperations';
import type { DeployContext, DeploySource, Released } from '../ports/apps';
import type { FolderReader } from '../ports/programs';
import { adviseOnAnswer, adviseOnError, type FailedDeploy } from './adviseDeploy';
import type { Advice } from './failureAdvice';
import { localAddressOf, publicAddressOf } from '../apps/appAddresses';
import { readFolder, readSubfolders } from './facts/folder';
import { draftsOf, explainNoDraft } from './templates/drafts';
import { findContext, fromContext } from './buildContext';
import { waitForAnswer } from './waitForAnswer';
import { isGoodAnswer } from './deployNotes';
import { readPorts, type ExposedPorts } from './exposedPorts';
import { describeWindowsScripts, findWindowsScripts, type WindowsScripts } from './windowsScripts';

/** It has `advice` if the app does not work and its output shows why. */
export interface Deployed extends Released, Partial<Advice> {
  readonly app: string;
  readonly address: string;
  /** False: the app's first page answers with 5xx, or did not answer within two minutes or until the user ended the wait. */
  readonly isAnswering: boolean;
  /** The status of that page, if it is 5xx. */
  readonly errorStatus?: number;
  /** What the checks have found in the new release so far. `warnings` has their texts too. */
  readonly findings?: readonly AppWarning[];
}

/** Deploys a folder or an image as an app. */
export type DeployOperations = ReturnType<typeof createDeployOperations>;

export function createDeployOperations(parts: OperatorParts) {
  const { deps, runner, operations } = parts;
  const tools = deps.deployTools;
  const running = new Map<string, { readonly clusterId: string; readonly app: string; isReleased: boolean }>();

  return {
    /** The apps that this window is deploying and has not released yet. A new app may not exist in the cluster yet. */
    building: (id: string) =>
      [...running.values()]
        .filter(({ clusterId, isReleased }) => clusterId === id && !isReleased)
        .map(({ app }) => app),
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
    /**
     * Creates the app if it does not exist. Runs beside other operations on the cluster.
     * @throws ClusterError buildFailed, with the `line` of the Dockerfile if it is known
     */
    async deploy(clusterId: string, app: string, given: DeploySource, context: DeployContext): Promise<Deployed> {
      const key = `${clusterId}/${app}`;
      if (running.has(key)) {
        throw new ClusterError(`${app} is already being deployed. Wait until that deploy has ended, or cancel it.`, {
          code: 'locked',
        });
      }
      const state = { clusterId, app, isReleased: false };
      running.set(key, state);
      try {
        parts.changed();
        return await operations.beside(clusterId, context.signal, async (signal) => {
          const run = await runner.open(clusterId, signal);
          const { apps, deployer } = run.platform;
          refuse(apps.rules.appNameProblem(app));
          const source = await fromContext(tools.folders, given);
          const folders = tools.folders.withDockerfile(source.kind === 'docker' ? source.dockerfile : undefined);
          const deploy = { ...tools, folders, readOpenSsh: deps.readOpenSshKey, app, source, context };
          const readCluster = () => parts.snapshotOf(clusterId);
          const facts = { run, readCluster, app, source: given, folders: tools.folders };
          const losses = await announceLoss(run, app, context);
          const released = await deployer.deploy(run, deploy).catch(async (error: unknown) => {
            if ((await adviseOnError(facts, error)) !== undefined) throw error;
            throw source.kind === 'docker' ? await withWindowsScripts(error, folders, source.folder, facts) : error;
          });
          state.isReleased = true;
          // Otherwise the tree would list the new processes as missing until its next poll.
          deps.observer.refresh(clusterId).catch(() => undefined);
          parts.changed();
          const deployed = await findAnswer(facts, released, context);
          const findings = await checkRelease(run, app, context);
          const warnings = [...losses, ...(deployed.warnings ?? []), ...findings.map(({ text }) => text)];
          return { ...deployed, ...(warnings.length > 0 && { warnings }), ...(findings.length > 0 && { findings }) };
        });
      } finally {
        running.delete(key);
        parts.changed();
      }
    },
  };
}

/** Makes a `DeployFailure` of an error of the build or the processes. The error keeps its class and its line. */
async function withWindowsScripts(
  error: unknown,
  folders: FolderReader,
  folder: string,
  { run, app }: FailedDeploy,
): Promise<unknown> {
  if (!ClusterError.is(error, 'buildFailed', 'unitFailed', 'commandFailed')) return error;
  // These have a known cause.
  if (error.remedy !== 'showLog' || 'needsDebian' in error) return error;
  const sent = (await folders.pack(folder, run.signal).catch(() => undefined))?.names ?? [];
  const details = await run.platform.apps.readDetails(run, app).catch(() => undefined);
  const names = await findWindowsScripts(folders, folder, sent, details?.settings?.commands);
  if (names.length === 0) return error;
  const cause = describeWindowsScripts(names);
  // A build may have failed before it came to the script.
  const message = error.code === 'buildFailed' ? `${error.message} ${cause}` : `${cause} ${error.message}`;
  return Object.assign(error, { message, windowsScripts: { folder, names } });
}

/** The app is released: a cancel ends only the wait for its first answer. */
async function findAnswer(facts: FailedDeploy, released: Released, context: DeployContext): Promise<Deployed> {
  const { run, app } = facts;
  const host = `${app}.${(await readDomain(untilDestroyed(run))) ?? run.journal.data.domain ?? ''}`;
  const isServed = released.isScaledToZero !== true && released.hasOnlyWorkers !== true;
  if (isServed) context.report('Waiting for the first answer', 0.9);
  const { deployer } = run.platform;
  const { status, refusal } = isServed ? await waitForAnswer(run, host, deployer.visit?.bind(deployer, run, app)) : {};
  const isAnswering = isGoodAnswer(status);
  const mayShowCause = isServed && (!isAnswering || refusal !== undefined);
  return {
    app,
    address:
      released.isPrivate === true
        ? internalAddress(app)
        : (localAddressOf(run, app) ?? (await publicAddressOf(run, app, host))),
    isAnswering,
    ...(!isAnswering && status !== undefined && { errorStatus: status }),
    ...(mayShowCause && (await adviseOnAnswer(facts, released.release, { status, refusal }))),
    ...released,
  };
}
