/** Decides what is built, and what goes live with it. */
import { hasAbility } from '../../model/cluster/abilities';
import { APP_FILE } from '../../model/apps/appFile';
import type { ClusterSnapshot } from '../../model/cluster/snapshot';
import { codeOnly, fromSource } from './code/codeOnly';
import { checkUnappliedFile, findFile, fromFile, hasAppFile, refuseClosedFolder } from './file/findFile';
import { fromGuess } from './draft/fromGuess';
import type { Deployment, DeployRequest, FolderRequest } from './shared/deployment';
import type { Flow } from './shared/flow';

/** Asks in one round trip for what the next steps would ask for one by one. */
function readAhead({ display, parts, plans }: Flow, { id, name }: ClusterSnapshot, app: string): Promise<unknown> {
  return display.step(`Reading the apps of ${name}`, async (context) => {
    const run = await parts.runner.open(id, context.signal);
    const { apps } = run.platform;
    // A new app has no configuration.
    const config = apps.readConfig(run, app).catch(() => undefined);
    return await Promise.all([apps.list(run), plans.recall(id, app, context), config]);
  });
}

/** A folder with a deis.jsonc applies it. Without one, a running app gets only new code, and a new app applies the draft of that file. */
async function fromFolder(flow: Flow, request: FolderRequest): Promise<Deployment> {
  const app = request.app ?? (await flow.questions.nameApp(request.source));
  if (request.cluster !== undefined) await readAhead(flow, request.cluster, app);
  const declared = await findFile(flow, request, app);
  if (declared !== undefined) return await fromFile(flow, request, declared);
  return (await codeOnly(flow, request, app)) ?? (await fromGuess(flow, request, app));
}

/** Says that a deis.jsonc was left out. Where it could apply, only an API caller needs that, because it sees no dialog. */
async function noteUnappliedFile(flow: Flow, deployment: Deployment): Promise<Deployment> {
  const { cluster, source } = deployment.request;
  if (source.kind === 'image') return deployment;
  if (!hasAbility(cluster, 'databases')) {
    const notice = `${APP_FILE} does not apply on ${cluster.software.title}, so the app gets none of its databases, variables and settings.`;
    return (await hasAppFile(flow, source)) ? { ...deployment, notices: [...deployment.notices, notice] } : deployment;
  }
  if (flow.questions.hasUser || deployment.declared?.isDraft === false || source.kind !== 'docker') return deployment;
  return await checkUnappliedFile(flow, deployment, source.folder);
}

export async function chooseDeployment(flow: Flow, request: DeployRequest): Promise<Deployment> {
  if (!flow.questions.hasUser) await refuseClosedFolder(flow, request);
  const chosen = request.isWholeFolder ? await fromFolder(flow, request) : await fromSource(flow, request);
  return await noteUnappliedFile(flow, chosen);
}
