import { deleteReservedIpStep, rememberOtherIps, findUnassigned, tellOtherIps } from '../reservedIp/deleteReservedIp';
import { destroyDamaged } from './destroyDamaged';
import { noteDangling } from '../provision/danglingRecords';
import { cancelledByDestroy, ClusterError } from '../model/errors';
import { ensureSameAccount } from '../provision/account';
import { Deletions } from '../provision/deletions';
import { compareOwner, ensureSameEngine, wrongOwner } from '../provision/owner';
import { deleteSecrets, destroyPlan } from '../provision/destroySteps';
import { beginDestroy, endFailedDestroy } from '../provision/partlyDeleted';
import type { OperationContext } from '../model/cluster/requests';
import type { Journal } from '../model/cluster/journal';
import { mayHaveReservedIp } from '../model/cluster/reservedIp';
import { createsMachines } from '../model/machines/providers';
import { clusterName } from '../model/cluster/names';
import type { Cloud } from '../ports/cloud';
import type { OperatorParts } from '../operations/operatorParts';
import { undoServersStep } from '../servers/leave';
import { announceDestroy } from '../alerts/maintenance';

/** Cancels a running operation, then deletes the cluster's resources in the account and its files on this computer. */
export async function destroyCluster(
  parts: OperatorParts,
  clusterId: string,
  context: OperationContext,
): Promise<void> {
  const { deps, clusterStore, runner, operations } = parts;
  let journal: Journal;
  try {
    journal = (await clusterStore.open(clusterId)).data;
  } catch (error) {
    if (!ClusterError.is(error, 'journalDamaged', 'notFound')) {
      throw error;
    }
    await operations.cancel(clusterId, cancelledByDestroy());
    await destroyDamaged({ deps, clusterStore }, clusterId, context, error);
    return;
  }
  const cloud = await openOwnAccount(parts, journal, context.signal);
  await operations.cancel(clusterId, cancelledByDestroy());
  const teller = { ...context, clusterId, provider: journal.spec.provider, log: deps.log };
  const deletions = new Deletions();
  const addresses = new Set(journal.nodes.flatMap(({ publicAddress }) => publicAddress ?? []));
  let machines: readonly number[] = [];
  await runner.run({
    clusterId,
    activity: 'destroying',
    context,
    steps: ({ data }) =>
      createsMachines(data.spec)
        ? [
            ...(mayHaveReservedIp(data) ? [deleteReservedIpStep(deletions, addresses, teller)] : []),
            ...destroyPlan(data.spec, deletions, addresses),
          ]
        : [undoServersStep(deletions, context), deleteSecrets],
    async before(run) {
      // Checked before the journal records the destroy: it must not begin with the token of another team.
      await ensureSameAccount(run);
      await rememberOtherIps(run);
      await announceDestroy(parts, run);
      machines = await beginDestroy(run, deletions);
    },
    onFailure: (run, error) => endFailedDestroy(run, deletions, { machines, error }),
  });
  const others = await findUnassigned(cloud, clusterStore.get(clusterId)?.otherReservedIps ?? [], context.signal);
  tellOtherIps(teller, others);
  await clusterStore.remove(clusterId);
  // Another computer may have created records since this one imported the cluster.
  await noteDangling(clusterId, [...addresses], { cloud, log: deps.log, signal: context.signal });
}

/** If Destroy Cluster can't begin, it must not cancel the running operation. That operation owns the journal, so this only reads. */
async function openOwnAccount(
  { deps, clusterStore }: OperatorParts,
  journal: Journal,
  signal: AbortSignal,
): Promise<Cloud> {
  const provider = await deps.openProvider(journal.spec.provider);
  const { cloud } = provider;
  await ensureSameEngine(provider, { ...journal, file: clusterStore.folder.fileOf(journal.id) }, signal);
  const account = await cloud.getAccount?.(signal);
  if (account !== undefined && compareOwner(journal, account) === 'another') {
    throw wrongOwner(clusterName(journal), account, {
      consequence: 'Nothing was changed.',
      file: clusterStore.folder.fileOf(journal.id),
    });
  }
  return cloud;
}
