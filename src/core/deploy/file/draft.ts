/** The text of a deis.jsonc that the extension writes. */
import { defaultCountOf } from './fields';
import type { AppKeys } from './schema';
import { FILE_VERSION } from './schema';
import { printFile, type Entry, type Json } from './print';

export interface DraftedApp {
  readonly key: string;
  readonly set: AppKeys;
  /** These are written as comments, which the user can uncomment. */
  readonly offered: AppKeys;
  /** By key, such as `database` or `paths//api`. */
  readonly reasons: ReadonlyMap<string, string>;
  readonly warning?: string;
  /** The whole app is a comment. */
  readonly isOffered?: boolean;
}

type Process = NonNullable<AppKeys['processes']>[string];

/** The entry of a process type, without its defaults. Undefined if nothing else is left. */
export function draftProcess(type: string, { count, command, stopSeconds }: Process): Process | undefined {
  const isDefault = count === defaultCountOf(type) && (type === 'web' || command !== undefined);
  const process = { count: isDefault ? undefined : count, command, stopSeconds };
  return Object.values(process).some((value) => value !== undefined) ? process : undefined;
}

export function draftDatabase(further: readonly string[], hasVector: boolean): AppKeys['database'] {
  const options = { ...(further.length > 0 && { further: [...further] }), ...(hasVector && { vector: true }) };
  return Object.keys(options).length === 0 ? true : options;
}

const ORDER = [
  'folder',
  'dockerfile',
  'stage',
  'image',
  'port',
  'public',
  'https',
  'internalName',
  'paths',
  'database',
  'redis',
  'uploads',
  'init',
  'release',
  'processes',
  'health',
  'stickySessions',
  'env',
  'buildEnv',
] as const satisfies readonly (keyof AppKeys)[];

/** Each of their entries gets a line of its own. */
const BLOCKS: readonly string[] = ['paths', 'init', 'processes', 'env'];

type Values = Readonly<Record<string, Json | undefined>>;

const definedIn = (values: Values): string[] => Object.keys(values).filter((key) => values[key] !== undefined);

function entryOf(key: string, set: Values, offered: Values, reason: string | undefined): Entry {
  return { key, reason, value: set[key] ?? offered[key], isOffered: set[key] === undefined };
}

function entriesOf({ set, offered, reasons }: DraftedApp): Entry[] {
  return ORDER.map((key): Entry => {
    if (!BLOCKS.includes(key)) return entryOf(key, set, offered, reasons.get(key));
    const chosen = (set[key] ?? {}) as Values;
    const others = (offered[key] ?? {}) as Values;
    const names = [...new Set([...definedIn(chosen), ...definedIn(others)])];
    const entries = names.map((name) => entryOf(name, chosen, others, reasons.get(`${key}/${name}`)));
    const [only, ...more] = entries;
    if (only === undefined || more.length > 0 || !('value' in only)) return { key, entries };
    return { ...only, key, value: { [only.key]: only.value } };
  });
}

function entryOfApp(app: DraftedApp): Entry {
  const entries = entriesOf(app);
  const isEmpty = entries.every((each) => ('value' in each ? each.value === undefined : each.entries.length === 0));
  if (isEmpty) return { key: app.key, value: {}, isOffered: app.isOffered === true };
  return { key: app.key, entries, isOffered: app.isOffered === true };
}

const HEADING = 'This file says what the apps in this folder need on a cluster. To apply an edit, deploy again.';

/** `warnings` are what the plan says will not work. */
export const printDraft = (apps: readonly DraftedApp[], warnings: readonly string[] = []): string =>
  printFile(
    [HEADING, ...[...warnings, ...apps.flatMap(({ warning }) => warning ?? [])].map((text) => `Warning: ${text}`)],
    [
      { key: 'version', value: FILE_VERSION },
      { key: 'apps', entries: apps.map(entryOfApp) },
    ],
  );

export const commandsOf = ({ image, release, processes = {} }: AppKeys): string[] =>
  [image, release, ...Object.values(processes).map(({ command }) => command)].filter((each) => each !== undefined);
