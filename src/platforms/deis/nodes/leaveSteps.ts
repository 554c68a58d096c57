import { ensurePoweredOff } from '../../../core/provision/powerSteps';
import { hasLeft, leavingOf } from '../../../core/nodes/oldMachine';
import { ClusterError, ignoring } from '../../../core/model/errors';
import { succeeds } from '../../../core/ssh/command';
import { withNode } from '../../../core/ssh/nodes';
import { systemctl } from '../../../core/ssh/systemctl';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { clientsOf } from '../clients/clients';
import type { EtcdMember } from '../clients/etcdApi';
import { listMembers, memberAt, onHealthyMember } from '../clients/etcdMembers';
import { leaveCeph, moveData } from './ceph';
import { refuseToLeave } from './refuseToLeave';
import { releaseMonitor, removeSpareMonitor } from './removeMonitor';

/** fleet stops each unit, and a container may take ten seconds. */
const STOP_MS = 3 * 60_000;

/**
 * Removes a node for good. A running node first moves its data and units to the others. Until it leaves etcd, it can still
 * stay. Ceph comes before a new node, which has the name of the old one and may get its address.
 */
export const leaveSteps = (name: string): Step[] => [handOverStep(name), leaveEtcdStep(name), leaveCephStep(name)];

/** The old member. Recover Quorum may have given it another id, and a new machine may get its address. */
async function findMember(run: Run, name: string): Promise<EtcdMember | undefined> {
  if (hasLeft(run, name)) return undefined;
  const { memberId, privateAddress } = leavingOf(run) ?? {};
  const members = await listMembers(run);
  return members.find(({ id }) => id === memberId) ?? memberAt(members, privateAddress);
}

/** When fleet stops on a node, it moves the units to other nodes. A node that does not answer loses them anyway. */
const handOverStep = (name: string): Step => ({
  id: `${name}.handOver`,
  title: `Move the units and data of ${name} to other nodes`,
  observe: async (run) => (await findMember(run, name)) === undefined || !(await answers(run, name)),
  async apply(run) {
    await refuseToLeave(run, name);
    const privateAddress = leavingOf(run)?.privateAddress;
    if (privateAddress !== undefined) {
      // A node that is only off may return.
      const check = (): Promise<void> => refuseToLeave(run, name).catch(ignoring('quorumLost'));
      await moveData(run, { name, privateAddress, check });
      await releaseMonitor(run, { name, privateAddress });
    }
    const stop = systemctl.stop('fleet');
    await withNode(run, name, (node) => node.exec(stop, { signal: run.signal, timeoutMs: STOP_MS }));
  },
  verify: unverified, // The node is a member until the next step.
});

async function answers(run: Run, name: string): Promise<boolean> {
  try {
    return await withNode(run, name, (node) => succeeds(node, ['true'], run.signal));
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.info(`${run.clusterId}: ${name} does not answer, so nothing is moved off it: ${String(error)}`);
    return false;
  }
}

const leaveCephStep = (name: string): Step => ({
  id: `${name}.leaveCeph`,
  title: `Remove ${name} from Ceph`,
  observe: (run) => Promise.resolve(hasLeft(run, name)),
  async apply(run) {
    const privateAddress = leavingOf(run)?.privateAddress;
    if (privateAddress === undefined) return;
    // Ceph may run on a node that refuses the login. Its machine is deleted next.
    await leaveCeph(run, { name, privateAddress, powerOff: () => ensurePoweredOff(run, name) });
  },
  verify: unverified, // Ceph's own steps wait for their results.
});

const leaveEtcdStep = (name: string): Step => ({
  id: `${name}.leaveEtcd`,
  title: `Remove ${name} from etcd`,
  observe: async (run) => (await findMember(run, name)) === undefined,
  async apply(run) {
    const member = await findMember(run, name);
    if (member === undefined) return;
    await refuseToLeave(run, name);
    const privateAddress = leavingOf(run)?.privateAddress;
    if (privateAddress !== undefined) await removeSpareMonitor(run, { name, privateAddress });
    await onHealthyMember(run, (node) => clientsOf(run).etcd.removeMember(node, member.id, run.signal));
  },
  noEffect: () =>
    new ClusterError(`etcd accepted the removal of ${name} but still lists it. Run Resume Setup to try again.`, {
      code: 'etcdUnavailable',
      remedy: 'resumeSetup',
    }),
});
