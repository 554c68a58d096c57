import * as vscode from 'vscode';
import { hasAbility } from '../../core/model/cluster/abilities';
import { isCancelled, isCancelledByDestroy, type Remedy } from '../../core/model/errors';
import { hasFinished } from '../../core/operations/finishedSetup';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { OperationContext } from '../../core/model/cluster/requests';
import type { Services } from '../calls/services';
import { showInfo, showWarning } from '../dialogs';
import { platformWords } from '../platformWords';
import { MAX_BUTTONS, reportError } from '../reportError';
import { withProgress } from '../progress';
import { Target } from '../target';
import { machinesOf } from '../rows/subsystems';
import { count } from '../words';
import { isPlatformInstalled } from '../../core/model/cluster/units';
import { isForProduction } from '../../core/model/cluster/production';
import { isOnComputer } from '../../core/model/machines/providers';
import { describeCancelled } from './describeCancelled';
import { tellNextStep } from './nextStep';

export interface Setup {
  readonly title: string;
  /** Called by the user, not by an API caller. */
  readonly isInteractive: boolean;
  /** The caller goes on with the new cluster, so no next steps are suggested. */
  readonly goesOn?: boolean;
  /** Set when a setup is resumed. A new cluster gets its id during the setup. */
  readonly clusterId?: string;
  readonly run: (context: OperationContext) => Promise<ClusterSnapshot>;
}

const RUNNING_REMEDIES: readonly Remedy[] = ['resumeSetup'];
/** An unfinished cluster may cost money. */
const UNFINISHED_REMEDIES: readonly Remedy[] = ['resumeSetup', 'destroyCluster'];
const RESUME = 'Resume Setup';
const DESTROY = 'Destroy Cluster';
const TERMINAL = 'Open SSH Terminal';
const COPY_RECORDS = 'Copy DNS Records';
const DEPLOY = 'Deploy App';

/** Undefined until the new cluster has an id. */
type FindCluster = () => ClusterSnapshot | undefined;

/** Runs or resumes a setup: shows the progress and the cluster in the tree, then suggests next steps. */
export async function runSetup(services: Services, setup: Setup): Promise<ClusterSnapshot | undefined> {
  let { clusterId } = setup;
  const find: FindCluster = () => (clusterId === undefined ? undefined : services.operator.find(clusterId));
  const onCreated = (id: string): void => void (clusterId = id);
  const reveal = setup.isInteractive ? revealWhenCreated(services, find) : undefined;
  try {
    const cluster = await withProgress(setup.title, (context) =>
      setup.run({ ...withNotes(context, services.tree, find), onCreated }),
    );
    if (setup.isInteractive && setup.goesOn !== true) void showNextSteps(services, cluster);
    return cluster;
  } catch (error) {
    if (!setup.isInteractive) {
      throw error;
    }
    const cluster = find();
    if (!isCancelled(error)) {
      const others = cluster === undefined ? [] : hasFinished(cluster) ? RUNNING_REMEDIES : UNFINISHED_REMEDIES;
      void reportError(error, services.log, cluster && new Target(cluster.id), others);
    } else if (cluster !== undefined && !isCancelledByDestroy(error)) {
      void offerResumeOrDestroy(cluster);
    }
    return undefined;
  } finally {
    reveal?.dispose();
  }
}

/** Also shows the progress in the tree, at the running step. */
function withNotes(context: OperationContext, tree: Services['tree'], find: FindCluster): OperationContext {
  return {
    signal: context.signal,
    report: (step, fraction, progress) => {
      const cluster = find();
      if (cluster !== undefined) tree.note(cluster.id, progress ?? {});
      context.report(step, fraction, progress);
    },
  };
}

/** Reveals the cluster in the tree as soon as it is there. */
function revealWhenCreated({ operator, tree, log }: Services, find: FindCluster): vscode.Disposable {
  const subscription = operator.onDidChange(() => update());
  const update = (): void => {
    const cluster = find();
    if (cluster !== undefined) {
      subscription.dispose();
      tree.reveal(cluster).catch((error: unknown) => log.debug(`Could not reveal the cluster: ${String(error)}`));
    }
  };
  update();
  return subscription;
}

async function showNextSteps({ operator }: Services, cluster: ClusterSnapshot): Promise<void> {
  if (cluster.guideSteps !== undefined) {
    const result = `${cluster.name} is up: ${count(machinesOf(cluster).length, 'node')} with etcd and fleet.`;
    await tellNextStep(cluster, [result, cluster.problem].filter((each) => each !== undefined).join(' '));
    return;
  }
  const show = cluster.problem === undefined ? showInfo : showWarning;
  const hasNoBuilder = cluster.units.some(({ unavailable }) => unavailable !== undefined);
  const builder = hasNoBuilder
    ? "deis-builder can't start, so git push does not work. Deploy apps from Docker images instead."
    : undefined;
  const isOwnDomain = !isOnComputer(cluster) && (await operator.get()).dns.choiceOf(cluster.id)?.kind === 'own';
  const needsRecords = isOwnDomain && isInstalled(cluster) && !isForProduction(cluster);
  const records = needsRecords ? `Create the DNS records for ${cluster.domain ?? 'your domain'}.` : undefined;
  const sentences = [
    describeResult(cluster),
    builder,
    cluster.problem,
    records,
    platformWords(cluster).afterSetup(cluster),
  ];
  const buttons = [...(needsRecords ? [COPY_RECORDS] : []), ...(isInstalled(cluster) ? [DEPLOY] : []), TERMINAL];
  const message = sentences.filter((sentence) => sentence !== undefined).join(' ');
  const chosen = await show(message, ...buttons.slice(0, MAX_BUTTONS));
  const first = cluster.nodes[0];
  if (chosen === TERMINAL && first !== undefined) {
    await vscode.commands.executeCommand('deis.node.openTerminal', new Target(cluster.id, first.name));
  }
  if (chosen === COPY_RECORDS) await vscode.commands.executeCommand('deis.dns.copyRecords', new Target(cluster.id));
  if (chosen === DEPLOY) await vscode.commands.executeCommand('deis.app.deploy', new Target(cluster.id));
}

/** The setup has verified every node and unit. The snapshot may be slightly older, so their states are not used here. */
function describeResult(cluster: ClusterSnapshot): string {
  const platform = isInstalled(cluster) ? 'platform running' : 'platform not installed';
  return `${cluster.name} is up: ${count(machinesOf(cluster).length, 'node')}, ${platform}.`;
}

/** A platform without an installation of its own is there when its nodes are. */
const isInstalled = (cluster: ClusterSnapshot): boolean =>
  !hasAbility(cluster, 'installation') || isPlatformInstalled(cluster);

async function offerResumeOrDestroy(cluster: ClusterSnapshot): Promise<void> {
  const { id } = cluster;
  const buttons = hasFinished(cluster) ? [RESUME] : [RESUME, DESTROY];
  const chosen = await showInfo(describeCancelled(cluster), ...buttons);
  if (chosen === RESUME) {
    await vscode.commands.executeCommand('deis.cluster.resume', new Target(id));
  } else if (chosen === DESTROY) {
    await vscode.commands.executeCommand('deis.cluster.destroy', new Target(id));
  }
}
