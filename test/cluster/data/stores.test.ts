/** Databases and shared folders are tested side by side, because both mostly wait. */
import { it } from 'node:test';
import { MINUTE } from '../../../src/core/model/measures';
import { openUnusedCluster } from './cluster';
import { testConnections, testIsolation } from './databases/connections';
import { testDeletion } from './databases/deletion';
import { deployMyShop } from './databases/myShop';
import { testDatabaseValues, testFirstDatabase } from './databases/values';
import { testDatabaseWarnings } from './databases/warnings';
import { testAddingFolders, testRemovingFolders } from './folders/adding';
import { testAgentRestart } from './folders/agentRestart';
import { testFolderFaults } from './folders/faults';
import { testFiles } from './folders/files';
import { prepareFolderApps } from './folders/folderApps';

it('Apps get databases and shared folders', { concurrency: true, timeout: 20 * MINUTE }, async (story) => {
  const cluster = await openUnusedCluster(story);
  const folderApps = await prepareFolderApps(story, cluster);

  await Promise.all([
    story.test('A database', async (t) => {
      const shop = await deployMyShop(t, cluster);
      await testFirstDatabase(t, shop);
      // The app with the warnings needs a connection, and the later tests take them all.
      await Promise.all([
        testDatabaseValues(t, shop),
        t.test('Warnings', (test) => testDatabaseWarnings(test, cluster)),
      ]);
      await testConnections(t, shop);
      await testIsolation(t, shop);
      await testDeletion(t, shop);
    }),
    story.test('A shared folder', async (t) => {
      await testAddingFolders(t, folderApps);
      await testFiles(t, folderApps);
      await testFolderFaults(t, folderApps);
    }),
  ]);
  await story.test('A restart of the agents', (t) => testAgentRestart(t, folderApps));
  await testRemovingFolders(story, folderApps);
});
