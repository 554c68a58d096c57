import { randomBytes } from 'node:crypto';
import { DEFAULT_SETTINGS, splitCommand, type AppSettings } from '../../model/appSettings';
import { PLATFORM_NAMES } from '../../model/cluster';
import { LOCAL_DOMAIN } from '../../model/names';
import type { OperationContext } from '../../model/requests';
import type { OperatorParts } from '../../operations/operatorParts';
import type { PlatformRun } from '../../ports/platform';
import { localAddressOf } from '../../apps/appAddresses';
import type { AppOperations } from '../../apps/appOperations';
import type { Secret } from '../frameworks/framework';
import { makePlan } from './makePlan';
import { readFacts, type Facts } from './parts';
import { chosenLines, valueId, type Edits, type ExistingApp, type Line, type Plan, type Situation } from './plan';
import { ignoreOldAgents } from '../../model/errors';
import { type KeptPlan, type PlannedApp, plannedApp } from '../../model/keptPlan';
import { type ReleaseOptions, failedInReleaseCommand } from '../../model/releaseCommands';
import type { SendRequest } from '../../operations/ask';
import { hasStage } from '../stages';
import { toKeptPlan } from './keptPlan';
import { reviewEdits, type FileEdit, withEdits } from './laterEdits';
import { withNewAddress } from './newAddresses';

/** The plan before an app's first release, and its upkeep afterwards. Only a platform with databases has plans. */
export type PlanOperations = ReturnType<typeof createPlanOperations>;

export interface PlannedFolder {
  readonly folder: string;
  readonly facts: Facts;
  readonly plan: Plan;
  readonly memory: KeptPlan | undefined;
}

function generate({ bytes, encoding, prefix = '', count = 1 }: Secret): string {
  const one = (): string =>
    encoding === 'fernet' ? `${randomBytes(bytes).toString('base64url')}=` : randomBytes(bytes).toString(encoding);
  return prefix + Array.from({ length: count }, one).join(',');
}

/** Puts in the marks of `hostMark` and `addressMark`. */
async function readAddresses(
  run: PlatformRun,
  main: string,
  known: string | undefined,
): Promise<(value: string) => string> {
  const domain = known ?? run.journal.data.domain ?? LOCAL_DOMAIN;
  const { certificates = [] } = await run.platform.apps.readDetails(run, main);
  const scheme = certificates.some(({ state }) => state === 'issued' || state === 'ordering') ? 'https' : 'http';
  return (value) =>
    value.replaceAll(/\0(host|address) ([\w-]+)\0/g, (_, kind: string, app: string) =>
      kind === 'host' ? `${app}.${domain}` : (localAddressOf(run, app) ?? `${scheme}://${app}.${domain}`),
    );
}

/** A line shows the current setting unless the user has changed it, so applying it again changes nothing. */
function changesOf(lines: readonly Line[], current: AppSettings): Partial<AppSettings> {
  const wanted = { ...current };
  const commands = new Map(current.commands.map(splitCommand));
  for (const line of lines) {
    if (line.kind === 'app')
      Object.assign(wanted, {
        isPrivate: line.isPrivate,
        internalName: current.internalName ?? line.internalName ?? null,
      });
    if (line.kind === 'sticky') wanted.stickySessions = line.isChosen;
    if (line.kind === 'health') wanted.healthCheck = line.isChosen ? line.path : DEFAULT_SETTINGS.healthCheck;
    if ('forBuild' in line && line.isChosen)
      wanted.buildValues = [...new Set([...wanted.buildValues, ...line.forBuild])];
    if ('command' in line && line.command !== undefined) {
      const type = line.kind === 'process' ? line.type : line.kind;
      if (line.isChosen) commands.set(type, line.command);
      else commands.delete(type);
    }
  }
  wanted.commands = [...commands].map(([type, command]) => `${type}: ${command}`);
  return changedSettings(wanted, current);
}

function changedSettings(wanted: AppSettings, current: AppSettings): Partial<AppSettings> {
  const names = (Object.keys(wanted) as (keyof AppSettings)[]).filter(
    (name) => String(wanted[name]) !== String(current[name]),
  );
  return Object.fromEntries(names.map((name) => [name, wanted[name]]));
}

