import { prepareDeploy } from '../../platforms/deis/apps/prepareDeploy';
import { countServing } from '../../platforms/deis/apps/serving';
import { withController } from '../../platforms/deis/apps/withController';
import { ClusterError } from '../model/errors';
import type { OperatorParts } from '../cluster/operatorParts';
import type { Run } from '../ports/step';
import { untilDestroyed } from '../plan/untilDestroyed';
import type { Disposable } from '../ports/disposable';
import { appNameProblem } from '../../platforms/deis/apps/appRules';
import { buildImage } from '../../platforms/deis/deploy/buildImage';
import { chooseBuildNode } from '../../platforms/deis/deploy/buildNode';
import { folderRecipe, hasBuildah, imageRecipe, type Recipe } from '../../platforms/deis/deploy/chooseBuilder';
import type { DeployContext } from './deployContext';
import type { DeployTools, GitState, PackedFolder } from '../ports/deployTools';
import { readPorts, type ExposedPorts } from './exposedPorts';
import { parseImageName } from './imageName';
import { NoBuildah } from '../../platforms/deis/deploy/installBuildah';
import { checkImage } from '../../platforms/deis/deploy/oldDocker';
import { hasBuilder, pushFolder } from '../../platforms/deis/deploy/pushFolder';
import { readApps } from '../../platforms/deis/deploy/readApps';
import { findRegistry } from '../../platforms/deis/deploy/registry';
import { releaseImage, type Release } from '../../platforms/deis/deploy/release';
import { releasePush } from '../../platforms/deis/deploy/releasePush';
import { waitForAnswer } from './waitForAnswer';
import { readPlatformConfig } from '../../platforms/deis/clients/storedConfig';

const UNDO_MS = 2 * 60_000;
const CREATE_MS = 60_000;

/**
 * `docker`: built on a node from its Dockerfile. `git`: pushed to deis-builder. `image`: from a registry. `port` takes the place of
 * each EXPOSE.
 */
export type DeploySource =
  | { readonly kind: 'docker'; readonly folder: string; readonly port?: number }
  | { readonly kind: 'git'; readonly folder: string; readonly withChanges: boolean }
  | { readonly kind: 'image'; readonly image: string; readonly port?: number };

export interface DeployWays {
  /** The names of the apps on the platform. */
  readonly apps: readonly string[];
  readonly hasBuilder: boolean;
}

export interface Deployed {
  readonly app: string;
  readonly address: string;
  /** Absent if the controller could not be asked afterwards. */
  readonly release?: number;
  /** False: no router got an answer from the app within two minutes, or until the user ended the wait. */
  readonly isAnswering: boolean;
  /** No process is to serve requests, so that no answer was waited for. Absent: false. */
  readonly isScaledToZero?: boolean;
}

/** Deploys a folder or an image as an app. */
export interface DeployOperations extends Disposable {
  /** What the platform offers for a deploy. @throws ClusterError loginRejected, controllerUnavailable */
  readWays(clusterId: string, signal: AbortSignal): Promise<DeployWays>;
  hasDockerfile(folder: string): Promise<boolean>;
  /** The file that is built, which may be named `dockerfile` or be the target of a link. */
  locateDockerfile(folder: string): Promise<string | undefined>;
  /** Undefined if the folder has no Dockerfile. */
  readPorts(folder: string): Promise<ExposedPorts | undefined>;
  readGit(folder: string, signal: AbortSignal): Promise<GitState>;
  /**
   * Creates the app if it does not exist. Runs beside other operations on the cluster.
   * @throws ClusterError buildFailed, with the `line` of the Dockerfile if it is known
   */
  deploy(clusterId: string, app: string, source: DeploySource, context: DeployContext): Promise<Deployed>;
  /** Polls until the returned handle is disposed. The tree calls it while it is visible. */
  watch(): Disposable;
}

