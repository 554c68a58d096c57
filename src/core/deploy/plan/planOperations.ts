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
import { readFacts } from './parts';
import { chosenLines, valueId, type Edits, type ExistingApp, type Line, type Plan, type Situation } from './plan';

/** The plan before an app's first release. Only a platform with databases has plans. */
export type PlanOperations = ReturnType<typeof createPlanOperations>;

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
  const names = (Object.keys(wanted) as (keyof AppSettings)[]).filter(
    (name) => String(wanted[name]) !== String(current[name]),
  );
  return Object.fromEntries(names.map((name) => [name, wanted[name]]));
}

export function createPlanOperations(parts: OperatorParts, apps: AppOperations) {
  return {
    /** They are known before the cluster exists. */
    get rules() {
      const platform = PLATFORM_NAMES.find((name) => parts.deps.platformOf({ platform: name }).databases !== undefined);
      return parts.deps.platformOf({ ...(platform && { platform }) }).apps.rules;
    },
    /** `dockerfile` is one that the user has chosen. @throws ClusterError invalidInput */
    readFolder: (folder: string, dockerfile?: string) => readFacts(parts.deps.deployTools.folders, folder, dockerfile),
    make: makePlan,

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
