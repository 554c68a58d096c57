import { isBilled } from '../../../core/model/cluster';
import { ClusterError } from '../../../core/model/errors';
import { effect, ensureSameAccount } from '../../../core/machines/account';
import { nodeNamed, withNode } from '../../../core/nodes/nodes';
import { ensurePoweredOff } from '../../../core/machines/powerSteps';
import type { LeavingNode } from '../../../core/model/journal';
import { waitUntil } from '../../../core/plan/poll';
import type { Run, Step } from '../../../core/ports/step';
import type { EtcdMember } from '../clients/etcdApi';
import { leaveCeph, moveData } from './ceph';
import { listMembers, memberAt } from './etcdMembers';
import { refuseToLeave } from './refuseToLeave';
import { releaseMonitor, removeSpareMonitor } from './removeMonitor';
import { clientsOf } from '../clients/clients';
import { systemctl } from '../../../core/nodes/systemctl';
import { onHealthyMember } from '../clients/onHealthyMember';

const DELETE_MS = 5 * 60_000;
/** fleet stops each unit, and a container may take ten seconds. */
const STOP_MS = 3 * 60_000;

/**
 * Removes a node for good. A running node first moves its data and units to the others. Until it leaves etcd, it can still
 * stay. The droplet is deleted last. Ceph comes before a new node, which has the name of the old one and may get its address.
 */
export const leaveSteps = (name: string): Step[] => [
  handOverStep(name),
  leaveEtcdStep(name),
  leaveCephStep(name),
  deleteDropletStep(name),
];

const leavingOf = (run: Run): LeavingNode | undefined => run.journal.data.nodeChange?.leaving;

/** True if the new droplet exists: the old one has been removed then. */
const hasLeft = (run: Run, name: string): boolean => leavingOf(run)?.dropletId !== nodeNamed(run, name).dropletId;

/** The old member. Recover Quorum may have given it another id, and a new droplet may get its address. */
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
      const check = (): Promise<void> =>
        refuseToLeave(run, name).catch((error: unknown) => {
          if (!ClusterError.is(error, 'quorumLost')) throw error;
        });
      await moveData(run, { name, privateAddress, check });
      await releaseMonitor(run, { name, privateAddress });
    }
    const stop = systemctl.stop('fleet');
    await withNode(run, name, (node) => node.exec(stop, { signal: run.signal, timeoutMs: STOP_MS }));
  },
  verify: () => Promise.resolve(),
});

async function answers(run: Run, name: string): Promise<boolean> {
  try {
    return await withNode(
      run,
      name,
      async (node) => (await node.exec(['true'], { signal: run.signal })).exitCode === 0,
    );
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
    // Ceph may run on a node that refuses the login. Its droplet is deleted next.
    await leaveCeph(run, { name, privateAddress, powerOff: () => ensurePoweredOff(run, name) });
  },
  verify: () => Promise.resolve(),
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
  async verify(run) {
    if (!(await this.observe(run))) {
      throw new ClusterError(
        `etcd accepted the removal of ${name} but still lists it. Run Resume Setup to try again.`,
        {
          code: 'etcdUnavailable',
          remedy: 'resumeSetup',
        },
      );
    }
  },
});

const deleteDropletStep = (name: string): Step => ({
  id: `${name}.deleteDroplet`,
  title: `Delete the old droplet of ${name}`,
  observe: async (run) => (await findLeft(run)).length === 0,
  async apply(run) {
    let left = await findLeft(run);
    for (const id of left) await effect(run, (signal) => run.provider.cloud.deleteDroplet(id, signal));
    const areGone = async (): Promise<true | undefined> => {
      left = await findLeft(run);
      return left.length === 0 ? true : undefined;
    };
    await waitUntil(areGone, {
      clock: run.provider.clock,
      signal: run.signal,
      timeoutMs: DELETE_MS,
      onTimeout: () => ({
        message: `The old droplet of ${name} (${left.join(', ')}) still exists 5 minutes after it was deleted${isBilled(run.journal.data.spec) ? ' and is still billed' : ''}. Run Resume Setup to try again.`,
      }),
    });
    run.provider.nodes.forget(run.clusterId, name);
  },
  verify: () => Promise.resolve(),
});

/** The ids of the node's old droplets that still exist. */
async function findLeft(run: Run): Promise<number[]> {
  const { dropletId, namesakeIds = [] } = leavingOf(run) ?? {};
  const ids = [dropletId, ...namesakeIds].filter((id) => id !== undefined);
  const droplets = await Promise.all(ids.map((id) => run.provider.cloud.getDroplet(id, run.signal)));
  const left = ids.filter((_, i) => droplets[i] !== undefined);
  // With another team's token every droplet looks deleted.
  if (left.length === 0) await ensureSameAccount(run);
  return left;
}
