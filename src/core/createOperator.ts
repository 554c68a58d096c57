import { createAccess, type AccessOperations } from './access/access';
import { listBilled } from './access/billed';
import { UnknownClusters } from './access/unknownClusters';
import { ClusterError } from './errors';
import { ClusterStore } from './clusterStore';
import { prepareCluster } from './prepareCluster';
import { destroyCluster } from './destroyCluster';
import { keepChoice } from './guide/platformChoice';
import { createPlan, platformPlan, swapPlan } from './guide/plans';
import { previewPlan } from './guide/preflight/preview';
import { checkPrivateKey } from './guide/keys/privateKey';
import { PLATFORM_COMMANDS, SWAP_COMMAND } from './guide/tryAgain';
import { createAdminOperations } from './admin/adminOperations';
import { createAppOperations } from './apps/appOperations';
import { createDeployOperations } from './deploy/deployOperations';
import { createDnsOperations } from './dns/dnsOperations';
import { createDrillOperations } from './drill/drillOperations';
import { createHistoryOperations } from './history/historyOperations';
import { Jobs } from './jobs';
import { createLessonOperations, withDeployStep, withDrillStep } from './lesson/lessonOperations';
import { createMemberOperations, type MemberOperations } from './members/memberOperations';
import { createRecoveryOperations, type RecoveryOperations } from './members/recoverQuorum';
import type { Account } from './model/cloud';
import type { ClusterSpec, ProviderName } from './model/cluster';
import type { ActiveFault } from '../../practice/src/protocol';
import type { ClusterSnapshot } from './model/snapshot';
import type { Operator } from './operator';
import type {
  Billed,
  SimulatedFailure,
  Choices,
  OperationContext,
  OwnKey,
  PlanPreview,
  PlatformVerb,
  PowerDecision,
  PowerOffForecast,
  PowerVerb,
  Suggestion,
  UnknownCluster,
  Preferences,
} from './requests';
import type { OperatorDeps, OperatorParts } from './operatorParts';
import type { Disposable, NodeConnection } from './ports';
import { createPlatformConfigOperations } from './platformConfig';
import { Operations } from './plan/operations';
import { Power } from './power';
import { createQuorumOperations } from './quorum/quorumOperations';
import { createRepairOperations, type RepairOperations } from './repair/repairOperations';
import { parseFault } from './parse/fault';
import { resumeCluster } from './resumeCluster';
import { tokenSecret } from './secretKeys';
import { createSpeedOperations } from './speed/speedOperations';
import { readChoices, suggest } from './suggest';
import { FaultWatch } from './watch/faultWatch';
import { readNodeAccess, type NodeAccess } from './nodeAccess';
import { createUnitOperations, type UnitOperations } from './units/unitOperations';
import { realTime } from './watch/pollInterval';

/** Creates the operator. Resolves when the journals are read, so that `snapshots()` has every cluster. */
export async function createOperator(deps: OperatorDeps): Promise<Operator> {
  const operations = new Operations(
    (id) => clusterStore.lockFileOf(id),
    (id) => clusterStore.touch(id),
  );
  const clusterStore: ClusterStore = new ClusterStore({ ...deps, activityOf: (id) => operations.activityOf(id) });
  await clusterStore.folder.make();
  await clusterStore.load();
  clusterStore.watch();
  return new ClusterOperator(deps, clusterStore, operations);
}

class ClusterOperator implements Operator, OperatorParts {
  readonly #listeners = new Set<() => void>();
  readonly #faults: FaultWatch;
  readonly #unknown: UnknownClusters;
  readonly #power: Power;
  readonly jobs: Jobs;
  readonly members: MemberOperations;
  readonly recovery: RecoveryOperations;
  readonly repairs: RepairOperations;
  readonly platformConfig: Operator['platformConfig'];
  readonly units: UnitOperations;
  readonly access: AccessOperations;
  readonly admin: Operator['admin'];
  readonly apps: Operator['apps'];
  readonly deploys: Operator['deploys'];
  readonly dns: Operator['dns'];
  readonly drills: Operator['drills'];
  readonly history: Operator['history'];
  readonly speeds: Operator['speeds'];
  readonly quorum: Operator['quorum'];
  readonly lessons: Operator['lessons'];

