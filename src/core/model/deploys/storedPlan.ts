/** The form in which clusters store a plan. An agent of protocol 10 can't read an app's record if that lacks one of these fields. */
import type { KeptPlan, PlannedApp } from './keptPlan';

export interface StoredApp extends PlannedApp {
  readonly hashes: Record<string, string>;
}

export interface StoredPlan extends Pick<KeptPlan, 'app' | 'usesCompose' | 'shown'> {
  /** `FILE_VERSION` if the plan comes from a deis.jsonc. */
  readonly version?: number | undefined;
  readonly isPlanned: boolean;
  readonly choices: Record<string, boolean>;
  /** It has the chosen folders. Versions up to 0.9.0 also noted here which lines of a guess they had applied. */
  readonly parts: Record<string, boolean>;
  readonly apps: Record<string, StoredApp>;
}

const FILE_VERSION = 2;
/** The chosen folders follow it, with commas between them. */
const FOLDERS_MARK = 'folders:';

export function fromStoredPlan({ version = 1, app, usesCompose, parts, apps, shown }: StoredPlan): KeptPlan {
  const folders = Object.keys(parts).find((id) => id.startsWith(FOLDERS_MARK));
  return {
    app,
    apps,
    usesCompose,
    isFromFile: version >= FILE_VERSION,
    ...(folders !== undefined && { folders: folders.slice(FOLDERS_MARK.length).split(',').filter(Boolean) }),
    shown: shown.filter((name) => Object.hasOwn(apps, name)),
  };
}

export const toStoredApp = (app: PlannedApp): StoredApp => ({ ...app, hashes: {} });

export const toStoredPlan = ({ isFromFile, app, usesCompose, folders, apps, shown }: KeptPlan): StoredPlan => ({
  ...(isFromFile && { version: FILE_VERSION }),
  app,
  isPlanned: true,
  usesCompose,
  choices: {},
  parts: folders === undefined ? {} : { [FOLDERS_MARK + folders.join()]: true },
  apps: Object.fromEntries(Object.entries(apps).map(([name, each]) => [name, toStoredApp(each)])),
  shown,
});