export function createDeployOperations(parts: OperatorParts): DeployOperations {
  const { deps, jobs, operations } = parts;
  const running = new Set<string>();

  const tools = (): DeployTools => {
    if (deps.deployTools === undefined) throw new TypeError('This operator has no tools for a deploy.');
    return deps.deployTools;
  };

  async function deployWith(run: Run, app: string, source: DeploySource, context: DeployContext): Promise<Deployed> {
    context.report('Reading the apps', 0);
    await prepareDeploy(run, app, await readApps(run)); // Rejects without a login, before a long build.
    const release = { app, isNewApp: false };
    const create = async (): Promise<Release> => {
      // The controller may have moved during a long build.
      if ((await readApps(run)).includes(app)) return release;
      try {
        // Not cancelled: otherwise it would be unknown who has created the app.
        const signal = AbortSignal.timeout(CREATE_MS);
        await withController({ ...run, signal }, (controller) => controller.createApp(app));
        release.isNewApp = true;
      } catch (error) {
        // The answer may have been lost, or another user was faster. The app is kept then.
        if (!(await readApps(run)).includes(app)) throw error;
      }
      return release;
    };
    try {
      await releaseFrom(run, { app, source, create }, context);
    } catch (error) {
      if (release.isNewApp) await removeNewApp(run, app);
      throw error;
    }
    const deployed = await findAnswer(run, app, context);
    parts.changed();
    return deployed;
  }

  async function releaseFrom(run: Run, wanted: Wanted, context: DeployContext): Promise<void> {
    const { app, source, create } = wanted;
    const { folders, git } = tools();
    if (source.kind === 'image') {
      await releaseByName(run, wanted, source, context);
      return;
    }
    const dockerfile = await folders.readText(source.folder, 'Dockerfile');
    if (source.kind === 'git') {
      const readOpenSsh = deps.readOpenSshKey;
      // What the last commit has may be on other lines.
      const isPushed = source.withChanges || !hasChangedDockerfile(await git.read(source.folder, run.signal));
      const push = { ...source, app, dockerfile: isPushed ? dockerfile : undefined, git, readOpenSsh };
      await releasePush(run, await create(), context, (pushing, output) => pushFolder(pushing, push, output));
      return;
    }
    if (dockerfile === undefined) {
      throw new ClusterError(`${source.folder} has no Dockerfile.`, { code: 'invalidInput' });
    }
    context.report('Reading the folder', 0.05);
    const pack = (): Promise<PackedFolder> => folders.pack(source.folder, run.signal);
    await buildAndRelease(run, wanted, await folderRecipe(run, { dockerfile, port: source.port, pack }), context);
  }

  return {
    async readWays(clusterId, signal) {
      const run = await jobs.open(clusterId, signal);
      return { apps: await readApps(run), hasBuilder: await hasBuilder(run) };
    },
    hasDockerfile: async (folder) => (await tools().folders.readText(folder, 'Dockerfile')) !== undefined,
    locateDockerfile: (folder) => tools().folders.locate(folder, 'Dockerfile'),
    async readPorts(folder) {
      const dockerfile = await tools().folders.readText(folder, 'Dockerfile');
      return dockerfile === undefined ? undefined : readPorts(dockerfile);
    },
    readGit: (folder, signal) => tools().git.read(folder, signal),
    async deploy(clusterId, app, source, context) {
      const problem = appNameProblem(app);
      if (problem !== undefined) throw new ClusterError(problem, { code: 'invalidInput' });
      const key = `${clusterId}/${app}`;
      if (running.has(key)) {
        throw new ClusterError(`${app} is already being deployed. Wait until that deploy has ended, or cancel it.`, {
          code: 'locked',
        });
      }
      running.add(key);
      try {
        let deployed: Deployed | undefined;
        await operations.beside(clusterId, context.signal, async (signal) => {
          deployed = await deployWith(await jobs.open(clusterId, signal), app, source, context);
        });
        if (deployed === undefined) throw new TypeError('The deploy ended without a result.');
        return deployed;
      } finally {
        running.delete(key);
      }
    },
    watch: () => ({ dispose: () => undefined }),
    dispose: () => undefined,
  };
}

interface Wanted {
  readonly app: string;
  readonly source: DeploySource;
  /** Creates the app if it does not exist. */
  readonly create: () => Promise<Release>;
}

