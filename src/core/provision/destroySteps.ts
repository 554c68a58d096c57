import type { Machine } from '../model/machines/cloud';
import { clusterTag, type ClusterSpec } from '../model/cluster/cluster';
import { ClusterError } from '../model/errors';
import { joinNames } from '../model/format';
import { machineWord, isBilled, vendorWord } from '../model/machines/providers';
import { clusterSecrets } from '../model/cluster/secretKeys';
import { formatHourly } from '../model/machines/cost';
import { waitFor } from '../steps/poll';
import { partOf } from '../ports/cloud';
import { unverified, type Run, type Step } from '../ports/step';
import { ensureSameAccount } from './account';
import type { Deletions } from './deletions';
import { findKey } from './newKey';
import { mayStillAppear } from './machines';
import { findFirewall } from './firewall';
import { deleteDnsSteps } from './ownRecords';
import { instanceIds, readByTagAndIds } from './readMachines';

const TIMEOUT_MS = 5 * 60_000;
/** The API takes a moment to show that a machine was created or deleted. */
const RECHECK_MS = 3_000;

/** Existing machines with the cluster's tag or with an id from the journal. */
async function findRemaining(run: Run): Promise<Machine[]> {
  const found = await readByTagAndIds(run.provider.cloud, run.clusterId, instanceIds(run.journal.data), run.signal);
  // Checked last, because the token may have changed: in another account every machine looks deleted.
  await ensureSameAccount(run);
  return [...found.tagged, ...found.others];
}

/** Whether the resource is deleted, after checking that the token still belongs to the cluster's account. */
async function isGone(run: Run, found: unknown): Promise<boolean> {
  if (found !== undefined && found !== false) {
    return false;
  }
  await ensureSameAccount(run);
  return true;
}

/** Deletes the machines by id. Done when the account shows none of them twice in a row. */
const deleteMachines = (spec: ClusterSpec, deletions: Deletions, addresses: Set<string>): Step => ({
  id: 'deleteDroplets',
  title: `Delete the ${machineWord(spec)}s`,

  observe: () => Promise.resolve(false),

  async apply(run) {
    let failures = new Map<number, unknown>();
    const areGone = async (): Promise<boolean> => {
      const machines = await findRemaining(run);
      if (machines.length === 0) {
        return !mayStillAppear(run);
      }
      run.report(`${machines.length} left`);
      for (const { publicAddress } of machines) {
        if (publicAddress !== undefined) addresses.add(publicAddress);
      }
      failures = await deleteAll(run, deletions, machines);
      return failures.size > 0 && [...failures.values()].every((error) => ClusterError.is(error, 'tokenForbidden'));
    };
    await waitFor(run, areGone, {
      timeoutMs: TIMEOUT_MS,
      firstWaitMs: 500,
      message: (error) =>
        `The ${machineWord(run.journal.data.spec)}s could not be deleted${reasonOf(error)}${isBilled(run.journal.data.spec) ? ' and may still be billed' : ''}. Run Destroy Cluster again.`,
      remedy: 'destroyCluster',
    }).catch(async (error: unknown) => {
      run.signal.throwIfAborted();
      // When the API does not answer, the remaining machines are unknown.
      const isAnswered = ClusterError.is(error, 'timedOut') && error.cause === undefined;
      throw isAnswered ? stillBilled(run, await findRemaining(run), [...failures.values()][0] ?? error) : error;
    });
    if (failures.size === 0) return;
    // The account still lists the other machines for a moment.
    const refused = (await findRemaining(run)).filter(({ id }) => failures.has(id));
    if (refused.length > 0) throw stillBilled(run, refused, [...failures.values()][0]);
  },

  async verify(run) {
    await run.provider.clock.sleep(RECHECK_MS, run.signal);
    const machines = await findRemaining(run);
    if (machines.length > 0) throw stillBilled(run, machines);
  },
});

/** Gives the errors by the ids of their machines. */
async function deleteAll(run: Run, deletions: Deletions, machines: readonly Machine[]): Promise<Map<number, unknown>> {
  await ensureSameAccount(run);
  const results = await Promise.allSettled(
    machines.map(({ id }) =>
      deletions.make(run, (signal) => partOf(run.provider, 'creation').deleteMachine(id, signal)),
    ),
  );
  run.signal.throwIfAborted();
  return new Map(
    machines.flatMap(({ id }, index) => (results[index]?.status === 'rejected' ? [[id, results[index].reason]] : [])),
  );
}

