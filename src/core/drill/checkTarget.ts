import { isKnownToRouter } from '../model/routers';
import { ClusterError } from '../model/errors';
import { requestPage, type WebProbe, type WebTarget } from './webProbe';

/** A router that has just started may not answer yet, and it needs up to ten seconds to learn of a new app. */
const MAX_TRIES = 5;
const PAUSE_MS = 5_000;

/**
 * Asks before anything else, and resolves with the status that a good answer has: an app that answers with 401 or 404 works too, one
 * that answers with 503 does not.
 * @throws ClusterError sshUnreachable, unitFailed
 */
export async function checkTarget(probe: WebProbe): Promise<WebTarget> {
  const { target, provider, signal } = probe;
  for (let turn = 0; ; turn++) {
    const ask = async (path?: string): Promise<number | undefined> => (await requestPage(probe, turn, path)).status;
    const status = await ask();
    const isLost = status === 404 && !(await isKnownToRouter(ask));
    if (status !== undefined && status < 500 && !isLost) return { ...target, status };
    if (turn + 1 === MAX_TRIES) throw explain(target, status);
    await provider.clock.sleep(PAUSE_MS, signal);
  }
}

function explain({ host }: WebTarget, status: number | undefined): ClusterError {
  const what = host ?? 'the routers';
  if (status === undefined) {
    return new ClusterError(
      `No router answers on port 80 from this computer, so ${what} can't be tested. Open the port in the cloud firewall first.`,
      { code: 'sshUnreachable', remedy: 'refresh' },
    );
  }
  const problem =
    status === 404 && host !== undefined
      ? `The routers don't know ${what}, because no process of it accepts requests. Show its logs, and repair it first.`
      : `${what} already fails before the drill, with status ${status}. Repair it first.`;
  return new ClusterError(problem, { code: 'unitFailed', remedy: 'refresh' });
}
