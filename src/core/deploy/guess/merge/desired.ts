/** The desired side of the merge: what the folder's files say that its apps should have. */
import { plannedApp, type KeptPlan, type PlannedApp } from '../../../model/keptPlan';
import { situationOf } from '../plan/earlierPlans';
import { chosenLines, type Line, type Note, type Plan } from '../plan/plan';
import type { Facts } from '../plan/readFacts';
import { nameApps } from '../plan/rules/apps';
import { arrange } from '../plan/rules/arrange';
import { fieldsOf, type Field } from './fields';
import { listNotes, planOfFiles } from './keptPlan';

export interface DesiredApp {
  readonly line: Line & { kind: 'app' };
  readonly planned: PlannedApp;
  readonly fields: readonly Field[];
  /** The file of each value that the files have for it. */
  readonly sources: ReadonlyMap<string, string>;
  /** The lines for its .env files, whose values are compared but never merged. */
  readonly envFiles: readonly Extract<Line, { values: unknown }>[];
}

export interface Desired {
  /** What the cluster keeps if the apps get all of it. */
  readonly plan: KeptPlan;
  /** Where the folder is in its repository. */
  readonly top: string | undefined;
  readonly apps: readonly DesiredApp[];
  /** What a deploy can only mention. */
  readonly notes: readonly Note[];
}

function readSources(facts: Facts, kept: KeptPlan, owner: string): Map<string, string> {
  const situation = { app: kept.app, existing: new Map(), renamed: kept.renamed, ...situationOf(kept) };
  const found = nameApps(arrange(facts, situation), situation).find(({ name }) => name === owner);
  return new Map(found?.variables.flatMap(({ name, value, source }) => (value ? [[name, source] as const] : [])));
}

export const listFields = (ofFiles: Plan, app: string, sources: DesiredApp['sources']): Field[] =>
  ofFiles.lines.flatMap((line) => (line.app === app ? fieldsOf(line, (name) => sources.get(name)) : []));

/** `kept` is what `toKeptPlan` makes of `plan`. */
export function findDesired(facts: Facts, plan: Plan, kept: KeptPlan): Desired {
  const ofFiles = planOfFiles(facts, kept);
  const apps = chosenLines(plan, 'app').flatMap((line) => {
    const planned = plannedApp(kept, line.app);
    if (planned === undefined) return [];
    const sources = readSources(facts, kept, line.app);
    const envFiles = ofFiles.lines.flatMap((each) =>
      (each.kind === 'envFile' || each.kind === 'publicValues') && each.app === line.app ? each : [],
    );
    return { line, planned, fields: listFields(ofFiles, line.app, sources), sources, envFiles };
  });
  return { plan: kept, top: facts.top, apps, notes: listNotes(facts, plan, ofFiles) };
}
