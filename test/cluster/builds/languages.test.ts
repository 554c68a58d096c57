/** Projects in each language. DEIS_TEST_PROJECTS=NAME,NAME deploys other folders of test/fixtures/real in their place. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { visit } from '../apps/apps';
import { stage } from '../rig/stage';
import { context } from '../rig/window';
import { destroyAfter, openBuildCluster } from './cluster';
import { LOCKS } from './locks';
import { logsInToDjango, logsInToExpress } from './logins';
import { NODE_PROJECTS } from './nodeProjects';
import { answers, deployAndCheck, inProcess, readsRow, type Check, type Project } from './projects';
import { hasPlainImage } from './pythonImage';
import { PYTHON_PROJECTS } from './pythonProjects';
import { NEEDS_REPLICAS, useRealPackages } from './realPackages';

/** The build has just installed packages from one of these. */
const reachesNoRegistry: Check = async (project) => {
  const { cluster, app } = project;
  const urls = stage.registries.map(({ host, port }) => `${port === 80 ? 'http' : 'https'}://${host}:${port}`);
  const visitAll = `for (const url of ${JSON.stringify(urls)}) fetch(url).then(() => console.log("reached"), (error) => console.log(error.cause.code))`;
  const command = `node -e '${visitAll}'`;
  const expected = urls.map(() => 'ECONNRESET');
  assert.deepEqual((await inProcess(project, command)).split('\n'), expected);
  const { output } = await cluster.operator.apps.run(cluster.id, app, command, context);
  assert.deepEqual(output.trim().split('\n'), expected);
};

const USUAL: readonly Project[] = [
  {
    name: 'express-yarn4',
    shows: 'runs Yarn as its process, release command and job, although the registries are cut off',
    lock: LOCKS.yarn4,
    checks: [
      answers,
      reachesNoRegistry,
      ({ output }) => assert.match(output, /Reported with Express 5/),
      async ({ cluster: { operator, id }, app }) =>
        assert.equal((await operator.apps.runJob(id, app, 'cron.1', context)).outcome, 'succeeded'),
    ],
  },
  {
    name: 'django-uv',
    shows: 'migrates, reads a row and serves its static files',
    lock: LOCKS.uv,
    checks: [
      readsRow({ isMigrated: true }),
      async ({ address }) => assert.match(await visit(`${address}/static/shop.css`), /^200 .*teal/),
      hasPlainImage,
    ],
  },
  { name: 'express-login', shows: 'keeps a login in memory, with a secure cookie', checks: [logsInToExpress] },
  { name: 'django-login', shows: 'redirects to HTTPS, and keeps a login', checks: [logsInToDjango] },
  { name: 'go-modules', shows: 'reads a row', lock: LOCKS.go, checks: [readsRow()] },
];

const findProject = (wanted: string): Project =>
  [...USUAL, ...NODE_PROJECTS, ...PYTHON_PROJECTS].find(({ name }) => name === wanted) ??
  assert.fail(`There is no project ${wanted}.`);

it('With real packages', NEEDS_REPLICAS, async (story) => {
  const projects = process.env['DEIS_TEST_PROJECTS']?.split(',').map(findProject) ?? USUAL;
  await useRealPackages(story);
  const cluster = await openBuildCluster();
  story.after(() => cluster.operator.dispose());
  // The projects take turns, because the registries are open to all while a build runs.
  for (const project of projects)
    await story.test(`${project.name} ${project.shows}`, { timeout: 900_000 }, async (t) => {
      destroyAfter(t, cluster, project.name);
      await deployAndCheck(cluster, project);
    });
});
