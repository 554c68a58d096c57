import type { Machine } from '../model/machines/cloud';
import { clusterTag, type ClusterSpec } from '../model/cluster/cluster';
import { ClusterError, notFound } from '../model/errors';
import { isPublic, machineWord, vendorWord } from '../model/machines/providers';
import { nodesInScope } from '../ssh/nodes';
import { offers, partOf } from '../ports/cloud';
import type { PlatformSetup } from '../ports/platform';
import { record, type Run, type Step } from '../ports/step';
import { effect } from './account';
import { REFUSED } from './deletions';
import { adoptMachines, deleteDuplicates, findMachines, mayStillAppear } from './machines';
import { isAboutNewKey, waitForNewKey } from './newKey';

const POLL_MS = 2_000;

/** Creates all missing machines in one call. Existing ones are adopted. */
export const machinesStep = (spec: ClusterSpec, setup: Pick<PlatformSetup, 'userData'>): Step => ({
  id: 'droplets',
  title: `Create the ${machineWord(spec)}s`,

  observe: async (run) => missing(run, await findMachines(run)).length === 0,

  async apply(run) {
    let names = missing(run, await findMachines(run));
    // After a creation request without a reply, its machines may still appear.
    while (names.length > 0 && mayStillAppear(run)) {
      run.report(`Checking whether an earlier request created the ${machineWord(run.journal.data.spec)}s`);
      await run.provider.clock.sleep(POLL_MS, run.signal);
      names = missing(run, await findMachines(run));
    }
    if (names.length > 0) {
      refuseInFormedCluster(run, names);
      const userData = await setup.userData(run);
      const pause = waitForNewKey(run);
      for (;;) {
        try {
          await create(run, names, userData);
          return;
        } catch (error) {
          if (!isAboutNewKey(error) || !(await pause())) throw error;
        }
      }
    }
  },

  async verify(run) {
    const names = missing(run, await findMachines(run));
    if (names.length > 0) {
      const { spec } = run.journal.data;
      throw new ClusterError(
        `${vendorWord(spec)} accepted the ${machineWord(spec)}s, but ${names.join(', ')} did not appear.`,
        {
          code: 'cloudUnavailable',
          remedy: 'tryAgain',
        },
      );
    }
    // Only once all machines are visible: until then, a missing one must not be created again.
    await forgetRequest(run);
    await deleteDuplicates(run);
  },
});

const missing = (run: Run, found: ReadonlyMap<string, Machine>): string[] =>
  nodesInScope(run)
    .map(({ name }) => name)
    .filter((name) => !found.has(name));

async function create(run: Run, names: readonly string[], userData: string): Promise<void> {
  const { spec, sshKey } = run.journal.data;
  if (sshKey?.id === undefined && offers(run.provider.cloud, 'sshKeys')) {
    throw notFound('The SSH key has no id in the account yet.', 'tryAgain');
  }
  const vpcUuid = await findNetwork(run);
  const request = {
    names,
    regionSlug: spec.regionSlug,
    sizeSlug: spec.sizeSlug,
    image: spec.image,
    sshKeyIds: sshKey?.id === undefined ? [] : [sshKey.id],
    tags: [clusterTag(run.clusterId)],
    userData,
    ...(vpcUuid === undefined ? {} : { vpcUuid }),
  };
  await noteRequest(run);
  let created: Machine[];
  try {
    created = await effect(run, (signal) => partOf(run.provider, 'creation').createMachines(request, signal));
  } catch (error) {
    // The API refused the call, so no machines will appear. After a cancel or a lost reply they may.
    if (ClusterError.is(error, ...REFUSED)) {
      await forgetRequest(run);
    } else {
      // Record the time again, because the rate limit may have delayed the unanswered request by minutes.
      await noteRequest(run);
    }
    throw error;
  }
  // By name, because the reply may have another order than the request.
  await adoptMachines(run, new Map(created.map((machine) => [machine.name, machine])));
}

/** The private network of the other machines. The region's default may have changed since they were created. */
async function findNetwork(run: Run): Promise<string | undefined> {
  const ids = run.journal.data.nodes.map(({ instanceId }) => instanceId);
  // The owner may have given the tag to another machine.
  const machines = (await run.provider.cloud.listMachinesByTag(clusterTag(run.clusterId), run.signal)).filter(
    ({ id }) => ids.includes(id),
  );
  return machines.find(({ vpcUuid }) => vpcUuid !== undefined)?.vpcUuid;
}

const noteRequest = (run: Run): Promise<void> => record(run, { machinesRequestedAt: run.provider.clock.now() });

const forgetRequest = (run: Run): Promise<void> =>
  run.journal.change((journal) => {
    delete journal.machinesRequestedAt;
  });

/** In a formed cluster, the dead member must leave before a new machine can join. Replace Node does both. */
function refuseInFormedCluster(run: Run, names: readonly string[]): void {
  const { isFormed, nodeChange, spec } = run.journal.data;
  if (isFormed === true && !names.every((name) => name === nodeChange?.node)) {
    const isOne = names.length === 1;
    const verb = isOne ? 'no longer exists' : 'no longer exist';
    const them = isOne ? 'it' : 'them';
    const each = isOne ? 'it' : 'each of them';
    // Only a public cluster can have been changed from another computer.
    const advice = isPublic(spec)
      ? `If another computer has removed ${them}, run Export Access there, then Import Access here. Otherwise run`
      : 'Run';
    throw notFound(`${names.join(', ')} ${verb}. ${advice} Replace Node on ${each}.`, 'replaceNode');
  }
}
