import { ClusterError, isCancelledByDestroy } from '../../model/errors';
import { LOCAL_DOMAIN } from '../../model/cluster/names';
import { HTTP_PORT } from '../../model/network';
import { isKnownToRouter, TO_HTTPS } from '../../model/cluster/router';
import type { Visit } from '../../ports/apps';
import type { Run } from '../../ports/step';
import { onAnyNode } from '../../ssh/nodes';
import { waitFor } from '../../steps/poll';
import { Stopwatch } from '../../steps/stopwatch';
import { STEADY_ERROR_MS, isGoodAnswer } from './deployNotes';
import { PROBE_AGENT } from '../../model/apps/traffic';

/** The routers may learn of new processes only some seconds after their start. */
const ANSWER_MS = 2 * 60_000;
const REQUEST_MS = 5_000;

/** See `Deployer.visit`. A platform that has it ends a release only when its routers know the new processes. */
type Visitor = () => Promise<Visit | undefined>;

/** The last answer of the app's home page. A cancel ends the wait, but Destroy Cluster rejects. */
export async function waitForAnswer(run: Run, host: string, visit?: Visitor): Promise<Visit> {
  let status: number | undefined;
  let last: Visit = {};
  const failing = new Stopwatch(run.provider.clock);
  const isSettled = async (): Promise<boolean> => {
    last = (await visit?.()) ?? { status: await askRouters(run, host) };
    ({ status } = last);
    // A router itself answers with 502 to 504 until it knows a process of the app.
    if (visit === undefined && status !== undefined && status >= 502 && status <= 504) status = undefined;
    if (status === undefined) failing.reset();
    return isGoodAnswer(status) || (status !== undefined && failing.elapsedMs >= STEADY_ERROR_MS);
  };
  try {
    await waitFor(run, isSettled, { timeoutMs: ANSWER_MS, message: `${host} does not answer.`, remedy: 'refresh' });
  } catch (error) {
    const isGivenUp = run.signal.aborted && !isCancelledByDestroy(run.signal.reason);
    if (!isGivenUp && !ClusterError.is(error, 'timedOut')) throw error;
  }
  return { ...last, status };
}

async function askRouters(run: Run, host: string): Promise<number | undefined> {
  const askFor = async (path: string): Promise<number | undefined> => {
    const status = await ask(run, host, path);
    // Routers also know the app as APP.localhost, which they never redirect.
    return status === TO_HTTPS ? await ask(run, host.replace(/\..*/, `.${LOCAL_DOMAIN}`), path) : status;
  };
  const status = await askFor('/');
  return status !== 404 || (await isKnownToRouter(askFor)) ? status : undefined;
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
          headers: { host, 'user-agent': PROBE_AGENT },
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
