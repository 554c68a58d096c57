import type { NodeStatus } from '../../../protocol';
import { recoveryCopyFolder, SWARM_FOLDER } from '../../../protocol/upkeep';
import { endRecovery, isNewestNeedless, recoveryOf, updateRecovery } from '../../../core/nodes/recoverSteps';
import { runCommand } from '../../../core/ssh/command';
import { isNodeFailure, onEachNode, withNode } from '../../../core/ssh/nodes';
import type { Recovery } from '../../../core/ports/nodes';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { callAgent, failedWith, readStatus } from '../client';
import { recoverDatabase, RECOVERY_ADVICE } from '../database/nodeChanges';
import { recoverRedisStep } from '../redis/nodeChanges';
import { readNodeStatus, rejoin } from '../setup/rejoin';

/** Copies the folder $1 to $2 once. Without quorum, nothing in it changes but the count of elections. */
const BACK_UP = 'test -d "$2" || { rm -rf "$2.part" && cp -a --sparse=always "$1" "$2.part" && mv "$2.part" "$2"; }';

const isRecovered = (run: Run, { hasQuorum, recoveredAt = 0 }: NodeStatus): boolean =>
  hasQuorum && recoveredAt >= recoveryOf(run).startedAt;

const forceStep: Step = {
  id: 'recover.force',
  title: 'Restart the swarm from the newest data',

  observe: async (run) =>
    (await isNewestNeedless(run)) || isRecovered(run, await readNodeStatus(run, recoveryOf(run).newest)),

  async apply(run) {
    const { signal } = run;
    const { newest, startedAt, isForced = false } = recoveryOf(run);
    const outcomes = await onEachNode(run, (node) => readStatus(node, signal));
    const inQuorum = outcomes.filter((each) => 'value' in each && each.value.hasQuorum).map(({ name }) => name);
    // If `newest` has quorum after a forced start, the quorum may come from that start, so the recovery must continue.
    if (inQuorum.length > 0 && !(isForced && inQuorum.includes(newest))) throw await endRecovery(run);
    await withNode(run, newest, async (node) => {
      const backUp = ['sudo', 'sh', '-c', BACK_UP, 'sh', SWARM_FOLDER, recoveryCopyFolder(startedAt)];
      await runCommand(node, backUp, { signal, timeoutMs: 2 * 60_000 });
      await updateRecovery(run, { isForced: true });
      await callAgent(node, 'recover', { at: startedAt }, signal);
    });
  },
};

const rejoinStep: Step = {
  id: 'recover.rejoin',
  title: 'Add the other nodes to the swarm',
  observe: (run) => Promise.resolve(recoveryOf(run).others.length === 0),
  async apply(run) {
    for (const name of recoveryOf(run).others) {
      run.report(name);
      if (await answers(run, name)) await rejoin(run, name);
      await updateRecovery(run, { others: recoveryOf(run).others.filter((other) => other !== name) });
    }
  },
};

/** A node that does not answer joins by itself when it is back, or is replaced. */
const answers = (run: Run, name: string): Promise<boolean> =>
  readNodeStatus(run, name).then(
    () => true,
    (error: unknown) => {
      run.signal.throwIfAborted();
      if (!isNodeFailure(error)) throw error;
      run.log.warn(`${run.clusterId}: ${name} does not answer and is skipped: ${String(error)}`);
      return false;
    },
  );

const databaseStep: Step = {
  id: 'recover.database',
  title: 'Recover the database, if there is one',
  observe: () => Promise.resolve(false),
  apply: recoverDatabase,
  verify: unverified, // `apply` has waited for the copies.
};

export const swarmRecovery: Recovery = {
  async inspect(run, node) {
    const status = await readStatus(node, run.signal).catch((error: unknown) => {
      if (!failedWith(error, 'agentDown')) throw error;
    });
    if (status?.parts.docker !== true) return { is: 'mayReturn' };
    const { hasQuorum, nodeId, members, changedAt = 0 } = status;
    if (hasQuorum || nodeId === undefined) return { is: hasQuorum ? 'healthy' : 'empty' };
    const failure = status.upkeep?.swarmFailure;
    if (failure?.isExpired === false) return { is: 'mayReturn' };
    // Without a leader, Swarm does not report its Raft index. The node that has last seen a change has the newest copy.
    const copy = { raftIndex: changedAt, writtenAt: changedAt, ...(failure && { isExpired: true }) };
    return {
      is: 'survivor',
      copy,
      members: members.filter(({ isManager }) => isManager).map(({ address }) => address),
    };
  },
  steps: [forceStep, rejoinStep, databaseStep, recoverRedisStep],
  advice:
    'Recent removals may be undone: check the access keys, the git keys, the apps and their configuration, the domains and the reserved IP token. ' +
    `A node that returns keeps a copy of its own state in ${SWARM_FOLDER}-before-recovery-<time>, unless its agent is old. Start with summary.txt there. ${RECOVERY_ADVICE} A Redis also continues from its newest remaining copy, which replaces that of a node that returns.`,
};
