import { askController } from '../apps/askController';
import { withController } from '../apps/withController';
import type { Run } from '../../../core/ports/step';

/** The names of the apps. Waits for a controller that is just starting, and for its database. */
export const readApps = (run: Run): Promise<string[]> =>
  askController(run, () =>
    withController(run, async (controller) => (await controller.listApps()).map(({ id }) => id)),
  );
