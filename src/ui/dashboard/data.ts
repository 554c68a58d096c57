import { findClosestToLimit, REMOVE_APP_IMAGES, type ClosestNode } from '../../core/dashboard/closestToLimit';
import { findPeriods, MAX_COVERED_MS, type Period } from '../../core/dashboard/availability';
import type { Sample, NodeSample } from '../../core/dashboard/sample';
import { formatCostSoFar, formatPrice } from '../../core/model/machines/cost';
import { capitalize, formatMb } from '../../core/model/format';
import { type ClusterSnapshot, harmfulOverload } from '../../core/model/cluster/snapshot';
import { canResize } from '../needs';
import { NODE_STATES, isStale, lastSeen, nameState } from '../words';
import {
  isBilled,
  hasControlPanel,
  isSimulated,
  isOnComputer,
  isOnServers,
  machineWord,
} from '../../core/model/machines/providers';
import { type Traffic, type Steps, VITALS, startOfStep } from '../../core/model/apps/traffic';

/** Percent or load by time; null where nothing was measured. */
type Values = readonly (number | null)[];

export interface NodeHistory {
  readonly name: string;
  /** Absent for a node that was removed. */
  readonly state?: string;
  readonly memory: Values;
  readonly swap: Values;
  readonly disk: Values;
  readonly load: Values;
}

export interface TargetHistory {
  readonly name: string;
  readonly periods: readonly Period[];
  /** At the last sample, a router answered in place of the app. */
  readonly isGated?: true;
}

/** Buttons of the page, and the commands that they run. */
export const ACTIONS = {
  registerSwap: 'deis.swap.register',
  openTerminal: 'deis.node.openTerminal',
  resizeNodes: 'deis.cluster.resizeNodes',
  openControlPanel: 'deis.node.openInControlPanel',
  updateAgents: 'deis.cluster.repair',
  exportHistory: 'deis.dashboard.export',
} as const;
export type Action = keyof typeof ACTIONS;

/** What the nodes have kept for one range, or why it is missing. */
export interface ShownTraffic {
  readonly counted?: Traffic & Steps;
  readonly problem?: string;
  readonly action?: Action;
  /** The app on whose row the dashboard was last opened, and when. */
  readonly opened?: { readonly app: string; readonly at: number } | undefined;
}

/** Everything that the page shows, as plain JSON. */
export interface DashboardData {
  readonly clusterId: string;
  readonly name: string;
  readonly state: string;
  readonly summary: string;
  readonly cost: string;
  readonly closest?: {
    readonly text: string;
    readonly isHigh: boolean;
    readonly action?: Action;
    /** Some nodes have not reported their values, so the text must not be shown in green. */
    readonly isStale?: true;
    readonly node?: string;
  };
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Of the last sample, or `now` if that is too old to tell what is down now. */
  readonly lastAt: number;
  /** The times of all values, in seconds since the epoch. */
  readonly times: readonly number[];
  readonly nodes: readonly NodeHistory[];
  readonly targets: readonly TargetHistory[];
  /** Absent if the platform counts no requests. */
  readonly traffic?: ShownTraffic;
}

