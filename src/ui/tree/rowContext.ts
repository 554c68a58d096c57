import { canPowerOn, hasControlPanel, isPublic, isSimulated } from '../../core/model/cluster';
import type { ClusterSnapshot } from '../../core/model/snapshot';

const PROVIDER_ABILITIES = { controlPanel: hasControlPanel, powerOn: canPowerOn, public: isPublic };

/** `.no-units.no-users`: what the platform lacks. */
export const platformSuffix = ({ software }: ClusterSnapshot): string =>
  software.lacks.map((ability) => `.no-${ability}`).join('');

/** The end of the `contextValue` of a cluster or a node: what platform and provider lack, or `.practice` for the provider. */
export function menuSuffix(cluster: ClusterSnapshot): string {
  const lacks = Object.entries(PROVIDER_ABILITIES).flatMap(([name, has]) => (has(cluster) ? [] : `.no-${name}`));
  return `${platformSuffix(cluster)}${isSimulated(cluster) ? '.practice' : lacks.join('')}`;
}
