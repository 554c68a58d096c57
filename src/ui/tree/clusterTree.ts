import * as vscode from 'vscode';
import { messageOf } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import type { StepProgress } from '../../core/model/cluster/requests';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Disposable, Log } from '../../core/ports/host';
import type { ShownRow } from '../calls/services';
import type { LazyOperator } from '../lazyOperator';
import { count, NO_MEMBER, NODE_STATES } from '../words';
import { Clicks } from './clicks';
import type { clusterRow } from './clusterRow';
import { FAILURE_ICON } from '../rows/icons';
import { Redraws } from './redraws';
import type { rootRow } from './rootRow';
import { Row } from '../rows/row';
import { healthOf, healthOfProcess } from '../../core/model/cluster/units';
import { findLacks } from '../needs';
import { processesWithoutUnit, processName } from '../../core/model/apps/processes';
import { isSimulated } from '../../core/model/machines/providers';

/** The badge and the palette follow changes after this time. */
const DEBOUNCE_MS = 80;
/** Updates ages such as "seen 3 min ago", which change without an event. */
const AGE_UPDATE_MS = 20_000;

/** What `dist/rows.js` exports. */
export interface Rows {
  readonly rootRow: typeof rootRow;
  readonly clusterRow: typeof clusterRow;
}

/** The Clusters view. Polls only while it is visible. */
export class ClusterTree implements vscode.TreeDataProvider<Row>, vscode.Disposable {
  readonly #redraws: Redraws = new Redraws(
    () => this.#findChanges(),
    (marker) => this.#view.reveal(marker),
  );
  readonly #view: vscode.TreeView<Row>;
  readonly #owned: Disposable[] = [];
  readonly #clicks = new Clicks();
  readonly #notes = new Map<string, StepProgress>();
  /** The ids of the open rows. Unlike the rows, they outlast a refresh. */
  readonly #open = new Set<string>();
  /** Not a row of the view. Undefined until VS Code has asked for the top rows, and again after a refresh of all. */
  #root: Row | undefined;
  #isAllOutdated = false;
  /** VS Code has got no rows of `dist/rows.js` yet. A row of this bundle can't stand in, because the two can't read each other's private fields. */
  #isWithoutRoot = false;
  #updateTimer: NodeJS.Timeout | undefined;
  #ageTimer: NodeJS.Timeout | undefined;
  #watching: Disposable | undefined;

  readonly onDidChangeTreeData = this.#redraws.event;

  constructor(
    private readonly operator: LazyOperator,
    private readonly log: Log,
    /** Undefined until the operator is loaded. Until then there is nothing to show. */
    private readonly rows: () => Rows | undefined,
  ) {
    this.#view = vscode.window.createTreeView('deis.clusters', { treeDataProvider: this });
    this.#owned.push(
      this.#view,
      this.#clicks,
      this.#redraws,
      operator.onDidChange(() => this.#changed()),
      this.#view.onDidCollapseElement(({ element }) => {
        element.hideChildren();
        this.#open.delete(element.facts.id);
        this.#redraws.request();
      }),
      this.#view.onDidExpandElement(({ element }) => this.#open.add(element.facts.id)),
      this.#view.onDidChangeVisibility(({ visible }) => {
        this.#setVisible(visible);
        setMenuKeys(operator, visible);
      }),
      vscode.window.onDidChangeWindowState(({ focused }) => {
        if (focused) this.refreshIfVisible();
      }),
    );
    this.#setVisible(this.#view.visible);
  }

  getTreeItem(row: Row): vscode.TreeItem {
    const item = row.toTreeItem();
    if (item.command !== undefined) item.command = this.#clicks.withoutArguments(item.command);
    return item;
  }

  resolveTreeItem(item: vscode.TreeItem, row: Row): vscode.TreeItem {
    item.tooltip = row.showTooltip();
    return item;
  }

  async getChildren(row?: Row): Promise<Row[]> {
    if (row !== undefined) {
      this.#open.add(row.facts.id);
      return row.showChildren();
    }
    this.#root = undefined;
    try {
      // The view shows a progress bar, not the welcome view, until the journals are read.
      await this.operator.loadIfNeeded();
      this.#root = this.rows()?.rootRow(this.operator, this.#notes);
      this.#isWithoutRoot = this.#root === undefined;
      return this.#root?.showChildren() ?? [];
    } catch (error) {
      this.log.error('Could not read the clusters', error);
      this.#isWithoutRoot = true;
      return [failureRow(messageOf(error))];
    }
  }

  #createRoot(): Row {
    return this.rows()?.rootRow(this.operator, this.#notes) ?? rootOf([]);
  }

  getParent(row: Row): Promise<never> | undefined {
    return this.#redraws.parentOf(row);
  }

  shownRows(): ShownRow[] {
    const below = (parent: Row, above: readonly string[]): ShownRow[] =>
      parent
        .children()
        .flatMap((row) => [
          { row, above },
          ...(this.#open.has(row.facts.id) ? below(row, [...above, row.facts.label]) : []),
        ]);
    return below(this.#createRoot(), []);
  }

  redrawAll(): void {
    this.#isAllOutdated = true;
    this.#redraws.request();
  }

  async reveal(cluster: ClusterSnapshot): Promise<void> {
    await vscode.commands.executeCommand('deis.clusters.focus');
    await new Promise<void>((resolve) => this.#redraws.request(resolve)); // A new cluster has no row before.
    const row = this.rows()?.clusterRow(cluster, this.operator.loaded);
    if (row !== undefined) await this.#view.reveal(row, { expand: true, select: true, focus: false });
  }

  refreshIfVisible(): void {
    if (this.#view.visible) void this.#refresh();
  }

  note(clusterId: string, progress: StepProgress): void {
    this.#notes.set(clusterId, progress);
    this.#changed();
  }

  dispose(): void {
    clearTimeout(this.#updateTimer);
    this.#setVisible(false);
    for (const each of this.#owned) each.dispose();
  }

  #changed(): void {
    this.#redraws.request();
    this.#updateTimer ??= setTimeout(() => {
      this.#updateTimer = undefined;
      this.#updateBadgeAndKeys();
    }, DEBOUNCE_MS);
  }

  #updateBadgeAndKeys(): void {
    const clusters = this.operator.snapshots();
    const failures = clusters.flatMap(failuresOf);
    this.#view.badge =
      failures.length === 0
        ? undefined
        : { value: failures.length, tooltip: `${count(failures.length, 'problem')}: ${joinNames(failures)}` };
    setMenuKeys(this.operator, this.#view.visible);
  }

  #findChanges(): Row[] | 'all' {
    // While the view is hidden, nothing is read for its open rows.
    if (!this.#view.visible) return [];
    const root = this.#root;
    if (!this.#isAllOutdated && !(this.#isWithoutRoot && this.rows() !== undefined)) {
      const changed = root?.update(this.#createRoot()) ?? [];
      if (!changed.some((row) => row === root)) return changed;
    }
    this.#isAllOutdated = false;
    this.#isWithoutRoot = false;
    this.#root = undefined;
    return 'all';
  }

  /** Polls while the view is visible, and refreshes when it becomes visible, to find changes by other windows. */
  #setVisible(isVisible: boolean): void {
    clearInterval(this.#ageTimer);
    this.#watching?.dispose();
    this.#watching = undefined;
    if (isVisible) {
      this.#watching = this.operator.watch();
      this.#ageTimer = setInterval(() => this.#changed(), AGE_UPDATE_MS);
      this.#redraws.request();
      void this.#refresh();
    }
  }

  async #refresh(): Promise<void> {
    try {
      await this.operator.refresh();
    } catch (error) {
      this.log.warn(`Could not refresh the clusters: ${String(error)}`);
    }
  }
}

const rootOf = (rows: Row[]): Row => new Row({ id: '', label: '', children: () => rows });

function failureRow(message: string): Row {
  return new Row({
    id: 'failure',
    label: message,
    icon: FAILURE_ICON,
    tooltip: `${message}\nClick to retry.`,
    context: 'failure',
    command: { command: 'deis.refresh', title: 'Refresh' },
  });
}

/** The failures that the badge counts. Empty while the cluster is being created or destroyed. */
export function failuresOf(cluster: ClusterSnapshot): string[] {
  if (cluster.state === 'creating' || cluster.state === 'destroying') {
    return [];
  }
  const steps = cluster.steps
    .filter((step) => step.state === 'failed')
    .map((step) => `${cluster.name}: ${step.title} failed`);
  const nodes = cluster.nodes
    .filter(
      (node) =>
        node.state === 'unreachable' || node.state === 'gone' || node.state === 'off' || node.isNoMember === true,
    )
    .map((node) => `${node.name}: ${node.isNoMember === true ? NO_MEMBER : NODE_STATES[node.state]}`);
  const withoutQuorum = cluster.nodes
    .filter((node) => node.lacksQuorum === true)
    .map((node) => `${node.name}: no quorum`);
  const outsiders = cluster.nodes.flatMap(({ name, notIn }) => (notIn === undefined ? [] : `${name}: not in ${notIn}`));
  const units = cluster.units
    .filter((unit) => healthOf(unit) === 'failed')
    .map((unit) => `${unit.name}${unit.node === undefined ? '' : ` on ${unit.node}`}: failed`);
  const processes = processesWithoutUnit(cluster)
    .filter((process) => healthOfProcess(process) === 'failed')
    .map((process) => `${processName(process)}: failed`);
  return [...steps, ...nodes, ...withoutQuorum, ...outsiders, ...units, ...processes];
}

/** Sets the context keys with which the palette hides what no cluster can do. */
export function setMenuKeys(operator: LazyOperator, isPolled: boolean): void {
  const clusters = operator.snapshots();
  const faults = operator.faults();
  const keys = {
    'deis.hasClusters': clusters.length > 0,
    'deis.hasUnknownClusters': operator.unknownClusters().length > 0,
    // API failures stay active without a cluster, and the user must be able to end them.
    'deis.hasPractice': [...clusters, ...faults].some(isSimulated),
    'deis.hasFaults': faults.length > 0,
    ...findLacks(
      clusters.map((cluster) => ({ cluster, apps: operator.loaded?.apps.appsOf(cluster.id), isCurrent: isPolled })),
    ),
  };
  for (const [key, value] of Object.entries(keys)) {
    if (current.get(key) !== value) void vscode.commands.executeCommand('setContext', key, value);
    current.set(key, value);
  }
}

/** Each call of `setContext` is a message to the window, and the clusters change many times a second during a setup. */
const current = new Map<string, boolean>();