/** `current` are the values of the nodes now. They are shown after the last sample. */
export function describeHistory(
  cluster: ClusterSnapshot,
  samples: readonly Sample[],
  current: Sample['nodes'],
  now: number,
  traffic?: ShownTraffic,
): DashboardData {
  const last = samples.at(-1);
  const gated = last?.gated ?? [];
  const isAnswering = Object.keys(current).length > 0;
  const points = [...samples, ...keptByNodes(cluster, traffic?.counted)].sort((a, b) => a.at - b.at);
  if (isAnswering) points.push({ at: now, nodes: current });
  const names = new Set(cluster.nodes.map(({ name }) => name));
  for (const { nodes } of samples) for (const name of Object.keys(nodes)) names.add(name); // Also removed nodes.
  const latest = isAnswering ? current : (samples.findLast(hasNodes)?.nodes ?? {});
  const { units, missingUnits, lostUnits = [], software } = cluster;
  const hasSwapUnit = [...units.map(({ name }) => name), ...missingUnits, ...lostUnits].some(
    (name) => name === software.swapUnit,
  );
  const reporting = isStale(cluster, now) ? 0 : Object.keys(current).length;
  const closest = describeLimits(cluster, findClosestToLimit(latest, hasSwapUnit), reporting);
  const seen = lastSeen(cluster, now);
  return {
    clusterId: cluster.id,
    name: cluster.name,
    state: nameState(cluster),
    summary: seen === undefined ? cluster.summary : `${cluster.summary} · seen ${seen}`,
    cost: costSoFar(cluster),
    ...(closest === undefined ? {} : { closest }),
    now,
    ...(traffic && { traffic }),
    lastAt: last !== undefined && now - last.at <= MAX_COVERED_MS ? last.at : now,
    times: points.map(({ at }) => at / 1000),
    nodes: [...names].map((name) => describeNode(cluster, name, points)),
    targets: [...new Map([...gated.map((target): [string, Period[]] => [target, []]), ...findPeriods(samples)])]
      .sort(([a], [b]) => compareTargets(a, b))
      .map(([target, periods]) => ({
        name: nameOf(target),
        periods,
        ...(gated.includes(target) && { isGated: true }),
      })),
  };
}

/** `$12.40 since the cluster was created. Now $0.037 an hour ($25 a month).` */
function costSoFar({ provider, cost }: ClusterSnapshot): string {
  const price = cost.hourly === 0 ? undefined : formatPrice(cost, { provider });
  if (isSimulated({ provider })) {
    return `Free, because the ${machineWord({ provider })}s are simulated.${price === undefined ? '' : ` Real ${machineWord({ provider })}s would cost ${price}.`}`;
  }
  if (isOnServers({ provider })) return 'Your servers are billed by your hosting provider.';
  if (!isBilled({ provider })) return 'Free.';
  if (cost.isUnknown === true) {
    return `The price is unknown until the account has been read. The ${machineWord({ provider })}s are billed.`;
  }
  const soFar = capitalize(formatCostSoFar(cost, { provider }));
  return `${soFar} since the cluster was created. Now ${price ?? 'nothing is billed'}.`;
}

const hasNodes = ({ nodes }: Point): boolean => Object.keys(nodes).length > 0;

type Point = Pick<Sample, 'at' | 'nodes'>;

/** These fill the time in which VS Code was closed. */
function keptByNodes(cluster: ClusterSnapshot, counted: ShownTraffic['counted']): Point[] {
  if (counted === undefined) return [];
  const nodesAt = (step: number) =>
    counted.nodes.flatMap(({ address, vitals }) => {
      const name = cluster.nodes.find(({ privateAddress }) => privateAddress === address)?.name;
      const sample = Object.fromEntries(
        VITALS.map((key, column) => [key, vitals[column]?.[step] ?? 0]),
      ) as Required<NodeSample>;
      return name === undefined || sample.memoryTotalMb === 0 ? [] : [[name, sample] as const];
    });
  return Array.from({ length: counted.count }, (_, step) => ({
    at: startOfStep(counted, step),
    nodes: Object.fromEntries(nodesAt(step)),
  })).filter(hasNodes);
}

function describeNode({ nodes }: ClusterSnapshot, name: string, points: readonly Point[]): NodeHistory {
  const state = nodes.find((node) => node.name === name)?.state;
  const memory: (number | null)[] = [];
  const swap: (number | null)[] = [];
  const disk: (number | null)[] = [];
  const load: (number | null)[] = [];
  for (const point of points) {
    const node = point.nodes[name];
    memory.push(node === undefined ? null : percent(node.memoryUsedMb, node.memoryTotalMb));
    swap.push(node === undefined ? null : percent(node.swapUsedMb, node.swapTotalMb));
    disk.push(node === undefined ? null : percent(node.diskUsedMb, node.diskTotalMb));
    load.push(node?.load ?? null);
  }
  return { name, ...(state === undefined ? {} : { state: NODE_STATES[state] }), memory, swap, disk, load };
}

/** With one decimal. Null if there is nothing to use. */
const percent = (used: number, total: number): number | null =>
  total === 0 ? null : Math.round((used / total) * 1000) / 10;

