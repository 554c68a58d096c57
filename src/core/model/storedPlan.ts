/**
 * The form in which clusters and workspaces store a plan. Agents before version 8 drop a field that they don't know, and version 0.7.0 of
 * the extension reads and rewrites the same records. So newer facts are stored as marks in the old fields, and only this file knows them.
 */
import { FIRST_RULES, RULES_VERSION, type KeptPlan } from './keptPlan';

type PlainFields = 'app' | 'isPlanned' | 'usesCompose' | 'choices' | 'parts' | 'apps' | 'renamed' | 'shown';

export interface StoredPlan extends Pick<KeptPlan, PlainFields> {
  /** `FILE_VERSION` if the plan comes from a deis.jsonc. */
  readonly version?: number | undefined;
}

/** Version 0.4.0 stored only these fields, and only in the workspace. */
export type WorkspacePlan = Pick<StoredPlan, 'isPlanned' | 'usesCompose' | 'choices'> & Partial<StoredPlan>;

const FILE_VERSION = 2;

/** The marks among the parts: the second rules have made the plan, or they have only read its folder since. */
const RULES_MARK = 'rules/2';
const REREAD_MARK = 'reread/2';
/** The chosen folders follow it, with commas between them. */
const FOLDERS_MARK = 'folders:';

/** It stands first in `shown` since version 0.6.0, which no longer keeps hashes of values there. */
const WITHOUT_VALUES = 'v2';

const isMark = (id: string): boolean => id === RULES_MARK || id === REREAD_MARK || id.startsWith(FOLDERS_MARK);

export function fromStoredPlan({ version = 1, parts, shown, ...plain }: StoredPlan): KeptPlan {
  const folders = Object.keys(parts).find((id) => id.startsWith(FOLDERS_MARK));
  const rulesVersion = parts[RULES_MARK] === true ? RULES_VERSION : FIRST_RULES;
  const [first = WITHOUT_VALUES, ...hashes] = shown;
  return {
    ...plain,
    isFromFile: version >= FILE_VERSION,
    rulesVersion,
    notesVersion: parts[REREAD_MARK] === true ? RULES_VERSION : rulesVersion,
    ...(folders !== undefined && { folders: folders.slice(FOLDERS_MARK.length).split(',').filter(Boolean) }),
    parts: Object.fromEntries(Object.entries(parts).filter(([id]) => !isMark(id))),
    ...(first === WITHOUT_VALUES ? { shown: hashes } : { shown: [], shownWithValues: shown }),
  };
}

export const fromWorkspacePlan = (app: string, stored: WorkspacePlan): KeptPlan =>
  fromStoredPlan({ app, parts: {}, apps: {}, shown: [], ...stored });

export function toStoredPlan(kept: KeptPlan): StoredPlan {
  const { isFromFile, rulesVersion, notesVersion, folders, parts, shown, shownWithValues, ...plain } = kept;
  return {
    ...(isFromFile && { version: FILE_VERSION }),
    ...plain,
    parts: {
      ...parts,
      ...(notesVersion > FIRST_RULES && { [rulesVersion > FIRST_RULES ? RULES_MARK : REREAD_MARK]: true }),
      ...(folders !== undefined && { [FOLDERS_MARK + folders.join()]: true }),
    },
    shown: shownWithValues ?? [WITHOUT_VALUES, ...shown],
  };
}
