/** Turns a folder's plan into its deploys. What has changed in its files takes effect after one question, or is named once. */
import * as vscode from 'vscode';
import { sourceOf } from '../../core/deploy/source/origin';
import { NO_CHANGES, type Answer, type Conclusion, type EditReview } from '../../core/deploy/merge/laterEdits';
import { chosenLines } from '../../core/deploy/plan/plan';
import { invalidInput } from '../../core/model/errors';
import { plannedApp, type KeptPlan } from '../../core/model/keptPlan';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { PlannedDeploy } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { addStores, createApps, sourcesOf } from './applyPlan';
import type { Agreed } from './askForPlan';
import type { AppSource, PlannedFolder } from './deployment';
import { asText } from './describePlan';
import { recallTold, rememberPlan, rememberTold } from './planMemory';
import type { ReadPlan } from './readPlan';

const APPLY = 'Apply and Deploy';
/** A dialog can't scroll. */
const DIALOG = { lines: 12, length: 240 } as const;

/** Undefined: cancelled. */
async function askAboutEdits(
  { documents }: Services,
  app: string,
  { sentences, lostBuilds }: EditReview,
): Promise<Answer | undefined> {
  const shown = sentences
    .slice(0, DIALOG.lines)
    .map((sentence) => (sentence.length > DIALOG.length ? `${sentence.slice(0, DIALOG.length)}…` : sentence));
  const isWhole = shown.join() === sentences.join();
  const detail = [...shown, ...(isWhole ? [] : ['The editor shows all changes in full.']), ...lostBuilds].join('\n');
  const question = `The files differ from what ${app} runs. Apply the changes?`;
  const ask = () =>
    lostBuilds.length > 0
      ? showWarning(question, { modal: true, detail }, APPLY)
      : showInfo(question, { modal: true, detail }, APPLY, 'Deploy Without Them');
  const list = sentences.map((sentence) => `- ${asText(sentence)}`).join('\n');
  const answer = await (isWhole ? ask() : documents.showWhile(`Changes of ${app}`, list, ask));
  if (answer === undefined) return undefined;
  return answer === APPLY ? 'accepted' : 'declined';
}

/** @throws ClusterError invalidInput */
function answerForProgram({ lostBuilds }: EditReview): Answer {
  if (lostBuilds.length === 0) return 'postponed';
  throw invalidInput(
    `Nothing was deployed. ${lostBuilds.join(' ')} Bring that back, or run Deploy This Folder in the window to choose what is built from now on.`,
  );
}

/** The app is built as before unless the user has accepted another build. */
function toDeploy(
  { app, source }: AppSource,
  read: ReadPlan,
  { kept, changes }: Conclusion,
  written: readonly string[],
): PlannedDeploy {
  const planned = plannedApp(kept, app);
  const common = { app, changes: changes.get(app) ?? NO_CHANGES };
  if (planned?.build === undefined || source.kind === 'git') return { ...common, source, planned };
  const { port } = planned.build;
  const asKept = sourceOf(read.folder, planned.build);
  const isSame =
    source.kind === 'docker' &&
    (['folder', 'dockerfile', 'stage'] as const).every((key) => source[key] === asKept[key]);
  return {
    ...common,
    source: isSame
      ? source
      : { ...asKept, ...(port !== undefined && { port }), ...(source.counts && { counts: source.counts }) },
    planned: written.includes(app) ? { ...planned, build: { ...planned.build, isWritten: true } } : planned,
  };
}

/** If the build fails, the needs that the user has just agreed to are mentioned again. */
function withOpenNeeds(memory: KeptPlan, { plan }: Agreed): KeptPlan {
  const open = plan.lines.flatMap(({ id, isChosen, isDone }) => (isChosen && !isDone ? id : []));
  return {
    ...memory,
    choices: Object.fromEntries(Object.entries(memory.choices).filter(([id]) => !open.includes(id))),
  };
}

interface Options {
  readonly canAsk: boolean;
  /** Present if the apps are to get all that this plan has chosen. */
  readonly agreed?: Agreed;
}

/** Until the builds have passed, it changes only apps that have no release. Undefined: cancelled. */
export async function followFiles(
  services: Services,
  cluster: ClusterSnapshot,
  read: ReadPlan,
  { canAsk, agreed }: Options,
): Promise<(PlannedFolder & { readonly notices: string[] }) | undefined> {
  const { plans } = await services.operator.get();
  const { id } = cluster;
  const { facts, folder, memory, known } = read;
  const { plan } = agreed ?? read;
  const lacking = agreed && (await createApps(services, cluster, agreed));
  if (agreed !== undefined && lacking === undefined) return undefined;
  const state = { ...known, facts, plan, memory, agreed: lacking, told: recallTold(services, id, plan.app) };
  const review = await withProgress(`Comparing ${plan.app} with its files`, (context) =>
    plans.review(id, folder, state, context),
  );
  const isAsked = canAsk && review.sentences.length > 0;
  const answer = isAsked ? await askAboutEdits(services, plan.app, review) : answerForProgram(review);
  if (answer === undefined) return undefined;

  const conclusion = review.conclude(answer);
  // A program is not told of new needs, so they stay new for the next user.
  const kept = { ...conclusion.kept, ...(!canAsk && !agreed && memory && { choices: memory.choices }) };
  async function remember(): Promise<void> {
    await rememberPlan(services, id, kept);
    await rememberTold(services, id, plan.app, conclusion.told);
  }
  if (!plan.isReleased) await remember();
  else if (agreed && memory) await rememberPlan(services, id, withOpenNeeds(memory, agreed));
  const written = chosenLines(plan, 'dockerfile').map(({ app }) => app);
  return {
    deploys: sourcesOf(plan, agreed !== undefined).map((source) => toDeploy(source, read, conclusion, written)),
    notices: conclusion.notices,
    async beforeRelease(mayErase) {
      if (agreed && !(await addStores(services, cluster, agreed, { canAsk, mayErase })))
        throw new vscode.CancellationError();
      if (plan.isReleased) await remember();
    },
  };
}

/** A notification has room for only a few sentences. */
export async function showNotices({ documents }: Services, app: string, notices: readonly string[]): Promise<void> {
  const first = notices.slice(0, 3);
  const all = `Show All ${notices.length}`;
  if ((await showWarning(first.join(' '), notices.length > first.length ? all : 'OK')) === all)
    await documents.show(`Notes on ${app}`, notices.map((notice) => `- ${asText(notice)}`).join('\n'));
}
