/** A later deploy of a folder with a plan: what has changed in its files takes effect after one question, or is named once. */
import path from 'node:path';
import type { PlannedFolder } from '../../core/deploy/plan/planOperations';
import { type KeptPlan, plannedApp } from '../../core/model/keptPlan';
import type { Services } from '../calls/services';
import { showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { type AppSource, sourcesOf } from './applyPlan';
import { asText } from './describePlan';
import { rememberPlan } from './planMemory';

const APPLY = 'Apply and Deploy';
/** A dialog can't scroll. */
const MAX_LINES = 12;

/** Undefined: cancelled. */
async function askAboutEdits({ documents }: Services, app: string, sentences: readonly string[]) {
  const more = sentences.length - MAX_LINES;
  const detail = [...sentences.slice(0, MAX_LINES), ...(more > 0 ? [`The editor shows ${more} more.`] : [])].join('\n');
  const question = `The files of ${app} have changed since its plan. Apply the changes?`;
  const ask = () => showInfo(question, { modal: true, detail }, APPLY, 'Deploy Without Them');
  const list = sentences.map((sentence) => `- ${asText(sentence)}`).join('\n');
  const answer = await (more > 0 ? documents.showWhile(`Changes of ${app}`, list, ask) : ask());
  if (answer === undefined) return undefined;
  return answer === APPLY ? 'accepted' : 'declined';
}

function asKept(top: string, kept: KeptPlan, { app, source }: AppSource): AppSource {
  const build = plannedApp(kept, app)?.build;
  if (build === undefined) return { app, source };
  const { place, dockerfile, stage, port } = build;
  const folder = path.resolve(top, place);
  if (
    source.kind === 'docker' &&
    source.folder === folder &&
    (source.dockerfile ?? 'Dockerfile') === dockerfile &&
    source.stage === stage
  )
    return { app, source };
  return {
    app,
    source: {
      kind: 'docker',
      folder,
      ...(dockerfile !== 'Dockerfile' && { dockerfile }),
      ...(stage !== undefined && { stage }),
      ...(port !== undefined && { port }),
    },
  };
}

/** Resolves with what is to be deployed, and what the user has to be told. Undefined: cancelled. */
export async function followFiles(services: Services, clusterId: string, planned: PlannedFolder, canAsk: boolean) {
  const { plans } = await services.operator.get();
  const { plan, folder, memory } = planned;
  const review = await withProgress(`Comparing ${plan.app} with its files`, (context) =>
    plans.review(clusterId, planned, context),
  );
  const answer =
    canAsk && review.offered.length > 0 ? await askAboutEdits(services, plan.app, review.sentences) : 'postponed';
  if (answer === undefined) return undefined;
  if (answer === 'accepted')
    await withProgress(`Configuring ${plan.app}`, (context) => plans.applyEdits(clusterId, review.offered, context));
  const { kept, notices } = review.conclude(answer);
  // A program is not told of new needs, so they stay new for the next user.
  await rememberPlan(services, clusterId, { ...kept, ...(!canAsk && memory && { choices: memory.choices }) });
  return { sources: sourcesOf(plan, false).map((source) => asKept(folder, kept, source)), notices };
}

/** A notification has room for only a few sentences. */
export async function showNotices({ documents }: Services, app: string, notices: readonly string[]): Promise<void> {
  const first = notices.slice(0, 3);
  const all = `Show All ${notices.length}`;
  if ((await showWarning(first.join(' '), notices.length > first.length ? all : 'OK')) === all)
    await documents.show(`Notes on ${app}`, notices.map((notice) => `- ${asText(notice)}`).join('\n'));
}
