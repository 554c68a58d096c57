/** Turns the differences that are applied into the changes of an app, and into the record of its new release. It does no I/O. */
import { fieldId, fieldsOfKind, type FieldKind, type Fields, type FileRecord } from '../../model/appFile';
import { splitCommand, type AppSettings } from '../../model/appSettings';
import type { AppChanges } from '../../ports/apps';
import type { Difference } from './compare';
import { pathOf, restorableFields, type LiveApp } from './fields';

type Edit = Pick<Difference, 'kind' | 'name' | 'wanted'>;

const ofKind = <T extends Edit>(edits: readonly T[], kind: FieldKind): T[] =>
  edits.filter((each) => each.kind === kind);

function edited(entries: Iterable<readonly [string, string]>, edits: readonly Edit[]): [string, string][] {
  const all = new Map<string, string | undefined>([
    ...entries,
    ...edits.map(({ name, wanted }) => [name, wanted] as const),
  ]);
  return [...all].flatMap(([name, text]) => (text === undefined ? [] : [[name, text]]));
}

/** Has only the settings that the edits change. */
export function settingsAfter(live: AppSettings, edits: readonly Edit[]): Partial<AppSettings> {
  const commands = ofKind(edits, 'command');
  const paths = ofKind(edits, 'path');
  const buildValues = ofKind(edits, 'buildValue').map(({ name }) => name);
  const [health] = ofKind(edits, 'health');
  const [sticky] = ofKind(edits, 'sticky');
  const [isPublic] = ofKind(edits, 'public');
  const [internalName] = ofKind(edits, 'internalName');
  return {
    ...(commands.length > 0 && {
      commands: edited(live.commands.map(splitCommand), commands).map(([type, command]) => `${type}: ${command}`),
    }),
    ...(paths.length > 0 && {
      paths: [
        ...live.paths.filter(({ prefix }) => !paths.some(({ name }) => name === prefix)),
        ...edited([], paths).map(([prefix, text]) => pathOf(prefix, text)),
      ],
    }),
    ...(buildValues.length > 0 && { buildValues: [...live.buildValues, ...buildValues] }),
    ...(health?.wanted !== undefined && { healthCheck: health.wanted }),
    ...(sticky && { stickySessions: sticky.wanted === 'true' }),
    ...(isPublic && { isPrivate: isPublic.wanted === 'false' }),
    ...(internalName && { internalName: internalName.wanted ?? null }),
  };
}

export interface Decided {
  readonly applied: readonly Difference[];
  /** The next deploy finds these again. Any other difference is settled: the app keeps what it has until the file changes that. */
  readonly postponed: readonly Difference[];
}

function recordOf(app: Pick<FileRecord, 'site' | 'key' | 'fields'>, live: LiveApp, { postponed }: Decided): FileRecord {
  const changes = postponed.filter(({ verdict }) => verdict === 'change');
  const asBefore = changes.map(({ kind, id }) => ({ kind, name: id, wanted: live.record?.fields[id] }));
  return {
    ...app,
    fields: Object.fromEntries(edited(Object.entries(app.fields), asBefore)),
    undecided: postponed.filter(({ verdict }) => verdict === 'conflict').map(({ id }) => id),
    before: live.record?.before ?? restorableFields(live.settings),
  };
}

/** `secrets` are the values that were generated or entered. They never replace one that the app has. */
export function changesOf(
  app: Pick<FileRecord, 'site' | 'key' | 'fields'>,
  live: LiveApp,
  decided: Decided,
  secrets: Readonly<Record<string, string>> = {},
): AppChanges {
  const { applied } = decided;
  const added = Object.entries(secrets).filter(([name]) => !Object.hasOwn(live.config, name));
  const values = Object.fromEntries(edited(added, ofKind(applied, 'value')));
  return {
    values,
    replaces: Object.fromEntries(Object.keys(values).map((name) => [name, liveValue(live, name)])),
    settings: settingsAfter(live.settings, applied),
    scale: Object.fromEntries(ofKind(applied, 'count').map(({ name, wanted }) => [name, Number(wanted)])),
    record: recordOf(app, live, decided),
  };
}

const liveValue = ({ config }: LiveApp, name: string): string | null =>
  Object.hasOwn(config, name) ? (config[name] ?? null) : null;

/** By process type. */
export const numbersOf = (fields: Fields, kind: 'count' | 'stop'): Record<string, number> =>
  Object.fromEntries(fieldsOfKind(fields, kind).map(([type, text]) => [type, Number(text)]));

/** The commands and the health check of a rollback. What the user has changed since the file set it stays. */
export function settingsForRollBack(
  live: AppSettings,
  current: FileRecord | undefined,
  earlier: FileRecord | undefined,
): Partial<AppSettings> {
  const now = restorableFields(live);
  const sideOf = (record: FileRecord | undefined, other: FileRecord | undefined): Fields =>
    record === undefined ? (other?.before ?? {}) : { [fieldId('health')]: 'image', ...record.fields };
  const from = sideOf(current, earlier);
  const to = sideOf(earlier, current);
  const edits = (['command', 'health'] as const).flatMap((kind) =>
    fieldsOfKind({ ...current?.fields, ...earlier?.fields }, kind).flatMap(([name]) => {
      const id = fieldId(kind, name);
      return now[id] === from[id] && from[id] !== to[id] ? { kind, name, wanted: to[id] } : [];
    }),
  );
  return settingsAfter(live, edits);
}

const RESTORED: readonly FieldKind[] = ['value', 'command', 'health', 'stop', 'init'];

/** The record after a rollback. It has the earlier fields only of the kinds that a rollback restores, so that it stays true. */
export function recordForRollBack(
  current: FileRecord | undefined,
  earlier: FileRecord | undefined,
): FileRecord | undefined {
  if (current === undefined || earlier === undefined) return earlier;
  const isRestored = (id: string): boolean => RESTORED.some((kind) => id.startsWith(fieldId(kind)));
  const fields = [
    ...Object.entries(current.fields).filter(([id]) => !isRestored(id)),
    ...Object.entries(earlier.fields).filter(([id]) => isRestored(id)),
  ];
  return {
    ...earlier,
    fields: Object.fromEntries(fields),
    undecided: [...current.undecided.filter((id) => !isRestored(id)), ...earlier.undecided.filter(isRestored)],
  };
}
