import type { AppOperations } from '../../apps/appOperations';
import { DEFAULT_SETTINGS } from '../../model/appSettings';
import { PLATFORM_NAMES } from '../../model/cluster';
import { ignoreOldAgents } from '../../model/errors';
import { plannedApp, type KeptPlan, type PlannedApp } from '../../model/keptPlan';
import type { OperationContext } from '../../model/requests';
import type { SendRequest } from '../../operations/ask';
import type { OperatorParts } from '../../operations/operatorParts';
import type { FolderReader } from '../../ports/programs';
import { hasStage } from '../stages';
import { applyEdits, configure, type OpenCluster } from './configure';
import { toKeptPlan } from './keptPlan';
import { reviewEdits, type FileEdit } from './laterEdits';
import { makePlan } from './makePlan';
import { findNewAddresses } from './newAddresses';
import type { Edits, ExistingApp, Plan, Situation } from './plan';
import { readFacts, type Facts } from './readFacts';

/** The plan before an app's first release, and its upkeep afterwards. Only a platform with databases has plans. */
export type PlanOperations = ReturnType<typeof createPlanOperations>;

export interface PlannedFolder {
  readonly folder: string;
  readonly facts: Facts;
  readonly plan: Plan;
  readonly memory: KeptPlan | undefined;
}

async function canBuild(folders: FolderReader, top: string, build: PlannedApp['build']): Promise<boolean> {
  if (build === undefined) return false;
  // The paths come from the cluster. The reader refuses those that lead out of the folder.
  const text = await folders
    .list(top, build.place || '.')
    .then(() => folders.readText(top, build.place + build.dockerfile))
    .catch(() => undefined);
  return text !== undefined && (build.stage === undefined || hasStage(text, build.stage));
}

export function createPlanOperations(parts: OperatorParts, apps: AppOperations, ask: SendRequest) {
  const recall = async (id: string, app: string, context: OperationContext): Promise<KeptPlan | undefined> =>
    (await ask(id, 'appSettings', 'readPlan', { app }, context).catch(ignoreOldAgents))?.plan;

  const open = async (id: string, context: OperationContext): Promise<OpenCluster> => ({
    id,
    run: await parts.runner.open(id, context.signal),
    apps,
    domain: parts.snapshotOf(id).domain,
    context,
  });

  return {
    /** They are known before the cluster exists. */
    get rules() {
      const platform = PLATFORM_NAMES.find((name) => parts.deps.platformOf({ platform: name }).databases !== undefined);
      return parts.deps.platformOf({ ...(platform && { platform }) }).apps.rules;
    },
    /** `dockerfile` is one that the user has chosen. @throws ClusterError invalidInput */
    readFolder: (folder: string, dockerfile?: string) => readFacts(parts.deps.deployTools.folders, folder, dockerfile),
    make: makePlan,

    toKept: toKeptPlan,

    /** Undefined if the app has no plan, or the agents are too old to keep one. */
    recall,

    async keep(id: string, kept: KeptPlan, context: OperationContext): Promise<void> {
      await ask(id, 'appSettings', 'keepPlan', kept, context).catch(ignoreOldAgents);
    },

    /** Finds what has changed in the files of a released app. */
    async review(id: string, { folder, facts, plan, memory }: PlannedFolder, { signal }: OperationContext) {
      const run = await parts.runner.open(id, signal);
      return await reviewEdits(facts, plan, memory, async (app) => ({
        config: await run.platform.apps.readConfig(run, app),
        settings: (await apps.readDetails(id, app, signal)).settings ?? DEFAULT_SETTINGS,
        canKeepBuild: await canBuild(parts.deps.deployTools.folders, folder, plannedApp(memory, app)?.build),
      }));
    },

    async applyEdits(id: string, edits: readonly FileEdit[], context: OperationContext): Promise<void> {
      await applyEdits(await open(id, context), edits);
    },

    async findNewAddresses(id: string, app: string, newDomain: string | undefined, context: OperationContext) {
      return await findNewAddresses(await open(id, context), app, newDomain, await recall(id, app, context));
    },

    /** The details are read only for `app` and for the apps that may be part of it. */
    async readApps(id: string, app: string, signal: AbortSignal): Promise<Pick<Situation, 'existing' | 'keptData'>> {
      const { database, redis = [] } = parts.snapshotOf(id);
      const has = (all: readonly { app: string; state: string }[], name: string): boolean =>
        all.some((each) => each.app === name && each.state === 'attached');
      const existing = new Map<string, ExistingApp>();
      for (const { id: name, structure, folder, internalName = null } of await apps.list(id, signal)) {
        const details = name.startsWith(app.slice(0, 15)) ? await apps.readDetails(id, name, signal) : undefined;
        existing.set(name, {
          isReleased: Object.keys(structure).length > 0,
          configNames: details?.configNames ?? [],
          hasDatabase: has(database?.databases ?? [], name),
          hasRedis: has(redis, name),
          hasFolder: folder !== undefined,
          settings: details?.settings ?? { ...DEFAULT_SETTINGS, internalName },
        });
      }
      return {
        existing,
        keptData: database?.databases.flatMap((each) => (each.state === 'kept' ? each.app : [])) ?? [],
      };
    },

    async configure(id: string, plan: Plan, edits: Edits, context: OperationContext, isEarly = false) {
      await configure(await open(id, context), plan, edits, isEarly);
    },
  };
}
