/** These steps harm no node, and each has apps of its own. The longest start first. */
import { it, type TestContext } from 'node:test';
import { runStepsTogether } from '../rig/steps.mjs';
import { emptyCluster, type AppsCluster } from './cluster';
import { testBaseImage } from './steps/baseImage';
import { testBuildValues } from './steps/buildValues';
import { testConnections } from './steps/connections';
import { testFailures } from './steps/failures';
import { testGitPush } from './steps/gitPush';
import { testCrashLoop, testHanging, testShutdown } from './steps/health';
import { testHomePage } from './steps/homePage';
import { testIsolation } from './steps/isolation';
import { testKeptLog } from './steps/keptLog';
import { testLaterDeploys, testSkippedCommand } from './steps/laterDeploys';
import { testPrivateImages } from './steps/privateImages';
import { testDestroy, testProcesses } from './steps/processes';
import { testPushedFile } from './steps/pushedFile';
import { testSite } from './steps/site';
import { testImageCheck, testLateCrash, testUnreachable } from './steps/unhealthyReleases';
import { testDebugPage, testFirstPage, testSqlite, testUploads } from './steps/warnings';

it('Apps side by side', { concurrency: 5, timeout: 1_200_000 }, async (story) => {
  const cluster = await emptyCluster(story);
  const step = (test: (cluster: AppsCluster, t: TestContext) => Promise<void>, title: string) => ({
    title,
    run: (t: TestContext) => test(cluster, t),
  });

  await runStepsTogether(story, {
    hanging: step(
      testHanging,
      'A process that hangs is replaced. If all fail, the app is shown as failing, and only one restarts',
    ),
    gitPush: step(testGitPush, 'A git push'),
    homePage: step(testHomePage, 'A release that breaks the home page gets no visitor'),
    unreachable: step(
      testUnreachable,
      "A release that the routers can't reach fails whatever its check is, and says where it listens",
    ),
    isolation: step(testIsolation, 'Apps are kept from the platform'),
    sqlite: step(testSqlite, 'No change erases an SQLite database without a question'),
    laterDeploys: step(testLaterDeploys, 'Later deploys follow the plan'),
    pushedFile: step(testPushedFile, 'A push with deis.jsonc'),
    failures: step(testFailures, 'A failed deploy names its cause'),
    imageCheck: step(
      testImageCheck,
      'A release that fails its HEALTHCHECK gets no visitor and shows the output, unless the check is off',
    ),
    site: step(testSite, 'A site is deployed and managed'),
    shutdown: step(testShutdown, 'Under npm start, a request that is under way and a worker finish during a deploy'),
    privateImages: step(testPrivateImages, 'Private images, and apps with only workers'),
    uploads: step(testUploads, 'A push is told of uploads, which can be dismissed, and kept in a shared folder'),
    crashLoop: step(testCrashLoop, 'A crash loop is shown and backs off, and a deploy ends it'),
    baseImage: step(
      testBaseImage,
      'A build that fails leaves its base on the other nodes, and the next one runs on it',
    ),
    processes: step(testProcesses, "An app's processes have their commands, logs and values"),
    buildValues: step(
      testBuildValues,
      'An app of a monorepo gets its build values, and no secret stays in its image or output',
    ),
    keptLog: step(testKeptLog, 'The kept log'),
    debugPage: step(testDebugPage, "Django's debug page below /static/ is found, and nothing else"),
    lateCrash: step(testLateCrash, 'A release whose server listens before its app fails to load replaces no process'),
    firstPage: step(testFirstPage, 'A missing style is named at the end of the deploy, and localhost in a private app'),
    skippedCommand: step(testSkippedCommand, 'A declared release command that fails can be skipped'),
    connections: step(testConnections, 'Long connections'),
    destroy: step(testDestroy, 'A VOLUME gets a warning, and a destroyed app no longer answers'),
  });
});
