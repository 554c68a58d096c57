import type { UnitNames } from '../../../core/model/cluster/snapshot';
import { isDeisUnit } from '../../../core/model/cluster/units';

/** The units that `deisctl install platform` creates (Deis 1.13, deisctl/cmd/cmd.go). */

export interface PlatformUnit {
  readonly name: string;
  /** The name in deisctl. */
  readonly target: string;
  readonly isGlobal: boolean;
}

const globalUnit = (target: string): PlatformUnit => ({ name: `deis-${target}.service`, target, isGlobal: true });
const singleUnit = (target: string): PlatformUnit => ({ name: `deis-${target}.service`, target, isGlobal: false });

/** Six global units, six single units and the routers: 41 instances on five nodes with five routers. */
export function platformUnits(routerMeshSize: number): PlatformUnit[] {
  return [
    ...['store-daemon', 'store-monitor', 'store-metadata', 'store-volume'].map(globalUnit),
    singleUnit('store-gateway@1'),
    singleUnit('logger'),
    globalUnit('logspout'),
    ...['database', 'registry@1', 'controller', 'builder'].map(singleUnit),
    globalUnit('publisher'),
    ...Array.from({ length: routerMeshSize }, (_, i) => singleUnit(`router@${i + 1}`)),
  ];
}

/** The number in `deis-router@2.service`. Undefined for other units. */
export function routerNumber(unit: string): number | undefined {
  const digits = /^deis-router@(\d{1,4})\.service$/.exec(unit)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export const isRouter = (unit: string): boolean => routerNumber(unit) !== undefined;

/** 0 without routers. */
export const highestRouter = (unitNames: readonly string[]): number =>
  unitNames.reduce((highest, name) => Math.max(highest, routerNumber(name) ?? 0), 0);

/**
 * The number of routers that commands install and start without asking. The user may have changed it with `deisctl scale`, which
 * numbers routers without gaps. `wantedRouters` also counts missing ones with higher numbers.
 */
export const plannedRouters = (unitNames: readonly string[], routerMeshSize: number): number =>
  highestRouter(unitNames) || routerMeshSize;

const ADDRESS_KEYS: Readonly<Record<string, string>> = {
  'deis-store-gateway@1.service': '/deis/store/gateway/host',
  'deis-logger.service': '/deis/logs/host',
  'deis-database.service': '/deis/database/host',
  'deis-registry@1.service': '/deis/registry/host',
  'deis-controller.service': '/deis/controller/host',
  'deis-builder.service': '/deis/builder/host',
};

/** Where a component publishes its address in etcd once it serves. Undefined: it publishes none. */
export const addressKey = (unit: string, privateAddress: string): string | undefined =>
  isRouter(unit) ? `/deis/router/hosts/${privateAddress}` : ADDRESS_KEYS[unit];

/** An optional unit that `deisctl start|stop|uninstall platform` ignores. */
const STORE_ADMIN = 'deis-store-admin.service';

/** Whether `deisctl start|stop|uninstall platform` acts on the unit. */
export const isPlatformUnit = (name: string): boolean => isDeisUnit(name) && name !== STORE_ADMIN;

/** Whether `deisctl install stateless-platform` leaves the unit out. */
export const isStateful = (name: string): boolean => name.startsWith('deis-store-') || name === 'deis-database.service';

/** The fleet unit, named as in the guide. */
export const SWAP_UNIT = 'swapon.service';

const GLOBAL_UNITS: readonly string[] = [
  SWAP_UNIT,
  STORE_ADMIN,
  ...platformUnits(0).flatMap(({ name, isGlobal }) => (isGlobal ? [name] : [])),
];

/**
 * deis-builder builds an image at each start, from files that may no longer be on the Internet. Without it `git push` does
 * not work, but images can still be released.
 */
export const BUILDER = 'deis-builder.service';

export const UNIT_NAMES: UnitNames = {
  work: 'units',
  router: 'deis-router',
  globalUnits: GLOBAL_UNITS,
  swapUnit: SWAP_UNIT,
  keyUnits: {
    'deis-database.service': 'database',
    'deis-controller.service': 'controller',
    'deis-registry@1.service': 'registry',
    [BUILDER]: 'builder',
  },
};
