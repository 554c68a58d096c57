/** Names what an app has in place of what its deis.jsonc says. It names no value. */
import {
  fieldId,
  fieldsOfKind,
  isOfDraft,
  type FieldKind,
  type Fields,
  type FileRecord,
} from '../../model/apps/appFile';
import type { AppSettings } from '../../model/apps/appSettings';
import { titleOfCommand } from './describe';
import { settingFields, type LiveApp } from './fields';
import { isOverridden } from './owner';

const TITLES: readonly (readonly [kind: FieldKind, title: (name: string) => string])[] = [
  ['count', (type) => `the number of ${type} processes`],
  ['command', (type) => `the ${titleOfCommand(type)}`],
  ['health', () => 'the health check'],
  ['public', () => 'whether it is public'],
  ['path', (prefix) => `the path ${prefix}`],
  ['sticky', () => 'sticky sessions'],
  ['internalName', () => 'the internal name'],
];

/** What is needed of a release to name the differences. The settings and the numbers of processes change without a release. */
export interface FileSummary {
  /** The names of the variables that the user has overridden. Releases store this key. */
  readonly ownValues: string[];
  readonly fields: Fields;
}

/** Undefined if the app has no deis.jsonc. */
export function summarizeFile(record: FileRecord | undefined, config: LiveApp['config']): FileSummary | undefined {
  if (record === undefined || isOfDraft(record)) return undefined;
  return {
    ownValues: [
      ...fieldsOfKind(record.fields, 'value'),
      ...fieldsOfKind(record.fields, 'secret').filter(([name]) => !Object.hasOwn(config, name)),
    ].flatMap(([name]) => (isOverridden({ record, config }, name) ? name : [])),
    fields: Object.fromEntries(
      Object.entries(record.fields).filter(([id]) => TITLES.some(([kind]) => id.startsWith(fieldId(kind)))),
    ),
  };
}

export function nameDrift(
  { ownValues, fields }: FileSummary,
  settings: AppSettings,
  scale: LiveApp['scale'],
): string[] {
  const now = settingFields(settings, scale);
  const others = TITLES.flatMap(([kind, title]) =>
    fieldsOfKind(fields, kind).flatMap(([name, text]) => {
      const live = now[fieldId(kind, name)];
      // Every file has a number of web processes, but an app may have only workers.
      return live === text || (kind === 'count' && live === undefined) ? [] : title(name);
    }),
  );
  return [...ownValues, ...others];
}
