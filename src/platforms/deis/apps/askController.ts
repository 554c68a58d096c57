import { ensureQuorum } from '../../../core/provision/explain';
import { ignoring } from '../../../core/model/errors';
import { onAnyNode } from '../../../core/ssh/nodes';
import { waitForValue } from '../../../core/steps/poll';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from '../clients/clients';

/** After its node has failed, the controller starts on another one, and its database may have to be restored first. */
const TIMEOUT_MS = 5 * 60_000;

/**
 * Repeats a question until the controller has answered. For commands: the user would otherwise have to try again.
 * @throws ClusterError quorumLost, timedOut
 */
export async function askController<T>(run: Run, ask: () => Promise<T | undefined>): Promise<T> {
  const probe = async (): Promise<T | undefined> => {
    const answer = await ignoreUnavailable(ask);
    if (answer === undefined) run.report('waiting for the Deis controller');
    return answer;
  };
  const message = async (): Promise<string> => {
    await ensureQuorum(run);
    return 'The Deis controller did not answer for 5 minutes. Check the units under Platform, and run Start Platform if it is stopped.';
  };
  return await waitForValue(run, probe, { timeoutMs: TIMEOUT_MS, message, remedy: 'startPlatform' });
}

/** Before a request that must not be repeated. @throws ClusterError quorumLost, timedOut */
export async function waitForController(run: Run): Promise<void> {
  const { controllers } = clientsOf(run);
  await askController(
    run,
    async () => (await onAnyNode(run, (node) => controllers.isUp(node, run.signal))) || undefined,
  );
}

/** Resolves with undefined while the controller does not answer, so that `waitUntil` asks again. */
export const ignoreUnavailable = <T>(probe: () => Promise<T>): Promise<T | undefined> =>
  probe().catch(ignoring('controllerUnavailable'));
