/** The life of a cluster at DigitalOcean. Its droplets end with this process, so the steps are subtests. Each can run alone. */
import { it, type TestContext } from 'node:test';
import { journalScript } from '../../rig/journals';
import { runSteps } from '../../rig/steps.mjs';
import { readNames, shell } from '../shell';
import { revokeFirstKey, revokeWhileLeaderIsDead } from './access';
import { damageCopies, repairLostCopy } from './copies';
import { useFolder } from './folder';
import { fillLeader, putRedisOnSmallDisks } from './fullDisk';
import { addNode, removeDeletedNode, replaceFromTwoComputers } from './members';
import { inspectNewCluster } from './newCluster';
import {
  observeAlerts,
  observeFolder,
  observeHealth,
  observeRedis,
  observeRows,
  observeVisitors,
  waitUntilWhole,
  type Observer,
} from './observers';
import { createOcean, type Ocean } from './ocean';
import { rebootInWindow, updateNodes } from './reboots';
import { changeToken, giveToken } from './reservedIp';
import { deploySite } from './site';
import { destroyWithoutQuorum, recoverFromExpiry } from './withoutQuorum';

type Work = (ocean: Ocean, t: TestContext) => Promise<void>;

async function failWithJournals(ocean: Ocean, t: TestContext, error: unknown): Promise<never> {
  for (const name of await readNames(ocean))
    t.diagnostic(`${name}:\n${await shell(ocean, name, journalScript(40)).catch(String)}`);
  throw error;
}

/** The observers also check a step that has failed. */
async function runObserved(ocean: Ocean, t: TestContext, work: Work, observers: readonly Observer[]): Promise<void> {
  const checks = [];
  for (const { promise, begin } of observers) checks.push({ promise, check: await begin() });
  try {
    await work(ocean, t).catch((error: unknown) => failWithJournals(ocean, t, error));
  } finally {
    for (const { promise, check } of checks)
      await t.test(promise, (each) => check(each).catch((error: unknown) => failWithJournals(ocean, each, error)));
  }
}

it('Three droplets with a database, Redis and a shared folder', { timeout: 3_600_000 }, async (story) => {
  const ocean = await createOcean(story);
  await putRedisOnSmallDisks(ocean);
  await giveToken(ocean);
  await deploySite(ocean);
  await waitUntilWhole(ocean);

  const ofData = [observeHealth(ocean), await observeRows(ocean, story), observeRedis(ocean), observeFolder(ocean)];
  const ofPlannedWork = [...ofData, await observeAlerts(ocean, story), observeVisitors(ocean, story)];
  const step = (title: string, work: Work, observers: readonly Observer[] = []) => ({
    title,
    run: (t: TestContext) => runObserved(ocean, t, work, observers),
  });

  await runSteps(story, {
    new: step('The new cluster', inspectNewCluster),
    token: step('The token of the reserved IP', changeToken),
    folder: step('The shared folder', useFolder, ofData),
    fullDisk: step('The disk of the leader fills up', fillLeader, ofData),
    damage: step('A standby falls behind, and the log of a Redis is damaged', damageCopies, ofData),
    repair: step('Repair Cluster brings a lost copy of the database back', repairLostCopy, ofData),
    update: step('Update Nodes', updateNodes, ofPlannedWork),
    weekly: step('The primary reboots in the weekly window, with no editor open', rebootInWindow, ofPlannedWork),
    replace: step('Two computers replace the primary', replaceFromTwoComputers, ofPlannedWork),
    revoke: step("The leader dies, and a computer's access is revoked", revokeWhileLeaderIsDead, ofData),
    firstKey: step("The first key is revoked for root and in the account, and the owner's keys stay", revokeFirstKey),
    add: step('Add Node', addNode, ofPlannedWork),
    remove: step('Remove Node takes a deleted droplet out', removeDeletedNode, ofData),
    recover: step('The certificates of all nodes expire', recoverFromExpiry, ofData),
    destroy: step('Most of the cluster is lost', destroyWithoutQuorum),
  });
});
