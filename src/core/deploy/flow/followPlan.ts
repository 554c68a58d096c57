/** Merges a folder's files into its apps. What has changed in the files takes effect after one question, or is named once. */
import { plannedApp, type KeptPlan, type PlannedApp } from '../../model/keptPlan';
import type { ClusterSnapshot } from '../../model/snapshot';
import type { AppToDeploy, DeploySource } from '../../ports/apps';
import { compare, type Comparison } from '../guess/merge/compare';
import { findDesired } from '../guess/merge/desired';
import { toKeptPlan, withShown } from '../guess/merge/keptPlan';
import { merge, type Answer, type Merged } from '../guess/merge/merge';
import { listNotices } from '../guess/merge/notices';
import { describeOffers } from '../guess/merge/text';
import { chosenLines, type Line, type Plan } from '../guess/plan/plan';
import { sourceOf } from '../source/origin';
import { findNewNeeds, sourcesOf } from './appsOfPlan';
import type { Deployment, FolderRequest, PlanDecision } from './deployment';
import type { Flow } from './flow';
import { keepPlan, keepRecord, recallShown } from './keptPlans';
import { agreedTables } from '../guess/merge/tables';
import type { NewStore } from '../file/proposal';
import { draftsOfPlan } from './setUpPlan';

export async function compareWithCluster(
  { display, plans }: Flow,
  cluster: ClusterSnapshot,
  { kind, source, facts, plan, lastApplied, situation }: PlanDecision,
  pending: Comparison['pending'],
): Promise<Comparison> {
  const { renamed, existing } = situation;
  const kept = toKeptPlan(facts, plan, lastApplied, { isPlanned: true, isApplied: kind === 'setUp', renamed });
  const desired = findDesired(facts, plan, kept);
  const live = await display.step(`Comparing ${plan.app} with its files`, (context) =>
    plans.readLive(cluster.id, { folder: source.folder, desired, lastApplied, existing }, context),
  );
  return compare({ desired, lastApplied, live, pending });
}

export async function askAboutEdits({ questions }: Flow, comparison: Comparison): Promise<Answer> {
  const edits = describeOffers(comparison);
  return edits.sentences.length === 0 ? 'accepted' : await questions.confirmEdits(comparison.desired.plan.app, edits);
}

/** The app is built as before unless the user has accepted another build. */
function mergedSource(desired: DeploySource, folder: string, build: NonNullable<PlannedApp['build']>): DeploySource {
  if (desired.kind === 'git') return desired;
  const merged = sourceOf(folder, build);
  const isSame =
    desired.kind === 'docker' &&
    (['folder', 'dockerfile', 'stage'] as const).every((key) => desired[key] === merged[key]);
  return isSame ? desired : { ...merged, port: build.port, counts: desired.counts };
}

function withMerged({ app, source }: AppToDeploy, decision: PlanDecision, merged: Merged): AppToDeploy {
  const planned = plannedApp(merged.applied, app);
  const changes = merged.changes.get(app);
  if (planned?.build === undefined) return { app, source, planned, changes };
  const isWritten = chosenLines(decision.plan, 'dockerfile').some((line) => line.app === app);
  return {
    app,
    source: mergedSource(source, decision.source.folder, planned.build),
    planned: isWritten ? { ...planned, build: { ...planned.build, isWritten } } : planned,
    changes,
  };
}

/** If the build fails, the needs that the user has just agreed to are mentioned again. */
function withOpenNeeds(lastApplied: KeptPlan, { lines }: Plan): KeptPlan {
  const open = lines.filter(({ isChosen, isDone }) => isChosen && !isDone).map(({ id }) => id);
  const choices = Object.entries(lastApplied.choices).filter(([id]) => !open.includes(id));
  return { ...lastApplied, choices: Object.fromEntries(choices) };
}

/** A database that exists may still lack a further one, or pgvector. */
function toStore(line: Line): NewStore | [] {
  if (line.kind === 'database') return line;
  if (line.isDone) return [];
  return line.kind === 'folder' ? { ...line, kind: 'folder' } : { app: line.app, kind: 'redis' };
}

/** The plan of a new app is kept at once, so that the next try has its choices. That of a running app waits for the builds. */
export async function followPlan(
  flow: Flow,
  { cluster, isFile }: FolderRequest & { readonly cluster: ClusterSnapshot },
  decision: PlanDecision,
  comparison: Comparison,
  answer: Answer,
): Promise<Deployment> {
  const { kind, app, source, plan, edits, lastApplied } = decision;
  const { hasUser } = flow.questions;
  const merged = merge(comparison, answer);
  const { texts, notes, shownHere } = listNotices(comparison, answer, recallShown(flow, cluster.id, app), hasUser);
  const setUp = kind === 'setUp' ? { plan, edits } : undefined;
  // A program is not told of new needs, so they stay new for the next user.
  const { choices } = hasUser || setUp ? merged.applied : (lastApplied ?? merged.applied);
  const record = { plan: withShown({ ...merged.applied, choices }, notes), shownHere };

  if (!plan.isReleased) await keepRecord(flow, cluster.id, record);
  else if (setUp && lastApplied) await keepPlan(flow, cluster.id, withOpenNeeds(lastApplied, plan));
  return {
    request: { usesPlan: true, cluster, app, source, isFile, agreed: setUp },
    apps: sourcesOf(decision).map((each) => ({
      ...withMerged(each, decision, merged),
      tables: agreedTables(plan, merged.applied, each.app),
    })),
    written: draftsOfPlan(plan),
    setUp,
    stores: setUp && chosenLines(plan, 'database', 'redis', 'folder').flatMap(toStore),
    record: plan.isReleased ? record : undefined,
    notices: texts,
    newNeeds: setUp ? undefined : findNewNeeds(decision),
  };
}
