/** One project in each language, for every release. */
import assert from 'node:assert/strict';
import { visit } from '../apps/apps';
import { stage } from '../rig/stage';
import { context } from '../rig/window';
import { LOCKS } from './locks';
import { logsInToDjango, logsInToExpress } from './logins';
import { answers, describeProjects, inProcess, readsRow, type Check } from './projects';
import { hasPlainImage } from './pythonImage';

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

describeProjects('With real packages', [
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
]);
