/** What a deploy does for apps of any language: full pools, an image's stop signal and files, and a port without HTTP. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { MINUTE } from '../../../../src/core/model/measures';
import { deploy, folderOf, visit } from '../../apps/apps';
import { runPlan } from '../../deploy/firstDeploy';
import { deployWritten, fixturePath } from '../../deploy/written';
import { answersDuring } from '../../rig/answersDuring';
import { eventually } from '../../rig/eventually';
import { serveNpmPackages } from '../../rig/npmPackages';
import { runStepsTogether } from '../../rig/steps.mjs';
import { context, type OpenCluster } from '../../rig/window';
import { openEmptiedCluster, runInApp } from '../cluster';

/** It opens ten connections, or ends. Of the processes with the value `late`, only the first two can start. */
const POOLS = `import { createServer } from 'node:http';
import pg from 'pg';
const pool = Array.from({ length: 10 }, () => new pg.Client(process.env.DATABASE_URL).on('error', () => {}));
for (const client of pool) await client.connect();
await pool[0].query('CREATE SEQUENCE IF NOT EXISTS starts');
if (process.env.EDITION === 'late' && (await pool[0].query("SELECT nextval('starts') AS n")).rows[0].n > 2)
  throw new Error('The license is for two processes');
createServer(async (_, reply) => reply.end(process.env.EDITION + (await pool[1].query("SELECT '!' AS a")).rows[0].a))
  .listen(process.env.PORT);
`;

/** As in PHP's image, the stop signal is the web server's, and the worker ignores it. */
const SHOP = {
  Dockerfile: 'FROM node:20\nWORKDIR /app\nCOPY . .\nEXPOSE 8080\nSTOPSIGNAL SIGWINCH\nCMD ["node", "web.js"]\n',
  'deis.jsonc': JSON.stringify({
    apps: {
      shop: {
        uploads: '/app/media',
        processes: { web: { count: 1, stopSeconds: 90 }, worker: { command: 'node worker.js' } },
      },
    },
  }),
  'media/faces/default.txt': 'a face',
  'media/gone.txt': 'gone',
  'signup.php': '',
  'web.js': `const server = require('http').createServer(({ url }, reply) => {
    if (url.endsWith('.php')) return reply.writeHead(500).end();
    if (url !== '/report') return reply.end('OK');
    process.once('SIGWINCH', () => { clearInterval(dots); setTimeout(() => reply.end('done'), 40000); });
    const dots = setInterval(() => reply.write('.'), 1000);
  }).listen(8080);
  process.on('SIGWINCH', () => server.close());`,
  'worker.js': `const jobs = setInterval(() => {}, 1000);
  process.on('SIGTERM', () => setTimeout(() => { console.log('The last job is done.'); clearInterval(jobs); }, 2000));`,
};

const waitForLog = ({ operator, id }: OpenCluster, app: string, line: RegExp) =>
  eventually(async () => assert.match(await operator.apps.readLogs(id, app, 200, context.signal), line), 20_000, 2_000);

