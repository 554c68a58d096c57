import type { ClusterSnapshot } from '../../core/model/snapshot';

/** False while the cluster is being created or destroyed. */
export const canBeChanged = ({ state }: ClusterSnapshot): boolean => state !== 'creating' && state !== 'destroying';
