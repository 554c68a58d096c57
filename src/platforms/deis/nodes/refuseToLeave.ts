import { ClusterError } from '../../../core/model/errors';
import { runCommand } from '../../../core/ssh/command';
import { isNodeFailure, withNode } from '../../../core/ssh/nodes';
import { quorumSize } from '../../../core/model/quorum';
import type { Run } from '../../../core/ports/step';
import { refuseToLeaveCeph, returnData } from './ceph';
import { countVotes } from '../clients/etcdMembers';
import { findGone } from '../../../core/nodes/quorumLoss';
import { ensureVotes } from '../../../core/nodes/forecastVotes';
import { systemctl } from '../../../core/ssh/systemctl';

const ADVICE =
  'Power on the other nodes, or delete the machine of a node that is lost for good. Then run Resume Setup.';

/**
 * The majority was checked when the change of the node began, and another node may have been lost since. If that one was deleted or
 * rebuilt, only a new node can take its place, so the change ends and this node goes back to work.
 * @throws ClusterError quorumLost or notFound if etcd or Ceph would lose its majority or data without the node
 */
export async function refuseToLeave(run: Run, name: string): Promise<void> {
  const { verb = 'remove', leaving } = run.journal.data.nodeChange ?? {};
  const { privateAddress } = leaving ?? {};
  try {
    ensureVotes(run, verb, await countVotes(run, { name, privateAddress }), ADVICE);
    if (privateAddress !== undefined) await refuseToLeaveCeph(run, { name, privateAddress });
  } catch (error) {
    const others = run.journal.data.nodes.length - 1;
    const lostNodes = ClusterError.is(error, 'quorumLost')
      ? (await findGone(run)).filter((other) => other !== name)
      : [];
    // Otherwise the cause is a node that is off or slow, and the change can go on later.
    if (lostNodes.length === 0 || others - lostNodes.length >= quorumSize(others + 1)) throw error;
    const lost = lostNodes.join(', ');
    const cause = `Deleted or rebuilt: ${lost}. Without ${name} too, the cluster would lose its majority or data.`;
    if (!(await returnToWork(run, name, privateAddress))) {
      throw new ClusterError(
        `${cause} ${name} does not answer. Reboot it, then run Resume Setup. If it stays unreachable, power it off and run Recover Quorum.`,
        { code: 'quorumLost', remedy: 'refresh', cause: error },
      );
    }
    await run.journal.change((journal) => {
      delete journal.nodeChange;
    });
    throw new ClusterError(`${cause} ${name} stays in the cluster. Run Replace Node on ${lost} first.`, {
      code: 'notFound',
      remedy: 'refresh', // The button would run Replace Node on the node that stays.
      cause: error,
    });
  }
}

/** False if the node does not answer. */
async function returnToWork(run: Run, name: string, privateAddress = ''): Promise<boolean> {
  try {
    await withNode(run, name, (node) => runCommand(node, systemctl.startAndWait('fleet'), { signal: run.signal }));
  } catch (error) {
    run.signal.throwIfAborted();
    if (!isNodeFailure(error)) throw error;
    return false;
  }
  await returnData(run, { name, privateAddress });
  return true;
}
