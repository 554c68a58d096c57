/** Deploys a guessed plan. A running app gets only new code, and is built as before. */
import { refuse } from '../../../model/appRules';
import { plannedApp, type PlannedApp } from '../../../model/keptPlan';
import { describeOrigin } from '../../../model/origin';
import type { ClusterSnapshot } from '../../../model/snapshot';
import type { AppChanges, DeploySource } from '../../../ports/apps';
import { findOtherBuild } from '../../guess/merge/fields';
import { toKeptPlan } from '../../guess/merge/keptPlan';
import { chosenLines, type Line } from '../../guess/plan/plan';
import { canBuild, sourceOf } from '../../source/origin';
import { sourcesOf } from './appsOfPlan';
import type { Deployment, FolderRequest, PlanDecision } from '../shared/deployment';
import type { Flow } from '../shared/flow';
import { keepPlan } from '../shared/keptPlans';
import { agreedTables } from '../../guess/merge/tables';
import type { NewStore } from '../../file/proposal';
import { draftsOfPlan } from './createApps';

/** The app is built as before unless the user has accepted another build. */
function mergedSource(desired: DeploySource, folder: string, build: NonNullable<PlannedApp['build']>): DeploySource {
  if (desired.kind === 'git') return desired;
  const merged = sourceOf(folder, build);
  const isSame =
    desired.kind === 'docker' &&
    (['folder', 'dockerfile', 'stage'] as const).every((key) => desired[key] === merged[key]);
  return isSame ? desired : { ...merged, port: build.port, counts: desired.counts };
}

async function chooseBuild(
  { display, plans, parts, questions }: Flow,
  { id }: ClusterSnapshot,
  { facts, source, situation, lastApplied }: PlanDecision,
  [app, { build: desired }]: [string, PlannedApp],
): Promise<PlannedApp['build']> {
  const applied = plannedApp(lastApplied, app);
  const origin = await display.step(`Reading the plan of ${app}`, (context) => plans.findOrigin(id, app, context));
  const taken = desired && { ...desired, top: desired.top ?? (origin ?? applied?.build)?.top };
  const other = situation.existing.get(app)?.isReleased === true && findOtherBuild(desired, facts.top, applied, origin);
  if (!other) return taken;
  const from = describeOrigin(other.live);
  if (await questions.acceptsOtherBuild(app, { from, to: describeOrigin(desired) })) return taken;
  if (!(await canBuild(parts.deps.deployTools.folders, source.folder, other.live).catch(() => false)))
    refuse(`Nothing was deployed. ${app} is built from ${from}, which this folder lacks. Bring that back.`);
  return other.live;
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
  for (const each of Object.entries(desired.apps))
    apps[each[0]] = { ...each[1], build: await chooseBuild(flow, cluster, decision, each) };
  // A program is not told of new needs, so they stay new for the next user.
  const { choices } = flow.questions.hasUser || setUp ? desired : (lastApplied ?? desired);
  const kept = { ...desired, apps, choices };

  if (!plan.isReleased) await keepPlan(flow, cluster.id, kept);
  return {
    request: { usesPlan: true, cluster, app, source, isFile, agreed: setUp },
    apps: sourcesOf(decision).map((each) => {
      const planned = plannedApp(kept, each.app);
      const isWritten = chosenLines(plan, 'dockerfile').some((line) => line.app === each.app);
      return {
        app: each.app,
        source: planned?.build ? mergedSource(each.source, source.folder, planned.build) : each.source,
        planned: planned?.build && isWritten ? { ...planned, build: { ...planned.build, isWritten } } : planned,
        changes: pending?.get(each.app),
        tables: agreedTables(plan, kept, each.app),
      };
    }),
    written: draftsOfPlan(plan),
    setUp,
    stores: setUp && chosenLines(plan, 'database', 'redis', 'folder').flatMap(toStore),
    record: plan.isReleased ? { plan: kept } : undefined,
    notices: [
      ...dropped.map((name) => `The folder no longer deploys ${name}. If it is not needed, run Destroy App.`),
      ...(setUp ? [] : [`${app} has no deis.jsonc, so it got only new code. To change more, run Write deis.jsonc.`]),
    ],
  };
}
