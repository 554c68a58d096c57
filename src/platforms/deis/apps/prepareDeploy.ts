import { ClusterError } from '../../../core/model/errors';
import type { Run } from '../../../core/ports/step';
import { askController } from './askController';
import { configProblem } from './configRules';
import { allowLongDomains, refuseTakenAddress } from './routes';
import { withController } from './withController';

/**
 * Finds before a long build what would keep the app from running or from being reached. `apps`: the names of those that exist.
 * @throws ClusterError invalidInput
 */
export async function prepareDeploy(run: Run, app: string, apps: readonly string[]): Promise<void> {
  if (apps.includes(app)) {
    const config = await askController(run, () => withController(run, (controller) => controller.getConfig(app)));
    const problem = configProblem(app, config);
    if (problem !== undefined) throw new ClusterError(problem, { code: 'invalidInput' });
  } else {
    await refuseTakenAddress(run, app);
  }
  await allowLongDomains(run);
}
