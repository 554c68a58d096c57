import { ClusterError, isCancelledByDestroy } from '../model/errors';
import { LOCAL_DOMAIN } from '../model/names';
import { HTTP_PORT } from '../model/portNumbers';
import { isKnownToRouter, TO_HTTPS } from '../model/routers';
import { onAnyNode } from '../nodes/nodes';
import { waitFor } from '../plan/poll';
import type { Run } from '../ports/step';

/** The routers may learn of new processes only some seconds after their start. */
const ANSWER_MS = 2 * 60_000;
const REQUEST_MS = 5_000;

/** Whether a router gets an answer from the app. False after a cancel, but Destroy Cluster rejects. */
export async function waitForAnswer(run: Run, host: string): Promise<boolean> {
  const askFor = async (path: string): Promise<number | undefined> => {
    const status = await ask(run, host, path);
    // Routers also know the app as APP.localhost, which never has a certificate.
    return status === TO_HTTPS ? await ask(run, host.replace(/\..*/, `.${LOCAL_DOMAIN}`), path) : status;
  };
  const doesAnswer = async (): Promise<boolean> => {
    const status = await askFor('/');
    // A router itself answers with 502 to 504 while no process of the app does.
    return status !== undefined && status < 502 && (status !== 404 || (await isKnownToRouter(askFor)));
  };
  try {
    await waitFor(run, doesAnswer, { timeoutMs: ANSWER_MS, message: `${host} does not answer.`, remedy: 'refresh' });
    return true;
  } catch (error) {
    const isGivenUp = run.signal.aborted && !isCancelledByDestroy(run.signal.reason);
    if (isGivenUp || ClusterError.is(error, 'timedOut')) return false;
    throw error;
  }
}

/** The status from the first router that answers: one may run on each node or on a few only. */
const ask = (run: Run, host: string, path: string): Promise<number | undefined> =>
  onAnyNode(run, async (node) => {
    for (const { privateAddress } of run.journal.data.nodes) {
      if (privateAddress === undefined) continue;
      const target = { address: privateAddress, port: HTTP_PORT };
      try {
        const { status } = await node.request({
          target,
          method: 'GET',
          path,
          headers: { host },
          timeoutMs: REQUEST_MS,
          signal: run.signal,
        });
        return status;
      } catch (error) {
        run.signal.throwIfAborted();
        if (ClusterError.is(error, 'sshClosed', 'sshUnreachable')) throw error;
      }
    }
    return undefined;
  });
