import type { PlatformSnapshot, Software } from '../../core/model/cluster/snapshot';
import { healthOf, type UnitHealth } from '../../core/model/cluster/units';
import type { Instance } from './unitSummary';

/** The groups in which deisctl installs the platform, in the same order (deisctl 1.13, cmd/platform.go). */
export interface Subsystem {
  readonly id: string;
  readonly title: string;
  readonly icon: string;
  readonly explanation: string;
  readonly components: readonly string[];
}

export const SUBSYSTEMS: readonly Subsystem[] = [
  {
    id: 'storage',
    title: 'Storage',
    icon: 'database',
    explanation: "Ceph stores three copies of the platform's data on different nodes.",
    components: ['store-monitor', 'store-daemon', 'store-metadata', 'store-volume', 'store-gateway', 'store-admin'],
  },
  {
    id: 'logging',
    title: 'Logging',
    icon: 'output',
    explanation: 'Collects the logs of the apps from all nodes.',
    components: ['logger', 'logspout'],
  },
  {
    id: 'control',
    title: 'Control plane',
    icon: 'settings',
    explanation: 'Serves the deis command and builds the apps.',
    components: ['database', 'registry', 'controller', 'builder'],
  },
  {
    id: 'data',
    title: 'Data plane',
    icon: 'broadcast',
    explanation: "Publishes the addresses of the apps' containers to the routers.",
    components: ['publisher'],
  },
  {
    id: 'router',
    title: 'Router mesh',
    icon: 'globe',
    explanation: 'Listens on ports 80, 443 and 2222 and forwards requests to the apps.',
    components: ['router'],
  },
];

/** `deis-store-gateway@1.service` -> `store-gateway`; undefined if the unit is not part of the platform. */
export function componentOf(unitName: string): string | undefined {
  return /^deis-([a-z-]+)[@.]/.exec(unitName)?.[1];
}

export function subsystemOf(unitName: string): Subsystem | undefined {
  const component = componentOf(unitName);
  return component === undefined ? undefined : SUBSYSTEMS.find((each) => each.components.includes(component));
}

/** One unit with all its instances; a global unit has one on each node. */
export interface UnitGroup {
  readonly name: string;
  readonly isGlobal: boolean;
  readonly instances: readonly Instance[];
  /** One for each expected instance, including missing ones. */
  readonly healths: readonly UnitHealth[];
}

/** The nodes that take part in the cluster. Others, such as booting machines, run no global units. */
export function machinesOf<T extends { readonly machineId?: string }>({
  nodes,
}: {
  nodes: readonly T[];
}): readonly T[] {
  const known = nodes.filter(({ machineId }) => machineId !== undefined);
  return known.length === 0 ? nodes : known;
}

/** Groups units by name, in the order of the subsystem's components. A global unit needs an instance on each machine. */
export function groupUnits(
  cluster: {
    readonly units: readonly Instance[];
    readonly missingUnits: readonly string[];
    readonly lostUnits?: readonly string[];
    readonly platform?: Pick<PlatformSnapshot, 'missing'>;
    readonly software?: Pick<Software, 'globalUnits'>;
    readonly nodes: readonly { machineId?: string }[];
  },
  isIncluded: (unitName: string) => boolean,
): UnitGroup[] {
  const absent = [...cluster.missingUnits, ...(cluster.lostUnits ?? []), ...(cluster.platform?.missing ?? [])];
  const names = new Set([...cluster.units.map((unit) => unit.name), ...absent].filter(isIncluded));
  const groups = [...names].map((name) => {
    const instances = cluster.units.filter((unit) => unit.name === name);
    const isGlobal =
      instances.some((unit) => unit.isGlobal) ||
      (instances.length === 0 && cluster.software?.globalUnits?.includes(name) === true);
    const expected = isGlobal ? machinesOf(cluster).length : 1;
    const missing = Math.max(0, expected - instances.length);
    const healths = [...instances.map(healthOf), ...Array<UnitHealth>(missing).fill('missing')];
    return { name, isGlobal, instances, healths };
  });
  return groups.sort((a, b) => rank(a.name) - rank(b.name) || a.name.localeCompare(b.name, 'en', { numeric: true }));
}

function rank(unitName: string): number {
  const component = componentOf(unitName);
  return component === undefined ? 0 : (subsystemOf(unitName)?.components.indexOf(component) ?? 0);
}
