import { refuse } from '../../../core/model/apps/appRules';
import { ClusterError, invalidInput } from '../../../core/model/errors';
import { answerTimeout } from '../../../core/steps/poll';
import { untilDestroyed } from '../../../core/steps/runningOperations';
import type { Deploy, Deployer, DeploySource, Released } from '../../../core/ports/apps';
import type { GitState, PackedFolder } from '../../../core/ports/programs';
import type { Run } from '../../../core/ports/step';
import { askController } from '../apps/askController';
import { configProblem } from '../apps/configRules';
import { parseImageName } from '../apps/imageName';
import { findRegistry } from '../apps/registry';
import { allowLongDomains, refuseTakenAddress } from '../apps/routes';
import { countServing } from '../apps/serving';
import { withController } from '../apps/withController';
import { allowLowPorts } from '../bases/debian/lowPorts';
import { buildImage } from './buildImage';
import { chooseBuildNode } from './buildNode';
import { folderRecipe, hasBuildah, imageRecipe, type Recipe } from './chooseBuilder';
import { NoBuildah } from './installBuildah';
import { checkImage } from './oldDocker';
import { packSource } from './packSource';
import { hasBuilder, pushFolder } from './pushFolder';
import { releaseImage, type Release } from './release';
import { releasePush } from './releasePush';

const UNDO_MS = 2 * 60_000;
const CREATE_MS = 60_000;

interface Wanted extends Deploy {
  /** Creates the app if it does not exist. */
  readonly create: () => Promise<Release>;
}

export const deployer: Deployer = { deploy, canPush: hasBuilder };

async function deploy(run: Run, request: Deploy): Promise<Released> {
  const { app, source, context } = request;
  if ('login' in source) refuse('Deis V1 deploys public images only. Leave "login" out.');
  context.report('Reading the apps', 0);
  await prepare(run, app);
  const release = { app, isNewApp: false };
  const create = async (): Promise<Release> => {
    // The controller may have moved during a long build.
    if (await hasApp(run, app)) return release;
    try {
      // Not cancelled: otherwise it would be unknown who has created the app.
      const signal = answerTimeout(run.provider.clock, CREATE_MS);
      await withController({ ...run, signal }, (controller) => controller.createApp(app));
      release.isNewApp = true;
    } catch (error) {
      // The answer may have been lost, or another user was faster. The app is kept then.
      if (!(await hasApp(run, app))) throw error;
    }
    return release;
  };
  try {
    await releaseFrom(run, { ...request, create });
  } catch (error) {
    if (release.isNewApp) await removeNewApp(run, app);
    throw error;
  }
  return await readReleased(untilDestroyed(run), app);
}

/** Waits for a controller that is just starting, and for its database. */
const hasApp = (run: Run, app: string): Promise<boolean> =>
  askController(run, () =>
    withController(run, async (controller) => (await controller.listApps()).some(({ id }) => id === app)),
  );

/** Finds before a long build what would keep the app from running or from being reached, such as a missing login. */
async function prepare(run: Run, app: string): Promise<void> {
  if (await hasApp(run, app)) {
    const config = await askController(run, () => withController(run, (controller) => controller.getConfig(app)));
    refuse(configProblem(app, config));
  } else {
    await refuseTakenAddress(run, app);
  }
  await allowLongDomains(run);
}

async function releaseFrom(run: Run, wanted: Wanted): Promise<void> {
  const { app, source, context, create, folders, git, readOpenSsh } = wanted;
  if (source.kind === 'image') {
    await releaseByName(run, wanted, source);
    return;
  }
  const dockerfile = await folders.readText(source.folder, 'Dockerfile');
  if (source.kind === 'git') {
    // What the last commit has may be on other lines.
    const isPushed = source.withChanges || !hasChangedDockerfile(await git.read(source.folder, run.signal));
    const push = { ...source, app, dockerfile: isPushed ? dockerfile : undefined, git, readOpenSsh };
    await releasePush(run, await create(), context, (pushing, output) => pushFolder(pushing, push, output));
    return;
  }
  if (dockerfile === undefined) {
    throw invalidInput(`${source.folder} has no Dockerfile.`);
  }
  context.report('Reading the folder', 0.05);
  const pack = (): Promise<PackedFolder> => packSource(run, wanted, { folder: source.folder, dockerfile });
  await buildAndRelease(run, wanted, await folderRecipe(run, { dockerfile, port: source.port, pack }));
}

/** The controller pulls with Docker, which can't read today's images, and notices a refused pull only after 20 minutes. */
async function releaseByName(
  run: Run,
  wanted: Wanted,
  { image: given, port }: Extract<DeploySource, { kind: 'image' }>,
): Promise<void> {
  const { context } = wanted;
  const image = parseImageName(given);
  if (hasBuildah(run)) {
    try {
      await buildAndRelease(run, wanted, imageRecipe(image, port));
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
    throw invalidInput(message);
  }
  const release = await wanted.create();
  context.report(`Releasing ${image}`, 0.5);
  await releaseImage(run, release, { image });
}

async function buildAndRelease(run: Run, { app, create, context }: Wanted, recipe: Recipe): Promise<void> {
  const { builder, dockerfile, bytes, warning } = recipe;
  const progress = { isReleasing: false };
  const build = async (): Promise<void> => {
    const registry = await findRegistry(run);
    const [nodeName] = await Promise.all([chooseBuildNode(run, bytes), hasBuildah(run) && allowLowPorts(run)]);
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

/** The app is released, so a cancel does not end this. */
async function readReleased(run: Run, app: string): Promise<Released> {
  const apps = await withController(run, (controller) => controller.listApps()).catch(() => []);
  const structure = apps.find(({ id }) => id === app)?.structure;
  const [newest] = await withController(run, (controller) => controller.listReleases(app)).catch(() => []);
  return {
    ...(structure !== undefined && countServing(structure) === 0 ? { isScaledToZero: true } : {}),
    ...(newest === undefined ? {} : { release: newest.version }),
  };
}

/**
 * Removes an app that this deploy has created. If its release failed, the app stays, because its logs may say why. The controller
 * withdraws such a release and keeps its build.
 */
async function removeNewApp(run: Run, app: string): Promise<void> {
  const signal = answerTimeout(run.provider.clock, UNDO_MS);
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
