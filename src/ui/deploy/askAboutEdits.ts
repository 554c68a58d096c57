/** Shows what has changed in a folder's files since its last deploy. */
import type { Answer } from '../../core/deploy/merge/merge';
import type { OfferedEdits } from '../../core/deploy/merge/text';
import type { Services } from '../calls/services';
import { showInfo, showWarning } from '../dialogs';
import { asText } from './describePlan';

const APPLY = 'Apply and Deploy';
/** A dialog can't scroll. */
const DIALOG = { lines: 12, length: 240 } as const;

/** Undefined: cancelled. */
export async function askAboutEdits(
  { documents }: Services,
  app: string,
  { sentences, lostBuilds }: OfferedEdits,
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

/** A notification has room for only a few sentences. */
export async function showNotices({ documents }: Services, app: string, notices: readonly string[]): Promise<void> {
  const first = notices.slice(0, 3);
  const all = `Show All ${notices.length}`;
  if ((await showWarning(first.join(' '), notices.length > first.length ? all : 'OK')) === all)
    await documents.show(`Notes on ${app}`, notices.map((notice) => `- ${asText(notice)}`).join('\n'));
}
