/** The last release in which every app could call every other one is updated while its apps do so. It also has a staging copy. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { INTERNAL_ROUTER } from '../../../src/protocol/router';
import { deploy, folderOf, siteOf } from '../apps/apps';
import { call, FIND_NEIGHBOURS, inProcesses, RAW_SOCKETS, readReports } from '../apps/calls';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { runSteps } from '../rig/steps.mjs';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';
import { underRequests } from '../setup/underRequests';
import { buildRelease, needsRelease, VERSION_0_10 } from './builds';
import { COPY, ORIGINAL, setUpStagingCopy } from './stagingCopy';

const USER = 'calling-apps';

/** It calls the API again and again, on a new connection and on a kept one, and notes each outcome. */
const CALLER = {
  Dockerfile: 'FROM node:20\nCOPY server.js /\nEXPOSE 8080\nCMD ["node", "/server.js"]\n',
  'server.js': `const http = require('http');
const outcomes = {};
const ask = (agent) => new Promise((resolve) =>
  http.get('http://api.internal', { agent }, (reply) => reply.resume().on('end', () => resolve(reply.statusCode)))
    .on('error', (error) => resolve(error.code)));
for (const agent of [false, new http.Agent({ keepAlive: true })])
  (async () => {
    for (;;) {
      const outcome = await ask(agent);
      outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  })();
http.createServer(({ url }, reply) => reply.end(url === '/outcomes' ? JSON.stringify(outcomes) : 'site')).listen(8080);`,
};
const API = {
  Dockerfile: CALLER.Dockerfile,
  'server.js': "require('http').createServer((_, reply) => reply.end('rows')).listen(8080);",
};

it('A cluster of 0.10.0 whose apps call each other', needsRelease(VERSION_0_10), async (story) => {
  const old = await openOperator(USER, undefined, await buildRelease(VERSION_0_10));
  const { id } = await old.clusters.create(swarmSpec('calling', { instances: 3 }), context);
  await deploy(openCluster(old, id), 'api', folderOf(API));
  await deploy(openCluster(old, id), 'site', folderOf(CALLER));
  const staging = await setUpStagingCopy(openCluster(old, id)).finally(() => old.dispose());

  const operator = await openOperator(USER);
  story.after(() => operator.clusters.destroy(id, context).finally(() => operator.dispose()));
  const cluster = openCluster(operator, id);
  const nodes = await nodesOf(id);
  const onAll = (script: string) => Promise.all(nodes.map(({ name }) => cluster.onNode(name, 'sh', '-c', script)));
  const from = (app: string, script: string) =>
    inProcesses(cluster, app, `alias wget='/.deis/busybox wget'\n${script}`);
  const image = "$(docker ps --filter label=deis.app=api --format '{{.Image}}' | head -1)";
  await onAll(`docker run -d --name mine ${image}`);
  const before = await onAll('docker ps -q');

  // This is Update Agents. Update Nodes would also reboot each node.
  await underRequests(cluster, (report) => operator.repairs.restore(id, { ...context, report }));

  await runSteps(story, {
    calls: {
      title: 'is updated without a new process, and no visit or call fails',
      async run(t) {
        assert.deepEqual(await onAll('docker ps -q'), before);
        assert.deepEqual(await from('site', call('api.internal')), ['rows']);
        const outcomes = await from('site', call('127.0.0.1:8080/outcomes'));
        t.diagnostic(outcomes.join(' '));
        assert.ok(outcomes.length > 0);
        for (const each of outcomes) assert.match(each, /^\{"200":\d+\}$/);
        const ask = `require('http').get('http://${INTERNAL_ROUTER.forApps}', { headers: { host: 'api.internal' } }, (reply) => reply.pipe(process.stdout))`;
        assert.deepEqual(await onAll(`docker exec mine node -e "${ask}"`), ['rows', 'rows', 'rows']);
        await onAll('docker rm -f mine');
      },
    },
    certificate: { title: "still serves the owner's certificate", run: () => staging.assertCertificateIsServed() },
    key: { title: 'keeps a key limited to its app', run: () => staging.assertKeyIsLimited() },
    copy: {
      title: 'keeps the password and the paused worker of a staging copy, also after a push with that key',
      async run() {
        await staging.assertCopyIsProtected(cluster);
        await staging.assertCopyIsPushed(cluster);
      },
    },
    newApp: {
      title: 'isolates a new app from the running processes, and them from it',
      async run() {
        await deploy(cluster, 'client', siteOf('client'));
        assert.deepEqual(await from('client', `${call('api.internal')}; ${FIND_NEIGHBOURS}; ${RAW_SOCKETS}`), [
          '403',
          'no raw',
        ]);
        assert.deepEqual(await from('site', call('client.internal')), ['403']);
      },
    },
    gaps: {
      title: 'reports the processes from before the update, until they are replaced',
      async run() {
        const gaps = async () => (await readReports(cluster)).map(({ isolationGaps }) => isolationGaps);
        // Their processes are on only some of the nodes.
        for (const app of [COPY, ORIGINAL]) await operator.apps.destroy(id, app, context);
        await eventually(async () => assert.deepEqual(await gaps(), Array(3).fill({ oldProcesses: ['api', 'site'] })));
        await Promise.all(['api', 'site'].map((app) => operator.apps.setConfig(id, app, { AGAIN: '1' }, context)));
        await eventually(async () => assert.deepEqual(await gaps(), [undefined, undefined, undefined]));
        assert.deepEqual(await from('site', call('api.internal')), ['rows']);
      },
    },
  });
});
