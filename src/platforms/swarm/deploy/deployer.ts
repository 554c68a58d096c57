import { explainBuild, findBuildError, findFailedLine, showsLackOfMemory } from '../../../protocol/deploy/explainBuild';
import { packFolder, type PreparedFolder } from '../../../protocol/deploy/packFolder';
import { SETTINGS_VERSION, type App, type NodeStatus, type Step } from '../../../protocol';
import { asksForLogin, imageNameProblem, jobsIgnoredMessage } from '../../../protocol/rules';
import { BuildFailure } from '../../../core/deploy/dockerfile';
import { LastLines } from '../../../core/deploy/lastLines';
import { rotationOf } from '../../../core/deploy/deployNotes';
import { neededImages, readStages, withStage, plannedStage } from '../../../core/deploy/stages';
import { upload } from '../../../core/apps/upload';
import { refuse } from '../../../core/model/appRules';
import { ClusterError, invalidInput, ignoreOldAgents } from '../../../core/model/errors';
import { untilDestroyed } from '../../../core/steps/runningOperations';
import type { Deploy, DeployContext, DeploySource, Deployer, Released } from '../../../core/ports/apps';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import {
  AgentFailure,
  callAgent,
  failedWith,
  routeCall,
  routeStream,
  runStream,
  type StreamOptions,
  type Progress,
  callCluster,
} from '../client';
import { readApp, runChange, refusePushByOldAgent } from '../apps/agentApps';
import { findNamedImage, registryOf, withLogins, type Login } from './registryLogins';
import { findUses, namesOf } from '../../../core/deploy/buildValues';
import { isPublicName, mayReachBuild } from '../../../core/model/buildValues';
import { joinNames } from '../../../core/model/format';
import { plannedApp } from '../../../core/model/keptPlan';
import { PLAN_VERSION } from '../../../protocol/deploy/keptPlan';

/** Where each step begins on the progress bar. */
const FRACTIONS: Readonly<Record<Step, number>> = {
  upload: 0.1,
  build: 0.3,
  pull: 0.1,
  copy: 0.6,
  releaseCommand: 0.7,
  start: 0.75,
  route: 0.85,
  undo: 0.85,
};

type SendDeploy = (node: NodeConnection, options: StreamOptions) => Promise<{ readonly version: number }>;

interface Request extends Deploy {
  readonly warnings: Set<string>;
  /** Absent for an image. */
  readonly prepared?: PreparedFolder;
  /** The address of the node that has the app's build cache. */
  readonly builtOn?: string | undefined;
}

function warn({ warnings, context }: Request, text: string): void {
  if (!warnings.has(text)) context.write(`Warning: ${text}\n`);
  warnings.add(text);
}

/** An app that a failed deploy has created stays: its first release may need a configuration. */
export const swarmDeployer: Deployer = {
  visit: (run, app) =>
    routeCall(run, 'visitApp', (node) =>
      callAgent(node, 'visitApp', { app }, run.signal).catch((error: unknown) => {
        // An old agent lacks the call.
        if (failedWith(error, 'incompatible')) return undefined;
        throw error;
      }),
    ),

  async deploy(run, given) {
    const request = { ...given, warnings: new Set<string>() };
    const { app, source, context } = request;
    if (source.kind !== 'image') return await deployFolder(run, request, source);
    const image = source.image.trim();
    refuse(imageNameProblem(image));
    const findRefused = (error: unknown) => (failedWith(error, 'loginRejected') ? image : undefined);
    return await withLogins(
      run,
      { images: [image], login: source.login, findRefused },
      context,
      ([login], onPulled) => {
        const input = { app, image, login, port: source.port, counts: source.counts };
        return release(run, request, (node, options) => runStream(node, 'deployImage', input, options), onPulled);
      },
    );
  },
};

