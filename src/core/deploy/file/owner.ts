/** Tells whether the file or the user has set what an app has. It does no I/O. */
import { fieldId, fieldsOfKind, type Fields, type FileRecord } from '../../model/apps/appFile';
import { hashOf } from '../../model/hash';
import { fitsAnyAddress } from './anyAddress';
import { liveValue, type LiveApp } from './fields';

type Values = Pick<LiveApp, 'record' | 'config'>;

/** Stands in place of a hash for a secret, of which a record must tell nothing. So it is the app's own, also once it is removed. */
export const HAD_SECRET = 'secret';

/** The hash of the value that the file has last given a name. A record of version 0.8.0 has only the line, with its references. */
function filledHash({ record, config }: Values, name: string): string | undefined {
  const id = fieldId('value', name);
  if (record?.filled !== undefined) return record.filled[id];
  const text = record?.fields[id];
  if (record?.fields[fieldId('secret', name)] === 'generate') return HAD_SECRET;
  if (record === undefined || text === undefined) return undefined;
  const live = liveValue(config, name);
  const fits = live !== undefined && !record.undecided.includes(id) && fitsAnyAddress(text, live, record.site);
  return hashOf(fits ? live : text);
}

/** Whether someone has set, changed or removed the variable in the cluster. */
export function isOverridden(app: Values, name: string): boolean {
  const live = liveValue(app.config, name);
  return filledHash(app, name) !== (live === undefined ? undefined : hashOf(live));
}

/** The same for all names. */
export const filledHashes = (app: Values): Fields =>
  app.record?.filled ??
  Object.fromEntries(
    [...fieldsOfKind(app.record?.fields, 'value'), ...fieldsOfKind(app.record?.fields, 'secret')].flatMap(([name]) => {
      const hash = filledHash(app, name);
      return hash === undefined ? [] : [[fieldId('value', name), hash]];
    }),
  );

/** The text that a line had at the last deploy, or when it left. */
export const lastTextOf = (record: FileRecord | undefined, id: string): string | undefined =>
  record?.fields[id] ?? record?.former?.[id];

/** The record once the extension has put new addresses into `values`. Those that were the file's remain so. */
export function withUpdatedAddresses(
  record: FileRecord,
  config: Values['config'],
  values: Readonly<Record<string, string | null>>,
): FileRecord {
  const app = { record, config };
  const updated = Object.entries(values).flatMap(([name, value]) =>
    value === null || isOverridden(app, name) ? [] : [[fieldId('value', name), hashOf(value)] as const],
  );
  return { ...record, filled: { ...filledHashes(app), ...Object.fromEntries(updated) } };
}

/** The process types that someone has scaled to 0 against the file. `scaled` tells that for a type of which the file has no number. */
export const listStopped = (
  scale: LiveApp['scale'],
  record: FileRecord | undefined,
  scaled: readonly string[] = [],
): string[] =>
  Object.keys(scale).filter((type) => {
    const count = lastTextOf(record, fieldId('count', type));
    return scale[type] === 0 && (count === undefined ? scaled.includes(type) : count !== '0');
  });
