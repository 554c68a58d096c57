/** Compares three sides of an app: the file, the file that its release has recorded, and what it has now. It does no I/O. */
import { showsSecret } from '../../hiding/showsSecret';
import {
  FIELD_KINDS,
  fieldId,
  fieldsOfKind,
  ifSaved,
  isOfDraft,
  type FieldKind,
  type Fields,
} from '../../model/apps/appFile';
import { DEFAULT_SETTINGS } from '../../model/apps/appSettings';
import { isSwitch, leadsToData } from '../../model/data/dataVariables';
import { variableOf } from '../../model/data/databaseNames';
import { REDIS_VARIABLE } from '../../model/data/redis';
import type { NamedApp } from './appFile';
import { declaredFields, lacksCount, liveFields, type LiveApp } from './fields';
import { isOverridden } from './owner';
import { referenceToDatabase, refersToStore } from './references';

/**
 * - `change`: the file has changed this, or the app lacks it.
 * - `conflict`: the change would replace what someone has set in the cluster, or no record tells which side has changed. The app
 *   wins unless the user decides otherwise.
 * - `left`: the file asks for a change that a deploy never makes, so the app keeps what it has.
 */
export type Verdict = 'change' | 'conflict' | 'left';

export interface Difference {
  readonly id: string;
  readonly kind: FieldKind;
  readonly name: string;
  readonly verdict: Verdict;
  /** As the file has it, with its references. Undefined: the app is to lack it. */
  readonly text: string | undefined;
  /** The same with the addresses of the apps. */
  readonly wanted: string | undefined;
  readonly live: string | undefined;
  /** The app has `live` from the recorded file, so it is no secret. */
  readonly isLiveRecorded: boolean;
  /** For a variable: the file has it generated now. */
  readonly isGenerated: boolean;
  /** For a store: the app has a value of its own under the name that the store's address would get. */
  readonly hasOwnAddress: boolean;
  /** For a variable: the reference to the database whose address the cluster sets under this name. */
  readonly provided: string | undefined;
}

/** What the app returns to when the line of such a field is removed. A plain variable leaves with its line too, and all else stays. */
export const WITHOUT_LINE: Partial<Record<FieldKind, string | undefined>> = {
  path: undefined,
  command: undefined,
  stop: undefined,
  health: DEFAULT_SETTINGS.healthCheck,
  sticky: 'false',
  internalName: undefined,
};

/** A deploy says that these stay although their line is gone. */
const NAMED_IF_LEFT: readonly FieldKind[] = ['database', 'redis', 'uploads', 'value', 'secret', 'public', 'buildValue'];

/** Only the record knows whether an app has these. */
const ONLY_RECORDED: readonly FieldKind[] = ['vector', 'init', 'stop'];

interface Sides extends Pick<
  Difference,
  'id' | 'kind' | 'name' | 'text' | 'wanted' | 'live' | 'isGenerated' | 'isLiveRecorded'
> {
  readonly recorded: string | undefined;
}

/** One app of a file. */
export interface FileSide {
  readonly declared: NamedApp;
  /** All apps of the file. */
  readonly named: readonly NamedApp[];
  /** Puts the addresses of the apps into a value. */
  readonly fillIn: (text: string) => string;
  /** The file is only in memory. */
  readonly isDraft?: boolean | undefined;
}

/** A digit may be a switch too. */
const isSecret = (name: string, value: string): boolean =>
  value.length > 1 && !isSwitch(value) && showsSecret([name, value]);

/** Git has the text of such a value. A secret may have left the file only to be out of git, and data must stay within reach. */
const isPlainValueOfFile = (app: LiveApp, name: string, value: string): boolean =>
  !isOverridden(app, name) && !isSecret(name, value) && !refersToStore(value) && !leadsToData(name, value);

function judgeRemoved(sides: Sides, app: LiveApp, declared: Fields): Verdict | undefined {
  const { kind, name, live, recorded, isGenerated, isLiveRecorded } = sides;
  if (kind in WITHOUT_LINE) return live === recorded && live !== WITHOUT_LINE[kind] ? 'change' : undefined;
  // The owner may think that a secret which was in the repository is replaced now.
  if (isGenerated && live === recorded) return 'left';
  const isStillDeclared = fieldId('value', name) in declared || fieldId('secret', name) in declared;
  if (live === undefined || (isStillDeclared && (kind === 'value' || kind === 'secret'))) return undefined;
  if (kind === 'public') return live === 'false' ? 'left' : undefined;
  // The line could not bring back a domain that Update Variables has put in.
  if (kind === 'value' && isLiveRecorded && isPlainValueOfFile(app, name, live)) return 'change';
  return NAMED_IF_LEFT.includes(kind) ? 'left' : undefined;
}