async function deployFolder(
  run: Run,
  request: Request,
  source: Exclude<DeploySource, { kind: 'image' }>,
): Promise<Released> {
  const { app, context, folders } = request;
  const { folder } = source;
  const text = await folders.readText(folder, 'Dockerfile');
  if (text === undefined || source.kind !== 'docker') {
    const reason = text === undefined ? `${folder} has no Dockerfile. Add one` : 'Leave "way" out';
    throw invalidInput(`${reason}: Docker Swarm builds from a Dockerfile only.`);
  }
  const { plan, builtOn } = (await callCluster(run, 'readPlan', { app }).catch(ignoreOldAgents)) ?? {};
  const planned = plannedApp(plan, app)?.build;
  const isAsPlanned = planned?.dockerfile === (source.dockerfile ?? 'Dockerfile');
  const stage = source.stage ?? plannedStage(text, isAsPlanned ? planned.stage : undefined);
  const dockerfile = withStage(text, stage);
  context.report('Reading the folder', 0.05);
  const place = source.dockerfile?.slice(0, source.dockerfile.lastIndexOf('/') + 1);
  const prepared = await packFolder(folders, { folder, dockerfile, place }, run.signal, (warning) =>
    warn(request, warning),
  );
  const { packed, instructions, publicValues, appJson, uploads, schemaHash } = prepared;
  const port = source.port ?? prepared.port ?? (isAsPlanned ? planned.port : undefined);
  const input = { app, publicValues, appJson, uploads, schemaHash, port, counts: source.counts };
  const needed = neededImages(readStages(instructions));
  const images = needed.map(({ name }) => name);
  const findRefused = (error: unknown, sent: readonly Login[]): string | undefined => {
    // A build fails with this error at the registry's rate limit. Logging in raises that limit.
    if (failedWith(error, 'loginRejected')) return findNamedImage(images, error.lines);
    if (!(error instanceof BuildFailure) || !asksForLogin(error.facts.output ?? '')) return undefined;
    // Docker Hub refuses a misspelt name in the same words. Its official images are never private, but a login may have expired.
    const mayNeedLogin = (name: string): boolean =>
      name.includes('/') || sent.some(({ registry }) => registry === registryOf(name));
    return needed.find(({ name, line }) => line === error.line && mayNeedLogin(name))?.name;
  };
  const build =
    (logins: Login[]): SendDeploy =>
    (node, options) =>
      runStream(
        node,
        'deployArchive',
        { ...input, logins },
        { ...options, archive: upload(node, packed, context, stage && dockerfile) },
      );
  return await withLogins(run, { images, findRefused }, context, (logins, onPulled) =>
    release(run, { ...request, prepared, builtOn }, build(logins), onPulled),
  );
}

async function release(run: Run, request: Request, send: SendDeploy, onImage?: () => void): Promise<Released> {
  const { app, context, warnings, prepared } = request;
  const printed = new LastLines();
  const onEvent = (event: Progress): void => {
    if (event.event === 'output') context.write(`${event.text}\n`);
    if (event.event === 'output') printed.add(event.text);
    if (event.event === 'warning') warn(request, event.text);
    // The upload is reported from here, with its size.
    if (event.event !== 'step' || event.step === 'upload') return;
    if (event.step === 'copy') onImage?.();
    context.report(event.title ?? event.text, FRACTIONS[event.step], { detail: event.detail });
  };
  const name = request.source.kind === 'image' ? 'deployImage' : 'deployArchive';
  const sendTo = async (node: NodeConnection, status: NodeStatus) => {
    try {
      const old = await ensureApp(node, app, run.signal);
      if (old !== undefined && status.agent.version < PLAN_VERSION) refusePushByOldAgent(old);
      if (prepared !== undefined) checkBuilder(status, old, prepared, (text) => warn(request, text));
      if (prepared !== undefined && old !== undefined) await offerUnlisted(old, prepared, context);
      return { old, ...(await runChange(run, onEvent, (options) => send(node, options))) };
    } catch (error) {
      throw explain(error, request, node, printed.lines);
    }
  };
  const { version, old } = await routeStream(run, name, sendTo, request.builtOn);
  // The app is released, so neither a cancel nor a failure here ends the deploy.
  const scale = (await readApp(untilDestroyed(run), app).catch(() => undefined))?.scale ?? { web: 1 };
  const hasOnlyWorkers = (scale['web'] ?? 0) === 0 && Object.values(scale).some((count) => count > 0);
  const isScaledToZero = scale['web'] === 0 || (scale['web'] === undefined && !hasOnlyWorkers);
  const rotation = rotationOf(scale['web'] ?? 0, old?.settings?.stickySessions === true, prepared?.stickyLibrary);
  return {
    release: version,
    ...(rotation !== undefined && old?.scale['web'] === undefined && { rotation }),
    ...(hasOnlyWorkers && { hasOnlyWorkers }),
    ...(isScaledToZero && { isScaledToZero }),
    ...(old?.settings?.isPrivate === true && { isPrivate: true }),
    ...(warnings.size === 0 ? {} : { warnings: [...warnings] }),
  };
}

