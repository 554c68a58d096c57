/** Deploys a guessed plan. A running app gets only new code, and is built as before. */
import { refuse } from '../../../model/appRules';
import { plannedApp, type PlannedApp } from '../../../model/keptPlan';
import { describeOrigin } from '../../../model/origin';
import type { ClusterSnapshot } from '../../../model/snapshot';
import type { AppChanges, DeploySource } from '../../../ports/apps';
import { BUILD_KEY, findOtherBuild, hashOfBuild } from '../../guess/merge/fields';
import { ofSetting } from '../../guess/merge/needs';
import { toKeptPlan } from '../../guess/merge/keptPlan';
import { chosenLines, type Line } from '../../guess/plan/plan';
import { canBuild, sourceOf } from '../../source/origin';
import { sourcesOf } from './appsOfPlan';
import type { Deployment, FolderRequest, PlanDecision } from '../shared/deployment';
import type { Flow } from '../shared/flow';
import { keepRecord } from '../shared/keptPlans';
import { agreedTables } from '../../guess/merge/tables';
import type { NewStore } from '../../file/proposal';
import { draftsOfPlan } from './createApps';
import { tellOnce } from './tellOnce';

/** The app is built as before unless the user has accepted another build. */
function mergedSource(desired: DeploySource, folder: string, build: NonNullable<PlannedApp['build']>): DeploySource {
  if (desired.kind === 'git') return desired;
  const merged = sourceOf(folder, build);
  const isSame =
    desired.kind === 'docker' &&
    (['folder', 'dockerfile', 'stage'] as const).every((key) => desired[key] === merged[key]);
  return isSame ? desired : { ...merged, port: build.port, counts: desired.counts };
}

/** `note` is for a program, which can't be asked and gets the build that runs. */
async function chooseBuild(
  { display, plans, parts, questions }: Flow,
  { id }: ClusterSnapshot,
  { facts, source, situation, lastApplied }: PlanDecision,
  [app, planned]: [string, PlannedApp],
): Promise<{ readonly planned: PlannedApp; readonly note?: string }> {
  const { build: desired, hashes } = planned;
  const decided = { ...planned, hashes: { ...hashes, [BUILD_KEY]: hashOfBuild(desired) } };
  const applied = plannedApp(lastApplied, app);
  const origin = await display.step(`Reading the plan of ${app}`, (context) => plans.findOrigin(id, app, context));
  const taken = { ...decided, build: desired && { ...desired, top: desired.top ?? (origin ?? applied?.build)?.top } };
  const other = situation.existing.get(app)?.isReleased === true && findOtherBuild(desired, facts.top, applied, origin);
  if (!other) return { planned: taken };

  const { live, isDeclined } = other;
  const canKeep = await canBuild(parts.deps.deployTools.folders, source.folder, live).catch(() => false);
  if (isDeclined && canKeep) return { planned: { ...decided, build: live } };
  const change = { from: describeOrigin(live), to: describeOrigin(desired), canKeep };
  if (await questions.acceptsOtherBuild(app, change)) return { planned: taken };
  if (!canKeep)
    refuse(
      `Nothing was deployed. ${app} is built from ${change.from}, which this folder lacks. Bring that back, or run Deploy This Folder in the window to choose what is built from now on.`,
    );
  if (questions.hasUser) return { planned: { ...decided, build: live } };
  const undecided = Object.entries(hashes).filter(([key]) => key !== BUILD_KEY);
  return {
    planned: { ...planned, build: live, hashes: Object.fromEntries(undecided) },
    note: `The files have changed the build of ${app} to ${change.to}. To apply that, run Deploy This Folder in the window.`,
  };
}

/** The new names of the renamed services, by the apps that still answer to the old ones. */
function findNewNames({ plan, situation: { existing, renamed = {} } }: PlanDecision): Map<string, string> {
  const firstNameOf = (name: string): string => (Object.hasOwn(renamed, name) ? renamed[name] : undefined) ?? name;
  return new Map(
    chosenLines(plan, 'app').flatMap(({ app, internalName: name }) => {
      const old = existing.get(app)?.settings.internalName ?? name;
      const isRenamed =
        name !== undefined && old !== undefined && old !== name && firstNameOf(old) === firstNameOf(name);
      return isRenamed ? [[app, name] as const] : [];
    }),
  );
}

/** A database that exists may still lack a further one, or pgvector. */
function toStore(line: Line): NewStore | [] {
  if (line.kind === 'database') return line;
  if (line.isDone) return [];
  return line.kind === 'folder' ? { ...line, kind: 'folder' } : { app: line.app, kind: 'redis' };
}

/** The plan of a new app is kept at once, so that the next try has its choices. That of a running app waits for the builds. */
export async function deploymentOfPlan(
  flow: Flow,
  { cluster, isFile }: FolderRequest & { readonly cluster: ClusterSnapshot },
  decision: PlanDecision,
  pending: ReadonlyMap<string, AppChanges> | undefined,
): Promise<Deployment> {
  const { kind, app, source, facts, plan, edits, lastApplied, situation } = decision;
  const setUp = kind === 'setUp' ? { plan, edits } : undefined;
  const { renamed, existing } = situation;
  const desired = toKeptPlan(facts, plan, lastApplied, { isPlanned: true, isApplied: kind === 'setUp', renamed });
  const apps = Object.fromEntries(Object.entries(lastApplied?.apps ?? {}).filter(([name]) => existing.has(name)));
  const dropped = Object.keys(apps).filter((name) => plannedApp(desired, name) === undefined);
  const notes = [];
  for (const each of Object.entries(desired.apps)) {
    const { planned, note } = await chooseBuild(flow, cluster, decision, each);
    apps[each[0]] = planned;
    if (note !== undefined) notes.push(note);
  }
  const { hasUser } = flow.questions;
  // A program's deploy leaves a new service new, so that the next user is asked whether it is a renamed one.
  const { choices } = hasUser || setUp ? desired : (lastApplied ?? desired);
  const kept = { ...desired, apps, choices };
  const newNames = findNewNames(decision);
  const needs = hasUser ? [] : [...newNames.keys()].map((name) => ({ app: name, ...ofSetting('the internal name') }));
  const { record, ...told } = await tellOnce(flow, cluster, decision, kept, { dropped, needs, notes });
  const changesOf = (name: string): AppChanges => {
    const { values = {}, settings = {} } = pending?.get(name) ?? {};
    const internalName = hasUser ? newNames.get(name) : undefined;
    return { values, replaces: {}, settings: { ...settings, ...(internalName !== undefined && { internalName }) } };
  };

  if (!plan.isReleased) await keepRecord(flow, cluster.id, record);
  return {
    ...told,
    request: { usesPlan: true, cluster, app, source, isFile, agreed: setUp },
    apps: sourcesOf(decision).map((each) => {
      const planned = plannedApp(kept, each.app);
      const isWritten = chosenLines(plan, 'dockerfile').some((line) => line.app === each.app);
      return {
        app: each.app,
        source: planned?.build ? mergedSource(each.source, source.folder, planned.build) : each.source,
        planned: planned?.build && isWritten ? { ...planned, build: { ...planned.build, isWritten } } : planned,
        changes: changesOf(each.app),
        tables: agreedTables(plan, kept, each.app),
      };
    }),
    written: draftsOfPlan(plan),
    setUp,
    stores: setUp && chosenLines(plan, 'database', 'redis', 'folder').flatMap(toStore),
    record: plan.isReleased ? record : undefined,
  };
}
