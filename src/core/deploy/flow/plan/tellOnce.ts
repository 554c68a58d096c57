/** Says once what a deploy without deis.jsonc has not applied, because a program may take every warning for a failure. */
import { APP_FILE } from '../../../model/appFile';
import { DEFAULT_SETTINGS } from '../../../model/appSettings';
import { joinNames } from '../../../model/format';
import { hashOf } from '../../../model/hash';
import { plannedApp, type KeptPlan } from '../../../model/keptPlan';
import type { ClusterSnapshot } from '../../../model/snapshot';
import { planOfFiles } from '../../guess/merge/keptPlan';
import {
  findEdited,
  listNewLines,
  listNotes,
  listUnapplied,
  listUnsent,
  withApplied,
  type Need,
} from '../../guess/merge/needs';
import { chosenLines } from '../../guess/plan/plan';
import { unappliedKey } from '../shared/keptPlans';
import type { Deployment, PlanDecision, Proposal } from '../shared/deployment';
import type { Flow } from '../shared/flow';
import { canWriteFile } from './draftFile';

/** Older notes are forgotten, and may be shown again. */
const MAX_SHOWN = 3_000;
/** It marks a need among the hashes of what was shown. A need leaves that list when it is met. */
const NEED = 'need:';

const idOf = ({ app, title }: Need): string => NEED + hashOf(`${app} ${title}`);
const hashWithText = ({ app, title, text }: Need): string => hashOf(JSON.stringify([app, title, text]));

const nameNeeds = (app: string, needs: readonly Need[]): string =>
  joinNames([...new Set(needs.map((need) => (need.app === app ? need.title : `${need.title} (${need.app})`)))], 10);

export async function describeNeeds(
  flow: Flow,
  cluster: ClusterSnapshot,
  { app, source, facts }: Proposal,
  needs: readonly Need[],
): Promise<Pick<Deployment, 'notices' | 'offersFile'>> {
  if (needs.length === 0) return { notices: [] };
  const cause = `${app} has no ${APP_FILE}, so it gets only new code. These changes in its files were not applied: ${nameNeeds(app, needs)}.`;
  if (!(await canWriteFile(flow, cluster, app, source.folder))) {
    const commands = [...new Set(needs.map(({ command }) => command))];
    return { notices: [`${cause} To apply them, run ${joinNames(commands, Infinity)}.`] };
  }
  const ignored = facts.parts[0].services.length > 0 ? 'the Compose file no longer counts' : 'only that file counts';
  const advice = `To apply them, run Write ${APP_FILE}, which lists them as comments. From then on, ${ignored}.`;
  return { notices: [`${cause} ${advice}`], offersFile: true };
}

/** `apps` are those of `kept`, with the edits that they have got in another way. */
async function findNeeds({ display, parts }: Flow, { id }: ClusterSnapshot, decision: PlanDecision, kept: KeptPlan) {
  const ofFiles = planOfFiles(decision.facts, kept);
  const needs = listNewLines(decision.plan);
  const apps = { ...kept.apps };
  for (const { app } of chosenLines(ofFiles, 'app')) {
    const planned = plannedApp(kept, app);
    if (planned === undefined || (decision.kind === 'update' && !decision.situation.existing.has(app))) continue;
    const config = await display.step(`Comparing ${app} with its files`, async ({ signal }) => {
      const run = await parts.runner.open(id, signal);
      return await run.platform.apps.readConfig(run, app);
    });
    const running = { config, settings: decision.situation.existing.get(app)?.settings ?? DEFAULT_SETTINGS };
    const edited = findEdited(ofFiles, app, planned);
    needs.push(...listUnapplied(app, edited, planned, running), ...listUnsent(ofFiles, app, running));
    apps[app] = withApplied(edited, planned, running);
  }
  return { needs, apps, notes: listNotes(decision.plan, ofFiles) };
}

function describeUnsent(app: string, needs: readonly Need[]): string[] {
  if (needs.length === 0) return [];
  const files = joinNames([...new Set(needs.flatMap(({ source }) => source ?? []))]);
  return [`These values of ${files} were not sent: ${nameNeeds(app, needs)}. To send them, run Set App Configuration.`];
}

function describeDropped({ situation }: PlanDecision, app: string): string {
  const data = situation.existing.get(app)?.hasDatabase === true ? ' Its database is not moved to another app.' : '';
  return `The folder no longer deploys ${app}.${data} If it is not needed, run Destroy App.`;
}

/** `kept` is the plan that this deploy stores, and `found` is what it has noticed itself. The result has that plan with what was told. */
export async function tellOnce(
  flow: Flow,
  cluster: ClusterSnapshot,
  decision: PlanDecision,
  kept: KeptPlan,
  found: { readonly dropped: readonly string[]; readonly needs: readonly Need[]; readonly notes: readonly string[] },
) {
  const { kind, app, lastApplied } = decision;
  const ofFiles = await findNeeds(flow, cluster, decision, kept);
  // A plan that the user has just agreed to applies all that it has not left out.
  const needs = [...found.needs, ...ofFiles.needs].filter((need) => kind !== 'setUp' || need.wasDeclined === true);
  const dropped = found.dropped.map((name) => describeDropped(decision, name));
  const before = new Set(lastApplied?.shownWithValues ?? lastApplied?.shown);
  const here = flow.workspace?.get(unappliedKey(cluster.id, app)) as string[] | undefined;
  const isNews = (need: Need): boolean =>
    here?.includes(hashWithText(need)) !== true &&
    ((here !== undefined && need.text !== undefined) || (need.wasDeclined !== true && !before.has(idOf(need))));
  const news = kind === 'setUp' ? [] : needs.filter(isNews);
  const isNewNote = (text: string): boolean => !before.has(hashOf(text));
  // The user has just seen the plan, or there is nothing to compare it with.
  const isPlanSeen = kind === 'setUp' || plannedApp(lastApplied, app) === undefined;
  const told = await describeNeeds(
    flow,
    cluster,
    decision,
    news.filter(({ source }) => source === undefined),
  );
  const shown = new Set([
    ...kept.shown.filter((hash) => !hash.startsWith(NEED)),
    ...[...dropped, ...found.notes, ...ofFiles.notes].map(hashOf),
    ...needs.filter(({ wasDeclined }) => wasDeclined !== true).map(idOf),
  ]);
  return {
    ...told,
    notices: [
      ...told.notices,
      ...describeUnsent(
        app,
        news.filter(({ source }) => source !== undefined),
      ),
      // A program can't be asked whether a service was renamed, so it always hears of an app that keeps its old code.
      ...dropped.filter((text) => isNewNote(text) || !flow.questions.hasUser),
      ...[...found.notes, ...(isPlanSeen ? [] : ofFiles.notes)].filter(isNewNote),
    ],
    record: {
      plan: { ...kept, apps: ofFiles.apps, shown: [...shown].slice(-MAX_SHOWN) },
      unapplied: needs.map(hashWithText),
    },
  };
}
