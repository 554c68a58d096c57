/** The questions that come before the draft of a deis.jsonc is shown. */
import path from 'node:path';
import { choose } from '../dialogs';
import type { Question } from '../../core/deploy/drafts/planner';

const PLAN_FOLLOWS = 'You will see a plan before anything is deployed';

/** A name from the project may have `$(`, which would begin an icon. */
const plain = (text: string): string => text.replaceAll('$(', '\\$(');

/** Undefined: cancelled. */
export async function askForSubfolders(folder: string, options: readonly (readonly string[])[]) {
  const top = path.basename(folder);
  const items = options.map((names) => ({
    label: `$(folder) ${plain(names.map((name) => (name === '.' ? top : name)).join(' with '))}`,
    description: names.length > 1 ? 'front end and its API' : '',
    names,
  }));
  const title = `${top} has several apps. Which do you want to deploy?`;
  return (await choose(items, { title, placeHolder: PLAN_FOLLOWS }))?.names;
}

/** Resolves with the index of the answer. Undefined: cancelled. */
export async function askOwner({ title, answers }: Question): Promise<number | undefined> {
  const items = answers.map(({ label, detail }, index) => ({ label: plain(label), detail: plain(detail), index }));
  return (await choose(items, { title, placeHolder: PLAN_FOLLOWS }))?.index;
}