export function createPlanOperations(parts: OperatorParts, apps: AppOperations, ask: SendRequest) {
  const recall = async (id: string, app: string, context: OperationContext): Promise<KeptPlan | undefined> =>
    (await ask(id, 'appSettings', 'readPlan', { app }, context).catch(ignoreOldAgents))?.plan;

  async function canBuild(top: string, build: PlannedApp['build']): Promise<boolean> {
    if (build === undefined) return false;
    const { folders } = parts.deps.deployTools;
    // The paths come from the cluster. The reader refuses those that lead out of the folder.
    const text = await folders
      .list(top, build.place || '.')
      .then(() => folders.readText(top, build.place + build.dockerfile))
      .catch(() => undefined);
    return text !== undefined && (build.stage === undefined || hasStage(text, build.stage));
  }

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
        canKeepBuild: await canBuild(folder, plannedApp(memory, app)?.build),
      }));
    },

    async applyEdits(id: string, edits: readonly FileEdit[], context: OperationContext): Promise<void> {
      const run = await parts.runner.open(id, context.signal);
      for (const app of new Set(edits.map((edit) => edit.app))) {
        const own = edits.filter((edit) => edit.app === app);
        const { settings = DEFAULT_SETTINGS } = await apps.readDetails(id, app, context.signal);
        const changes = changedSettings(withEdits(settings, own), settings);
        if (Object.keys(changes).length > 0) await apps.setSettings(id, app, changes, context);

        const withAddresses = await readAddresses(run, app, parts.snapshotOf(id).domain);
        const values = own
          .filter(({ kind }) => kind === 'value')
          .map(({ name, text = '' }) => [name, withAddresses(text)] as const);
        if (values.length === 0) continue;
        const set = (options?: ReleaseOptions) => apps.setConfig(id, app, Object.fromEntries(values), context, options);
        // The old code's release command must not block the deploy that follows, which runs its own.
        await set().catch(async (error: unknown) => {
          if (!failedInReleaseCommand(error)) throw error;
          await set({ skipReleaseCommand: true });
        });
      }
    },

    /** The values that should follow the domains and certificates of `app`, by the app of its folder that has them. */
    async findNewAddresses(id: string, app: string, newDomain: string | undefined, context: OperationContext) {
      const run = await parts.runner.open(id, context.signal);
      const kept = await recall(id, app, context);
      const { certificates = [] } = await apps.readDetails(id, app, context.signal);
      const change = {
        defaultHosts: [parts.snapshotOf(id).domain ?? LOCAL_DOMAIN, LOCAL_DOMAIN].map((domain) => `${app}.${domain}`),
        newDomain,
        secureHosts: certificates.flatMap(({ domain, state }) =>
          ['issued', 'ordering', 'unresolved'].includes(state) ? domain : [],
        ),
      };
      const found = new Map<string, Record<string, string>>();
      for (const { id: owner } of await apps.list(id, context.signal)) {
        // Without a kept plan, each value that has the app's address counts.
        const names = plannedApp(kept, owner)?.addresses;
        if (names === undefined && owner !== app) continue;
        const changed = Object.entries(await run.platform.apps.readConfig(run, owner)).flatMap(([name, value]) => {
          const next = names?.includes(name) === false ? value : withNewAddress(name, value, change);
          return next === value ? [] : [[name, next] as const];
        });
        if (changed.length > 0) found.set(owner, Object.fromEntries(changed));
      }
      return found;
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

    /**
     * Gives the apps, which must exist, the plan's values and settings. It replaces only what `edits` names. `isEarly`: they have no
     * stores yet, so they get only their privacy and their keys.
     */
    async configure(id: string, plan: Plan, edits: Edits, context: OperationContext, isEarly = false) {
      const run = await parts.runner.open(id, context.signal);
      const withAddresses = await readAddresses(run, plan.app, parts.snapshotOf(id).domain);
      const configs = new Map<string, Readonly<Record<string, string>>>();
      for (const { app } of chosenLines(plan, 'app')) configs.set(app, await run.platform.apps.readConfig(run, app));
      // The apps of a folder share a secret of the same name, even if an earlier try has reached only one of them.
      const secrets = new Map([...configs.values()].flatMap((config) => Object.entries(config)));
      for (const [app, config] of configs) {
        const lines = plan.lines.filter((line) => line.app === app);
        const [own] = chosenLines({ lines }, 'app');
        // A change of a running app is a release, so it gets all at once.
        if (isEarly && plan.isReleased && own?.isDone === true) continue;
        if (isEarly && own?.isPrivate === true) await apps.setSettings(id, app, { isPrivate: true }, context);
        const values = new Map<string, string>();
        for (const line of chosenLines({ lines }, 'values', 'envFile')) {
          for (const [name, value] of line.values) {
            if (isEarly && typeof value === 'string') continue;
            if (Object.hasOwn(config, name) && edits.get(valueId(line.id, name))?.text === undefined) continue;
            if (typeof value !== 'string' && !secrets.has(name)) secrets.set(name, generate(value));
            values.set(name, typeof value === 'string' ? withAddresses(value) : (secrets.get(name) ?? ''));
          }
        }
        if (values.size > 0) await apps.setConfig(id, app, Object.fromEntries(values), context);
        if (isEarly) continue;
        const { settings = DEFAULT_SETTINGS } = await apps.readDetails(id, app, context.signal);
        const changes = changesOf(lines, settings);
        if (Object.keys(changes).length > 0) await apps.setSettings(id, app, changes, context);
      }
    },
  };
}
