import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, describe, it } from 'node:test';
import { eventually } from '../rig/eventually';
import { context, sharedCluster } from '../rig/window';
import { deploy, destroyApps, folderOf, visit } from '../apps/apps';

const cluster = await sharedCluster();
const { id } = cluster;
const { apps } = cluster.operator;
const nodes = (await cluster.look()).nodes.map(({ name }) => name);

const look = <T>(attempt: () => Promise<T>) => eventually(attempt, 120_000, 1_000);
const listed = async (app: string) => (await apps.list(id, context.signal)).find((each) => each.id === app);
const logOf = (app: string) => apps.readLogs(id, app, 200, context.signal);
const docker = (...words: string[]) => cluster.onNode('shared-1', 'docker', ...words);
const onAllNodes = async (script: string) =>
  (await Promise.all(nodes.map((node) => cluster.onNode(node, 'sh', '-c', script)))).join(' ').match(/\S+/g) ?? [];
const containersOf = (app: string) => onAllNodes(`docker ps -q --filter label=deis.app=${app} --filter health=healthy`);

/** /slow is answered two seconds after SIGTERM. Its "database" is the app `store`, behind the router of its node. */
const SERVER = `const http = require('http');
const waiting = [];
let hangs = false;
const server = http.createServer((request, reply) => {
  if (hangs) return;
  hangs = request.url === '/hang';
  if (request.url === '/slow') return console.log('waiting', waiting.push(reply));
  if (request.url !== '/up') return reply.end(require('os').hostname());
  http.get({ host: process.env.ROUTER, headers: { host: 'store.example.com' }, agent: false }, (answer) =>
    reply.writeHead(answer.resume().statusCode === 200 ? 200 : 503).end());
}).listen(process.env.PORT);
process.once('SIGTERM', () => setTimeout(() => {
  console.log('finished');
  waiting.forEach((reply) => reply.end('finished'));
  server.close();
}, 2000));`;

const nodeApp = (files: Record<string, string>) =>
  folderOf({
    Dockerfile: 'FROM node:20-slim\nWORKDIR /app\nCOPY . .\nENV PORT=3000\nCMD ["npm", "start"]\n',
    'package.json': JSON.stringify({ scripts: { start: 'node server.js' } }),
    'server.js': SERVER,
    ...files,
  });

const checkedSite = (file: string) =>
  folderOf({
    Dockerfile: `FROM busybox\nRUN echo -n page > /www/${file}\nEXPOSE 80
HEALTHCHECK --interval=5s CMD ["wget", "-qO", "/dev/null", "http://127.0.0.1/"]\nCMD ["httpd", "-f", "-h", "/www"]\n`,
  });

