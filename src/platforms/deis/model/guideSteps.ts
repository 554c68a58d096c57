import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import type { GuideStep } from '../../../core/model/cluster/guideSteps';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';
import { isRunning } from '../../../core/model/cluster/units';
import { BUILDER, plannedRouters, platformUnits, SWAP_UNIT } from './platformUnits';
import type { Unit } from './units';

export interface GuideFacts {
  readonly units: readonly Pick<Unit, 'name' | 'desiredState'>[];
  readonly instances: readonly UnitInstance[];
  /** Whether etcd has the platform's domain. */
  readonly hasDomain?: boolean;
}

/** The guide's steps, and which of them fleet and etcd show as done. `domain`: the one that Configure Platform would set. */
export function describeGuideSteps(spec: ClusterSpec, domain: string, facts: GuideFacts): GuideStep[] {
  const stateOf = (unit: string) => facts.units.find(({ name }) => name === unit)?.desiredState ?? 'inactive';
  const runs = (unit: string): boolean => {
    const instances = facts.instances.filter(({ name }) => name === unit);
    // The platform is useful without the builder, which may never come up.
    return stateOf(unit) === 'launched' && (unit === BUILDER || (instances.length > 0 && instances.every(isRunning)));
  };
  const names = facts.units.map(({ name }) => name);
  const platform = platformUnits(plannedRouters(names, spec.routerMeshSize)).map(({ name }) => name);
  const swap: GuideStep = {
    id: 'swap',
    command: `fleetctl start ${SWAP_UNIT}`,
    explanation:
      'Makes fleet keep swap on every node. The unit file is in the home folder of each node. The guide first runs "fleetctl register", which does not exist and is not needed.',
    isDone: runs(SWAP_UNIT),
  };
  return [
    ...(spec.swapSizeMb > 0 ? [swap] : []),
    {
      id: 'configure',
      command: `deisctl config platform set domain=${domain}`,
      explanation:
        'Stores the domain of your apps in etcd. The guide also sets sshPrivateKey. The setup has done that, because the key is on this computer.',
      isDone: facts.hasDomain === true,
    },
    {
      id: 'install',
      command: `deisctl install platform --router-mesh-size=${spec.routerMeshSize}`,
      explanation: "Loads the platform's units into fleet without starting them.",
      isDone: platform.every((unit) => stateOf(unit) !== 'inactive'),
    },
    {
      id: 'start',
      command: 'deisctl start platform',
      explanation: 'Starts the units and waits until they run.',
      isDone: platform.every(runs),
    },
    {
      id: 'openPorts',
      command: 'deisctl config controller set registrationMode=admin_only',
      explanation:
        "Registers the administrator, closes registration, and only then opens the ports. A node can't change the cloud firewall, so run this step also if you have typed the command.",
      isDone: false,
    },
  ];
}
