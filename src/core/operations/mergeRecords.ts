import { hasFinished } from './finishedSetup';
import { isSameRecord } from '../model/machines/dns';
import { type ClusterError, invalidInput } from '../model/errors';
import type { Journal, JournalNode } from '../model/cluster/journal';
import { machineWord } from '../model/machines/providers';
import { clusterName } from '../model/cluster/names';

/** What the account and the nodes show. */
export interface Evidence {
  readonly exists: (instanceId: number) => Promise<boolean>;
  /** Whether the cluster has a quorum, and no member that is missing in the records here. */
  readonly isHereComplete: () => Promise<boolean>;
}

/**
 * Merges the records of one cluster from two computers. Nodes may have been replaced, added or removed on either. What exists shows
 * which record is newer; clocks are not compared. @throws ClusterError invalidInput if the file is older
 */
export async function mergeRecords(here: Journal, file: Journal, evidence: Evidence): Promise<Journal> {
  refuseUnfinished(here, file);
  return withReservedIp(withDnsRecords(await mergeNodes(here, file, evidence), here), here);
}

/** Keeps the reserved IP that this computer has created: nothing in the account says whose it is. */
function withReservedIp(merged: Journal, here: Journal): Journal {
  const { reservedIp: own, reservedIpRequest = merged.reservedIpRequest } = here;
  const isReplaced = own !== undefined && merged.reservedIp?.replaces?.includes(own.address) === true;
  const isSame = own?.address === merged.reservedIp?.address;
  // If the two computers know different addresses, Destroy Cluster asks the account whether the file's address still exists.
  const keepsOwn = own !== undefined && !isSame && !isReplaced;
  const others = [
    ...(here.otherReservedIps ?? []),
    ...(merged.otherReservedIps ?? []),
    ...(keepsOwn && merged.reservedIp !== undefined ? [merged.reservedIp.address] : []),
  ];
  return {
    ...merged,
    ...(keepsOwn && { reservedIp: own, spec: { ...merged.spec, reservedIp: true } }),
    ...(reservedIpRequest !== undefined && { reservedIpRequest }),
    ...(others.length > 0 && { otherReservedIps: [...new Set(others)] }),
  };
}

/** Keeps the DNS records that this computer has created: a destroy must find them. */
function withDnsRecords(merged: Journal, { dnsRecords = [], spec }: Journal): Journal {
  const others = dnsRecords.filter((one) => merged.dnsRecords?.some((record) => isSameRecord(record, one)) !== true);
  if (others.length === 0) return merged;
  return {
    ...merged,
    spec: { ...(spec.dnsZone === undefined ? {} : { dnsZone: spec.dnsZone }), ...merged.spec },
    dnsRecords: [...(merged.dnsRecords ?? []), ...others],
  };
}

async function mergeNodes(here: Journal, file: Journal, evidence: Evidence): Promise<Journal> {
  const onlyHere = await findMissingMachines(here, file, evidence);
  if (onlyHere.length === 0) {
    await refuseRemoved(here, file, evidence);
    return { ...file, nodes: file.nodes.map((node) => withKnownKeys(node, here)) };
  }
  const onlyInFile = await findMissingMachines(file, here, evidence);
  const isUnclear =
    here.nodeChange !== undefined ||
    file.nodeChange !== undefined ||
    onlyHere.some(({ name }) => onlyInFile.some((node) => node.name === name));
  if (onlyInFile.length === 0 || isUnclear) {
    throw older(here, `${namesOf(onlyHere, here)} ${onlyHere.length === 1 ? 'is' : 'are'} missing from the file`);
  }
  // The computers have changed different nodes.
  const kept = new Map(onlyHere.flatMap(({ name }) => here.nodes.filter((node) => node.name === name)).map(byName));
  const nodes = [...new Map([...file.nodes.map(byName), ...kept]).values()].map((node) => withKnownKeys(node, here));
  return { ...file, nodes, spec: { ...file.spec, instances: nodes.length } };
}

/** The file must not bring back nodes that were removed here. A node that was added elsewhere and then lost is still a member. */
async function refuseRemoved(here: Journal, file: Journal, evidence: Evidence): Promise<void> {
  const unknown = unknownMachines(file, here);
  if (unknown.length === 0 || !(await evidence.isHereComplete())) return;
  if ((await findMissingMachines(file, here, evidence)).length === 0) {
    throw older(here, `${namesOf(unknown, here)} no longer ${unknown.length === 1 ? 'exists' : 'exist'}`);
  }
}

export const namesOf = (machines: readonly KnownMachine[], { spec }: Journal): string =>
  machines.map(({ name, instanceId }) => `${name} (${machineWord(spec)} ${instanceId})`).join(', ');

const byName = (node: JournalNode): [string, JournalNode] => [node.name, node];

function refuseUnfinished(here: Journal, file: Journal): void {
  if (here.createdAt !== file.createdAt) {
    throw invalidInput(`The file belongs to another cluster with the same name, ${here.id}. Nothing was changed.`);
  }
  if (here.isDestroying && !file.isDestroying) {
    throw older(here, 'the cluster has been partly deleted since the export');
  }
  if (here.recovery !== undefined && file.recovery === undefined) {
    throw older(here, 'Recover Quorum has started here and is not finished');
  }
  if (progressOf(file) < progressOf(here)) {
    throw older(here, 'the setup has made progress since the export');
  }
}

const older = (journal: Journal, reason: string): ClusterError =>
  invalidInput(
    `The file is older than the records of ${clusterName(journal)} on this computer: ${reason}. Nothing was changed.`,
  );

const progressOf = (journal: Journal): number =>
  hasFinished(journal) ? Infinity : journal.steps.filter(({ state }) => state === 'done').length;

interface KnownMachine {
  readonly name: string;
  readonly instanceId: number;
}

/** Includes the old machine of a node that is being replaced. */
const machinesOf = ({ nodes, nodeChange }: Journal): KnownMachine[] =>
  [...nodes, ...(nodeChange === undefined ? [] : [{ name: nodeChange.node, ...nodeChange.leaving }])].flatMap(
    ({ name, instanceId }) => (instanceId === undefined ? [] : [{ name, instanceId }]),
  );

/** Machines that are in the first journal but not in the second. */
function unknownMachines(journal: Journal, other: Journal): KnownMachine[] {
  const known = new Set(machinesOf(other).map(({ instanceId }) => instanceId));
  return machinesOf(journal).filter(({ instanceId }) => !known.has(instanceId));
}

/** Those of them that exist. */
export async function findMissingMachines(
  journal: Journal,
  other: Journal,
  { exists }: Evidence,
): Promise<KnownMachine[]> {
  const candidates = unknownMachines(journal, other);
  const isThere = await Promise.all(candidates.map(({ instanceId }) => exists(instanceId)));
  return candidates.filter((_, i) => isThere[i]);
}

/** Keeps the host keys that were learned at the first login. A file may have been saved before that. */
function withKnownKeys(node: JournalNode, here: Journal): JournalNode {
  const known = here.nodes.find(({ instanceId }) => instanceId !== undefined && instanceId === node.instanceId);
  const isLearned = known !== undefined && known.hostKeys.length > 0;
  const isOwn = isLearned && !known.hostKeys.includes(here.bootstrapHostKey ?? '');
  return isOwn ? { ...node, hostKeys: known.hostKeys } : node;
}
