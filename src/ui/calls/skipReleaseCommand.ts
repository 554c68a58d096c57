/** A release command that fails must not block a rollback, a restore or a change of variables. */
import { type ReleaseOptions, failedInReleaseCommand } from '../../core/model/deploys/releaseCommands';
import { confirm } from '../dialogs';
import type { Call } from '../target';

export const SKIP_ARGUMENT = 'skipReleaseCommand';

export const confirmSkip = (apps: string, cause: string): Promise<boolean> =>
  confirm(
    `The release command of ${apps} has failed. Go on without it?`,
    `${cause}\n\nOld code often refuses a database that a newer release has migrated. Without the command, the database stays as it is.`,
    'Go On Without It',
  );

/** Runs the change, and once more without the release command if the user agrees. */
export async function offeringToSkip<T>(
  call: Call,
  app: string,
  change: (options?: ReleaseOptions) => Promise<T>,
): Promise<T> {
  if (call.by === 'apiCaller' && call.args.boolean(SKIP_ARGUMENT, false))
    return await change({ skipReleaseCommand: true });
  try {
    return await change();
  } catch (error) {
    if (!failedInReleaseCommand(error)) throw error;
    if (call.by === 'apiCaller')
      throw Object.assign(error, { message: `${error.message} To go on without it, pass "${SKIP_ARGUMENT}": true.` });
    if (!(await confirmSkip(app, error.message))) throw error;
    return await change({ skipReleaseCommand: true });
  }
}
