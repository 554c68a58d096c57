import { cp } from 'node:fs/promises';
import path from 'node:path';
import { invalidInput, messageOf } from '../../core/model/errors';
import type { Services } from '../calls/services';
import { choose } from '../dialogs';

/** Copies the tutorial's app into a folder that has none, if the user agrees. False: cancelled. @throws ClusterError invalidInput */
export async function offerGuestbook({ context }: Services, folder: string): Promise<boolean> {
  const add = {
    label: '$(beaker) Add the Guestbook',
    description: "the tutorial's app",
    detail: 'Copies a small Django app with a database into the folder',
  };
  const chosen = await choose([add, { label: '$(close) Cancel', description: 'nothing is written' }], {
    title: `${path.basename(folder)} has no app yet`,
    placeHolder: 'You will see a plan before anything is deployed',
  });
  if (chosen?.label !== add.label) return false;
  const guestbook = context.asAbsolutePath(path.join('media', 'guestbook'));
  await cp(guestbook, folder, { recursive: true, force: false }).catch((error: unknown) => {
    throw invalidInput(`Can't write to ${folder}: ${messageOf(error)}. Check the folder's permissions.`);
  });
  return true;
}
