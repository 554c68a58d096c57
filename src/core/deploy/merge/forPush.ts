/** Compares a pushed commit with its app. A push applies no edit, so this is mostly advice. */
import { plannedApp, type KeptPlan, type PlannedApp } from '../../model/keptPlan';
import { chosenLines } from '../plan/plan';
import type { Facts } from '../plan/readFacts';
import { buildOf } from './copies';
import { findDifferences, findOtherBuild, type Running } from './differences';
import { planOfFiles } from './keptPlan';
import { listCopies } from './laterEdits';
import { findRenames } from './renames';
import { titleOf } from './text';

export interface Edited {
  /** What differs, except for what the user has decided to keep. */
  readonly titles: readonly string[];
  /** The port that the app's service names. Absent if the build or the command that opens it stays as it was. */
  readonly port?: number | undefined;
  /** The files no longer have the app's service. */
  readonly isRemoved?: boolean;
}

export function listEdited(facts: Facts, kept: KeptPlan, app: string, running: Running): Edited {
  const planned = plannedApp(kept, app);
  const { renamed, doubtful } = findRenames(facts, kept, { existing: new Set(Object.keys(kept.apps)) });
  const ofFiles = planOfFiles(facts, { ...kept, renamed: doubtful?.renamed ?? renamed });
  const line = chosenLines(ofFiles, 'app').find((each) => each.app === app);
  if (line === undefined) return { titles: [], isRemoved: true };
  const edited = findDifferences(app, listCopies(ofFiles, app, new Map()), planned, running, (text) => text).filter(
    ({ verdict, provenance }) => verdict === 'offer' || (verdict !== 'same' && !provenance.isKept),
  );
  const other = findOtherBuild(buildOf(facts, line), facts.top, planned, running.origin);
  const isCommandEdited = edited.some(({ kind, name }) => kind === 'command' && name === 'web');
  return {
    titles: [...(other === undefined || other.isDeclined ? [] : ['the build']), ...edited.map(titleOf)],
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
