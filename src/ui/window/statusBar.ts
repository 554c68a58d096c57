import * as vscode from 'vscode';
import { addPrices, formatPrice } from '../../core/model/machines/cost';
import type { UnknownCluster } from '../../core/model/cluster/requests';
import type { ClusterSnapshot, ClusterState } from '../../core/model/cluster/snapshot';
import { PROVIDER_NAMES, isBilled } from '../../core/model/machines/providers';
import type { LazyOperator } from '../lazyOperator';
import {
  CLUSTER_STATES,
  count,
  describeCost,
  describeState,
  lastKnownState,
  lastSeen,
  shortHourly,
  shownState,
} from '../words';

/** With several clusters, the status bar shows the first of these states that occurs. */
const WORST_FIRST: readonly ClusterState[] = [
  'noQuorum',
  'atRisk',
  'unreachable',
  'setupStopped',
  'degraded',
  'creating',
  'destroying',
  'unknown',
  'healthy',
];

/** These states are current without polling. */
const FROM_JOURNAL: readonly ClusterState[] = ['creating', 'setupStopped', 'destroying'];

/** After a window opens, the status bar shows the full price for this long. */
const REMINDER_MS = 30_000;
/** Updates ages such as "seen 3 min ago", which change without an event. */
const AGE_UPDATE_MS = 20_000;

/** State and price of the clusters. Hidden while there is no cluster. */
export class ClusterStatusBar implements vscode.Disposable {
  readonly #item = vscode.window.createStatusBarItem('deis.clusters', vscode.StatusBarAlignment.Left, 10);
  readonly #subscription: vscode.Disposable;
  #reminding: NodeJS.Timeout | undefined;
  #aging: NodeJS.Timeout | undefined;

  constructor(private readonly operator: LazyOperator) {
    this.#item.name = 'Deis: Cheap Cluster';
    this.#item.command = 'deis.clusters.focus';
    this.#subscription = operator.onDidChange(() => this.#show());
  }

  /**
   * Call this when the window opens. It shows the full price of existing clusters for a while, instead of the short one, and
   * looks for clusters of other computers.
   */
  async remind(): Promise<void> {
    this.#reminding = setTimeout(() => {
      this.#reminding = undefined;
      this.#show();
    }, REMINDER_MS);
    await this.operator.loadIfNeeded();
    if (this.operator.snapshots().length === 0) this.#endReminder(); // The user sees the price when creating a cluster.
    this.#show();
    await this.operator.askAccount();
  }

  dispose(): void {
    this.#endReminder();
    clearInterval(this.#aging);
    this.#subscription.dispose();
    this.#item.dispose();
  }

  #show(): void {
    const clusters = this.operator.snapshots();
    const unknownClusters = this.operator.unknownClusters();
    const total = clusters.length + unknownClusters.length;
    if (total === 0) {
      this.#item.hide();
      return;
    }
    this.#aging ??= setInterval(() => this.#show(), AGE_UPDATE_MS);
    const worst = findWorst(clusters);
    const state = worst?.state ?? 'unknown';
    const isBusy = state === 'creating' || state === 'destroying';
    const text = `${nameWithState(worst, total)}${this.#price(clusters, unknownClusters)}`;
    this.#item.text = `$(${isBusy ? 'loading~spin' : 'server-environment'}) ${text}`;
    this.#item.tooltip = [...clusters.map(describe), ...unknownClusters.map(describeUnknown)].join('\n\n');
    this.#item.accessibilityInformation = { label: `Deis, ${text.replaceAll(' · ', ', ')}` };
    this.#item.backgroundColor = background(state);
    this.#item.show();
  }

  /** The total of all billed clusters, including those from other computers. */
  #price(clusters: readonly ClusterSnapshot[], unknownClusters: readonly UnknownCluster[]): string {
    if (unknownClusters.length === 0 && !clusters.some(isBilled)) {
      return ' · free';
    }
    const billed = [
      ...clusters.filter(isBilled).map(({ provider, cost }) => ({ provider, ...cost })),
      ...unknownClusters,
    ];
    // Vendors may bill in different currencies, so each has its own total.
    const totals = PROVIDER_NAMES.flatMap((provider) => {
      const price = addPrices(billed.filter((each) => each.provider === provider));
      if (price.hourly === 0) return [];
      return this.#reminding === undefined ? shortHourly(price.hourly, { provider }) : formatPrice(price, { provider });
    });
    // The user has just seen the price of a cluster that is being created.
    const isUnknown = clusters.some(
      (cluster) => isBilled(cluster) && cluster.cost.isUnknown === true && cluster.state !== 'creating',
    );
    if (totals.length === 0) {
      return isUnknown ? ' · price unknown' : '';
    }
    const known = `${totals.join(' + ')}${this.#reminding === undefined ? '' : ' until destroyed'}`;
    return ` · ${isUnknown ? 'more than ' : ''}${known}`;
  }

  #endReminder(): void {
    clearTimeout(this.#reminding);
    this.#reminding = undefined;
  }
}

function findWorst(clusters: readonly ClusterSnapshot[]): ClusterSnapshot | undefined {
  const state = WORST_FIRST.find((each) => clusters.some((cluster) => rankOf(cluster) === each));
  return clusters.find((cluster) => rankOf(cluster) === state);
}

/** For the comparison. A cluster that was not checked stays unknown, unless members were down when it was last seen. */
function rankOf(cluster: ClusterSnapshot): ClusterState {
  const { quorum } = cluster;
  const state = shownState(cluster);
  const wasWhole = quorum === undefined || (quorum.up === quorum.members && quorum.isHeld);
  return state !== 'unknown' || wasWhole ? state : (lastKnownState({ state, quorum }) ?? 'atRisk');
}

/** `deis: healthy · 2 may fail`. With several clusters, the worst one is named unless all are healthy. */
export function nameWithState(worst: ClusterSnapshot | undefined, total: number): string {
  const clusters = count(total, 'cluster');
  if (worst === undefined || (total > 1 && rankOf(worst) === 'unknown')) {
    return clusters;
  }
  if (total > 1 && rankOf(worst) === 'healthy') {
    return `${clusters}: ${CLUSTER_STATES.healthy}${describeAge(worst)}`;
  }
  const name = total === 1 ? worst.name : `${clusters} · ${worst.name}`;
  // Clusters are not polled while the view is hidden, so their state may be unknown.
  const isUnknown = worst.state === 'unknown' && lastKnownState(worst) === undefined;
  return isUnknown ? name : `${name}: ${describeState(worst)}${describeAge(worst)}`;
}

/** ` · seen 3 min ago`, as in the tree. Empty if the state is current. */
function describeAge(cluster: ClusterSnapshot): string {
  const seen = FROM_JOURNAL.includes(cluster.state) ? undefined : lastSeen(cluster);
  return seen === undefined ? '' : ` · seen ${seen}`;
}

const describe = (cluster: ClusterSnapshot): string => `${cluster.name}: ${cluster.summary}\n${describeCost(cluster)}`;

const describeUnknown = (cluster: UnknownCluster): string =>
  `${cluster.clusterId}: created on another computer\n${formatPrice(cluster, cluster)}`;

function background(state: ClusterState): vscode.ThemeColor | undefined {
  if (state === 'noQuorum') {
    return new vscode.ThemeColor('statusBarItem.errorBackground');
  }
  return state === 'atRisk' ? new vscode.ThemeColor('statusBarItem.warningBackground') : undefined;
}