  constructor(
    readonly deps: OperatorDeps,
    readonly clusterStore: ClusterStore,
    readonly operations: Operations,
  ) {
    this.jobs = new Jobs(deps, clusterStore, operations);
    this.members = createMemberOperations(this);
    this.units = createUnitOperations(this);
    this.recovery = createRecoveryOperations(this);
    this.#power = new Power(this.jobs);
    this.repairs = createRepairOperations(this);
    this.platformConfig = createPlatformConfigOperations(this);
    this.#faults = new FaultWatch({
      openProvider: (name) => deps.openProvider(name),
      providersInUse: () => deps.observer.snapshots().map(({ provider }) => provider),
      time: realTime,
      log: deps.log,
      onDidChange: () => this.#announce(),
    });
    this.#unknown = new UnknownClusters({
      openCloud: async () =>
        (await deps.secrets.get(tokenSecret('digitalocean'))) === undefined
          ? undefined
          : (await deps.openProvider('digitalocean')).cloud,
      idsHere: () => clusterStore.folder.ids(),
      time: realTime,
      log: deps.log,
      onDidChange: () => this.#announce(),
    });
    this.lessons = createLessonOperations(this);
    this.admin = createAdminOperations(this);
    this.apps = createAppOperations(this);
    this.deploys = withDeployStep(createDeployOperations(this), this.lessons);
    this.dns = createDnsOperations(this);
    this.drills = withDrillStep(createDrillOperations(this, this.dns), this.lessons);
    this.history = createHistoryOperations(this);
    this.speeds = createSpeedOperations({ deps, changed: () => this.#announce() });
    this.quorum = createQuorumOperations(this);
    this.access = createAccess(this, (id) => this.#unknown.forget(id));
  }

  get #areas(): readonly (Disposable & { watch(): Disposable })[] {
    return [this.admin, this.apps, this.deploys, this.dns, this.drills, this.history];
  }

  changed(): void {
    this.#announce();
  }

  #announce(): void {
    this.#listeners.forEach((listener) => listener());
  }

  snapshots(): readonly ClusterSnapshot[] {
    return this.deps.observer.snapshots().map((cluster) => {
      const faults = this.#faults.activeIn(cluster.provider).filter((active) => affects(active, cluster));
      return faults.length === 0 ? cluster : { ...cluster, faults };
    });
  }

  onDidChange(listener: () => void): { dispose(): void } {
    const entry = (): void => listener();
    const handle = this.deps.observer.onDidChange(entry);
    this.#listeners.add(entry);
    return {
      dispose: () => {
        handle.dispose();
        this.#listeners.delete(entry);
      },
    };
  }

  watch(): { dispose(): void } {
    const handles = [this.deps.observer, this.#faults, this.#unknown, ...this.#areas].map((part) => part.watch());
    return { dispose: () => handles.forEach((handle) => handle.dispose()) };
  }

  async refresh(clusterId?: string): Promise<void> {
    await this.clusterStore.load();
    const refreshes = [this.deps.observer.refresh(clusterId), this.#faults.refresh()];
    await Promise.all(clusterId === undefined ? [...refreshes, this.#unknown.refresh()] : refreshes);
  }

  faults(): readonly SimulatedFailure[] {
    return this.#faults.active;
  }

  async startFailure(provider: ProviderName, fault: unknown): Promise<SimulatedFailure> {
    return { ...(await this.#faults.add(provider, parseFault(fault))), provider };
  }

  async repair(provider: ProviderName, faultId?: string): Promise<void> {
    await this.#faults.remove(provider, faultId);
  }

  async choices(provider: ProviderName, signal?: AbortSignal): Promise<Choices> {
    return await readChoices((await this.deps.openProvider(provider)).cloud, signal);
  }

  suggest(provider: ProviderName, choices: Choices, preferences: Preferences): Suggestion {
    return suggest(provider, choices, preferences);
  }

  async preview(spec: ClusterSpec, context: OperationContext): Promise<PlanPreview> {
    const provider = await this.deps.openProvider(spec.provider);
    const steps = createPlan(spec).map(({ title }) => title);
    return await previewPlan(provider, spec, { existingNames: this.#existingNames(spec.provider), steps }, context);
  }

  async create(spec: ClusterSpec, context: OperationContext, ownKey?: OwnKey): Promise<ClusterSnapshot> {
    const provider = await this.deps.openProvider(spec.provider);
    const start = {
      deps: this.deps,
      clusterStore: this.clusterStore,
      provider,
      existingNames: this.#existingNames(spec.provider),
    };
    const id = await prepareCluster(start, spec, context, ownKey);
    context.onCreated?.(id);
    return await this.resume(id, context);
  }

  async resume(clusterId: string, context: OperationContext): Promise<ClusterSnapshot> {
    await resumeCluster(this, clusterId, context);
    return this.snapshotOf(clusterId);
  }

  async destroy(clusterId: string, context: OperationContext): Promise<void> {
    await this.#unknown.ensureReach(clusterId);
    await destroyCluster(this, clusterId, context);
    this.#unknown.forget(clusterId);
  }

  async checkToken(token: string, signal?: AbortSignal): Promise<Account> {
    return await this.deps.accountOf(token, signal);
  }

  checkKey(key: OwnKey): 'usable' | 'locked' {
    return checkPrivateKey(key, this.deps.readOpenSshKey);
  }

  async listBilled(provider: ProviderName, signal?: AbortSignal): Promise<Billed[]> {
    const { cloud } = await this.deps.openProvider(provider);
    const journals = this.clusterStore.all().filter(({ spec }) => spec.provider === provider);
    return await listBilled(cloud, journals, signal);
  }

  async findUnknownClusters(): Promise<void> {
    await this.#unknown.refresh();
  }

  unknownClusters(): readonly UnknownCluster[] {
    return this.#unknown.list();
  }

  async forecastPowerOff(clusterId: string, nodeName: string, signal?: AbortSignal): Promise<PowerOffForecast> {
    return await this.#power.forecast(clusterId, nodeName, signal);
  }

  async power(
    clusterId: string,
    nodeName: string,
    verb: PowerVerb,
    context: OperationContext,
    decision?: PowerDecision,
  ): Promise<void> {
    await this.#power.change(clusterId, nodeName, verb, context, decision);
    await this.deps.observer.refresh(clusterId);
  }

  async registerSwap(clusterId: string, context: OperationContext): Promise<void> {
    await this.jobs.run({
      clusterId,
      activity: 'working',
      context,
      needsQuorum: true,
      command: SWAP_COMMAND,
      steps: (journal) => swapPlan(journal.data.spec),
    });
    await this.deps.observer.refresh(clusterId);
  }

  async platform(clusterId: string, verb: PlatformVerb, context: OperationContext): Promise<void> {
    await this.jobs.run({
      clusterId,
      activity: 'working',
      context,
      needsQuorum: true,
      command: PLATFORM_COMMANDS[verb],
      before: (run) => keepChoice(run, verb),
      steps: () => platformPlan(verb),
    });
    await this.deps.observer.refresh(clusterId);
  }

  connect(clusterId: string, nodeName: string, signal?: AbortSignal): Promise<NodeConnection> {
    return this.clusterStore.connect(clusterId, nodeName, signal);
  }

  async readAccess(clusterId: string, nodeName: string, signal?: AbortSignal): Promise<NodeAccess> {
    return await readNodeAccess(this, clusterId, nodeName, signal);
  }

  dispose(): void {
    this.#areas.forEach((area) => area.dispose());
    this.quorum.dispose();
    this.lessons.dispose();
    this.#faults.dispose();
    this.#unknown.dispose();
    this.operations.dispose();
    this.clusterStore.dispose();
    this.deps.observer.dispose();
  }

  #existingNames(provider: ProviderName): string[] {
    return this.clusterStore
      .all()
      .filter(({ spec }) => spec.provider === provider)
      .flatMap(({ nodes }) => nodes.map(({ name }) => name));
  }

  snapshotOf(clusterId: string): ClusterSnapshot {
    const snapshot = this.snapshots().find(({ id }) => id === clusterId);
    if (snapshot === undefined) {
      throw new ClusterError(`Cluster ${clusterId} is not on this computer.`, { code: 'notFound', remedy: 'refresh' });
    }
    return snapshot;
  }
}

/** API failures affect every cluster of the provider; others affect the clusters whose droplets they name. */
function affects({ fault }: ActiveFault, { nodes }: ClusterSnapshot): boolean {
  const ids = 'dropletId' in fault ? [fault.dropletId] : 'groups' in fault ? fault.groups.flat() : undefined;
  return ids === undefined || nodes.some(({ dropletId }) => ids.includes(dropletId));
}
