import { ensureVotes } from '../../../core/nodes/forecastVotes';
import { ClusterError, ignoring, notFound } from '../../../core/model/errors';
import { runCommand, readLine } from '../../../core/ssh/command';
import { describeLog, lastJournalLines } from '../../../core/ssh/journalctl';
import { nodeNamed, withNode } from '../../../core/ssh/nodes';
import { systemctl, writeDropIn } from '../../../core/ssh/systemctl';
import { SILENCE_MS, waitFor } from '../../../core/steps/poll';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { renderStaticMembers, STATIC_MEMBERS_FILE } from '../bases/shared/staticMembers';
import { clientsOf } from '../clients/clients';
import type { EtcdMember } from '../clients/etcdApi';
import { countVotes, hostOf, listForJoin, memberAt, onHealthyMember, peerUrlOf } from '../clients/etcdMembers';
import { startEtcd } from '../setup/etcdStep';

/** A new member loads all data of etcd, which is slow on a node that swaps. */
const TIMEOUT_MS = 10 * 60_000;

/** Adds the node as a member, then starts its etcd, which joins the existing cluster. */
export const joinEtcdStep = (name: string): Step => ({
  id: `${name}.joinEtcd`,
  title: `Add ${name} to etcd`,

  observe: (run) => isMember(run, name),

  async apply(run) {
    await ensureAdded(run, name);
    await startMember(run, name);
    await waitFor(run, () => isMember(run, name), {
      timeoutMs: TIMEOUT_MS,
      maxSilenceMs: SILENCE_MS,
      message: async () =>
        `etcd on ${name} did not join the cluster within 10 minutes.${await readEtcdLog(run, name)} Run Resume Setup to keep waiting.`,
      remedy: 'resumeSetup',
    });
  },

  verify: unverified, // `apply` ends when the node is a member.
});

/** True if the node's etcd is healthy and the others know its name, which they learn when it starts. */
async function isMember(run: Run, name: string): Promise<boolean> {
  const own = memberAt(await listForJoin(run), addressOf(run, name));
  if (own === undefined || own.name === '') return false;
  const { etcd } = clientsOf(run);
  const isOwn = async (node: NodeConnection): Promise<boolean> =>
    (await etcd.isHealthy(node, run.signal)) && (await etcd.getSelf(node, run.signal)).id === own.id;
  // Its etcd may not have started yet.
  return (await withNode(run, name, isOwn).catch(ignoring('etcdUnavailable'))) === true;
}

function addressOf(run: Run, name: string): string {
  const { privateAddress } = nodeNamed(run, name);
  if (privateAddress === undefined) {
    throw notFound(`${name} has no private address yet.`, 'tryAgain');
  }
  return privateAddress;
}

/** Adds the member only once, and not while another new member has not started: each counts for the quorum at once. */
async function ensureAdded(run: Run, name: string): Promise<void> {
  const privateAddress = addressOf(run, name);
  const members = await listForJoin(run);
  if (memberAt(members, privateAddress) !== undefined) {
    return;
  }
  await removeAbandoned(run, members);
  ensureVotes(run, 'add', await countVotes(run, { name }), adviceOnJoin(run, name));
  // Deletes data of a removed member, with which etcd would stop: "permanently removed".
  await withNode(run, name, async (node) => {
    const { signal } = run;
    await runCommand(node, systemctl.stop('etcd2'), { signal, timeoutMs: 120_000 });
    await runCommand(node, ['sudo', 'rm', '-rf', `${DATA}/member`, `${DATA}/proxy`], { signal });
  });
  await onHealthyMember(run, (node) => clientsOf(run).etcd.addMember(node, peerUrlOf(privateAddress), run.signal));
}

/** Another node can't be replaced before the change of this one has ended. Remove Node ends it. */
const adviceOnJoin = ({ journal }: Run, name: string): string | undefined =>
  journal.data.nodeChange?.node === name
    ? 'Power on the other nodes, then run Resume Setup. ' +
      `If one of them was deleted, run Remove Node on ${name} instead, then Replace Node on the deleted one.`
    : undefined;

const DATA = '/var/lib/etcd2';

/** Removes members whose machine was deleted before their etcd had started. */
async function removeAbandoned(run: Run, members: readonly EtcdMember[]): Promise<void> {
  const addresses = run.journal.data.nodes.map(({ privateAddress }) => privateAddress);
  for (const member of members.filter(({ name }) => name === '')) {
    if (addresses.some((address) => memberAt([member], address) !== undefined)) {
      throw new ClusterError(
        `etcd can't add a member until the one at ${member.peerUrls.join(', ')} has started. Wait for it, then try again.`,
        { code: 'etcdUnavailable', remedy: 'refresh' },
      );
    }
    await onHealthyMember(run, (node) => clientsOf(run).etcd.removeMember(node, member.id, run.signal));
  }
}

async function startMember(run: Run, name: string): Promise<void> {
  const members = await listForJoin(run);
  await withNode(run, name, async (node) => {
    const { signal } = run;
    const machineId = await readLine(node, '/etc/machine-id', signal);
    const text = renderStaticMembers(run.clusterId, namedMembers(members, addressOf(run, name), machineId), 'existing');
    await writeDropIn(node, STATIC_MEMBERS_FILE, text, signal);
    await startEtcd(node, signal);
  });
}

/**
 * All configured members, including dead ones, as `etcdctl member add` prints them. etcd refuses the new member without one
 * of them.
 */
const namedMembers = (
  members: readonly EtcdMember[],
  privateAddress: string,
  machineId: string,
): { machineId: string; privateAddress: string }[] =>
  members.map((member) =>
    memberAt([member], privateAddress) === undefined
      ? { machineId: member.name, privateAddress: hostOf(member) }
      : { machineId, privateAddress },
  );

async function readEtcdLog(run: Run, name: string): Promise<string> {
  const read = (node: NodeConnection): Promise<string[]> => lastJournalLines(node, 'etcd2');
  return describeLog(await withNode(run, name, read).catch(() => []));
}
