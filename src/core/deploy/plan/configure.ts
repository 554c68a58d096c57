/** Gives the apps in a cluster the values and settings of a plan, or the edits of a later deploy. */
import { randomBytes } from 'node:crypto';
import { localAddressOf } from '../../apps/appAddresses';
import type { AppOperations } from '../../apps/appOperations';
import { DEFAULT_SETTINGS, splitCommand, type AppSettings } from '../../model/appSettings';
import { LOCAL_DOMAIN } from '../../model/names';
import { failedInReleaseCommand, type ReleaseOptions } from '../../model/releaseCommands';
import type { OperationContext } from '../../model/requests';
import type { PlatformRun } from '../../ports/platform';
import type { Secret } from '../frameworks/framework';
import { withEdits, type FileEdit } from './laterEdits';
import { chosenLines, valueId, type Edits, type Line, type Plan } from './plan';

type Config = Readonly<Record<string, string>>;

export interface OpenCluster {
  readonly id: string;
  readonly run: PlatformRun;
  readonly apps: AppOperations;
  /** As far as the last snapshot knows it. */
  readonly domain: string | undefined;
  readonly context: OperationContext;
}

function generate({ bytes, encoding, prefix = '', count = 1 }: Secret): string {
  const one = (): string =>
    encoding === 'fernet' ? `${randomBytes(bytes).toString('base64url')}=` : randomBytes(bytes).toString(encoding);
  return prefix + Array.from({ length: count }, one).join(',');
}

/** Puts in the marks of `hostMark` and `addressMark`. */
async function readAddresses({ run, domain: known }: OpenCluster, main: string): Promise<(value: string) => string> {
  const domain = known ?? run.journal.data.domain ?? LOCAL_DOMAIN;
  const { certificates = [] } = await run.platform.apps.readDetails(run, main);
  const scheme = certificates.some(({ state }) => state === 'issued' || state === 'ordering') ? 'https' : 'http';
  return (value) =>
    value.replaceAll(/\0(host|address) ([\w-]+)\0/g, (_, kind: string, app: string) =>
      kind === 'host' ? `${app}.${domain}` : (localAddressOf(run, app) ?? `${scheme}://${app}.${domain}`),
    );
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

/** Sends only the settings that `change` alters. */
async function changeSettings(
  { id, apps, context }: OpenCluster,
  app: string,
  change: (current: AppSettings) => AppSettings,
): Promise<void> {
  const { settings: current = DEFAULT_SETTINGS } = await apps.readDetails(id, app, context.signal);
  const wanted = change(current);
  const names = (Object.keys(wanted) as (keyof AppSettings)[]).filter(
    (name) => String(wanted[name]) !== String(current[name]),
  );
  const changes = Object.fromEntries(names.map((name) => [name, wanted[name]]));
  if (names.length > 0) await apps.setSettings(id, app, changes, context);
}

export async function applyEdits(cluster: OpenCluster, edits: readonly FileEdit[]): Promise<void> {
  const { id, apps, context } = cluster;
  for (const app of new Set(edits.map((edit) => edit.app))) {
    const own = edits.filter((edit) => edit.app === app);
    await changeSettings(cluster, app, (settings) => withEdits(settings, own));

    const withAddresses = await readAddresses(cluster, app);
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
}

/** The values of the chosen lines that the app lacks, or that the user has typed. */
const listNewValues = (lines: readonly Line[], config: Config, edits: Edits): [string, string | Secret][] =>
  chosenLines({ lines }, 'values', 'envFile').flatMap(({ id, values }) =>
    [...values].filter(([name]) => !Object.hasOwn(config, name) || edits.get(valueId(id, name))?.text !== undefined),
  );

/**
 * Gives the apps, which must exist, the plan's values and settings. It replaces only what `edits` names. `isEarly`: they have no
 * stores yet, so they get only their privacy and their keys.
 */
export async function configure(cluster: OpenCluster, plan: Plan, edits: Edits, isEarly: boolean): Promise<void> {
  const { id, run, apps, context } = cluster;
  const withAddresses = await readAddresses(cluster, plan.app);
  const configs = new Map<string, Config>();
  for (const { app } of chosenLines(plan, 'app')) configs.set(app, await run.platform.apps.readConfig(run, app));
  // The apps of a folder share a secret of the same name, even if an earlier try has reached only one of them.
  const secrets = new Map([...configs.values()].flatMap((config) => Object.entries(config)));
  const toText = (name: string, value: string | Secret): string => {
    if (typeof value === 'string') return withAddresses(value);
    const secret = secrets.get(name) ?? generate(value);
    secrets.set(name, secret);
    return secret;
  };
  for (const [app, config] of configs) {
    const lines = plan.lines.filter((line) => line.app === app);
    const [own] = chosenLines({ lines }, 'app');
    // A change of a running app is a release, so it gets all at once.
    if (isEarly && plan.isReleased && own?.isDone === true) continue;
    if (isEarly && own?.isPrivate === true) await apps.setSettings(id, app, { isPrivate: true }, context);
    const values = listNewValues(lines, config, edits)
      .filter(([, value]) => !isEarly || typeof value !== 'string')
      .map(([name, value]) => [name, toText(name, value)] as const);
    if (values.length > 0) await apps.setConfig(id, app, Object.fromEntries(values), context);
    if (!isEarly) await changeSettings(cluster, app, (settings) => withLines(settings, lines));
  }
}
