import { packFolder } from '../../../agent/images/packFolder';
import type { Step } from '../../../agent/protocol';
import { asksForLogin, imageNameProblem } from '../../../agent/rules';
import { BuildFailure } from '../../../core/apps/buildFailure';
import { neededImages, readStages } from '../../../core/apps/stages';
import { upload } from '../../../core/apps/upload';
import { refuse } from '../../../core/model/appRules';
import { ClusterError } from '../../../core/model/errors';
import { untilDestroyed } from '../../../core/plan/untilDestroyed';
import type { Deploy, Deployer, Released } from '../../../core/ports/deployer';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { callAgent, failedWith, onOneAgent, runJob, type JobOptions, type Progress } from '../client';
import { readApp, runChange, withQuorum } from './agentApps';
import { registryOf, withLogins, type Login } from './registryLogins';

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

type Job = (node: NodeConnection, options: JobOptions) => Promise<{ readonly version: number }>;

/** An app that a failed deploy has created stays: its first release may need a configuration. */
export const swarmDeployer: Deployer = {
  async deploy(run, request) {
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
        const input = { app, image, login, port: source.port };
        return release(run, request, (node, options) => runJob(node, 'deployImage', input, options), onPulled);
      },
    );
  },
};

async function deployFolder(
  run: Run,
  request: Deploy,
  { kind, folder, port: given }: { readonly kind: string; readonly folder: string; readonly port?: number },
): Promise<Released> {
  const { app, context, folders } = request;
  const dockerfile = await folders.readText(folder, 'Dockerfile');
  if (dockerfile === undefined || kind !== 'docker') {
    const reason = dockerfile === undefined ? `${folder} has no Dockerfile. Add one` : 'Leave "way" out';
    throw new ClusterError(`${reason}: Docker Swarm builds from a Dockerfile only.`, { code: 'invalidInput' });
  }
  context.report('Reading the folder', 0.05);
  const warn = (text: string): void => context.write(`Warning: ${text}\n`);
  const { packed, instructions, port: named } = await packFolder(folders, { folder, dockerfile }, run.signal, warn);
  const port = given ?? named;
  const needed = neededImages(readStages(instructions));
  const images = needed.map(({ name }) => name);
  const findRefused = (error: unknown, sent: readonly Login[]): string | undefined => {
    if (!(error instanceof BuildFailure) || !asksForLogin(error.message)) return undefined;
    // Docker Hub refuses a misspelt name in the same words. Its official images are never private, but a login may have expired.
    const mayNeedLogin = (name: string): boolean =>
      name.includes('/') || sent.some(({ registry }) => registry === registryOf(name));
    return needed.find(({ name, line }) => line === error.line && mayNeedLogin(name))?.name;
  };
  const build =
    (logins: Login[]): Job =>
    (node, options) =>
      runJob(node, 'deployArchive', { app, port, logins }, { ...options, archive: upload(node, packed, context) });
  return await withLogins(run, { images, findRefused }, context, (logins, onPulled) =>
    release(run, request, build(logins), onPulled),
  );
}

async function release(run: Run, { app, context }: Deploy, job: Job, onImage?: () => void): Promise<Released> {
  const warnings = new Set<string>();
  const onEvent = (event: Progress): void => {
    if (event.event === 'output') context.write(`${event.text}\n`);
    if (event.event === 'warning') context.write(`Warning: ${event.text}\n`);
    if (event.event === 'warning') warnings.add(event.text);
    // The upload is reported from here, with its size.
    if (event.event !== 'step' || event.step === 'upload') return;
    if (event.step === 'copy') onImage?.();
    context.report(event.text, FRACTIONS[event.step]);
  };
  const { version } = await withQuorum(run, () =>
    onOneAgent(run, async (node) => {
      try {
        await ensureApp(node, app, run.signal);
        return await runChange(run, onEvent, (options) => job(node, options));
      } catch (error) {
        throw explain(error, app, node);
      }
    }),
  );
  // The app is released, so neither a cancel nor a failure here ends the deploy.
  const scale = (await readApp(untilDestroyed(run), app).catch(() => undefined))?.scale ?? { web: 1 };
  const hasOnlyWorkers = scale['web'] === undefined && Object.values(scale).some((count) => count > 0);
  return {
    release: version,
    ...(hasOnlyWorkers ? { hasOnlyWorkers } : (scale['web'] ?? 0) === 0 ? { isScaledToZero: true } : {}),
    ...(warnings.size === 0 ? {} : { warnings: [...warnings] }),
  };
}

async function ensureApp(node: NodeConnection, app: string, signal: AbortSignal): Promise<void> {
  const exists = async (): Promise<boolean> =>
    (await callAgent(node, 'apps', {}, signal)).apps.some(({ name }) => name === app);
  if (await exists()) return;
  await callAgent(node, 'createApp', { app }, signal).catch(async (error: unknown) => {
    // Another deploy may have been faster.
    if (!failedWith(error, 'taken') || !(await exists())) throw error;
  });
}

function explain(error: unknown, app: string, node: NodeConnection): unknown {
  if (ClusterError.is(error, 'sshClosed')) {
    const message = `The connection to ${node.endpoint.name} was lost during the deploy. Unless that was complete, ${app} keeps its last release. Deploy again.`;
    return new ClusterError(message, { code: 'sshClosed', remedy: 'refresh', cause: error });
  }
  if (!failedWith(error, 'buildFailed')) return error;
  // BuildKit shows the lines around the failure under this heading. Of a long instruction only the last ones are kept.
  const find = (pattern: RegExp) => error.lines.map((text) => pattern.exec(text)?.[1]);
  const line = find(/^Dockerfile:(\d{1,6})$/).findLast(Boolean) ?? find(/^ *(\d{1,6}) \| >>> /).find(Boolean);
  if (line === undefined) return error;
  return new BuildFailure(
    error.message.replace(/^The build failed/, `$& at line ${line} of the Dockerfile`),
    Number(line),
  );
}
