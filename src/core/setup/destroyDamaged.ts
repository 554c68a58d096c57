import { readFile } from 'node:fs/promises';
import { deleteWithoutJournal } from '../reservedIp/deleteReservedIp';
import { noteDangling } from '../provision/danglingRecords';
import { ClusterError } from '../model/errors';
import { ownerName } from '../provision/owner';
import { clusterIdOfTag, firewallName, isNodeName, sshKeyName } from '../model/cluster/names';
import type { Machine } from '../model/machines/cloud';
import { clusterTag } from '../model/cluster/cluster';
import type { OperationContext } from '../model/cluster/requests';
import { offers, type Cloud, partOf } from '../ports/cloud';
import type { Log } from '../ports/host';
import type { Provider } from '../ports/provider';
import { waitUntil } from '../steps/poll';
import { clusterSecrets } from '../model/cluster/secretKeys';
import { readByTagAndIds } from '../provision/readMachines';
import { joinNames } from '../model/format';
import type { OperatorParts } from '../operations/operatorParts';
import { UNDO_COMMAND } from '../model/machines/servers';
import { PROVIDER_NAMES, type ProviderName, isBilled, createsMachines, machineWord } from '../model/machines/providers';

type Parts = Pick<OperatorParts, 'deps' | 'clusterStore'>;

interface Lost {
  readonly id: string;
  /** The machines that a damaged journal still names. They are found although their tag was deleted. */
  readonly instanceIds: readonly number[];
  /** The reserved IP that a damaged journal still names. */
  readonly reservedIp: string | undefined;
  /** The damaged journal. Absent if there is none. */
  readonly file?: string;
}

/**
 * A damaged or missing journal names neither provider nor account, so each account is searched for the cluster's machines.
 * If none are found, the cluster may be in an account that can't be read, and the journal is kept.
 */
export async function destroyDamaged(
  { deps, clusterStore }: Parts,
  id: string,
  context: OperationContext,
  damage: ClusterError,
): Promise<void> {
  const file = clusterStore.folder.fileOf(id);
  const text = await readFile(file, 'utf8').catch(() => '');
  const named = PROVIDER_NAMES.find((name) => name === /"provider"\s*:\s*"([^"]*)"/.exec(text)?.[1]);
  if (named !== undefined && !createsMachines({ provider: named })) {
    throw new ClusterError(
      `The cluster file of ${id} is damaged, so its servers are unknown. Run "${UNDO_COMMAND}" on each of them, then delete the file ${file}.`,
      { code: 'journalDamaged', cause: damage },
    );
  }
  const instanceIds = [...text.matchAll(/"dropletId"\s*:\s*(\d{1,15})\b/g)].map(([, digits]) => Number(digits));
  const lost: Lost = {
    id,
    instanceIds: [...new Set(instanceIds)],
    reservedIp: /"reservedIp"\s*:\s*\{\s*"address"\s*:\s*"([\d.]{7,15})"/.exec(text)?.[1],
    ...(damage.code === 'journalDamaged' ? { file } : {}),
  };
  const searched: string[] = [];
  /** Why an account that may have billed machines could not be read. */
  let unread: Error | undefined;
  for (const name of PROVIDER_NAMES.filter((each) => deps.mayHaveClusters?.(each) !== false)) {
    const found = await open(deps, name, context.signal);
    if ('failure' in found) {
      if (isBilled({ provider: name }) && !ClusterError.is(found.failure, 'tokenMissing')) unread = found.failure;
      continue;
    }
    const { provider, owner } = found;
    searched.push(owner);
    if (await destroyFound(name, provider, lost, { ...context, log: deps.log })) {
      await deleteOwnKeys(provider.cloud, id, { ...context, log: deps.log });
      for (const key of clusterSecrets(id)) {
        await deps.secrets.delete(key);
      }
      await clusterStore.remove(id);
      return;
    }
  }
  if (unread !== undefined) {
    throw unread;
  }
  if (damage.code === 'notFound') {
    throw new ClusterError(
      `Cluster ${id} is not on this computer, and nothing has the tag ${clusterTag(id)} in ${describeAccounts(searched)}. If it was ` +
        'created in another team, set the token of that team.',
      { code: 'notFound', remedy: 'setToken', cause: damage },
    );
  }
  const ip = lost.reservedIp === undefined ? '' : ` and its reserved IP ${lost.reservedIp}`;
  throw new ClusterError(
    `${damage.message} No machine with the tag ${clusterTag(id)} was found in ` +
      `${describeAccounts(searched)}. Set the token of the team that owns the cluster, then run Destroy Cluster again. ` +
      `If the token is already the right one, delete the cluster's machines${ip} in the control panel, if any are left. Then delete the cluster file.`,
    { code: 'journalDamaged', remedy: 'setToken', cause: damage },
  );
}

const describeAccounts = (searched: readonly string[]): string =>
  [...new Set(searched)].join(', ') || 'any account: none can be read';

interface Found {
  readonly provider: Provider;
  /** Name of the account, for messages. */
  readonly owner: string;
}

