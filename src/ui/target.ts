import * as vscode from 'vscode';
import type { Ability } from '../core/model/cluster/abilities';
import type { SettingName } from '../core/model/apps/appSettings';
import type { AppWarning } from '../core/model/apps/checks';
import { ClusterError, invalidInput, notFound } from '../core/model/errors';
import { joinNames, capitalize } from '../core/model/format';
import { GUIDE_STEPS, nextStepOf } from '../core/model/cluster/guideSteps';
import type { ProductionLine } from '../core/model/cluster/production';
import type { ClusterSnapshot, NodeSnapshot } from '../core/model/cluster/snapshot';
import { providerTitle, machineWord } from '../core/model/machines/providers';
import { readArguments, type Arguments } from './arguments';
import { choose, showInfo } from './dialogs';
import type { LazyOperator } from './lazyOperator';
import { canUse } from './needs';
import { withProgress } from './progress';
import { describeState, lastSeen, NODE_STATES } from './words';
import type { LogPeriod } from '../core/model/apps/traffic';
import type { ModeName } from '../core/model/apps/modes';

/** An app, or a part of it. */
export interface AppTarget {
  readonly name: string;
  readonly processType?: string;
  readonly domain?: string;
  /** The page to open, such as `/up`. */
  readonly path?: string;
  readonly release?: number;
  readonly configName?: string;
  readonly job?: string;
  readonly period?: LogPeriod | undefined;
  readonly setting?: SettingName | ModeName | 'allowedCallers';
  readonly warning?: AppWarning;
}

/** The cluster, node, unit or app that a command applies to. Set by a tree row, a button or a calling command. */
export class Target {
  /** Recognizes targets of the tree, whose bundle has its own copy of this class. */
  readonly isTarget = true;
  /** The fingerprint, on the row of a git key. */
  declare readonly gitKey?: string;
  /** On a line of "Ready for production". */
  declare readonly productionLine?: ProductionLine;
  /** The fingerprint, on the row of an access key. */
  declare readonly accessKey?: string;

  constructor(
    readonly clusterId: string,
    readonly nodeName?: string,
    readonly unitName?: string,
    readonly app?: AppTarget,
    /** Tells two nodes with one name apart. */
    readonly instanceId?: number,
  ) {}
}

export const nodeTarget = ({ id }: { readonly id: string }, { name, instanceId }: NodeSnapshot): Target =>
  new Target(id, name, undefined, undefined, instanceId);

/**
 * How a command was called: by the user, possibly on a tree row, or by an API caller with an argument object. A choice in a quick
 * pick is stored as the target, so that remedies offered later apply to it.
 */
export type Call =
  | {
      readonly by: 'user';
      target?: Target;
      readonly isOfRow?: true;
      readonly faultId?: string | undefined;
      readonly resource?: vscode.Uri;
    }
  | { readonly by: 'apiCaller'; readonly args: Arguments };

/** Tree rows have a target, the Explorer and editors a resource. Any other argument must be an argument object from an API caller. */
export function readCall(argument: unknown): Call {
  if (argument === undefined || argument === null) {
    return { by: 'user' };
  }
  if (argument instanceof vscode.Uri) {
    return { by: 'user', resource: argument };
  }
  if (isTarget(argument)) {
    return { by: 'user', target: argument };
  }
  if (isTargeted(argument)) {
    const { target, faultId } = argument;
    return {
      by: 'user',
      isOfRow: true,
      ...(target !== undefined && { target }),
      ...(faultId !== undefined && { faultId }),
    };
  }
  return { by: 'apiCaller', args: readArguments(argument) };
}

/** Implemented by tree rows. `isRow` distinguishes them from argument objects with a `target`. */
export interface Targeted {
  readonly isRow: true;
  readonly target?: Target | undefined;
  readonly faultId?: string | undefined;
}

function isTarget(value: unknown): value is Target {
  return typeof value === 'object' && value !== null && 'isTarget' in value && value.isTarget === true;
}

function isTargeted(value: unknown): value is Targeted {
  return typeof value === 'object' && value !== null && 'isRow' in value && value.isRow === true;
}

