/** Gives the apps in a cluster the values and settings of a plan. */
import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_SETTINGS, splitCommand, type AppSettings } from '../../../model/appSettings';
import { generateSecret, type Secret } from '../../../model/generatedSecrets';
import type { AppChanges } from '../../../ports/apps';
import type { OpenCluster } from '../../addresses/openCluster';
import { chosenLines, refersToStore, valueId, type Edits, type Line, type Plan } from '../../guess/plan/plan';
import { readAddresses } from '../../addresses/siteAddresses';

type Config = Readonly<Record<string, string>>;

/** The paths that lead to other apps are the user's own, and stay. */
function withPaths(current: AppSettings['paths'], { prefixes, target, isChosen }: Line & { kind: 'paths' }) {
  const wanted = isChosen ? prefixes : [];
  const kept = current.filter(({ prefix, app }) => app !== target || wanted.includes(prefix));
  const added = wanted.filter((prefix) => !kept.some((each) => each.prefix === prefix));
  return [...kept, ...added.map((prefix) => ({ prefix, app: target }))];
}

/** A line shows the current setting unless the user has changed it, so applying it again changes nothing. */
function withLines(current: AppSettings, lines: readonly Line[]): AppSettings {
  const wanted = { ...current };
  const commands = new Map(current.commands.map(splitCommand));
  for (const line of lines) {
    if (line.kind === 'app')
      Object.assign(wanted, {
        isPrivate: line.isPrivate,
        internalName: current.internalName ?? line.internalName ?? null,
      });
    if (line.kind === 'sticky') wanted.stickySessions = line.isChosen;
    if (line.kind === 'paths') wanted.paths = withPaths(current.paths, line);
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
  return wanted;
}

function changedSettings(current: AppSettings, wanted: AppSettings): Partial<AppSettings> {
  const names = (Object.keys(wanted) as (keyof AppSettings)[]).filter(
    (name) => !isDeepStrictEqual(wanted[name], current[name]),
  );
  return Object.fromEntries(names.map((name) => [name, wanted[name]]));
}

/** The values of the chosen lines that the app lacks, or that the user has typed. */
const listNewValues = (lines: readonly Line[], config: Config, edits: Edits): [string, string | Secret][] =>
  chosenLines({ lines }, 'values', 'envFile').flatMap(({ id, values }) =>
    [...values].filter(([name]) => !Object.hasOwn(config, name) || edits.get(valueId(id, name))?.text !== undefined),
  );

/** Before an app has its stores, it can't have references to them. Its internal name comes last, to show that its plan is complete. */
function beforeStores({ values, settings }: AppChanges): Pick<AppChanges, 'values' | 'settings'> {
  return {
    values: Object.fromEntries(Object.entries(values).filter(([, value]) => !refersToStore(value))),
    settings: Object.fromEntries(Object.entries(settings).filter(([name]) => name !== 'internalName')),
  };
}

/**
 * Gives the plan's values and settings to its apps that have no release yet. They must exist. It replaces only what `edits` names.
 * `isEarly`: they have no stores yet. Resolves with what each app lacked, which a running app gets with its next image.
 */
export async function configure(
  cluster: OpenCluster,
  plan: Plan,
  edits: Edits,
  isEarly: boolean,
): Promise<Map<string, AppChanges>> {
  const { id, run, apps, context } = cluster;
  const configs = new Map<string, Config>();
  for (const { app } of chosenLines(plan, 'app')) configs.set(app, await run.platform.apps.readConfig(run, app));
  const withAddresses = await readAddresses(cluster, plan.app, [...configs.keys()]);
  // The apps of a folder share a secret of the same name, even if an earlier try has reached only one of them.
  const secrets = new Map([...configs.values()].flatMap((config) => Object.entries(config)));
  const toText = (name: string, value: string | Secret): string => {
    if (typeof value === 'string') return withAddresses(value);
    const secret = secrets.get(name) ?? generateSecret(value);
    secrets.set(name, secret);
    return secret;
  };
  const lacking = new Map<string, AppChanges>();
  for (const [app, config] of configs) {
    const lines = plan.lines.filter((line) => line.app === app);
    const { settings: current = DEFAULT_SETTINGS, withImage } = await apps.readDetails(id, app, context.signal);
    const values = listNewValues(lines, config, edits).map(([name, value]) => [name, toText(name, value)] as const);
    const changes = {
      values: Object.fromEntries(values),
      replaces: {},
      settings: changedSettings(current, withLines(current, lines)),
    };
    lacking.set(app, changes);
    if (withImage.length > 0) continue;
    const due = isEarly ? beforeStores(changes) : changes;
    if (Object.keys(due.settings).length > 0) await apps.setSettings(id, app, due.settings, context);
    if (Object.keys(due.values).length > 0) await apps.setConfig(id, app, due.values, context);
  }
  return lacking;
}