/** `failure`: the account can't be read, for example without a token. The search continues in the others. */
async function open(
  deps: Parts['deps'],
  name: ProviderName,
  signal: AbortSignal,
): Promise<Found | { readonly failure: Error }> {
  try {
    const provider = await deps.openProvider(name);
    const account = await provider.cloud.getAccount?.(signal);
    const engine = await provider.computer?.check(0, signal);
    return { provider, owner: account === undefined ? (engine?.title ?? name) : ownerName(account) };
  } catch (error) {
    signal.throwIfAborted();
    const failure = error instanceof Error ? error : new Error(String(error));
    deps.log.warn(`Can't read the account of ${name}: ${failure.message}`);
    return { failure };
  }
}

/** True if the account had resources of the cluster, which are deleted. */
async function destroyFound(
  name: ProviderName,
  { cloud, clock, computer }: Provider,
  lost: Lost,
  context: OperationContext & { readonly log: Log },
): Promise<boolean> {
  const { signal } = context;
  const tag = clusterTag(lost.id);
  const machines = await findMachines(cloud, lost, signal);
  const firewall = (await cloud.listFirewalls?.(signal))?.find(({ name }) => name === firewallName(lost.id));
  // The tag is deleted last, so it may be all that an interrupted destroy has left.
  const hasTag = (await (cloud.hasTag?.(tag, signal) ?? computer?.has(tag, signal))) === true;
  if (machines.length === 0 && firewall === undefined && !hasTag) {
    return false;
  }
  const billedNote = isBilled({ provider: name }) ? ' and are still billed' : '';
  const ids = machines.map(({ id }) => id);
  await deleteWithoutJournal({ cloud, clock, provider: name }, { ...lost, ids }, context);
  context.report(`Deleting ${machines.length} ${machineWord({ provider: name })}s`);
  await waitUntil(() => deleteMachines(cloud, lost, signal), {
    clock,
    signal,
    timeoutMs: 5 * 60_000,
    onTimeout: () => ({
      message: `The ${machineWord({ provider: name })}s of the cluster ${lost.id} could not be deleted${billedNote}.`,
      remedy: 'destroyCluster',
    }),
  });
  const possible = hasTag ? [] : await findPossibleMachines(cloud, lost, signal);
  if (possible.length > 0) {
    throw new ClusterError(
      `${joinNames(possible)} may belong to the cluster ${lost.id}${billedNote}. Its tag ${tag} was deleted, so this is not ` +
        'certain. If they do, add the tag to them in the control panel and run Destroy Cluster again.' +
        (lost.file === undefined ? '' : ` If not, delete the file ${lost.file}.`),
      { code: 'stillBilled', remedy: 'destroyCluster' },
    );
  }
  if (firewall !== undefined) {
    await cloud.deleteFirewall?.(firewall.id, signal);
  }
  await cloud.deleteTag?.(tag, signal);
  await computer?.removeAll(tag, signal);
  const addresses = [...machines.map(({ publicAddress }) => publicAddress), lost.reservedIp];
  await noteDangling(lost.id, addresses, { cloud, log: context.log, signal });
  return true;
}

/** By tag, and by the ids that the journal names. A damaged id may be that of a machine of the user. */
async function findMachines(cloud: Cloud, { id, instanceIds }: Lost, signal: AbortSignal): Promise<Machine[]> {
  const { tagged, others } = await readByTagAndIds(cloud, id, instanceIds, signal);
  return [...tagged, ...others.filter((machine) => mayBelongTo(id, machine))];
}

/** The names of machines that may belong to the cluster, although neither a tag nor the journal says so. */
async function findPossibleMachines(cloud: Cloud, { id, instanceIds }: Lost, signal: AbortSignal): Promise<string[]> {
  if (!offers(cloud, 'account')) return [];
  const names = new Set((await cloud.listMachineNames(signal)).filter((name) => isNodeName(id, name)));
  const machines = await Promise.all([...names].map((name) => cloud.listMachinesByName(name, signal)));
  // The account may still list those that were just deleted.
  const others = machines.flat().filter((machine) => !instanceIds.includes(machine.id) && mayBelongTo(id, machine));
  return others.map(({ name }) => name);
}

const mayBelongTo = (id: string, { name, tags }: Machine): boolean =>
  isNodeName(id, name) && tags.every((tag) => [undefined, id].includes(clusterIdOfTag(tag)));

/** Finds the key by its name, which only this cluster uses. A key costs nothing, so a failure is only reported. */
async function deleteOwnKeys(cloud: Cloud, id: string, context: OperationContext & { log: Log }): Promise<void> {
  const { signal } = context;
  if (!offers(cloud, 'sshKeys')) return;
  try {
    for (const key of await cloud.listSshKeys(signal)) {
      if (key.name === sshKeyName(id)) await cloud.deleteSshKey(key.id, signal);
    }
  } catch (error) {
    // After a cancel too: everything that is billed is deleted.
    context.report(`The SSH key ${sshKeyName(id)} may still be in the account`);
    context.log.error(`Can't delete the SSH key ${sshKeyName(id)} from the account`, error);
  }
}

async function deleteMachines(cloud: Cloud, lost: Lost, signal: AbortSignal): Promise<true | undefined> {
  const left = await findMachines(cloud, lost, signal);
  await Promise.all(left.map((machine) => partOf({ cloud }, 'creation').deleteMachine(machine.id, signal)));
  return left.length === 0 ? true : undefined;
}