export interface TargetOptions {
  /** The title of the quick pick, such as "Which node do you want to power off?". */
  readonly question: string;
  /** Selects the clusters to choose from. */
  readonly cluster?: (cluster: ClusterSnapshot) => boolean;
  /** Selects the nodes to choose from. Absent: the command applies to a cluster, not to a node. */
  readonly node?: (node: NodeSnapshot) => boolean;
  /** The command reads only what the tree shows, so it also applies to a machine that is missing in this computer's records. */
  readonly anyMachine?: boolean;
  /** The command depends on more of the state than the choice, such as where the units run. */
  readonly needsState?: boolean;
  /** The command calls the Deis controller: it is refused if the platform is stopped or not installed. Absent: false. */
  readonly needsController?: boolean;
  /** The ability that the command needs. An API caller that names another cluster is refused by the operator. */
  readonly needs?: Ability;
  /** The message when there is nothing to choose from. */
  readonly none?: string;
}

export interface ResolvedTarget {
  readonly cluster: ClusterSnapshot;
  readonly node?: NodeSnapshot;
}

/**
 * Finds the cluster and node that a command applies to: from the tree row or the arguments, otherwise from a quick pick, which
 * is skipped if there is only one choice. Undefined: the user cancelled.
 * @throws ClusterError invalidInput, notFound, controllerUnavailable
 */
export async function resolveTarget(
  operator: LazyOperator,
  call: Call,
  options: TargetOptions,
): Promise<ResolvedTarget | undefined> {
  const found = await findTarget(operator, call, options);
  if (found !== undefined && options.needsController === true) await ensureStarted(operator, found.cluster);
  return found;
}

/** The controller would otherwise be waited for. @throws ClusterError controllerUnavailable */
async function ensureStarted(operator: LazyOperator, { id, name }: ClusterSnapshot): Promise<void> {
  const readStop = (): string | undefined => {
    const state = operator.find(id)?.platform?.state;
    return state === 'stopped' ? 'stopped' : state === 'notInstalled' ? 'not installed' : undefined;
  };
  if (readStop() === undefined) return;
  // It may have been started in a terminal since the last check.
  await (await operator.get()).refresh(id);
  const stop = readStop();
  if (stop === undefined) return;
  const { title, remedy } = GUIDE_STEPS[nextStepOf(operator.find(id) ?? {})?.id ?? 'start'];
  throw new ClusterError(
    `The platform of ${name} is ${stop}. Run ${title}${remedy === 'startPlatform' ? ', then try again' : ' next'}.`,
    {
      code: 'controllerUnavailable',
      remedy,
    },
  );
}

async function findTarget(
  operator: LazyOperator,
  call: Call,
  options: TargetOptions,
): Promise<ResolvedTarget | undefined> {
  await operator.get();
  if (call.by === 'apiCaller') {
    const cluster = findCluster(operator, call.args.string('cluster'));
    return options.node === undefined ? { cluster } : { cluster, node: findNode(cluster, call.args.string('node')) };
  }
  await refreshChoices(operator, call.target, options);
  const cluster =
    call.target === undefined ? await pickCluster(operator, options) : findCluster(operator, call.target.clusterId);
  if (cluster === undefined) {
    return undefined;
  }
  call.target ??= new Target(cluster.id);
  if (options.node === undefined) {
    return { cluster };
  }
  const { nodeName, instanceId } = call.target;
  const node =
    nodeName === undefined ? await pickNode(cluster, options, options.node) : findNode(cluster, nodeName, instanceId);
  call.target = node === undefined ? new Target(cluster.id) : nodeTarget(cluster, node);
  if (node !== undefined && options.anyMachine !== true) ensureRecorded(cluster, node);
  return node && { cluster, node };
}

/** Nothing is polled while the Clusters view is hidden, so the last known state may be out of date. */
async function refreshChoices(
  operator: LazyOperator,
  target: Target | undefined,
  options: TargetOptions,
): Promise<void> {
  if (target !== undefined && (options.node === undefined || target.nodeName !== undefined)) return;
  const clusters = operator
    .snapshots()
    .filter((cluster) => (target === undefined ? matchesCluster(cluster, options) : cluster.id === target.clusterId));
  const isOutdated = clusters.some(
    (cluster) =>
      lastSeen(cluster) !== undefined &&
      (options.needsState === true || cluster.nodes.some((node) => options.node?.(node) === false)),
  );
  if (isOutdated || !clusters.some((cluster) => hasChoice(cluster, options))) {
    const core = await operator.get();
    await withProgress('Checking the clusters', async ({ signal }) => {
      await core.refresh(target?.clusterId);
      signal.throwIfAborted();
    });
  }
}