/** The controller pulls with Docker, which can't read today's images, and notices a refused pull only after 20 minutes. */
async function releaseByName(
  run: Run,
  wanted: Wanted,
  { image: given, port }: Extract<DeploySource, { kind: 'image' }>,
  context: DeployContext,
): Promise<void> {
  const image = parseImageName(given);
  if (hasBuildah(run)) {
    try {
      await buildAndRelease(run, wanted, imageRecipe(image, port), context);
      return;
    } catch (error) {
      if (!(error instanceof NoBuildah) || port !== undefined) throw error;
      if ((await run.provider.outside.findImage(image, run.signal)).state !== 'available') throw error;
      context.write('buildah could not be installed. The controller pulls the image itself.\n');
    }
  } else if (port === undefined) {
    await checkImage(run, image);
  } else {
    const message = 'On CoreOS an image keeps its own ports. Leave "port" out, or deploy a folder with a Dockerfile.';
    throw new ClusterError(message, { code: 'invalidInput' });
  }
  const release = await wanted.create();
  context.report(`Releasing ${image}`, 0.5);
  await releaseImage(run, release, { image });
}

async function buildAndRelease(
  run: Run,
  { app, create }: Wanted,
  recipe: Recipe,
  context: DeployContext,
): Promise<void> {
  const { builder, dockerfile, bytes, warning } = recipe;
  const progress = { isReleasing: false };
  const build = async (): Promise<void> => {
    const registry = await findRegistry(run);
    const nodeName = await chooseBuildNode(run, bytes);
    await buildImage(run, { app, nodeName, registry, builder }, context, async ({ name, id }) => {
      progress.isReleasing = true;
      if (warning !== undefined) context.write(`${warning}\n`);
      const release = await create();
      context.report('Releasing the image and starting its processes', 0.75);
      await releaseImage(run, release, { image: name, sha: id, dockerfile });
    });
  };
  try {
    await build();
  } catch (error) {
    run.signal.throwIfAborted();
    if (progress.isReleasing || !ClusterError.is(error, 'sshClosed', 'sshUnreachable')) throw error;
    context.write(`${error.message} Building again on another node.\n`);
    await build();
  }
}

/** The app is released: a cancel ends only the wait for its first answer. */
async function findAnswer(run: Run, app: string, context: DeployContext): Promise<Deployed> {
  const lasting = untilDestroyed(run);
  const { domain = run.journal.data.domain ?? '' } = await readPlatformConfig(lasting);
  const host = `${app}.${domain}`;
  const apps = await withController(lasting, (controller) => controller.listApps()).catch(() => []);
  const structure = apps.find(({ id }) => id === app)?.structure;
  const isScaledToZero = structure !== undefined && countServing(structure) === 0;
  if (!isScaledToZero) context.report('Waiting for the first answer', 0.9);
  const isAnswering = !isScaledToZero && (await waitForAnswer(run, host));
  const releases = await withController(lasting, (controller) => controller.listReleases(app)).catch(() => []);
  return {
    app,
    address: `http://${host}`,
    isAnswering,
    ...(isScaledToZero ? { isScaledToZero } : {}),
    ...(releases[0] === undefined ? {} : { release: releases[0].version }),
  };
}

/**
 * Removes an app that this deploy has created. If its release failed, the app stays, because its logs may say why. The controller
 * withdraws such a release and keeps its build.
 */
async function removeNewApp(run: Run, app: string): Promise<void> {
  const signal = AbortSignal.timeout(UNDO_MS);
  try {
    await withController({ ...run, signal }, async (controller) => {
      if (!(await controller.listApps()).some(({ id }) => id === app)) return;
      if (run.signal.aborted || (await controller.listBuilds(app)).length === 0) await controller.destroyApp(app);
    });
  } catch (error) {
    run.log.warn(`Could not remove the unfinished app ${app}: ${String(error)}`);
  }
}

const hasChangedDockerfile = ({ changes }: GitState): boolean =>
  changes.some((name) => name.split('/').at(-1) === 'Dockerfile');
