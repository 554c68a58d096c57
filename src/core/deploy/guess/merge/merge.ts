/** What follows from the answer to a comparison: the changes of each app, and what counts as last applied afterwards. */
import { splitCommand, type AppSettings } from '../../../model/appSettings';
import type { KeptPlan, PlannedApp } from '../../../model/keptPlan';
import type { AppChanges } from '../../../ports/apps';
import { hasAddressMark } from '../plan/plan';
import { offersOf, type AppComparison, type Comparison } from './compare';
import { BUILD_KEY, hashOfBuild, type Difference } from './differences';
import { keyOf } from './fields';
import type { LastApplied } from './lastApplied';

/** `postponed`: there is no user to ask, so the next one is asked. */
export type Answer = 'accepted' | 'declined' | 'postponed';

export interface Merged {
  /** What the cluster keeps for the next merge. */
  readonly applied: KeptPlan;
  /** By app. */
  readonly changes: ReadonlyMap<string, AppChanges>;
}

function mergeField({ verdict, text, desired = '', live, lastApplied }: Difference, answer: Answer): LastApplied {
  if (verdict === 'offer' && answer === 'postponed') return lastApplied;
  if (text === undefined) return lastApplied.drop();
  if (verdict === 'offer' && answer === 'accepted') return lastApplied.apply(text, desired, live);
  if (verdict !== 'same') return lastApplied.keep(live);
  if (live === desired) return lastApplied.apply(text, desired, live);
  return lastApplied.isNew && hasAddressMark(text) ? lastApplied.assumeApplied(text) : lastApplied;
}

function mergeBuild({ desired, lastApplied, live, build }: AppComparison, answer: Answer): PlannedApp['build'] {
  if (build !== undefined && !(build.isOffered && answer === 'accepted')) return build.live;
  const taken = desired.planned.build;
  return taken && { ...taken, top: taken.top ?? (live.origin ?? lastApplied?.build)?.top };
}

function mergeApp(compared: AppComparison, answer: Answer): PlannedApp {
  const { planned } = compared.desired;
  const hashes = compared.differences.flatMap((each) => mergeField(each, answer).entries(keyOf(each)));
  const isBuildPostponed = compared.build?.isOffered === true && answer === 'postponed';
  if (!isBuildPostponed) hashes.unshift([BUILD_KEY, hashOfBuild(planned.build)]);
  return { ...planned, build: mergeBuild(compared, answer), hashes: Object.fromEntries(hashes) };
}

function settingsAfter(live: AppSettings, edits: readonly Difference[]): Partial<AppSettings> {
  const commands = new Map<string, string | undefined>(live.commands.map(splitCommand));
  for (const { kind, name, desired } of edits) if (kind === 'command') commands.set(name, desired);
  const lines = [...commands].flatMap(([type, command]) => (command === undefined ? [] : `${type}: ${command}`));
  const forBuild = edits.flatMap(({ name, isForBuild }) => (isForBuild === true ? name : []));
  const internalName = edits.find(({ kind }) => kind === 'host')?.desired;
  return {
    ...(edits.some(({ kind }) => kind === 'command') && { commands: lines }),
    ...(forBuild.length > 0 && { buildValues: [...live.buildValues, ...forBuild] }),
    ...(internalName !== undefined && { internalName }),
  };
}

function changesOf(compared: AppComparison, answer: Answer): AppChanges {
  const { pending } = compared;
  const edits = answer === 'accepted' ? offersOf(compared) : [];
  const values = edits.filter(({ kind }) => kind === 'value');
  return {
    values: { ...pending?.values, ...Object.fromEntries(values.map(({ name, desired = '' }) => [name, desired])) },
    replaces: Object.fromEntries(values.map(({ name, live = null }) => [name, live])),
    settings: { ...pending?.settings, ...settingsAfter(compared.live.settings, edits) },
  };
}

export function merge({ desired, apps, dropped }: Comparison, answer: Answer): Merged {
  const merged = apps.map((each) => [each.app, mergeApp(each, answer)] as const);
  return {
    // A dropped app stays in the plan while it exists, so that a push still builds the right folder.
    applied: { ...desired.plan, apps: Object.fromEntries([...dropped, ...merged]) },
    changes: new Map(apps.map((each) => [each.app, changesOf(each, answer)])),
  };
}
