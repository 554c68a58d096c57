/** Compares a pushed commit with its app. A push applies no edit, so this is mostly advice. */
import { plannedApp, type KeptPlan, type PlannedApp } from '../../../model/keptPlan';
import { chosenLines } from '../plan/plan';
import type { Facts } from '../plan/readFacts';
import { buildOf } from './fields';
import { findDifferences, findOtherBuild, type LiveApp } from './differences';
import { planOfFiles } from './keptPlan';
import { listFields } from './desired';
import { findRenames } from './renames';
import { titleOf } from './text';
import { agreedTables } from './tables';
import type { Tables } from '../../../model/tables';

export interface Edited {
  /** What differs, except for what the user has decided to keep. */
  readonly titles: readonly string[];
  /** The port that the app's service names. Absent if the build or the command that opens it stays as it was. */
  readonly port?: number | undefined;
  /** The files no longer have the app's service. */
  readonly isRemoved?: boolean;
  readonly tables?: Tables | undefined;
}

export function listEdited(facts: Facts, kept: KeptPlan, app: string, live: LiveApp): Edited {
  const applied = plannedApp(kept, app);
  const { renamed, doubtful } = findRenames(facts, kept, { existing: new Set(Object.keys(kept.apps)) });
  const ofFiles = planOfFiles(facts, { ...kept, renamed: doubtful?.renamed ?? renamed });
  const line = chosenLines(ofFiles, 'app').find((each) => each.app === app);
  if (line === undefined) return { titles: [], isRemoved: true };
  const edited = findDifferences(app, listFields(ofFiles, app, new Map()), applied, live, (text) => text).filter(
    ({ verdict, lastApplied }) => verdict === 'offer' || (verdict !== 'same' && !lastApplied.isKept),
  );
  const other = findOtherBuild(buildOf(facts, line), facts.top, applied, live.origin);
  const isCommandEdited = edited.some(({ kind, name }) => kind === 'command' && name === 'web');
  return {
    titles: [...(other === undefined || other.isDeclined ? [] : ['the build']), ...edited.map(titleOf)],
    tables: agreedTables(ofFiles, kept, app),
    port: other === undefined && !isCommandEdited ? line.port : undefined,
  };
}

/** What the files build for an app. Undefined if they name an image for it, or no longer have it. */
export function findDesiredBuild(facts: Facts, kept: KeptPlan, app: string): PlannedApp['build'] {
  // A Dockerfile that belongs to none of the services may be another app.
  if (app === kept.app && facts.parts[0].services.length === 0 && facts.parts.length > 1) return undefined;
  const line = chosenLines(planOfFiles(facts, kept), 'app').find((each) => each.app === app);
  return line && buildOf(facts, line);
}