/** Apps first, since they are what users notice. */
function compareTargets(a: string, b: string): number {
  const byKind = Number(a.startsWith('router/')) - Number(b.startsWith('router/'));
  return byKind === 0 ? a.localeCompare(b, 'en', { numeric: true }) : byKind;
}

/** `App shop`, `Router on deis-4`. A router that was stored by its number may have run on any node. */
function nameOf(target: string): string {
  const [kind, name = ''] = target.split(/\/(.*)/s);
  if (kind !== 'router') return `App ${name}`;
  return /^\d+$/.test(name) ? `Router ${name}` : `Router on ${name}`;
}

/** `reporting` is the number of nodes whose values are current. */
function describeLimits(
  cluster: ClusterSnapshot,
  closest: ClosestNode | undefined,
  reporting: number,
): DashboardData['closest'] {
  // A full disk or memory comes first, unless the overload has made a node fail.
  const overload = closest?.remedy === undefined ? cluster.overload : harmfulOverload(cluster);
  if (overload !== undefined) return { isHigh: true, text: overload.problem };
  if (closest === undefined) return undefined;
  const { node, resource, share, usedMb, totalMb, remedy } = closest;
  const size = `${formatMb(Math.round(usedMb))} of ${formatMb(totalMb)}`;
  const use = `${node}: ${resource === 'disk' ? 'disk' : 'memory and swap'} ${Math.round(share * 100)}% full (${size}).`;
  if (remedy === undefined && reporting < cluster.nodes.length) {
    const text =
      reporting === 0
        ? `There are no current values. At the last measurement, the node closest to a limit was ${use}`
        : `There are current values for ${reporting} of ${cluster.nodes.length} nodes. Of these, the closest to a limit is ${use}`;
    return { node, isHigh: false, isStale: true, text };
  }
  // Nodes that barely respond may not have reported their latest values.
  const isDown = cluster.state === 'noQuorum' || cluster.state === 'unreachable';
  if (remedy === undefined && isDown)
    return { node, isHigh: false, isStale: true, text: `The node closest to a limit is ${use}` };
  if (remedy === undefined) return { node, isHigh: false, text: `No node is close to a limit. The closest is ${use}` };
  if (isOnComputer(cluster)) {
    return {
      node,
      isHigh: true,
      text: `The node closest to a limit is ${use} The nodes share the memory and disk of this computer. Free some up, or run fewer apps.`,
    };
  }
  const help = REMEDIES[chooseRemedy(cluster, remedy, resource)];
  const hasButton = hasControlPanel(cluster) || help.action !== 'openControlPanel';
  return {
    node,
    isHigh: true,
    text: `The node closest to a limit is ${use} ${help.text(machineWord(cluster))}`,
    ...(hasButton ? { action: help.action } : {}),
  };
}

type Remedy = NonNullable<ClosestNode['remedy']> | 'moreMemory' | 'moreDisk';

function chooseRemedy(cluster: ClusterSnapshot, suggested: Remedy, resource: ClosestNode['resource']): Remedy {
  // Nodes that run all parts themselves also remove their old images.
  const remedy = suggested === 'removeImages' && cluster.software.nodeParts !== undefined ? 'largerSize' : suggested;
  if (remedy !== 'largerSize' || !canResize(cluster)) return remedy;
  // A resize in the control panel would neither drain the node nor wait for the database's copies.
  return resource === 'disk' ? 'moreDisk' : 'moreMemory';
}

const REMEDIES: Record<Remedy, { text(machine: string): string; readonly action: Action }> = {
  removeImages: {
    text: () => `To remove unused images of apps, run this on the node: ${REMOVE_APP_IMAGES}`,
    action: 'openTerminal',
  },
  registerSwap: { text: () => 'The node has no swap. Register swapon.service to add it.', action: 'registerSwap' },
  moreMemory: { text: () => 'The apps need more memory. Run Resize Nodes.', action: 'resizeNodes' },
  moreDisk: {
    text: () =>
      'Free some space. For larger disks, run Resize Nodes, then swap each node for a new one with Add Node and Remove Node.',
    action: 'resizeNodes',
  },
  largerSize: {
    text: (machine) =>
      `The apps need larger nodes: resize one ${machine} at a time, or create a cluster of a larger size.`,
    action: 'openControlPanel',
  },
};
