import type { Edit, OwnerQuestion } from '../../core/deploy/guess/plan/plan';
import { choose } from '../dialogs';

/** Resolves with the edit that answers the question of the line `id`. The safe answer is the first. Undefined: the user has cancelled. */
export async function askOwner(
  id: string,
  { title, yes, no }: OwnerQuestion,
): Promise<{ readonly id: string; readonly edit: Edit } | undefined> {
  return await choose([{ ...no, id, edit: { isChosen: false } }, yes], { title });
}
