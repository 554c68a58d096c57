/** Lists a declared app and a running one as the same fields, so that they can be compared. */
import { FIRST_WEB_PROCESSES } from '../../defaults/apps';
import { fieldId, type FieldKind, type Fields, type FileRecord } from '../../model/apps/appFile';
import type { AppPath } from '../../model/apps/appPaths';
import { splitCommand, type AppSettings } from '../../model/apps/appSettings';
import type { NamedApp } from './appFile';
import type { AppKeys } from './schema';

/** What an app has now. */
export interface LiveApp {
  readonly isReleased: boolean;
  readonly config: Readonly<Record<string, string>>;
  readonly settings: AppSettings;
  /** A path of a public app leads to it. */
  readonly isBehindPath: boolean;
  readonly scale: Readonly<Record<string, number>>;
  /** The process types that someone has scaled to 0, also if the current release lacks them. */
  readonly stopped: readonly string[];
  /** The app's own database has an empty name. */
  readonly databases: readonly string[];
  readonly hasRedis: boolean;
  readonly uploads: string | undefined;
  readonly record: FileRecord | undefined;
}

/** The text of a field that an app either has or lacks. */
export const PRESENT = 'true';

type Entry = readonly [kind: FieldKind, name: string, text: string | number | boolean | undefined];

const toFields = (entries: readonly Entry[]): Fields =>
  Object.fromEntries(
    entries.flatMap(([kind, name, text]) => (text === undefined ? [] : [[fieldId(kind, name), String(text)]])),
  );

const ifTrue = (flag: boolean | undefined): string | undefined => (flag === true ? PRESENT : undefined);

const pathText = ({ app, strip }: { readonly app: string; readonly strip?: boolean | undefined }): string =>
  strip === true ? `${app} strip` : app;

export function pathOf(prefix: string, text: string): AppPath {
  const [app = '', strip] = text.split(' ');
  return { prefix, app, ...(strip !== undefined && { strip: true }) };
}

export function databasesOf({ database = false }: AppKeys): string[] {
  if (typeof database === 'boolean') return database ? [''] : [];
  return ['', ...new Set(database.further)];
}

export const initCommandsOf = ({ init }: AppKeys): string[] => [init?.command ?? []].flat();

export const defaultCountOf = (type: string): number => (type === 'web' ? FIRST_WEB_PROCESSES : 1);

/** Whether the number in such a field is only the default, because the file has no line for it. */
export const lacksCount = ({ processes }: AppKeys, type: string): boolean => processes?.[type]?.count === undefined;

export const liveValue = (config: LiveApp['config'], name: string): string | undefined =>
  Object.hasOwn(config, name) ? config[name] : undefined;

function variableEntry([name, value]: [string, NonNullable<AppKeys['env']>[string]]): Entry {
  if (typeof value === 'string') return ['value', name, value];
  if (value.generate !== undefined) return ['secret', name, 'generate'];
  return ['secret', name, value.optional === true ? 'optional' : 'ask'];
}

/** References stay as they are, so that a new domain is no edit of the file. */
export function declaredFields(app: NamedApp, apps: readonly NamedApp[]): Fields {
  const nameOf = (key: string): string => apps.find((each) => each.key === key)?.name ?? key;
  const { database, init } = app;
  return toFields([
    ['public', '', app.public],
    ...Object.entries(app.paths ?? {}).map(([prefix, given]): Entry => {
      const target = typeof given === 'string' ? { app: given } : given;
      return ['path', prefix, pathText({ ...target, app: nameOf(target.app) })];
    }),
    ...databasesOf(app).map((name): Entry => ['database', name, PRESENT]),
    ['vector', '', ifTrue(typeof database === 'object' && database.vector)],
    ['redis', '', ifTrue(app.redis)],
    ['uploads', '', app.uploads],
    ['init', 'sql', init?.sql?.join('\n')],
    ['init', 'skip', init?.skip?.join('\n')],
    ['init', 'command', init?.command === undefined ? undefined : initCommandsOf(app).join('\n')],
    ['command', 'release', app.release?.trim()],
    ...Object.entries({ web: {}, ...app.processes }).flatMap(([type, process]): Entry[] => {
      const { count = defaultCountOf(type), command, stopSeconds }: NonNullable<AppKeys['processes']>[string] = process;
      return [
        ['command', type, command?.trim()],
        ['count', type, count],
        ['stop', type, stopSeconds],
      ];
    }),
    ['health', '', app.health],
    ['sticky', '', app.stickySessions],
    ['internalName', '', app.internalName],
    ...Object.entries(app.env ?? {}).map(variableEntry),
    ...(app.buildEnv ?? []).map((name): Entry => ['buildValue', name, PRESENT]),
  ]);
}

/** The fields that a rollback restores. */
export const restorableFields = ({ commands, healthCheck }: AppSettings): Fields =>
  toFields([...commands.map((line): Entry => ['command', ...splitCommand(line)]), ['health', '', healthCheck]]);

export const settingFields = (settings: AppSettings, scale: LiveApp['scale']): Fields => ({
  ...restorableFields(settings),
  ...toFields([
    ['public', '', !settings.isPrivate],
    ...settings.paths.map((path): Entry => ['path', path.prefix, pathText(path)]),
    ...Object.entries(scale).map(([type, count]): Entry => ['count', type, count]),
    ['sticky', '', settings.stickySessions],
    ['internalName', '', settings.internalName ?? undefined],
  ]),
});

export const liveFields = ({ config, settings, scale, databases, hasRedis, uploads }: LiveApp): Fields => ({
  ...settingFields(settings, scale),
  ...toFields([
    ...databases.map((name): Entry => ['database', name, PRESENT]),
    ['redis', '', ifTrue(hasRedis)],
    ['uploads', '', uploads],
    ...Object.entries(config).flatMap(([name, value]): Entry[] => [
      ['value', name, value],
      ['secret', name, PRESENT],
    ]),
    ...settings.buildValues.map((name): Entry => ['buildValue', name, PRESENT]),
  ]),
});
