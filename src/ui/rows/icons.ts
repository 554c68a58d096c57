import * as vscode from 'vscode';
import type { ClusterState, NodeState, StepSnapshot } from '../../core/model/cluster/snapshot';
import type { UnitHealth } from '../../core/model/cluster/units';

/** The theme's colours for success and for disabled parts are too pale on a light background, so two are defined in package.json. */
const SUCCESS = new vscode.ThemeColor('deis.ok');
const WARNING = new vscode.ThemeColor('list.warningForeground');
const ERROR = new vscode.ThemeColor('list.errorForeground');
const MUTED = new vscode.ThemeColor('deis.muted');

const icon = (id: string, color?: vscode.ThemeColor): vscode.ThemeIcon => new vscode.ThemeIcon(id, color);

export const CLUSTER_ICONS: Record<ClusterState, vscode.ThemeIcon> = {
  creating: icon('loading~spin'),
  setupStopped: icon('debug-pause', WARNING),
  healthy: icon('pass-filled', SUCCESS),
  degraded: icon('warning', WARNING),
  atRisk: icon('warning', WARNING),
  noQuorum: icon('error', ERROR),
  unreachable: icon('debug-disconnect', WARNING),
  destroying: icon('loading~spin'),
  unknown: icon('circle-large-outline', MUTED),
};

export const NODE_ICONS: Record<NodeState, vscode.ThemeIcon> = {
  missing: icon('circle-outline', MUTED),
  new: icon('loading~spin'),
  booting: icon('loading~spin'),
  ready: icon('vm-running', SUCCESS),
  unreachable: icon('warning', WARNING),
  off: icon('vm-outline', MUTED),
  gone: icon('error', ERROR),
};

export const UNIT_ICONS: Record<UnitHealth, vscode.ThemeIcon> = {
  running: icon('pass', SUCCESS),
  unavailable: icon('circle-slash', WARNING),
  starting: icon('sync', WARNING),
  failed: icon('error', ERROR),
  stopped: icon('circle-slash', MUTED),
  missing: icon('question', WARNING),
  stale: icon('history', MUTED),
};

export const STEP_ICONS: Record<StepSnapshot['state'], vscode.ThemeIcon> = {
  pending: icon('circle-outline', MUTED),
  running: icon('loading~spin'),
  done: icon('pass', SUCCESS),
  failed: icon('error', ERROR),
};

export const LINE_ICONS = {
  open: icon('circle-large-outline'),
  done: icon('pass', SUCCESS),
  dismissed: icon('eye-closed', MUTED),
  inapplicable: icon('dash', MUTED),
};

export const UNKNOWN_CLUSTER_ICON = icon('remote', WARNING);
export const PROBLEM_ICON = icon('warning', WARNING);
export const FAILURE_ICON = icon('error', ERROR);
export const FAULTS_ICON = icon('tools', WARNING);
export const FAULT_ICON = icon('zap', WARNING);
export const SLOWED_ICON = icon('watch', WARNING);
export const COST_ICON = icon('credit-card');
export const FACT_ICON = icon('dash', MUTED);

const GROUP_COLORS: Partial<Record<UnitHealth, vscode.ThemeColor>> = {
  failed: ERROR,
  missing: WARNING,
  starting: WARNING,
  stale: MUTED,
  stopped: MUTED,
};

/** The colour shows the worst state in the group. */
export const groupIcon = (id: string, worst: UnitHealth = 'running'): vscode.ThemeIcon => icon(id, GROUP_COLORS[worst]);

/** Green means that something is known to work now. */
export const withoutGreen = (given: vscode.ThemeIcon | undefined): vscode.ThemeIcon | undefined =>
  given?.color === SUCCESS ? icon(given.id, MUTED) : given;
