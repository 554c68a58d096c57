import type { AccessOperations } from './access/access';
import type { KeyOperations } from './access/keyOperations';
import type { RedisOperations } from './redis/redisOperations';
import type { AdminOperations } from './admin/adminOperations';
import type { SendRequest } from './operations/ask';
import type { AppOperations } from './apps/appOperations';
import type { DeployOperations } from './deploy/deployOperations';
import type { PlanOperations } from './deploy/planOperations';
import type { DnsOperations } from './dns/dnsOperations';
import type { DrillOperations } from './drill/drillOperations';
import type { GitOperations } from './git/gitOperations';
import type { HistoryOperations } from './dashboard/historyOperations';
import type { LessonOperations } from './lesson/lessonOperations';
import type { ClusterSnapshot } from './model/cluster/snapshot';
import type { MemberOperations } from './nodes/memberOperations';
import type { PlatformConfigOperations } from './admin/platformConfig';
import type { QuorumOperations } from './quorum/quorumOperations';
import type { RecoveryOperations } from './nodes/recoverQuorum';
import type { Disposable } from './ports/host';
import type { RepairOperations } from './nodes/repairOperations';
import type { ServerOperations } from './servers/serverOperations';
import type { SpeedOperations } from './practice/speedOperations';
import type { UnitOperations } from './units/unitOperations';
import type { EngineOptions } from './ports/engine';
import type { ClusterOperations } from './setup/clusterOperations';
import type { NodeOperations } from './nodes/nodeOperations';
import type { AccountOperations } from './account/accountOperations';
import type { FaultOperations } from './practice/faultOperations';
import type { InstallationOperations } from './admin/installationOperations';
import type { UpdateOperations } from './upkeep/updateOperations';
import type { ResizeOperations } from './nodes/resizeOperations';
import type { ReservedIpTokenOperations } from './reservedIp/reservedIpToken';
import type { DatabaseOperations } from './database/databaseOperations';
import type { ClusterRestoreOperations } from './restore/clusterRestoreOperations';
import type { BackupOperations } from './backups/backupOperations';
import type { AlertOperations } from './alerts/alertOperations';
import type { ProductionOperations } from './production/productionOperations';

/**
 * Everything the user can do. `createOperator.ts` implements it; only commands call it. Every operation can be repeated,
 * rejects with a ClusterError (or the signal's reason) and leaves a journal to resume from.
 */
export interface Operator extends Disposable {
  /** Last known state of all clusters, newest first, as plain JSON. */
  snapshots(): readonly ClusterSnapshot[];
  onDidChange(listener: () => void): Disposable;
  /** Polls until the returned handle is disposed. */
  watch(): Disposable;
  refresh(clusterId?: string): Promise<void>;
  readonly ask: SendRequest;

  /** Create, resume, destroy. */
  readonly clusters: ClusterOperations;
  readonly nodes: NodeOperations;
  readonly account: AccountOperations;
  /** Export Access, Import Access. */
  readonly access: AccessOperations;
  /** Revoke Access. */
  readonly keys: KeyOperations;

  /** Replace Node, Add Node, Remove Node. */
  readonly members: MemberOperations;
  /** Choosing servers of the user. */
  readonly servers: ServerOperations;
  /** Recover Quorum. */
  readonly recovery: RecoveryOperations;
  /** Update Nodes. */
  readonly updates: UpdateOperations;
  /** Resize Nodes. */
  readonly sizes: ResizeOperations;
  /** Give and Withdraw Reserved IP Token. */
  readonly reservedIpToken: ReservedIpTokenOperations;
  /** Repair Cluster. */
  readonly repairs: RepairOperations;

  readonly apps: AppOperations;
  readonly deploys: DeployOperations;
  readonly plans: PlanOperations;
  readonly databases: DatabaseOperations;
  readonly redis: RedisOperations;
  readonly backups: BackupOperations;
  readonly clusterRestores: ClusterRestoreOperations;
  readonly alerts: AlertOperations;
  readonly git: GitOperations;
  readonly dns: DnsOperations;
  readonly production: ProductionOperations;

  readonly installation: InstallationOperations;
  readonly platformConfig: PlatformConfigOperations;
  /** Start, stop and restart one unit, and read its file. */
  readonly units: UnitOperations;
  readonly admin: AdminOperations;

  readonly drills: DrillOperations;
  readonly history: HistoryOperations;
  /** The timeline of Show Quorum. */
  readonly quorum: QuorumOperations;
  readonly lessons: LessonOperations;
  readonly faults: FaultOperations;
  readonly speeds: SpeedOperations;
}

/** The type of `createEngine` in `src/engine.ts`. Resolves when the journals are read. */
export type CreateEngine = (options: EngineOptions) => Promise<Operator>;