it('Apps are changed while they serve', { concurrency: true, timeout: 15 * MINUTE }, async (story) => {
  const cluster = await openEmptiedCluster(story);
  const { operator, id } = cluster;

  await runStepsTogether(story, {
    pools: {
      title: 'Three pools of ten are replaced, and return after a change that fails late',
      async run(t) {
        const npm = await serveNpmPackages();
        t.after(() => npm.close());
        const setEdition = (EDITION: string) => operator.apps.setConfig(id, 'pools', { EDITION }, context);
        await operator.apps.create(id, 'pools', context);
        await operator.databases.add(id, 'pools', context);
        await setEdition('first');
        const lock = npm.lockOf(fixturePath('sql'));
        const files = { 'package-lock.json': lock, Procfile: 'web: node server.js', 'server.js': POOLS };
        const address = await deployWritten(cluster, 'pools', { fixture: 'sql', files });

        const changed = await answersDuring(address, () => setEdition('second'));
        t.diagnostic(JSON.stringify([...changed]));
        assert.deepEqual([...changed.keys()], ['200 first!', '200 second!']);

        const failing = () =>
          assert.rejects(setEdition('late'), { message: /^(?!.*still serve).*remains the current/ });
        const undone = await answersDuring(address, failing);
        t.diagnostic(JSON.stringify([...undone]));
        assert.deepEqual([...undone.keys()], ['200 second!', '200 late!']);
        for (let count = 0; count < 9; count++) assert.equal(await visit(address), '200 second!');
      },
    },
    shop: {
      title: "A new folder gets the image's files once, and a job and a long request outlast a deploy",
      async run() {
        const { folder } = folderOf(SHOP);
        const deployShop = () =>
          runPlan(cluster, 'shop', folder, (_, work) => work({ ...context, write: () => undefined }), {});
        const [{ address } = assert.fail()] = await deployShop();
        const { origin, port, host } = new URL(address);
        assert.equal(await runInApp(cluster, 'shop', 'cat media/faces/default.txt && rm media/gone.txt'), 'a face');
        await waitForLog(cluster, 'shop', /\[deis\] The cluster itself .*\/deis-check/);

        const reply = await new Promise<IncomingMessage>((resolve, reject) =>
          get({ host: '127.0.0.1', port, path: '/report', headers: { host }, agent: false }, resolve).on(
            'error',
            reject,
          ),
        );
        const report = text(reply).catch(String);
        writeFileSync(`${folder}/README.md`, 'One more line.\n');
        await deployShop();
        await waitForLog(cluster, 'shop', /The last job is done/);
        assert.equal(await runInApp(cluster, 'shop', 'find media -type f'), 'media/faces/default.txt');
        assert.match(await report, /done$/);

        for (const page of ['xmlrpc.php', 'signup.php']) await visit(`${origin}/${page}`, undefined, 'POST');
        const failing = async () =>
          (await operator.apps.list(id, context.signal))
            .flatMap((app) => (app.id === 'shop' ? (app.warnings ?? []) : []))
            .flatMap(({ kind, subject }) => (kind === 'failingPath' ? subject : []));
        await eventually(async () => assert.deepEqual(await failing(), ['POST /signup.php']), 60_000, 2_000);
      },
    },
    uploads: {
      title: 'A folder that a deploy adds to a running app gets the files of the new image',
      async run() {
        const Dockerfile = 'FROM busybox\nCOPY . /www\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n';
        const deployWith = (name: string, keys: object) => {
          const file = JSON.stringify({ apps: { album: { processes: { web: { count: 1 } }, ...keys } } });
          const { folder } = folderOf({ Dockerfile, 'deis.jsonc': file, 'index.html': '', [`media/${name}`]: name });
          return runPlan(cluster, 'album', folder, (_, work) => work({ ...context, write: () => undefined }), {
            confirmFile: async () => ({ choice: 'accepted', values: new Map() }),
          });
        };
        await deployWith('old', {});
        await deployWith('new', { uploads: '/www/media' });
        assert.equal(await runInApp(cluster, 'album', 'ls /www/media'), 'new');
      },
    },
    silent: {
      title: 'A port that accepts connections and stays silent is named',
      async run() {
        const Dockerfile = 'FROM node:20\nCOPY silent.js /\nEXPOSE 8080\nCMD ["node", "/silent.js"]\n';
        const server = "require('net').createServer((socket) => socket.on('error', () => {}).resume()).listen(8080);";
        const { warnings = [] } = await deploy(cluster, 'silent', folderOf({ Dockerfile, 'silent.js': server }));
        assert.match(warnings.join(), /accepts connections at its port, but has sent no answer/);
      },
    },
    protocol: {
      title: 'A port that speaks only HTTP/2 is named',
      async run() {
        const Dockerfile = `FROM node:20\nEXPOSE 8080\nCMD ["node", "-e", "require('http2').createServer().listen(8080)"]\n`;
        const { warnings = [] } = await deploy(cluster, 'grpc', folderOf({ Dockerfile }));
        assert.match(warnings.join(), /does not answer HTTP\/1\.1/);
      },
    },
  });
});