/** Resolves with the app if it existed. */
async function ensureApp(node: NodeConnection, app: string, signal: AbortSignal): Promise<App | undefined> {
  const find = async (): Promise<App | undefined> =>
    (await callAgent(node, 'apps', {}, signal)).apps.find(({ name }) => name === app);
  const found = await find();
  if (found !== undefined) return found;
  await callAgent(node, 'createApp', { app }, signal).catch(async (error: unknown) => {
    // Another deploy may have been faster.
    if (!failedWith(error, 'taken') || (await find()) === undefined) throw error;
  });
  return undefined;
}

function explain(
  error: unknown,
  { app, prepared }: Request,
  node: NodeConnection,
  printed: readonly string[],
): unknown {
  if (ClusterError.is(error, 'sshClosed')) {
    const message = `The connection to ${node.endpoint.name} was lost during the deploy. Unless the deploy had already finished, ${app} keeps its last release. A release command that has already started will run to completion. Deploy again.`;
    return new ClusterError(message, { code: 'sshClosed', remedy: 'refresh', cause: error });
  }
  if (!failedWith(error, 'buildFailed')) return error;
  const { lines } = error;
  const line = findFailedLine(lines);
  if (line === undefined) return error;
  // Only the agent knows how much memory its node has. An older agent's error has too few lines to show other causes.
  const { message, nextStep } = lines.some(showsLackOfMemory)
    ? { message: error.message, nextStep: undefined }
    : explainBuild(printed.length > lines.length ? printed : lines, prepared?.instructions ?? [], line);
  return Object.assign(new BuildFailure(message, line, [], findBuildError(lines)), { lines, nextStep });
}

/** Offers the configured values that the Dockerfile takes, but that the app's setting does not list. */
export async function offerUnlisted(app: App, { instructions }: PreparedFolder, context: DeployContext): Promise<void> {
  const listed = app.settings?.buildValues ?? [];
  const uses = findUses(instructions, app.configNames).filter(({ name }) => !mayReachBuild(name, listed));
  if (uses.length > 0) await context.offerBuildValues?.(uses, listed);
}

/**
 * An old agent builds without values. A Dockerfile with its own ARGs has always been built that way there, so it only gets a warning.
 * @throws AgentFailure oldAgents
 */
export function checkBuilder(
  { agent }: NodeStatus,
  app: App | undefined,
  { instructions, publicValues, appJson }: PreparedFolder,
  warn: (text: string) => void,
): void {
  if (agent.version >= SETTINGS_VERSION) return;
  if (/"cron"\s*:/i.test(appJson)) warn(jobsIgnoredMessage('every node'));
  const uses = findUses(instructions, [...(app?.configNames ?? []), ...Object.keys(publicValues)].filter(isPublicName));
  if (uses.length === 0) return;
  const message = `The cluster's agents are too old to pass ${joinNames(namesOf(uses))} to a build. Run Update Nodes, then deploy again.`;
  if (uses.some(({ by }) => by === 'public')) throw new AgentFailure('oldAgents', message);
  warn(message);
}
