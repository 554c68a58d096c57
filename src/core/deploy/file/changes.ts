/** Turns the differences that are applied into the changes of an app, and into the record of its new release. It does no I/O. */
import { FILE_LIMITS } from '../../defaults/deploy';
import {
  DRAFT_MARK,
  FIELD_KINDS,
  fieldId,
  fieldsOfKind,
  type FieldKind,
  type Fields,
  type FileRecord,
} from '../../model/apps/appFile';
import { splitCommand, type AppSettings } from '../../model/apps/appSettings';
import { hashOf } from '../../model/hash';
import type { AppChanges } from '../../ports/apps';
import { WITHOUT_LINE, type Difference, type FileSide } from './compare';
import { declaredFields, lacksCount, liveValue, pathOf, restorableFields, type LiveApp } from './fields';
import { filledHashes, HAD_SECRET, isOverridden, lastTextOf } from './owner';
import { refersToAddress } from './references';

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

/** Of the lines that are gone, a record remembers this many variables, and this many others. */
const REMEMBERED = { values: FILE_LIMITS.values, others: 100 } as const;

/** `fields` are those of the new record, and `added` has the variables that this deploy sets. */
function filledOf(
  { fillIn }: FileSide,
  live: LiveApp,
  fields: Fields,
  { applied, postponed }: Decided,
  added: Fields,
): Fields {
  const old = filledHashes(live);
  // A variable that has left with its line is forgotten, so it returns with that line.
  const gone = Object.entries(old).filter(([id]) => !(id in fields) && !applied.some((each) => each.id === id));
  const current = fieldsOfKind(fields, 'value').map(([name, text]) => {
    const id = fieldId('value', name);
    const waits = postponed.some((each) => each.id === id && each.verdict === 'change');
    const isUntouched = text === lastTextOf(live.record, id) && !applied.some((each) => each.id === id);
    // The app may have the value under an earlier address.
    const kept = waits || (isUntouched && !isOverridden(live, name)) ? old[id] : undefined;
    return [id, kept ?? hashOf(fillIn(text))] as const;
  });
  const secrets = fieldsOfKind(fields, 'secret').flatMap(([name]) => {
    const id = fieldId('value', name);
    return Object.hasOwn(live.config, name) || Object.hasOwn(added, name) ? [[id, old[id] ?? HAD_SECRET] as const] : [];
  });
  return Object.fromEntries([...gone.slice(-REMEMBERED.values), ...secrets, ...current]);
}

/** Someone may change these while their line is gone. A store or a secret is simply there or not. */
const isRemembered = (kind: FieldKind): boolean =>
  kind in WITHOUT_LINE || ['count', 'public', 'buildValue', 'value'].includes(kind);

function formerOf({ declared }: FileSide, { record }: LiveApp, fields: Fields, { applied }: Decided): Fields {
  const former = new Map(Object.entries(record?.former ?? {}));
  for (const kind of FIELD_KINDS.filter(isRemembered))
    for (const [name] of fieldsOfKind({ ...record?.fields, ...fields }, kind)) {
      const id = fieldId(kind, name);
      const recorded = record?.fields[id];
      if (fields[id] === recorded) continue;
      former.delete(id);
      const isApplied = applied.some((each) => each.id === id);
      // For any other variable, its hash tells whether the line returns unchanged.
      if (kind === 'value' && (isApplied || !refersToAddress(recorded ?? ''))) continue;
      const isGone = !(id in fields) || (kind === 'count' && lacksCount(declared, name));
      const isReset = kind in WITHOUT_LINE && isApplied;
      if (isGone && recorded !== undefined) former.set(id, isReset ? (WITHOUT_LINE[kind] ?? '') : recorded);
    }
  return Object.fromEntries([...former].slice(-REMEMBERED.others));
}

function recordOf(file: FileSide, live: LiveApp, decided: Decided, added: Fields): FileRecord {
  const { declared, named } = file;
  const changes = decided.postponed.filter(({ verdict }) => verdict === 'change');
  const asBefore = changes.map(({ kind, id }) => ({ kind, name: id, wanted: live.record?.fields[id] }));
  const fields = Object.fromEntries(edited(Object.entries(declaredFields(declared, named)), asBefore));
  return {
    site: (named[0] ?? declared).name,
    key: declared.key,
    fields,
    filled: filledOf(file, live, fields, decided, added),
    former: formerOf(file, live, fields, decided),
    undecided: [
      ...decided.postponed.filter(({ verdict }) => verdict === 'conflict').map(({ id }) => id),
      ...(file.isDraft === true ? [DRAFT_MARK] : []),
    ],
    before: live.record?.before ?? restorableFields(live.settings),
  };
}

/** `secrets` are the values that were generated or entered. They never replace one that the app has. */
export function changesOf(
  file: FileSide,
  live: LiveApp,
  decided: Decided,
  secrets: Readonly<Record<string, string>> = {},
): AppChanges {
  const { applied } = decided;
  const added = Object.fromEntries(Object.entries(secrets).filter(([name]) => !Object.hasOwn(live.config, name)));
  // The addresses of new apps were not known when the file was compared.
  const edits = ofKind(applied, 'value').map(
    ({ name, text }) => [name, text === undefined ? null : file.fillIn(text)] as const,
  );
  const values = { ...added, ...Object.fromEntries(edits) };
  return {
    values,
    replaces: Object.fromEntries(Object.keys(values).map((name) => [name, liveValue(live.config, name) ?? null])),
    settings: settingsAfter(live.settings, applied),
    scale: Object.fromEntries(ofKind(applied, 'count').map(({ name, wanted }) => [name, Number(wanted)])),
    record: recordOf(file, live, decided, added),
  };
}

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

/**
 * The record after a rollback. It has the earlier fields only of the kinds that a rollback restores, so that it stays true. The `kept`
 * variables are not restored either.
 */
export function recordForRollBack(
  current: FileRecord | undefined,
  earlier: FileRecord | undefined,
  kept: readonly string[],
): FileRecord | undefined {
  if (current === undefined || earlier === undefined) return earlier;
  const isRestored = (id: string): boolean =>
    RESTORED.some((kind) => id.startsWith(fieldId(kind))) && !kept.some((name) => id === fieldId('value', name));
  const mix = (now: Fields = {}, then: Fields = {}): Fields =>
    Object.fromEntries([
      ...Object.entries(now).filter(([id]) => !isRestored(id)),
      ...Object.entries(then).filter(([id]) => isRestored(id)),
    ]);
  // These lines leave as they do with an older branch, so their return must not replace what the user has set.
  const leaving = (['command', 'health'] as const).flatMap((kind) =>
    fieldsOfKind(current.fields, kind).flatMap(([name]) =>
      fieldId(kind, name) in earlier.fields ? [] : [[fieldId(kind, name), WITHOUT_LINE[kind] ?? ''] as const],
    ),
  );
  return {
    ...earlier,
    fields: mix(current.fields, earlier.fields),
    former: mix(current.former, { ...Object.fromEntries(leaving), ...earlier.former }),
    undecided: [...current.undecided.filter((id) => !isRestored(id)), ...earlier.undecided.filter(isRestored)],
  };
}
