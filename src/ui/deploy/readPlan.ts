/** Reads a folder and its apps, and makes their plan with the choices that are remembered. */
import * as vscode from 'vscode';
import type { Situation } from '../../core/deploy/plan/plan';
import type { Facts } from '../../core/deploy/plan/readFacts';
import type { Renames } from '../../core/deploy/merge/renames';
import { invalidInput } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeploySource } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { offerDockerfile } from './offerDockerfile';
import { keptIdsOf, recallEdits, recallPlan } from './planMemory';
import type { FolderWay } from './ways';

export interface Folder {
  readonly facts: Facts;
  readonly origin: Extract<DeploySource, { kind: 'docker' }>;
}

/** Undefined: cancelled. @throws ClusterError invalidInput if nothing in it can be deployed */
export async function readFolder(services: Services, { folder, dockerfile }: FolderWay): Promise<Folder | undefined> {
  const { plans } = await services.operator.get();
  const facts = await withProgress('Reading the folder', () => plans.readFolder(folder, dockerfile));
  const { build } = facts.parts[0];
  if (build?.problem === undefined)
    return { facts, origin: { kind: 'docker', folder, ...(dockerfile !== undefined && { dockerfile }) } };
  if (facts.refusals[0] !== undefined) throw invalidInput(facts.refusals[0].text);
  const way = await offerDockerfile(services, build.folder, false);
  return way && (await readFolder(services, way));
}

export async function readApps(
  services: Services,
  cluster: ClusterSnapshot | undefined,
  app: string,
): Promise<Pick<Situation, 'existing' | 'keptData'>> {
  const { plans } = await services.operator.get();
  return cluster === undefined
    ? { existing: new Map() }
    : await withProgress(`Reading the apps of ${cluster.name}`, ({ signal }) =>
        plans.readApps(cluster.id, app, signal),
      );
}

/** A user who points at a repository means the folder and the Dockerfile in it from which the app was deployed. */
export async function findPlannedWay(
  services: Services,
  cluster: ClusterSnapshot | undefined,
  app: string,
  way: FolderWay,
): Promise<FolderWay> {
  if (cluster === undefined || way.isFile === true) return way;
  const { plans } = await services.operator.get();
  const found = await withProgress(`Reading the plan of ${app}`, (context) =>
    plans.findPlannedWay(cluster.id, app, way, context),
  );
  return found.folder === way.folder && found.dockerfile === way.dockerfile ? way : { ...way, ...found };
}

/** Rejects as a cancel if the user does not answer. */
async function askForRenames({ renamed, doubtful }: Renames): Promise<Renames['renamed']> {
  if (doubtful === undefined) return renamed;
  const { app, service } = doubtful;
  const detail = `The files no longer have the service of ${app}. The same app keeps its name, its values and its database. A new app starts without them.`;
  const same = 'Same App';
  const answer = await showInfo(
    `Is the new service ${service} the same as ${app}?`,
    { modal: true, detail },
    same,
    'New App',
  );
  if (answer === undefined) throw new vscode.CancellationError();
  return answer === same ? doubtful.renamed : renamed;
}

export type ReadPlan = Awaited<ReturnType<typeof readPlan>>;

/** `isPart`: the app belongs to the plan of another folder. */
export async function readPlan(
  services: Services,
  { facts, folder }: { readonly facts: Facts; readonly folder: string },
  cluster: ClusterSnapshot | undefined,
  { canAsk, ...given }: Pick<Situation, 'app' | 'lacksBucket'> & { readonly canAsk: boolean },
) {
  const { plans } = await services.operator.get();
  const apps = await readApps(services, cluster, given.app);
  const found = cluster && (await recallPlan(services, cluster.id, given.app));
  const memory = found?.app === given.app ? found : undefined;
  const isReleased = apps.existing.get(given.app)?.isReleased === true;
  const renames = plans.findRenames(facts, memory, apps);
  const renamed = canAsk ? await askForRenames(renames) : renames.renamed;
  const known = { ...given, ...apps, renamed, keptIds: isReleased ? keptIdsOf(memory) : [] };
  const edits = recallEdits(plans.make(facts, known), memory);
  const plan = plans.make(facts, { ...known, edits });
  return { facts, folder, known, memory, edits, plan, isPart: found !== memory };
}