const matchesCluster = (cluster: ClusterSnapshot, options: TargetOptions): boolean =>
  (options.needs === undefined || canUse(cluster, options.needs)) && (options.cluster?.(cluster) ?? true);

const hasChoice = ({ nodes }: ClusterSnapshot, { node }: TargetOptions): boolean =>
  node === undefined || nodes.some(node);

function findCluster(operator: LazyOperator, id: string): ClusterSnapshot {
  const cluster = operator.find(id);
  if (cluster === undefined) {
    const ids = operator.snapshots().map((each) => each.id);
    const hint = ids.length === 0 ? 'There are no clusters.' : `Existing clusters: ${joinNames(ids)}.`;
    throw notFound(`Cluster "${id}" not found. ${hint}`, 'refresh');
  }
  return cluster;
}

function findNode(cluster: ClusterSnapshot, name: string, instanceId?: number): NodeSnapshot {
  const node = findNamed(cluster, name, instanceId);
  if (node === undefined) {
    const names = cluster.nodes.map((each) => each.name).join(', ') || 'none';
    throw notFound(`Cluster ${cluster.name} has no node "${name}". Its nodes: ${names}.`, 'refresh');
  }
  return node;
}

/** Two nodes have one name after another computer has replaced a node. The first is the one in this computer's records. */
export function findNamed({ nodes }: ClusterSnapshot, name: string, instanceId?: number): NodeSnapshot | undefined {
  const named = nodes.filter((node) => node.name === name);
  return named.find((node) => node.instanceId === instanceId) ?? named[0];
}

/** Operations find a node by its name, so they would change the other one. */
export function ensureRecorded(cluster: ClusterSnapshot, node: NodeSnapshot): void {
  if (findNamed(cluster, node.name) !== node) {
    const {
      instanceId,
      problem = `${capitalize(machineWord(cluster))} ${instanceId} is not a node of ${cluster.name}.`,
    } = node;
    throw invalidInput(problem);
  }
}

/** The quick pick item of a cluster. */
export const clusterItem = (cluster: ClusterSnapshot): vscode.QuickPickItem => ({
  label: cluster.name,
  description: `${providerTitle(cluster)} · ${describeState(cluster)}`,
  detail: cluster.summary,
});

async function pickCluster(operator: LazyOperator, options: TargetOptions): Promise<ClusterSnapshot | undefined> {
  const matching = operator
    .snapshots()
    .filter((cluster) => matchesCluster(cluster, options) && hasChoice(cluster, options));
  if (matching.length === 0) {
    const isEmpty = operator.snapshots().length === 0;
    void showNoMatch(isEmpty ? 'There are no clusters.' : (options.none ?? 'No matching cluster.'), isEmpty);
    return undefined;
  }
  if (matching.length === 1) {
    return matching[0];
  }
  const items = matching.map((cluster) => ({ ...clusterItem(cluster), cluster }));
  return (await choose(items, { title: options.question, placeHolder: 'Cluster' }))?.cluster;
}

/** Having nothing to choose from is not an error. */
async function showNoMatch(message: string, isEmpty: boolean): Promise<void> {
  const create = 'Create Cheap Cluster';
  if ((await showInfo(message, ...(isEmpty ? [create] : []))) === create) {
    await vscode.commands.executeCommand('deis.cluster.create');
  }
}

async function pickNode(
  cluster: ClusterSnapshot,
  options: TargetOptions,
  matches: (node: NodeSnapshot) => boolean,
): Promise<NodeSnapshot | undefined> {
  const items = cluster.nodes.filter(matches).map((node) => ({
    label: node.name,
    description: [NODE_STATES[node.state], node.publicAddress].filter((part) => part !== undefined).join(' · '),
    node,
  }));
  if (items.length === 0) {
    void showNoMatch(options.none ?? `No matching node in ${cluster.name}.`, false);
    return undefined;
  }
  return (
    await choose(items, {
      title: options.question,
      placeHolder: `Node of ${cluster.name}`,
    })
  )?.node;
}

export const appTarget = (cluster: ClusterSnapshot, app: AppTarget): Target =>
  new Target(cluster.id, undefined, undefined, app);
