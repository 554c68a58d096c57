/** Servers end with the process that has started them, so all steps are in one test. */
import { it } from 'node:test';
import { runSteps } from '../rig/steps.mjs';
import { accessSteps } from './steps/access';
import { createSteps } from './steps/create';
import { databaseSteps } from './steps/database';
import { destroySteps } from './steps/destroy';
import { drillSteps } from './steps/drill';
import { firewallSteps } from './steps/firewall';
import { memberSteps } from './steps/members';
import { backupSteps, restoreSteps } from './steps/restore';
import { serviceSteps } from './steps/services';
import { startUserServers } from './steps/userServers';

it("A cluster on the user's servers", async (story) => {
  const servers = await startUserServers(story);
  await runSteps(story, {
    ...backupSteps(servers),
    ...createSteps(servers),
    ...firewallSteps(servers),
    ...memberSteps(servers),
    ...accessSteps(servers),
    ...restoreSteps(servers),
    ...serviceSteps(servers),
    ...drillSteps(servers),
    ...databaseSteps(servers),
    ...destroySteps(servers),
  });
});
