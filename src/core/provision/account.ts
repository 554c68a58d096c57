import type { ClusterError } from '../model/errors';
import { clusterTag } from '../model/cluster/cluster';
import type { Account } from '../model/machines/cloud';
import type { Run } from '../ports/step';
import { clusterName, firewallName } from '../model/cluster/names';
import { isBilled, machineWord } from '../model/machines/providers';
import { compareOwner, ensureSameEngine, ownerOf, wrongOwner } from './owner';
import { partOf } from '../ports/cloud';
import { instanceIds, readMachines } from './readMachines';

/**
 * With another team's token, running machines would look deleted, and new ones would be created in the wrong account.
 * @throws ClusterError wrongAccount
 */
export async function ensureSameAccount(run: Run): Promise<void> {
  await ensureSameEngine(run.provider, run.journal.data, run.signal);
  const account = await run.provider.cloud.getAccount?.(run.signal);
  if (account === undefined) return;
  switch (compareOwner(run.journal.data, account)) {
    case 'same':
      return;
    case 'another':
      throw wrongOwner(clusterName(run.journal.data), account, { consequence: 'Nothing was changed.' });
    case 'unknown':
      await saveOwner(run, account);
  }
}

/** Runs a call that changes something in the cloud, after checking the account and the cancel signal. */
export async function effect<T>(run: Run, act: (signal: AbortSignal) => Promise<T>): Promise<T> {
  await ensureSameAccount(run);
  await run.journal.confirm?.();
  run.signal.throwIfAborted();
  return await act(run.signal);
}

/** Saves the token's team in a journal without one, but only when the token shows a resource of the cluster. */
async function saveOwner(run: Run, account: Account): Promise<void> {
  const isOurs = (await isSeen(run)) || (!mayHaveMachines(run) && account.uuid === run.journal.data.accountUuid);
  const now = await partOf(run.provider, 'account').getAccount(run.signal);
  if (now.uuid !== account.uuid || now.team?.uuid !== account.team?.uuid) {
    // The token changed in between: the resources may belong to the other team.
    await ensureSameAccount(run);
    return;
  }
  if (!isOurs) {
    throw unknownOwner(run, account);
  }
  await run.journal.change((journal) => {
    delete journal.teamUuid;
    Object.assign(journal, ownerOf(account));
  });
}

/**
 * Whether the token shows a machine, the tag or the firewall. An SSH key is no proof: several teams may have the same
 * one.
 */
async function isSeen(run: Run): Promise<boolean> {
  const { cloud } = run.provider;
  const { firewallId } = run.journal.data;
  if ((await cloud.hasTag?.(clusterTag(run.clusterId), run.signal)) === true) {
    return true;
  }
  if ((await readMachines(run)).length > 0) {
    return true;
  }
  const firewalls = (await cloud.listFirewalls?.(run.signal)) ?? [];
  return firewalls.some(({ id, name }) => id === firewallId || name === firewallName(run.clusterId));
}

const mayHaveMachines = (run: Run): boolean =>
  instanceIds(run.journal.data).length > 0 || run.journal.data.machinesRequestedAt !== undefined;

function unknownOwner(run: Run, account: Account): ClusterError {
  const ids = instanceIds(run.journal.data);
  const machines =
    ids.length === 0
      ? `its ${machineWord(run.journal.data.spec)}s`
      : `its ${machineWord(run.journal.data.spec)}s ${ids.join(', ')}`;
  return wrongOwner(clusterName(run.journal.data), account, {
    cause: `Cluster ${clusterName(run.journal.data)} may belong to another team: the account does not show ${machines}.`,
    consequence:
      `They may still ${isBilled(run.journal.data.spec) ? 'be billed' : 'exist'}, so the cluster is kept. ` +
      `If you deleted the ${machineWord(run.journal.data.spec)}s yourself, delete the file ${run.journal.file}.`,
  });
}
