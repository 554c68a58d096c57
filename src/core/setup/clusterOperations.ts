import { checkPrivateKey } from '../ssh/keys/privateKey';
import { MIN_NODES, type ClusterSpec, type PlatformName } from '../model/cluster';
import type { Choices, OperationContext, OwnKey, PlanPreview, Preferences, Suggestion } from '../model/requests';
import type { ClusterSnapshot } from '../model/snapshot';
import { previewPlan } from '../preflight/preview';
import { createPlan } from './createPlan';
import { destroyCluster } from './destroyCluster';
import type { OperatorParts } from '../operations/operatorParts';
import { prepareCluster } from './prepareCluster';
import { type Interrupted, resumeCluster } from './resumeCluster';
import { readChoices, suggest } from './suggest';
import type { Obstacle } from '../model/obstacles';
import type { ProviderName } from '../model/providers';
import type { Planning } from '../ports/platformTraits';
import { stepsFor } from '../ports/step';
import type { Known } from '../preflight/preflight';
import { checkSpec } from '../preflight/specRules';

/** A cluster from its plan to its end. */
export interface ClusterOperations {
  /** Rejects with tokenMissing, tokenRejected and so on, or with what this computer's Docker lacks, before the user is asked anything. */
  choices(provider: ProviderName, signal?: AbortSignal, platform?: PlatformName): Promise<Choices>;
  /** Fills in missing values from what the provider offers. */
  suggest(provider: ProviderName, choices: Choices, preferences: Preferences, platform?: PlatformName): Suggestion;
  /** Checks the values without any request. */
  checkSpec(spec: ClusterSpec): readonly Obstacle[];
  /** Checks a key before it is used. `locked`: it needs a passphrase. Throws keyUnusable. */
  checkKey(key: OwnKey): 'usable' | 'locked';
  /** Read-only. Reports all obstacles at once. */
  preview(spec: ClusterSpec, context: OperationContext): Promise<PlanPreview>;
  create(spec: ClusterSpec, context: OperationContext, ownKey?: OwnKey): Promise<ClusterSnapshot>;
  resume(clusterId: string, context: OperationContext): Promise<ClusterSnapshot>;
  destroy(clusterId: string, context: OperationContext): Promise<void>;
  /** The images of nodes that this computer keeps although no cluster uses them. Undefined: there are none. */
  unusedImages(provider: ProviderName): Promise<{ remove(signal?: AbortSignal): Promise<void> } | undefined>;
}

/** The clusters that the account has and this computer does not. */
interface Unknown {
  ensureReach(clusterId: string): Promise<void>;
  forget(clusterId: string): void;
}

export function createClusterOperations(
  parts: OperatorParts,
  interrupted: Interrupted,
  unknown: Unknown,
  data: { guardDestroy(clusterId: string, context: OperationContext, destroy: () => Promise<void>): Promise<void> },
): ClusterOperations {
  const { deps, clusterStore } = parts;
  const planningOf = (platform: PlatformName = 'deis'): Planning => deps.platformOf({ platform }).planning;
  const knownFor = (spec: ClusterSpec): Known => ({
    platform: deps.platformOf(spec),
    existingNames: clusterStore
      .all()
      .filter((journal) => journal.spec.provider === spec.provider)
      .flatMap(({ nodes }) => nodes.map(({ name }) => name)),
  });

  async function resume(clusterId: string, context: OperationContext): Promise<ClusterSnapshot> {
    await resumeCluster({ ...parts, ...interrupted }, clusterId, context);
    return parts.snapshotOf(clusterId);
  }

  return {
    async choices(provider, signal, platform) {
      const { cloud, computer } = await deps.openProvider(provider);
      await computer?.check(MIN_NODES, signal);
      return await readChoices(cloud, planningOf(platform), signal);
    },
    suggest: (provider, choices, preferences, platform) =>
      suggest(provider, planningOf(platform), choices, preferences),
    checkSpec: (spec) => checkSpec(spec, deps.platformOf(spec)),
    checkKey: (key) => checkPrivateKey(key, deps.readOpenSshKey),
    async preview(spec, context) {
      const provider = await deps.openProvider(spec.provider);
      const steps = stepsFor(provider, createPlan(spec, deps.platformOf(spec))).map(({ title }) => title);
      return await previewPlan(provider, spec, { ...knownFor(spec), steps }, context);
    },
    async create(spec, context, ownKey) {
      const provider = await deps.openProvider(spec.provider);
      const id = await prepareCluster({ deps, clusterStore, provider, known: knownFor(spec) }, spec, context, ownKey);
      context.onCreated?.(id);
      return await resume(id, context);
    },
    resume,
    async destroy(clusterId, context) {
      await unknown.ensureReach(clusterId);
      await data.guardDestroy(clusterId, context, () => destroyCluster(parts, clusterId, context));
      unknown.forget(clusterId);
    },
    async unusedImages(provider) {
      const image = (await deps.openProvider(provider)).computer?.image;
      if (image === undefined || (await image.listUnused()).length === 0) return undefined;
      return { remove: (signal) => image.removeUnused(signal) };
    },
  };
}
