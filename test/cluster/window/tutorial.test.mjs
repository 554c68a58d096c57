/**
 * One window with the packaged extension follows the tutorial by mouse, on its five nodes, and then uses the other features. Each step
 * deploys what it needs if that is missing. With DEIS_KEEP_SCREENSHOTS=1, it renews four pictures of the manual.
 */
import path from 'node:path';
import { it } from 'node:test';
import { importTypeScript } from '../../importTypeScript.mjs';
import { runSteps } from '../rig/steps.mjs';
import { alerts } from './steps/alerts.mjs';
import { appFile, lostFile, secondCluster } from './steps/appFile.mjs';
import { backups, destroyedApp, lossyDump } from './steps/backups.mjs';
import { dashboard, failedBuild, rollBack } from './steps/badRelease.mjs';
import { destroy, gitKey, split } from './steps/cluster.mjs';
import { drill } from './steps/drill.mjs';
import { deploy, psql } from './steps/guestbook.mjs';
import { noDocker } from './steps/noDocker.mjs';
import { compose, job, redis, schema, sharedFolder } from './steps/shop.mjs';
import { site } from './steps/site.mjs';
import { staging } from './steps/staging.mjs';
import { tools } from './steps/tools.mjs';
import { UserWindow } from './userWindow.mjs';

const { openRegistries } = await importTypeScript('test/cluster/rig/registries.ts');
const { publishReplica } = await importTypeScript('test/cluster/rig/replicas.ts');
const { stage } = await importTypeScript('test/cluster/rig/stage.ts');

const STEPS = {
  noDocker,
  deploy,
  alerts,
  drill,
  psql,
  backups,
  lossyDump,
  failedBuild,
  dashboard,
  rollBack,
  tools,
  gitKey,
  destroyedApp,
  staging,
  compose,
  sharedFolder,
  redis,
  job,
  schema,
  site,
  appFile,
  lostFile,
  split,
  destroy,
  secondCluster,
};

it('The tutorial, by mouse', async (story) => {
  story.after(await openRegistries());
  const [window] = await Promise.all([
    UserWindow.open(story, path.join(stage.folder, 'window')),
    publishReplica('python:3.13-slim'),
    publishReplica('node:24-trixie-slim'),
  ]);
  const inWindow = ([name, { title, run }]) => [
    name,
    { title, run: (t) => window.runStep(name, () => run(window, t)) },
  ];
  await runSteps(story, Object.fromEntries(Object.entries(STEPS).map(inWindow)));
});
