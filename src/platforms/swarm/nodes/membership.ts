import type { Member } from '../../../protocol';
import { readMemberStatus, type MemberStatus } from '../../../core/provision/memberStatus';
import { forecastVotes } from '../../../core/nodes/forecastVotes';
import { hasLeft, leavingOf } from '../../../core/nodes/oldMachine';
import { ClusterError } from '../../../core/model/errors';
import type { JournalNode } from '../../../core/model/cluster/journal';
import { withNode } from '../../../core/ssh/nodes';
import { waitFor } from '../../../core/steps/poll';
import type { ChangeVotes, Membership } from '../../../core/ports/nodes';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { callAgent, callCluster } from '../client';
import { ensureSpareCopy, warnOfOldCopy } from '../database/nodeChanges';
import { addCopies } from '../database/serverSteps';
import { redisCopyStep } from '../redis/nodeChanges';
import { joinSteps } from '../setup/setup';
import { readClusterStatus, readNodeStatus } from '../setup/rejoin';
import { inTurn } from '../upkeep/turn';
import { tellMachinesStep } from '../reservedIp/reservedIpMover';

/** The images of all kept releases are copied from the other nodes. */
const IMAGES_MS = 15 * 60_000;
const PROCESSES_MS = 2 * 60_000;

export const swarmMembership: Membership = {
  minimumRule: 'Swarm needs 3 nodes to survive the loss of one',
  countVotes: async (run, node) => toVotes(await readMemberStatus(run), node),
  warnOfLoss: warnOfOldCopy,
  async check(run, { verb, node }) {
    if (verb !== 'add') await ensureSpareCopy(run, node, false);
    return {};
  },
  steps: ({ verb, node }, { reservedIp }) => ({
    leave: [leaveStep(node), dropCopyStep(node)],
    join: [
      ...joinSteps(node),
      servingStep(node),
      copyStep(node),
      redisCopyStep(node),
      ...(reservedIp === true ? [tellMachinesStep] : []),
    ],
    settle: verb === 'add' ? [] : [processesStep],
  }),
};

const toVotes = (
  { members, inQuorum, outside = [] }: MemberStatus,
  { name, privateAddress }: Pick<JournalNode, 'name' | 'privateAddress'>,
): ChangeVotes => ({
  members,
  up: inQuorum.length,
  isNodeMember: privateAddress !== undefined && !outside.includes(name),
  isNodeUp: inQuorum.includes(name),
});

/** By address, which is the old machine's until the new one exists. A node that has joined twice is listed twice. */
async function findOldMembers(run: Run, name: string): Promise<Member[]> {
  if (hasLeft(run, name)) return [];
  const { members } = await readClusterStatus(run, name);
  return members.filter(({ address }) => address === leavingOf(run)?.privateAddress);
}

/** Used if another node has failed since the change began, because that node can't be replaced while a change is in progress. */
const abandonChange = (run: Run): Promise<void> =>
  run.journal.change((journal) => {
    delete journal.nodeChange;
  });

async function removeMembers(run: Run, name: string): Promise<void> {
  await ensureSpareCopy(run, name, true).catch(async (error: unknown) => {
    if (ClusterError.is(error, 'timedOut')) await abandonChange(run);
    throw error;
  });
  const old = await findOldMembers(run, name);
  const status = await readMemberStatus(run);
  const votes = toVotes(status, { name, privateAddress: leavingOf(run)?.privateAddress });
  const { refusal } = forecastVotes('Swarm', 'remove', votes);
  const other = status.inQuorum.find((each) => each !== name);
  if (refusal !== undefined || other === undefined) {
    await abandonChange(run);
    throw new ClusterError(refusal ?? 'No other node has quorum.', { code: 'quorumLost', remedy: 'powerOnNode' });
  }
  // The drain may have taken long, and members are found by their address.
  await run.journal.confirm?.();
  for (const { id } of old)
    await withNode(run, other, (node) => callAgent(node, 'removeMember', { nodeId: id }, run.signal));
}