const reasonOf = (cause: unknown): string => (cause instanceof Error ? ` (${cause.message})` : '');

/** The error that lists the remaining machines and their price, as the account shows them. */
function stillBilled(run: Run, machines: readonly Machine[], cause?: unknown): ClusterError {
  const hourly = machines.reduce((sum, { priceHourly = 0 }) => sum + priceHourly, 0);
  const names = joinNames(machines.map(({ name }) => name));
  const details = { code: 'stillBilled', remedy: 'destroyCluster', cause } as const;
  if (!isBilled(run.journal.data.spec)) {
    return new ClusterError(`${names} could not be deleted${reasonOf(cause)}. Run Destroy Cluster again.`, details);
  }
  return new ClusterError(
    `${names} could not be deleted${reasonOf(cause)} and ${machines.length === 1 ? 'is' : 'are'} still billed` +
      `${hourly > 0 ? ` at ${formatHourly(hourly, run.journal.data.spec, 4)} an hour` : ''}. Run Destroy Cluster again, or delete them in ${vendorWord(run.journal.data.spec)}'s control panel.`,
    details,
  );
}

const deleteFirewall = (deletions: Deletions): Step => ({
  id: 'deleteFirewall',
  title: 'Delete the cloud firewall',
  needs: 'firewalls',
  observe: async (run) => await isGone(run, await findFirewall(run)),
  async apply(run) {
    const firewall = await findFirewall(run);
    if (firewall !== undefined) {
      await deletions.effect(run, (signal) => partOf(run.provider, 'firewalls').deleteFirewall(firewall.id, signal));
    }
  },
});

const deleteTag = (deletions: Deletions): Step => ({
  id: 'deleteTag',
  title: 'Delete the tag',
  needs: 'tags',
  observe: async (run) =>
    await isGone(run, await partOf(run.provider, 'tags').hasTag(clusterTag(run.clusterId), run.signal)),
  apply: (run) =>
    deletions.effect(run, (signal) => partOf(run.provider, 'tags').deleteTag(clusterTag(run.clusterId), signal)),
});

const deleteSshKey = (deletions: Deletions): Step => ({
  id: 'deleteSshKey',
  title: 'Delete the SSH key from the account',
  needs: 'sshKeys',
  async observe(run) {
    const { sshKey } = run.journal.data;
    // A key that was in the account before is kept.
    return sshKey?.isOurs !== true || (await isGone(run, await findKey(run, sshKey.fingerprint)));
  },
  async apply(run) {
    const { sshKey } = run.journal.data;
    const key =
      sshKey === undefined
        ? undefined
        : await partOf(run.provider, 'sshKeys').getSshKey(sshKey.fingerprint, run.signal);
    if (key !== undefined) {
      await deletions.effect(run, (signal) => partOf(run.provider, 'sshKeys').deleteSshKey(key.id, signal));
    }
  },
});

const deleteNetwork = (deletions: Deletions): Step => ({
  id: 'deleteNetwork',
  title: 'Delete the network and the volumes',
  needs: 'computer',
  observe: async ({ provider, clusterId, signal }) =>
    (await provider.computer?.has(clusterTag(clusterId), signal)) !== true,
  apply: (run) =>
    deletions.make(run, async (signal) => await run.provider.computer?.removeAll(clusterTag(run.clusterId), signal)),
});

export const deleteSecrets: Step = {
  id: 'forgetSecrets',
  title: 'Delete the stored secrets',
  observe: () => Promise.resolve(false),
  async apply(run) {
    for (const key of clusterSecrets(run.clusterId)) {
      await run.secrets.delete(key);
    }
  },
  verify: unverified, // SecretStorage rejects if it can't delete.
};

/**
 * Works without the SSH key and while no node answers. The caller deletes the journal afterwards. `addresses` gets the public addresses
 * of the machines.
 */
export const destroyPlan = (spec: ClusterSpec, deletions: Deletions, addresses: Set<string>): Step[] => [
  deleteMachines(spec, deletions, addresses),
  deleteNetwork(deletions),
  deleteFirewall(deletions),
  deleteTag(deletions),
  ...deleteDnsSteps(deletions),
  deleteSshKey(deletions),
  deleteSecrets,
];
