import * as vscode from 'vscode';
import { appsToShow, hasPlatform, type App } from '../../core/model/cluster/apps';
import { ClusterError } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import type { Services } from './services';
import { choose, showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget, resolveTarget, Target, type Call } from '../target';
import { count } from '../words';

export interface FoundApp {
  readonly core: Operator;
  readonly cluster: ClusterSnapshot;
  readonly app: string;
}

/** Finds the cluster whose platform a command applies to. Undefined: the user cancelled. */
export async function findPlatform(
  { operator }: Services,
  call: Call,
  question: string,
): Promise<ClusterSnapshot | undefined> {
  const options = {
    question,
    cluster: hasPlatform,
    none: 'No platform is running. Run Start Platform first.',
    needsController: true,
  };
  return (await resolveTarget(operator, call, options))?.cluster;
}

/** Finds the app that a command applies to. Undefined: the user cancelled. */
export async function findApp(services: Services, call: Call, verb: string): Promise<FoundApp | undefined> {
  const cluster = await findPlatform(services, call, `Which cluster's app do you want to ${verb}?`);
  if (cluster === undefined) return undefined;
  const core = await services.operator.get();
  if (call.by === 'apiCaller') return { core, cluster, app: call.args.string('app') };
  const given = call.target?.app?.name;
  if (given !== undefined) return { core, cluster, app: given };
  const apps = await listApps(core, cluster);
  if (apps.length === 0) {
    void offerDeploy(`${cluster.name} has no apps yet.`, new Target(cluster.id));
    return undefined;
  }
  const items = apps.map(({ id, structure }) => ({ label: id, description: describeChoice(cluster, id, structure) }));
  const app =
    items.length === 1
      ? items[0]?.label
      : (await choose(items, { title: `Which app do you want to ${verb}?`, placeHolder: `App on ${cluster.name}` }))
          ?.label;
  if (app === undefined) return undefined;
  call.target = appTarget(cluster, { name: app });
  return { core, cluster, app };
}

/** While the platform can't list its apps, they are those that the tree shows. A command that needs more fails by itself. */
async function listApps(core: Operator, cluster: ClusterSnapshot): Promise<readonly App[]> {
  const last = core.apps.appsOf(cluster.id);
  const known = appsToShow(last?.apps ?? [], false, cluster);
  if (known.length > 0 && (cluster.state === 'noQuorum' || last?.problem !== undefined)) return known;
  return await withProgress(`Reading the apps of ${cluster.name}`, ({ signal }) =>
    core.apps.list(cluster.id, signal),
  ).catch((error: unknown) => {
    if (known.length === 0 || !ClusterError.is(error, 'quorumLost')) throw error;
    return known;
  });
}

/** An app that is known only by its processes has no structure, although it is deployed. */
const describeChoice = ({ processes = [] }: ClusterSnapshot, id: string, structure: App['structure']): string =>
  Object.keys(structure).length === 0 && processes.some(({ app }) => app === id) ? '' : describeStructure(structure);

/** `2 web, 1 worker`. */
export function describeStructure(structure: Readonly<Record<string, number>>): string {
  const types = Object.entries(structure).sort(([a], [b]) => (a < b ? -1 : 1));
  return types.length === 0 ? 'not deployed' : types.map(([type, number]) => `${number} ${type}`).join(', ');
}

export async function offerDeploy(message: string, target: Target): Promise<void> {
  const button = 'Deploy App…';
  if ((await showInfo(message, button)) === button) {
    await vscode.commands.executeCommand('deis.app.deploy', target);
  }
}

export const describeProcesses = (number: number, type: string): string =>
  count(number, `${type} process`, `${type} processes`);