/** A reachable node is drained first. The processes of a failed node are already running elsewhere. */
const leaveStep = (name: string): Step => ({
  id: `${name}.leaveSwarm`,
  title: `Remove ${name} from the swarm`,
  observe: async (run) => (await findOldMembers(run, name)).length === 0,

  async apply(run) {
    const { members, upkeep } = await readClusterStatus(run, name);
    const isLiving = members.some(
      ({ address, state, answers }) => address === leavingOf(run)?.privateAddress && state === 'ready' && answers,
    );
    if (!isLiving || upkeep === undefined) {
      await removeMembers(run, name);
      return;
    }
    await inTurn(run, name, 'leave', async (drain) => {
      // An app that does not start elsewhere must not keep the node from leaving.
      await drain().catch((error: unknown) => {
        if (!ClusterError.is(error, 'timedOut')) throw error;
        run.log.warn(
          `${run.clusterId}: The processes of ${name} did not move in time. The node is being removed anyway.`,
        );
      });
      await removeMembers(run, name);
    });
  },

  // The other agents learn of it within seconds.
  verify: (run) =>
    waitFor(run, async () => (await findOldMembers(run, name)).length === 0, {
      timeoutMs: 60_000,
      message: `Swarm accepted the removal of ${name} but still lists it. Run Resume Setup to try again.`,
      remedy: 'resumeSetup',
    }),
});

/** Before the DNS records lead to the node, and before the user relies on it. */
const servingStep = (name: string): Step => ({
  id: `${name}.images`,
  title: `Copy the images of the apps to ${name}`,
  observe: (run) => isServing(run, name),
  apply: (run) =>
    waitFor(run, () => isServing(run, name), {
      timeoutMs: IMAGES_MS,
      message: `${name} is still missing some images after 15 minutes. Check the journal of deis-agent there, then run Resume Setup.`,
      remedy: 'resumeSetup',
    }),
});

async function isServing(run: Run, name: string): Promise<boolean> {
  const { hasQuorum, parts, missingImages } = await readNodeStatus(run, name);
  if (missingImages > 0) run.report(`${missingImages} left`);
  return hasQuorum && parts.router && missingImages === 0;
}

const dropCopyStep = (name: string): Step => ({
  id: `${name}.leaveDatabase`,
  title: `Remove ${name} from the database, if there is one`,
  observe: async (run) =>
    hasLeft(run, name) ||
    leavingOf(run)?.privateAddress === undefined ||
    (await readClusterStatus(run, name)).database === undefined,
  async apply(run) {
    // Other nodes may have failed since an interrupted change began, and the next step deletes this copy.
    await ensureSpareCopy(run, name, true);
    const { nodes, nodeChange } = run.journal.data;
    const address = leavingOf(run)?.privateAddress ?? '';
    await callCluster(run, 'dropDatabaseMember', {
      address,
      nodes: nodes.length - (nodeChange?.verb === 'remove' ? 1 : 0),
    });
  },
  verify: unverified, // The call has stored the change, and the agents follow it.
});

const copyStep = (name: string): Step => ({
  id: `${name}.database`,
  title: `Copy the database to ${name}, if there is one`,
  async observe(run) {
    const { database, address } = await readNodeStatus(run, name);
    return database?.isSetUp !== true || database.copies.includes(address);
  },
  apply: (run) => addCopies({ ...run, scope: [name] }),
});

const processesStep: Step = {
  id: 'processes',
  title: 'Wait for the processes of the apps',
  observe: () => Promise.resolve(false),
  async apply(run) {
    const areUp = async (): Promise<boolean> => {
      const { apps } = await callCluster(run, 'apps', {});
      const waiting = apps.filter(({ processes }) =>
        processes.some(({ state }) => state === 'down' || state === 'starting'),
      );
      if (waiting.length > 0)
        run.report(
          waiting
            .map(({ name }) => name)
            .slice(0, 5)
            .join(', '),
        );
      return waiting.length === 0;
    };
    const message = 'Some app processes are still not running after 2 minutes.';
    await waitFor(run, areUp, { timeoutMs: PROCESSES_MS, message }).catch((error: unknown) => {
      if (!ClusterError.is(error, 'timedOut')) throw error;
      run.log.warn(`${run.clusterId}: ${message}`);
    });
  },
  verify: unverified, // An app that crashes must not keep the change from ending. The tree reports it.
};
