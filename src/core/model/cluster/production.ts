import { hasAbility, type AbilityFields } from './abilities';
import { isPublic, type AtProvider } from '../machines/providers';
import type { RebootStatus } from './reboots';

/** The lines of "Ready for production". Failover is first, because it changes the DNS records. The cluster stores these names. */
export const PRODUCTION_LINES = ['failover', 'dns', 'https', 'alerts', 'backups', 'access', 'drill'] as const;
export type ProductionLine = (typeof PRODUCTION_LINES)[number];

/** What only a computer can find out. The cluster stores it, so that other computers know it too. */
export interface ProductionNotes {
  /** The domain whose DNS records worked at the last check. Empty if they did not. */
  readonly dnsDomain?: string;
  /** The instance ids of the nodes that the last exported or imported access file knows. */
  readonly accessNodes?: number[];
  /** The last finished drill. `at` is in milliseconds since the epoch. */
  readonly drill?: { readonly at: number; readonly hasPassed: boolean };
}

export interface ProductionChange {
  readonly notes?: ProductionNotes;
  readonly dismiss?: ProductionLine;
  readonly bringBack?: ProductionLine;
}

export interface ProductionStatus extends ProductionNotes {
  readonly dismissed: readonly string[];
  readonly reboots?: RebootStatus | undefined;
  /** Absent while HTTPS is off. `uncertifiedApp` has a domain without a valid certificate. */
  readonly https?: { readonly isStaging: boolean; readonly uncertifiedApp?: string | undefined } | undefined;
}

/** The part of a cluster's snapshot that these rules read. */
interface Cluster extends AtProvider {
  readonly software: AbilityFields;
  readonly state: string;
  readonly production?: ProductionStatus;
}

export const isForProduction = (cluster: Cluster): boolean => hasAbility(cluster, 'production') && isPublic(cluster);

/** What the cluster knows about its readiness. Undefined if its agents are too old, or if it can't be asked now. */
export const productionOf = (cluster: Cluster): ProductionStatus | undefined =>
  isForProduction(cluster) && ['healthy', 'degraded', 'atRisk'].includes(cluster.state)
    ? cluster.production
    : undefined;
