import { MIN_NODES } from '../defaults/nodes';
import { invalidInput } from '../model/errors';
import type { DataKeeper, DataLoss } from '../operations/appNotes';
import { checkPrivateKey } from '../ssh/keys/privateKey';
import type { ClusterSpec, PlatformName } from '../model/cluster/cluster';
import type { Choices, OperationContext, OwnKey, PlanPreview, Preferences } from '../model/cluster/requests';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { previewPlan } from '../preflight/preview';
import { createPlan } from './createPlan';
import { destroyCluster } from './destroyCluster';
import type { OperatorParts } from '../operations/operatorParts';
import { prepareCluster } from './prepareCluster';
import { type Interrupted, resumeCluster } from './resumeCluster';
import { readChoices, suggest } from './suggest';
import type { ProviderName } from '../model/machines/providers';
import type { Planning } from '../ports/platformTraits';
import { stepsFor } from '../ports/step';
import type { Known } from '../preflight/preflight';
import { checkSpec } from '../preflight/specRules';

/** A cluster from its plan to its end. */
export type ClusterOperations = ReturnType<typeof createClusterOperations>;

/** The clusters that the account has and this computer does not. */
interface Unknown {
  ensureReach(clusterId: string): Promise<void>;
  forget(clusterId: string): void;
}

export function createClusterOperations(
  parts: OperatorParts,
  interrupted: Interrupted,
  unknown: Unknown,
  keepers: readonly DataKeeper[],
) {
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

  const findLosses = async (clusterId: string, signal: AbortSignal): Promise<DataLoss[]> =>
    (await Promise.all(keepers.map(async (each) => (await each.findLoss?.(clusterId, signal)) ?? []))).flat();

  return {
    /** Rejects with tokenMissing, tokenRejected and so on, or with what this computer's Docker lacks, before the user is asked anything. */
    async choices(provider: ProviderName, signal?: AbortSignal, platform?: PlatformName): Promise<Choices> {
      const { cloud, computer } = await deps.openProvider(provider);
      await computer?.check(MIN_NODES, signal);
      return await readChoices(cloud, planningOf(platform), signal);
    },
    /** Fills in missing values from what the provider offers. */
    suggest: (provider: ProviderName, choices: Choices, preferences: Preferences, platform?: PlatformName) =>
      suggest(provider, planningOf(platform), choices, preferences),
    /** Checks the values without any request. */
    checkSpec: (spec: ClusterSpec) => checkSpec(spec, deps.platformOf(spec)),
    /** Checks a key before it is used. `locked`: it needs a passphrase. Throws keyUnusable. */
    checkKey: (key: OwnKey) => checkPrivateKey(key, deps.readOpenSshKey),
    /** Read-only. Reports all obstacles at once. */
    async preview(spec: ClusterSpec, context: OperationContext): Promise<PlanPreview> {
      const provider = await deps.openProvider(spec.provider);
      const steps = stepsFor(provider, createPlan(spec, deps.platformOf(spec))).map(({ title }) => title);
      return await previewPlan(provider, spec, { ...knownFor(spec), steps }, context);
    },
    async create(spec: ClusterSpec, context: OperationContext, ownKey?: OwnKey): Promise<ClusterSnapshot> {
      const provider = await deps.openProvider(spec.provider);
      const id = await prepareCluster({ deps, clusterStore, provider, known: knownFor(spec) }, spec, context, ownKey);
      context.onCreated?.(id);
      return await resume(id, context);
    },
    resume,
    /** What `destroy` would delete. It needs neither the nodes nor the journal. */
    findLosses,
    /** Refuses if that would lose data, unless the context has `deleteDatabases`. */
    async destroy(clusterId: string, context: OperationContext) {
      await unknown.ensureReach(clusterId);
      const losses = context.deleteDatabases === true ? [] : await findLosses(clusterId, context.signal);
      if (losses.length > 0) {
        const sentences = losses.map(({ sentence }) => sentence).join(' ');
        throw invalidInput(`Destroying this cluster needs "deleteDatabases": true. ${sentences}`, 'destroyCluster');
      }
      const spec = clusterStore.get(clusterId)?.spec;
      await destroyCluster(parts, clusterId, context);
      for (const keeper of keepers) await keeper.forget(clusterId, context, spec);
      unknown.forget(clusterId);
    },
    /** The images of nodes that this computer keeps although no cluster uses them. Undefined: there are none. */
    async unusedImages(provider: ProviderName): Promise<{ remove(signal?: AbortSignal): Promise<void> } | undefined> {
      const image = (await deps.openProvider(provider)).computer?.image;
      if (image === undefined || (await image.listUnused()).length === 0) return undefined;
      return { remove: (signal) => image.removeUnused(signal) };
    },
  };
}
