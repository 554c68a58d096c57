/** The variables, settings and numbers of processes that go live together with an image. */
import type { AppChanges } from '../../../core/ports/apps';
import { settingsOf, withSettings, type AppRecord } from '../../cluster/appRecord';
import type { Change } from './change';
import { withVariables } from '../variables/databaseVariables';

export interface Changes {
  readonly values?: Readonly<Record<string, string | null>>;
  readonly settings: AppChanges['settings'];
  readonly scale?: AppChanges['scale'] | undefined;
}

/** A type that the app lacks gets its number when a release brings it. */
function withScale(app: AppRecord, scale: Changes['scale'] = {}): AppRecord {
  const running = Object.entries(scale).filter(([type]) => Object.hasOwn(app.scale, type));
  return {
    ...app,
    scale: { ...app.scale, ...Object.fromEntries(running) },
    formerScale: { ...app.formerScale, ...scale },
  };
}

export function withChanges(given: AppRecord, { settings, scale }: Changes): AppRecord {
  const app = scale === undefined ? given : withScale(given, scale);
  if (Object.keys(settings).length === 0) return app;
  const { commands, paths, buildValues: added = [], ...others } = settings;
  const buildValues = [...new Set([...settingsOf(app).buildValues, ...added])].sort();
  return withSettings(app, {
    ...others,
    ...(commands && { commands: [...commands] }),
    ...(paths && { paths: [...paths] }),
    ...(buildValues.length > 0 && { buildValues }),
  });
}

/** The app as its build must see it. */
export const asIfChanged = (change: Change, changes: Changes): Change => ({
  ...change,
  old: withChanges(change.old, changes),
  data: withVariables(change.data, changes.values ?? {})?.data ?? change.data,
});
