import { createAccess } from './access/access';
import { createPlanOperations } from './deploy/planOperations';
import { createKeyOperations } from './access/keyOperations';
import { followRosters } from './access/rosterFollower';
import { createRedisOperations } from './redis/redisOperations';
import { UnknownClusters } from './account/unknownClusters';
import { notFound } from './model/errors';
import { ReservedIpKeeper } from './reservedIp/reservedIpKeeper';
import { createAsk } from './operations/ask';
import { ClusterStore } from './operations/clusterStore';
import { createAdminOperations } from './admin/adminOperations';
import { createAppOperations } from './apps/appOperations';
import { createDeployOperations } from './deploy/deployOperations';
import { createDnsOperations } from './dns/dnsOperations';
import { createDrillOperations } from './drill/drillOperations';
import { createGitOperations } from './git/gitOperations';
import { createHistoryOperations } from './dashboard/historyOperations';
import { OperationRunner } from './operations/operationRunner';
import { createLessonOperations, withDeployStep, withDrillStep } from './lesson/lessonOperations';
import { createMemberOperations } from './nodes/memberOperations';
import { createRecoveryOperations } from './nodes/recoverQuorum';
import type { ClusterSnapshot } from './model/cluster/snapshot';
import type { Operator } from './operator';
import type { OperatorDeps, OperatorParts } from './operations/operatorParts';
import { createPlatformConfigOperations } from './admin/platformConfig';
import { RunningOperations } from './steps/runningOperations';
import { createQuorumOperations } from './quorum/quorumOperations';
import { createRepairOperations } from './nodes/repairOperations';
import { tokenSecret } from './model/cluster/secretKeys';
import { createServerOperations } from './servers/serverOperations';
import { createSpeedOperations } from './practice/speedOperations';
import { FaultWatch } from './practice/faultWatch';
import { createUnitOperations } from './units/unitOperations';
import { realTime } from './watch/pollInterval';
import { createClusterOperations } from './setup/clusterOperations';
import { createNodeOperations } from './nodes/nodeOperations';
import { createAccountOperations } from './account/accountOperations';
import { createFaultOperations, withFaults } from './practice/faultOperations';
import { createInstallationOperations } from './admin/installationOperations';
import { Listeners } from './watch/listeners';
import { createUpdateOperations } from './upkeep/updateOperations';
import { createResizeOperations } from './nodes/resizeOperations';
import { createReservedIpTokenOperations } from './reservedIp/reservedIpToken';
import { createDatabaseOperations } from './database/databaseOperations';
import { createBackupOperations } from './backups/backupOperations';
import { createClusterRestoreOperations } from './restore/clusterRestoreOperations';
import { createAlertOperations } from './alerts/alertOperations';
import { withProduction } from './production/productionOperations';
import type { Planner } from './deploy/drafts/planner';