/** The tests mostly wait for timers, so they run side by side. */
describe('The health of apps', { concurrency: true }, () => {
  after(() => destroyApps(cluster, 'checked', 'store', 'front', 'npm', 'crash', 'odd', 'deaf', 'forking'));

  it("A release that the routers can't reach fails whatever its check is, and says where it listens", async () => {
    const listening = (page: string, options: string, check = '') =>
      folderOf({
        Dockerfile: `FROM node:20-slim\nCOPY server.js /\nEXPOSE 8080\n${check}\nCMD ["node", "/server.js"]\n`,
        'server.js': `require('http').createServer((_, reply) => reply.end('${page}')).listen({ port: 8080, ${options} });`,
      });
    const { address } = await deploy(cluster, 'deaf', listening('good', "host: '::'"));
    await apps.scale(id, 'deaf', { web: 1 }, context);
    await apps.setConfig(id, 'deaf', { START_SECONDS: '20' }, context);
    const IPV6_ONLY = "host: '::', ipv6Only: true";
    const SAYS_IPV6 = /\[::\]:8080 for IPv6 only.*Make it listen on 0\.0\.0\.0:8080\. v2 remains/;
    for (const [source, message] of [
      [listening('bad', IPV6_ONLY), SAYS_IPV6],
      [listening('bad', IPV6_ONLY, 'HEALTHCHECK CMD ["true"]'), SAYS_IPV6],
      [listening('bad', "host: '127.0.0.1'"), /listens only on 127\.0\.0\.1:8080, which the routers can't reach/],
    ] as const) {
      await assert.rejects(deploy(cluster, 'deaf', source), message);
      assert.equal(await visit(address), '200 good');
    }
  });

  it('A release whose server listens before its app fails to load replaces no process', async () => {
    const served = (code: string) =>
      folderOf({
        Dockerfile:
          'FROM python:3.13-slim\nCOPY site_app.py .\nEXPOSE 8000\nCMD ["gunicorn", "--bind=0.0.0.0:8000", "site_app:app"]\n',
        'site_app.py': `${code}\ndef app(_, start):\n    start("200 OK", [])\n    return [b"good"]\n`,
      });
    const { address } = await deploy(cluster, 'forking', served(''));
    await apps.scale(id, 'forking', { web: 1 }, context);
    const before = await look(async () => {
      const running = await containersOf('forking');
      assert.equal(running.length, 1);
      return running;
    });

    await assert.rejects(
      deploy(cluster, 'forking', served('import time; time.sleep(4); import missing')),
      /exited with code 3\. v1 remains the current release/,
    );

    assert.equal(await visit(address), '200 good');
    assert.deepEqual(await containersOf('forking'), before);
  });

  it('A release that fails its HEALTHCHECK gets no visitor and shows the output, unless the check is off', async () => {
    const { address } = await deploy(cluster, 'checked', checkedSite('index.html'));
    await apps.scale(id, 'checked', { web: 1 }, context);
    await apps.setConfig(id, 'checked', { START_SECONDS: '20' }, context);
    await assert.rejects(
      deploy(cluster, 'checked', checkedSite('other.html')),
      /did not pass its health check.*404 Not Found/,
    );
    assert.equal(await visit(address), '200 page');
    await assert.rejects(apps.setSettings(id, 'checked', { healthCheck: '/missing' }, context), /GET \/missing .* 404/);
    assert.equal((await apps.readDetails(id, 'checked', context.signal)).settings?.healthCheck, 'image');
    await apps.setSettings(id, 'checked', { healthCheck: 'off' }, context);
    await deploy(cluster, 'checked', checkedSite('other.html'));
    assert.equal(await visit(`${address}/other.html`), '200 page');
  });

  it('A process that hangs is replaced. If all fail, the app is shown as failing, and only one restarts', async (test) => {
    await deploy(cluster, 'store', checkedSite('index.html'));
    await apps.addDomain(id, 'store', 'store.example.com', context);
    await apps.create(id, 'front', context);
    await apps.setConfig(id, 'front', { ROUTER: await docker('info', '--format', '{{.Swarm.NodeAddr}}') }, context);
    await apps.setSettings(id, 'front', { healthCheck: '/up' }, context);
    const { address } = await deploy(cluster, 'front', nodeApp({ Procfile: 'web: node server.js' }));
    const hanging = (await visit(`${address}/hang`)).slice('200 '.length);
    const start = performance.now();
    await look(async () => assert.equal((await listed('front'))?.incidents?.[0]?.kind, 'unhealthy'));
    const healthy = await look(async () => {
      const running: string[] = await containersOf('front');
      assert.deepEqual([running.length, running.includes(hanging)], [3, false]);
      return running;
    });
    test.diagnostic(`The process was replaced after ${Math.round((performance.now() - start) / 1_000)} s.`);
    assert.match(await logOf('front'), /GET \/up got no answer within 4 s\.\n.*failed its health check/);

    await apps.removeDomain(id, 'store', 'store.example.com', context);
    await look(async () => assert.equal((await listed('front'))?.isFailing, true));
    // The log has only the last check before each restart. If that one timed out on a busy machine, the next restart shows the status,
    // after the new process's start period of 120 s.
    await eventually(async () => assert.match(await logOf('front'), /answered with status 503/), 240_000, 1_000);
    assert.match(await visit(address), /^200 /);
    await apps.addDomain(id, 'store', 'store.example.com', context);
    await look(async () => {
      const running = await containersOf('front');
      assert.deepEqual([running.length, running.filter((each) => healthy.includes(each)).length], [3, 2]);
      assert.equal((await listed('front'))?.isFailing, undefined);
    });
  });

  it('Under npm start, a request that is under way and a worker finish during a deploy', async () => {
    const { address } = await deploy(cluster, 'npm', nodeApp({ Procfile: 'worker: npm start' }));
    await apps.scale(id, 'npm', { web: 1, worker: 1 }, context);
    const changes = [
      () => deploy(cluster, 'npm', nodeApp({ Procfile: 'web: npm start\nworker: npm start' })),
      () => apps.setConfig(id, 'npm', { A: '1' }, context),
    ];
    for (const [index, change] of changes.entries()) {
      const { port, host } = new URL(address);
      const answer = once(get({ host: '127.0.0.1', port, path: '/slow', headers: { host }, agent: false }), 'response');
      await look(async () => assert.match(await logOf('npm'), new RegExp(`v${index + 1}: waiting`)));
      await change();
      assert.equal(await text((await answer)[0]), 'finished');
    }
    assert.match(await logOf('npm'), /worker\.\d v1: finished/);
  });

  it('A crash loop is shown and backs off, and a deploy ends it', async () => {
    const worker = (command: string) => folderOf({ Dockerfile: 'FROM busybox\n', Procfile: `worker: ${command}` });
    const delay = () =>
      docker('service', 'inspect', 'crash_worker', '--format', '{{.Spec.TaskTemplate.RestartPolicy.Delay}}');
    await apps.create(id, 'crash', context);
    await apps.addDomain(id, 'crash', 'crash.example.com', context);
    // The router answers 503 while the domain exists, and 404 afterwards.
    const ask = `wget --header Host:crash.example.com ${await docker('info', '--format', 'http://{{.Swarm.NodeAddr}}')} 2>&1`;
    await deploy(cluster, 'crash', worker(`until ${ask} | grep -q 404; do sleep 1; done; exit 7`));
    await apps.removeDomain(id, 'crash', 'crash.example.com', context);
    await look(async () => assert.equal(await delay(), '10s'));
    await look(async () => assert.equal((await listed('crash'))?.isFailing, true));
    assert.match(await logOf('crash'), /crashed: The process exited with code 7/);
    assert.equal(await docker('info', '--format', '{{.Swarm.Cluster.Spec.Raft.SnapshotInterval}}'), '200');
    await deploy(cluster, 'crash', worker('sleep 1000'));
    assert.deepEqual(
      [await delay(), await listed('crash')],
      ['2s', { id: 'crash', owner: '', structure: { worker: 1 } }],
    );
  });

  it('An app whose record is unreadable keeps serving with its domain and release, and the record is named', async () => {
    const { address } = await deploy(cluster, 'odd', checkedSite('index.html'));
    await apps.addDomain(id, 'odd', 'odd.example.com', context);
    const before = await containersOf('odd');
    const read = async () => JSON.parse(await docker('config', 'inspect', 'deis.app.odd'))[0];
    const write = async (record: string) => {
      const { ID, Version, Spec } = await read();
      const script = `require('http').request({ socketPath: '/run/docker.sock', method: 'POST', path: process.argv[1],
        headers: { 'content-type': 'application/json' } }, (reply) => process.exit(reply.statusCode - 200)).end(process.argv[2])`;
      const spec = JSON.stringify({ ...Spec, Labels: { 'deis.record': record } });
      await cluster.onNode('shared-1', 'node', '-e', script, `/configs/${ID}/update?version=${Version.Index}`, spec);
    };
    const record = (await read()).Spec.Labels['deis.record'];
    try {
      await write(JSON.stringify({ ...JSON.parse(record), scale: 'automatic' }));
      await look(async () => assert.match((await cluster.look()).trouble ?? '', /unreadable record: deis\.app\.odd/));
      await assert.rejects(
        apps.scale(id, 'odd', { web: 1 }, context),
        /deis\.app\.odd is damaged, or a newer agent wrote it/,
      );
      // When the leader has undone this, its clean-up has seen the record too.
      await look(() => docker('service', 'scale', '--detach', 'store_web=4'));
      await look(async () =>
        assert.equal(
          await docker('service', 'inspect', 'store_web', '--format', '{{.Spec.Mode.Replicated.Replicas}}'),
          '3',
        ),
      );
      assert.equal(await visit(address, 'odd.example.com'), '200 page');
    } finally {
      await write(record);
    }
    assert.deepEqual(await containersOf('odd'), before);
    await apps.scale(id, 'odd', { web: 0 }, context);
  });
});
