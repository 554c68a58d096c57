import { checkPrivateKey } from '../keys/privateKey';
import type { ClusterSpec, ProviderName } from '../model/cluster';
import type { Choices, OperationContext, OwnKey, PlanPreview, Preferences, Suggestion } from '../model/requests';
import type { ClusterSnapshot } from '../model/snapshot';
import { previewPlan } from '../preflight/preview';
import { createPlan } from './createPlan';
import { destroyCluster } from './destroyCluster';
import type { OperatorParts } from './operatorParts';
import { prepareCluster } from './prepareCluster';
import { type Interrupted, resumeCluster } from './resumeCluster';
import { readChoices, suggest } from './suggest';

/** A cluster from its plan to its end. */
export interface ClusterOperations {
  /** Rejects with tokenMissing, tokenRejected and so on, before the user is asked anything. */
  choices(provider: ProviderName, signal?: AbortSignal): Promise<Choices>;
  /** Fills in missing values from what the provider offers. */
  suggest(provider: ProviderName, choices: Choices, preferences: Preferences): Suggestion;
  /** Checks a key before it is used. `locked`: it needs a passphrase. Throws keyUnusable. */
  checkKey(key: OwnKey): 'usable' | 'locked';
  /** Read-only. Reports all obstacles at once. */
  preview(spec: ClusterSpec, context: OperationContext): Promise<PlanPreview>;
  create(spec: ClusterSpec, context: OperationContext, ownKey?: OwnKey): Promise<ClusterSnapshot>;
  resume(clusterId: string, context: OperationContext): Promise<ClusterSnapshot>;
  destroy(clusterId: string, context: OperationContext): Promise<void>;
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
): ClusterOperations {
  const { deps, clusterStore } = parts;
  const existingNames = (provider: ProviderName): string[] =>
    clusterStore
      .all()
      .filter(({ spec }) => spec.provider === provider)
      .flatMap(({ nodes }) => nodes.map(({ name }) => name));

  async function resume(clusterId: string, context: OperationContext): Promise<ClusterSnapshot> {
    await resumeCluster({ ...parts, ...interrupted }, clusterId, context);
    return parts.snapshotOf(clusterId);
  }

  return {
    choices: async (provider, signal) => await readChoices((await deps.openProvider(provider)).cloud, signal),
    suggest,
    checkKey: (key) => checkPrivateKey(key, deps.readOpenSshKey),
    async preview(spec, context) {
      const provider = await deps.openProvider(spec.provider);
      const steps = createPlan(spec, deps.platformOf(spec)).map(({ title }) => title);
      return await previewPlan(provider, spec, { existingNames: existingNames(spec.provider), steps }, context);
    },
    async create(spec, context, ownKey) {
      const provider = await deps.openProvider(spec.provider);
      const start = { deps, clusterStore, provider, existingNames: existingNames(spec.provider) };
      const id = await prepareCluster(start, spec, context, ownKey);
      context.onCreated?.(id);
      return await resume(id, context);
    },
    resume,
    async destroy(clusterId, context) {
      await unknown.ensureReach(clusterId);
      await destroyCluster(parts, clusterId, context);
      unknown.forget(clusterId);
    },
  };
}