/** Creates the operator. Resolves when the journals are read, so that `snapshots()` has every cluster. */
export async function createOperator(deps: OperatorDeps & { readonly planner: Planner }): Promise<Operator> {
  const operations = new RunningOperations(
    (id) => clusterStore.lockFileOf(id),
    (id) => clusterStore.touch(id),
    (id) => deps.observer.snapshots().find((cluster) => cluster.id === id)?.name ?? id,
  );
  const clusterStore: ClusterStore = new ClusterStore({ ...deps, activityOf: (id) => operations.activityOf(id) });
  await clusterStore.folder.make();
  await clusterStore.load();
  clusterStore.watch();

  const { observer, log } = deps;
  const { add: onDidChange, notify: changed } = new Listeners();
  const faults = new FaultWatch({
    openProvider: (name) => deps.openProvider(name),
    providersInUse: () => observer.snapshots().map(({ provider }) => provider),
    time: realTime,
    log,
    onDidChange: changed,
  });
  const unknown = new UnknownClusters({
    openCloud: async (provider) =>
      (await deps.secrets.get(tokenSecret(provider))) === undefined
        ? undefined
        : (await deps.openProvider(provider)).cloud,
    idsHere: () => clusterStore.folder.ids(),
    time: realTime,
    log,
    onDidChange: changed,
  });
  const snapshots = (): ClusterSnapshot[] => observer.snapshots().map((cluster) => withFaults(cluster, faults));
  const parts: OperatorParts = {
    deps,
    clusterStore,
    operations,
    runner: new OperationRunner(
      { ...deps, notePower: (...args) => areas.quorum.notePower(...args) },
      clusterStore,
      operations,
    ),
    platformOf: (clusterId) => deps.platformOf(clusterStore.get(clusterId)?.spec ?? {}),
    changed,
    snapshotOf: (clusterId) => snapshots().find(({ id }) => id === clusterId) ?? refuseUnknown(clusterId),
  };
  const areas: Areas = createAreas(parts, deps.planner, faults, unknown);
  observer.onDidChange(changed);
  const keeper = new ReservedIpKeeper(parts);
  const rosters = followRosters(parts);
  const watched = [
    faults,
    unknown,
    rosters,
    areas.admin,
    areas.apps,
    areas.git,
    areas.dns,
    areas.drills,
    areas.history,
    areas.production,
    areas.quorum,
  ];

  return {
    ...areas,
    snapshots,
    onDidChange,
    watch() {
      const handles = [observer, ...watched].map((part) => part.watch());
      return { dispose: () => handles.forEach((handle) => handle.dispose()) };
    },
    async refresh(clusterId) {
      await clusterStore.load();
      const refreshes = [observer.refresh(clusterId), faults.refresh(), rosters.refresh(clusterId)];
      await Promise.all(clusterId === undefined ? [...refreshes, unknown.refresh()] : refreshes);
    },
    dispose() {
      for (const part of [
        ...watched,
        keeper,
        areas.databases,
        areas.redis,
        areas.lessons,
        operations,
        clusterStore,
        observer,
      ])
        part.dispose();
    },
  };
}

type Areas = Omit<Operator, 'snapshots' | 'onDidChange' | 'watch' | 'refresh' | 'dispose'>;

function createAreas(parts: OperatorParts, planner: Planner, faults: FaultWatch, unknown: UnknownClusters): Areas {
  const ask = createAsk(parts);
  const members = createMemberOperations(parts);
  const recovery = createRecoveryOperations(parts);
  const databases = createDatabaseOperations(parts);
  const redis = createRedisOperations(parts, ask);
  const apps = createAppOperations(parts);
  const admin = createAdminOperations(parts, (id) => apps.reread(id));
  const clusters = createClusterOperations(parts, { members, recovery }, unknown, [databases, redis, apps.folders]);
  const lessons = createLessonOperations({
    ...parts,
    create: (spec, context) => clusters.create(spec, context),
    destroy: (clusterId, context) => clusters.destroy(clusterId, context),
    endFaults: (provider) => faults.remove(provider),
  });
  const plans = createPlanOperations(parts, apps, ask);
  const dns = createDnsOperations(parts);
  const areas: Omit<Areas, 'production'> = {
    ask,
    clusters,
    nodes: createNodeOperations(parts),
    account: createAccountOperations(parts, unknown),
    access: createAccess(parts, (id) => unknown.forget(id)),
    keys: createKeyOperations(parts),

    members,
    servers: createServerOperations(parts.deps, parts.clusterStore),
    recovery,
    updates: createUpdateOperations(parts),
    sizes: createResizeOperations(parts),
    reservedIpToken: createReservedIpTokenOperations(parts),
    repairs: createRepairOperations(parts),

    apps,
    databases,
    redis,
    backups: createBackupOperations(parts, ask),
    clusterRestores: createClusterRestoreOperations(parts, { ask, databases, redis, apps }),
    alerts: createAlertOperations(parts),
    git: createGitOperations(parts, (id, app, context) => apps.create(id, app, context)),
    deploys: withDeployStep(createDeployOperations(parts, { ask, apps, plans, planner, databases, redis }), lessons),
    plans,
    dns,

    installation: createInstallationOperations(parts, admin.rereadUsers),
    platformConfig: createPlatformConfigOperations(parts),
    units: createUnitOperations(parts),
    admin,

    drills: withDrillStep(createDrillOperations(parts, dns), lessons),
    history: createHistoryOperations(parts),
    quorum: createQuorumOperations(parts),
    lessons,
    faults: createFaultOperations(faults),
    speeds: createSpeedOperations(parts),
  };
  return { ...areas, ...withProduction(parts, areas) };
}

function refuseUnknown(clusterId: string): never {
  throw notFound(`Cluster ${clusterId} is not on this computer.`, 'refresh');
}
