import { ClusterError, invalidInput } from '../model/errors';
import { clusterName } from '../model/cluster/names';
import { hasHostFirewall } from '../model/machines/providers';
import { OUTDATED_RECORDS, quorumSize } from '../model/quorum';
import type { Run } from '../ports/step';
import { endpointOf } from '../ssh/nodes';
import { waitForValue } from '../steps/poll';
import { Stopwatch } from '../steps/stopwatch';
import { findCause } from '../steps/runPlan';
import { ensureSameAccount } from './account';
import { explainSilence } from './firewall';
import { readMemberStatus, type MemberStatus } from './memberStatus';

/** An election takes a few seconds, even on nodes that swap. */
const ELECTION_MS = 60_000;

/** Called when a step has failed. Rejects with the underlying cause: another team's token, or a lost quorum. */
export async function explainFailure(run: Run): Promise<void> {
  await ensureSameAccount(run);
  if (run.journal.data.isFormed === true && !run.journal.data.isDestroying) {
    const status = await readMemberStatus(run);
    if (status.inQuorum.length === 0 && status.isJoining !== true) throw await quorumLost(run, status);
  }
}

/** For a single question to the nodes: rejects with the underlying cause, if there is one. */
export const explained = <T>(run: Run, answer: Promise<T>): Promise<T> =>
  answer.catch(async (error: unknown) => {
    const cause = await findCause(run, error, explainFailure);
    run.signal.throwIfAborted();
    throw cause;
  });

/**
 * Without quorum, a platform's programs fail late or hang. `mayBeJoining`: also resolves while a single member waits for the second
 * one to start. @throws ClusterError quorumLost
 */
export async function ensureQuorum(run: Run, { mayBeJoining = false } = {}): Promise<MemberStatus> {
  let status: MemberStatus | undefined;
  const probe = async (): Promise<MemberStatus | undefined> => {
    status = await readMemberStatus(run);
    return status.inQuorum.length > 0 || (mayBeJoining && status.isJoining === true) ? status : undefined;
  };
  const message = `Cluster ${clusterName(run.journal.data)} has no ${run.platform.consensus} quorum.`;
  return await waitForValue(run, probe, { timeoutMs: ELECTION_MS, message }).catch(async (error: unknown) => {
    run.signal.throwIfAborted();
    throw ClusterError.is(error, 'timedOut') && status !== undefined ? await quorumLost(run, status) : error;
  });
}

export const outdatedRecords = (): ClusterError => invalidInput(OUTDATED_RECORDS);

async function quorumLost(run: Run, status: MemberStatus): Promise<ClusterError> {
  const { consensus, answering, members, outside = [], isSilent = false } = status;
  const nodes = run.journal.data.nodes.filter(({ name }) => !outside.includes(name));
  if (answering.length === 0 && nodes[0] !== undefined) await endpointOf(run, nodes[0].name); // Rejects without the SSH key.
  const needed = quorumSize(members);
  const missing = nodes.filter(({ name }) => !answering.includes(name));
  const states = await Promise.all(missing.map((node) => readPower(run, node)));
  run.signal.throwIfAborted();
  const namesOf = (power: Power): string[] => missing.flatMap(({ name }, i) => (states[i] === power ? [name] : []));
  const deleted = namesOf('gone');
  const off = namesOf('off');
  const silent = namesOf('unknown');
  if (deleted.length > 0) await ensureSameAccount(run); // With another team's token every machine looks deleted.
  if (answering.length === 0 && silent.length > 0) await explainSilence(run);
  if (isSilent && silent.length >= needed) {
    return new ClusterError(
      `None of the nodes answers on SSH, so it is unknown whether ${consensus} has quorum. ` +
        (hasHostFirewall(run.journal.data.spec)
          ? 'Check whether ssh reaches the servers from this computer.'
          : 'Check whether your network and the cloud firewall allow port 22. If they do, reboot a node.'),
      { code: 'sshBlocked', remedy: 'refresh' },
    );
  }
  const canReturn = nodes.length - deleted.length >= needed;
  const sentences = [
    `${consensus} has lost its quorum: ${answering.length} of ${members} members are up, ${needed} needed. The cluster can't be changed until enough members are back.`,
    deleted.length > 0 ? `Deleted: ${deleted.join(', ')}.` : undefined,
    off.length > 0 ? `Powered off: ${off.join(', ')}.` : undefined,
    silent.length > 0 ? `No answer from ${silent.join(', ')}.` : undefined,
    answering.length >= needed ? "They can't reach each other." : undefined,
    canReturn ? `${off.length > 0 ? 'Power on' : 'Check'} the nodes, then try again.` : 'Run Recover Quorum.',
  ];
  return new ClusterError(sentences.filter((sentence) => sentence !== undefined).join(' '), {
    code: 'quorumLost',
    remedy: canReturn ? (off.length > 0 ? 'powerOnNode' : 'refresh') : 'recoverQuorum',
  });
}

type Power = 'gone' | 'off' | 'unknown';

async function readPower(run: Run, { instanceId }: { readonly instanceId?: number | undefined }): Promise<Power> {
  if (instanceId === undefined) return 'gone';
  try {
    const machine = await run.provider.cloud.getMachine(instanceId, run.signal);
    return machine === undefined ? 'gone' : machine.status === 'off' ? 'off' : 'unknown';
  } catch {
    return 'unknown';
  }
}

/** Looking at all members at each poll would be slow while a node is down. */
const INTERVAL_MS = 5 * 60_000;

/**
 * For long waits that ask a single node or the account, and so would not notice a lost quorum. Until the cluster has formed, there is none
 * to lose. The returned probe rejects with quorumLost.
 */
export function noticeLostQuorum<T>(run: Run, probe: () => Promise<T>): () => Promise<T> {
  const sinceCheck = new Stopwatch(run.provider.clock);
  return async () => {
    if (run.journal.data.isFormed === true && sinceCheck.elapsedMs >= INTERVAL_MS) {
      await ensureQuorum(run, { mayBeJoining: true });
      sinceCheck.reset();
    }
    return await probe();
  };
}
