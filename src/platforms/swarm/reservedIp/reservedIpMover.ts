import { readMemberStatus } from '../../../core/provision/memberStatus';
import { OUTDATED_RECORDS, quorumSize } from '../../../core/model/quorum';
import { DEFAULT_VENDOR } from '../../../core/model/machines/providers';
import { onAnyNode } from '../../../core/ssh/nodes';
import type { ReservedIpMover, Part } from '../../../core/ports/nodes';
import type { Run, Step } from '../../../core/ports/step';
import { AgentFailure, callCluster, readStatus } from '../client';
import { readClusterStatus } from '../setup/rejoin';

/** The agents need this list because they do not ask a metadata service for their instance ids. */
const machinesOf = ({ journal: { data } }: Run) => ({
  ip: data.reservedIp?.address ?? '',
  droplets: Object.fromEntries(
    data.nodes.flatMap(({ privateAddress, instanceId }) =>
      privateAddress === undefined || instanceId === undefined ? [] : [[privateAddress, instanceId] as const],
    ),
  ),
});

export const swarmReservedIpMover: ReservedIpMover = {
  async give(run, access) {
    const { provider } = run.journal.data.spec;
    await callCluster(run, 'giveAddressToken', {
      ...machinesOf(run),
      ...access,
      ...(provider !== DEFAULT_VENDOR && { provider }),
    });
  },
  async withdraw(run) {
    await callCluster(run, 'withdrawAddressToken', {});
  },
  read: (run) =>
    onAnyNode(run, async (node, name) => {
      const { members, mover } = await readStatus(node, run.signal);
      // An election is no reason to take over: the new leader moves the address.
      if (members.filter(({ answers }) => answers).length < quorumSize(members.length))
        throw new AgentFailure('noQuorum', `${name} can't reach enough of the other nodes.`);
      if (mover === undefined) return { hasToken: false };
      const isOurs = mover.ip === machinesOf(run).ip;
      return { hasToken: true, problem: isOurs ? mover.problem : `The token was given for ${mover.ip}` };
    }),
};

async function knowsMachines(run: Run): Promise<boolean> {
  if (run.journal.data.reservedIp === undefined) return true;
  const { mover } = await readClusterStatus(run);
  const { ip, droplets } = machinesOf(run);
  return (
    mover === undefined ||
    (mover.ip === ip && Object.entries(droplets).every(([address, id]) => mover.droplets[address] === id))
  );
}

async function tellMachines(run: Run): Promise<void> {
  await callCluster(run, 'setDroplets', machinesOf(run));
}

export const tellMachinesStep: Step = {
  id: 'tellDroplets',
  title: 'Tell the nodes where the reserved IP may go',
  needs: 'reservedIps',
  observe: knowsMachines,
  apply: tellMachines,
};

export const machinesPart: Part = {
  id: 'droplets',
  title: tellMachinesStep.title,
  needsQuorum: true,
  async find(run) {
    if (await knowsMachines(run)) return { missing: [], left: [] };
    // The nodes' list is then the newer one.
    if ((await readMemberStatus(run)).isJournalOutdated === true) return { missing: [], left: [OUTDATED_RECORDS] };
    return { missing: ["the nodes' list of where the reserved IP may go"], left: [] };
  },
  restore: tellMachines,
};