/** An edit applies unless it starts what someone has stopped. A line that leaves or returns is no edit, so it keeps any own number. */
function judgeCount({ id, name, text, live, recorded }: Sides, app: LiveApp, declared: NamedApp): Verdict | undefined {
  const returns = app.record?.former?.[id] === text;
  const leaves = recorded !== undefined && live !== undefined && lacksCount(declared, name);
  // The cluster remembers the number of a type that has left with its line.
  if (returns && recorded === undefined) return undefined;
  if ((returns || leaves) && live !== recorded) return undefined;
  if (leaves && isOfDraft(app.record)) return undefined;
  return app.stopped.includes(name) && text !== '0' ? 'conflict' : 'change';
}

function judge(sides: Sides, app: LiveApp, declared: NamedApp): Verdict | undefined {
  const { id, kind, name, text, wanted, live, recorded, isLiveRecorded } = sides;
  const { record, isReleased } = app;
  const isUndecided = record === undefined || (text === recorded && record.undecided.includes(id));
  if (live === wanted || (text === recorded && !isUndecided)) return undefined;
  if (kind === 'secret' && live !== undefined) return undefined;
  if (kind === 'secret') return isOverridden(app, name) ? 'conflict' : 'change';
  // Every file has a number of web processes, but an app may have only workers.
  if (kind === 'count' && name === 'web' && isReleased && live === undefined) return undefined;
  if (kind === 'uploads' && live !== undefined) return 'left';
  // An app that has run without the file has got its tables and its extension in another way.
  if (ONLY_RECORDED.includes(kind) && isUndecided && isReleased && (kind === 'stop' || app.databases.length > 0))
    return undefined;
  const former = record?.former?.[id];
  if (kind === 'value' && isOverridden(app, name) && !isLiveRecorded) return 'conflict';
  // A line that returns unchanged must not undo an update of the addresses.
  if (kind === 'value') return former === text ? undefined : 'change';
  if (isUndecided && isReleased && (live !== undefined || record !== undefined)) return 'conflict';
  if (kind === 'count') return judgeCount(sides, app, declared);
  // A line that returns restores only what the file itself has left.
  return former === undefined || former === (live ?? '') ? 'change' : 'conflict';
}

export function compareApp(file: FileSide, app: LiveApp): Difference[] {
  const declared = declaredFields(file.declared, file.named);
  const recordedFields = app.record?.fields ?? {};
  // The user has never seen the lines of a draft, so she has removed none of them.
  const compared = { ...declared, ...ifSaved(app.record)?.fields };
  const now = liveFields(app);
  return FIELD_KINDS.flatMap((kind) =>
    fieldsOfKind(compared, kind).flatMap(([name]): Difference[] => {
      const id = fieldId(kind, name);
      const recorded = recordedFields[id];
      const live = ONLY_RECORDED.includes(kind) ? recorded : now[id];
      const resolve = (text: string): string => (kind === 'value' ? file.fillIn(text) : text);
      const text = declared[id] ?? WITHOUT_LINE[kind];
      const isGenerated = kind === 'value' && declared[fieldId('secret', name)] === 'generate';
      const field = { id, kind, name, text, wanted: text === undefined ? undefined : resolve(text), live, isGenerated };
      const isLiveRecorded = recorded !== undefined && live === resolve(recorded);
      const sides = { ...field, recorded, isLiveRecorded };
      const verdict = id in declared ? judge(sides, app, file.declared) : judgeRemoved(sides, app, declared);
      const address = { database: variableOf(name), redis: REDIS_VARIABLE }[kind as string];
      const own = address === undefined ? undefined : now[fieldId('value', address)];
      const hasOwnAddress = own !== undefined && !refersToStore(own);
      const database = app.databases.find((each) => variableOf(each) === name);
      const provided = database === undefined ? undefined : referenceToDatabase(database);
      return verdict === undefined ? [] : [{ ...field, verdict, isLiveRecorded, hasOwnAddress, provided }];
    }),
  );
}
