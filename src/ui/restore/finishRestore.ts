/** Shows what the switch to kept data would change, asks, and switches. */
import * as vscode from 'vscode';
import { UNDO_HOURS } from '../../core/defaults/restore';
import { describeLackingSql, type KeptData, type RestoreReview } from '../../core/model/data/restore';
import type { FoundApp } from '../calls/findApp';
import type { Services } from '../calls/services';
import { choose, showInfo, showWarning } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget } from '../target';
import { describeInFull, INCOMPLETE, summarize } from './describeReview';
import { deleteKept } from './keptData';
import { UserApprover } from '../calls/consent';

export const UNDO_OR_FINISH = 'Undo or Finish a Restore…';
const DETAILS = 'Show Details';
const LATER = 'Decide Later';
/** After this time, the app may have written much that the user has not seen. */
const FRESH_MS = 15 * 60_000;

/** `title` completes "Replace the data with …". */
export type Candidate = Pick<KeptData, 'id' | 'kind'> & { readonly title: string };

type Answer = 'restore' | 'cancel' | 'later';

interface Question {
  readonly services: Services;
  readonly found: FoundApp;
  readonly candidate: Candidate;
  readonly review: RestoreReview;
}

const targetOf = ({ app, cluster }: FoundApp): string => `${app} on ${cluster.name}`;
const buttonOf = ({ missing }: RestoreReview): string => (missing.length === 0 ? 'Restore' : 'Restore Without Them');

const documentOf = ({ found, candidate, review }: Question): [title: string, markdown: string] => [
  `Restore of ${found.app}`,
  describeInFull(review, [`Database: ${targetOf(found)}`, `Source: ${candidate.title}`]),
];

/** A modal dialog would keep the user from scrolling the document. */
async function askBesideDetails(question: Question): Promise<Answer> {
  const { services, found, candidate, review } = question;
  const isLoaded = candidate.kind === 'loaded';
  const items: { label: string; description: string; answer: Answer }[] = [
    ...(isLoaded
      ? [{ label: `$(clock) ${LATER}`, description: `within ${UNDO_HOURS} hours`, answer: 'later' as const }]
      : []),
    {
      label: '$(close) Cancel',
      description: isLoaded ? 'deletes the loaded data' : 'nothing is changed',
      answer: 'cancel',
    },
    {
      label: `$(check) ${buttonOf(review)}`,
      description: `you can undo this for ${UNDO_HOURS} hours`,
      answer: 'restore',
    },
  ];
  const options = { title: `Replace the data of ${targetOf(found)}?`, placeHolder: 'See the details below' };
  const chosen = await services.documents.showWhile(...documentOf(question), () => choose(items, options));
  return chosen?.answer ?? (isLoaded ? 'later' : 'cancel');
}

async function ask(question: Question, preface: readonly string[]): Promise<Answer> {
  const { found, candidate, review } = question;
  const kept = `The app has to reconnect. Its current data is kept for ${UNDO_HOURS} hours, so you can undo this.`;
  const detail = [...preface, ...(review.refusals ?? []).map(({ text }) => text), ...summarize(review), kept].join(
    '\n\n',
  );
  const message = `Replace the data of ${targetOf(found)} with ${candidate.title}?`;
  const later = candidate.kind === 'loaded' ? [LATER] : [];
  const chosen = await showWarning(message, { modal: true, detail }, buttonOf(review), DETAILS, ...later);
  if (chosen === LATER) return 'later';
  if (chosen === DETAILS) return await askBesideDetails(question);
  return chosen === undefined ? 'cancel' : 'restore';
}

/** A deploy offers the files. */
async function offerDeploy({ found, review }: Question): Promise<void> {
  for (const note of describeLackingSql(review.lackingSql))
    if ((await showWarning(note, 'Deploy App')) !== undefined)
      await vscode.commands.executeCommand('deis.app.deploy', appTarget(found.cluster, { name: found.app }));
}

async function report(question: Question): Promise<void> {
  const { services, found, review } = question;
  void offerDeploy(question);
  const restored = [`The database of ${found.app} is restored.`, ...review.notes];
  if (review.missing.length === 0) return void showInfo(restored.join(' '));
  // The cluster no longer has the list.
  await services.documents.show(...documentOf(question));
  void showWarning([...restored, `${INCOMPLETE}; see the list in the editor.`].join(' '), 'OK');
}

/** Resolves with the notes of the restore, or with undefined if the user has not agreed. */
export async function finishRestore(
  services: Services,
  found: FoundApp,
  candidate: Candidate,
): Promise<readonly string[] | undefined> {
  const { core, cluster, app } = found;
  const { id } = candidate;
  for (let preface: string[] = []; ;) {
    const review = await withProgress(`Comparing the data of ${app}`, (context) =>
      core.ask(cluster.id, 'databases', 'reviewRestore', { app, id }, context),
    );
    const question = { services, found, candidate, review };
    const askedAt = Date.now();
    const answer = await ask(question, preface);
    if (answer !== 'restore') {
      if (answer === 'later') tellHowToFinish(found);
      else if (candidate.kind === 'loaded') await deleteKept(found, [id]);
      return undefined;
    }
    if (Date.now() - askedAt > FRESH_MS) {
      preface = ['Some time has passed, so the rows were counted again.'];
      continue;
    }
    const approver = new UserApprover(found);
    approver.accept(review.refusals ?? []);
    const { isSwitched } = await withProgress(`Restoring the database of ${app}`, (context) =>
      core.ask(cluster.id, 'databases', 'finishRestore', { app, id, basis: review.basis }, { ...context, approver }),
    );
    if (isSwitched) return await report(question).then(() => review.notes);
    preface = ['The app was released or restored meanwhile, so the data was compared again.'];
  }
}

export const tellHowToFinish = (found: FoundApp): void =>
  void showInfo(
    `Data that is loaded for ${targetOf(found)} but not in use is kept for ${UNDO_HOURS} hours. To go on, run Restore Database, and choose ${UNDO_OR_FINISH}`,
  );
