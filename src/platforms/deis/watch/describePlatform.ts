import { BUILDER, isPlatformUnit, isStateful, platformUnits } from '../model/platformUnits';
import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import { joinNames } from '../../../core/model/format';
import { wantedRouters } from '../model/routerCount';
import type { PlatformSnapshot } from '../../../core/model/cluster/snapshot';
import type { FleetSeen } from './fleetSeen';
import type { UnitView } from '../../../core/ports/units';

/** Whether a user has run `deisctl install stateless-platform`. `names`: the platform's units in fleet. */
export const isStatelessPlatform = (spec: Pick<ClusterSpec, 'installPlatform'>, names: readonly string[]): boolean =>
  !spec.installPlatform && !names.some(isStateful);

/** Compares the units in fleet with what deisctl installs. Undefined if no platform is expected yet. */
export function describePlatform(cluster: UnitView, { units, routerCount }: FleetSeen): PlatformSnapshot | undefined {
  if (cluster.activity !== undefined) {
    return undefined;
  }
  const known = units.filter(({ name }) => isPlatformUnit(name));
  if (known.length === 0) {
    return cluster.spec.installPlatform ? { state: 'notInstalled', missing: [], stopped: [] } : undefined;
  }
  const names = known.map(({ name }) => name);
  const isStateless = isStatelessPlatform(cluster.spec, names);
  const missing = platformUnits(wantedRouters(cluster.spec, names, routerCount))
    .map(({ name }) => name)
    .filter((name) => !isStateless || !isStateful(name))
    .filter((name) => !names.includes(name) && (name !== BUILDER || cluster.journal?.builderProblem === undefined));
  const stopped = known.filter(({ desiredState }) => desiredState !== 'launched').map(({ name }) => name);
  const isWhole = missing.length === 0 && stopped.length === 0;
  return { state: stopped.length === known.length ? 'stopped' : isWhole ? 'complete' : 'incomplete', missing, stopped };
}

/** What is wrong with the platform and, unless Repair Cluster fixes it, the command to run. */
export function describePlatformTrouble({ state, missing, stopped }: PlatformSnapshot): string | undefined {
  switch (state) {
    case 'complete':
      return undefined;
    case 'notInstalled':
      return 'the platform is not installed: run Start Platform';
    case 'stopped':
      return 'the platform is stopped: run Start Platform';
    case 'incomplete':
      return missing.length > 0 ? `${nameSome(missing)} missing from the platform` : `${nameSome(stopped)} stopped`;
  }
}

/** Three names, because this is part of the cluster's summary. */
function nameSome(names: readonly string[]): string {
  return `${joinNames(names, 3)} ${names.length === 1 ? 'is' : 'are'}`;
}
