import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { PROBED_PATHS } from '../../../src/agent/checks/debugSigns';
import type { AppOperations } from '../../../src/core/apps/appOperations';
import { ClusterError } from '../../../src/core/model/errors';
import { registryLoginsSecret } from '../../../src/core/model/secretKeys';
import type { ShellChannel } from '../../../src/core/ports/nodeConnection';
import { eventually } from '../rig/eventually';
import { PRIVATE_IMAGE } from '../rig/privateImage.mjs';
import { context, openOperator, secretsOf, sharedCluster, storageOf, type OpenCluster } from '../rig/window';
import { deploy, destroyApps, folderOf, siteOf, visit } from './apps';
import { toPublicSnapshot } from '../../../src/core/model/publicSnapshot';

const NODE_APP = {
  Dockerfile: `# syntax=docker/dockerfile:1
FROM busybox AS words
RUN echo "exports.word = 'node';" > /word.js
FROM node:20
COPY --from=words /word.js ./
COPY server.js ./
ENV PORT=3000
`,
  Procfile: 'web: node server.js\nworker: echo working; exec sleep 1000\nrelease: echo migrating\n',
  'server.js': `require('http').createServer((request, reply) => {
    console.log('GET ' + request.url);
    reply.end(require('./word').word + ' ' + (process.env.MOTTO ?? 6 * 7));
  }).listen(process.env.PORT);`,
};

const PYTHON_APP = {
  Dockerfile: 'FROM python:3.13\nCOPY app.py /\nVOLUME /data\nEXPOSE 8000\nCMD ["python3", "/app.py"]\n',
  'app.py': `import http.server, socketserver
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"python %d" % 2 ** 10)
socketserver.ThreadingTCPServer(("", 8000), Page).serve_forever()
`,
};

const SLOW_TO_END = `sh -c 'trap "sleep 1; echo finished; exit" TERM; sleep 1000 & wait'`;

/** Each test goes on with the apps of those before it. */
describe('Apps on Docker Swarm', () => {
  let cluster: OpenCluster;
  let apps: AppOperations;
  let id: string;
  let shop: string;
  let site: string;
  before(async () => {
    cluster = await sharedCluster();
    ({ id } = cluster);
    ({ apps } = cluster.operator);
  });
  after(() => destroyApps(cluster, 'shop', 'snake', 'site'));

  it('A static app answers at its lasting address from three processes on three nodes', async () => {
    const deployed = await deploy(cluster, 'site', siteOf('first'));
    site = deployed.address;
    assert.match(site, /^http:\/\/site\.localhost:\d+$/);
    assert.deepEqual([deployed.release, deployed.isAnswering, await visit(site)], [1, true, '200 first']);
    await eventually(async () => {
      const units = toPublicSnapshot(await cluster.look()).units.filter(({ name }) => name.startsWith('site_v1.web.'));
      assert.equal(new Set(units.map(({ node }) => node)).size, 3);
    }, 30_000);
    await apps.scale(id, 'site', { web: 1 }, context);
  });

  it('A Python app gives its own answer, and its VOLUME gets a warning', async () => {
    const { address, warnings = [] } = await deploy(cluster, 'snake', folderOf(PYTHON_APP));
    assert.equal(await visit(address), '200 python 1024');
    assert.match(warnings.join(), /VOLUME \(\/data\)/);
    await apps.destroy(id, 'snake', context);
    assert.match(await visit(address), /^404 /);
    await assert.rejects(apps.destroy(id, 'snake', context), /has no app "snake"\. Its apps: .*site/);
  });

  it('A Node app of two stages gives its own answer after its release command, and its worker can be scaled', async () => {
    let output = '';
    shop = (await deploy(cluster, 'shop', folderOf(NODE_APP), { write: (text) => (output += text) })).address;
    assert.equal(await visit(shop), '200 node 42');
    assert.match(output, /^migrating$/m);
    await apps.scale(id, 'shop', { worker: 1 }, context);
    await assert.rejects(apps.scale(id, 'shop', { cron: 1 }, context), /no process type cron/);
  });

  it('The logs of all processes are merged and followed, and no line comes twice after a new connection', async () => {
    const follow = apps.followLogs(id, 'shop', 100);
    const lines: string[] = [];
    for (const page of ['/one', '/two']) {
      const stop = new AbortController();
      const following = follow(stop.signal, (added) => lines.push(...added));
      await visit(`${shop}${page}`);
      await eventually(() => Promise.resolve(assert.ok(lines.join().includes(`GET ${page}`))), 60_000);
      stop.abort();
      await assert.rejects(following, { name: 'AbortError' });
    }
    const isFromCluster = (line: string) => ['/', ...PROBED_PATHS].some((page) => line.endsWith(`GET ${page}`));
    const texts = lines.filter((line) => !isFromCluster(line)).map((line) => line.replace(/^\S+Z (\w+)\.\d+/, '$1'));
    assert.deepEqual(texts, ['worker v1: working', 'web v1: GET /one', 'web v1: GET /two']);
    assert.match(await apps.readLogs(id, 'shop', 1, context.signal), /^\S+ web\.\d v1: GET \/two\n$/);
    // A surplus web process gets SIGTERM ten seconds later, and its shell then logs a line. So this follows the checks.
    await apps.scale(id, 'shop', { web: 1, worker: 0 }, context);
  });

  it('A value with Unicode and several lines reaches the app and its commands, and a rollback takes it back', async () => {
    const motto = `Grüße, 世界 🚀\n"it's" $HOME \\n {{.Node.ID}}\n\tend`;
    await apps.setConfig(id, 'shop', { MOTTO: motto }, context);
    assert.equal(await visit(shop), `200 node ${motto}`);
    const result = await apps.run(id, 'shop', 'printf "%s\\n" "$MOTTO" >&2; exit 3', context);
    assert.deepEqual(result, { exitCode: 3, output: `${motto}\n` });

    await apps.rollBack(id, 'shop', 1, context);
    assert.equal(await visit(shop), '200 node 42');
    const { releases, configNames } = await apps.readDetails(id, 'shop', context.signal);
    assert.deepEqual([releases.map(({ version }) => version), configNames], [[3, 2, 1], []]);
  });

  it('A command in a terminal can ask, and closing the terminal removes its container', async () => {
    let shown = '';
    const terminalThat = (onQuestion: (shell: ShellChannel) => void) => ({
      size: { columns: 80, rows: 24 },
      attach: (shell: ShellChannel) =>
        shell.onData((text) => {
          shown += text;
          if (text.includes('?')) onQuestion(shell);
        }),
    });
    const command = 'printf "name?"; read name; echo "hello $name"; exit 4';
    const answered = await apps.run(
      id,
      'site',
      command,
      context,
      terminalThat((shell) => shell.write('Ada\r')),
    );
    assert.deepEqual([answered.exitCode, shown.includes('hello Ada')], [4, true]);

    const stop = new AbortController();
    const closed = apps.run(
      id,
      'site',
      command,
      { ...context, signal: stop.signal },
      terminalThat(() => stop.abort()),
    );
    await assert.rejects(closed, { name: 'AbortError' });
    await eventually(async () => {
      for (const { name } of cluster.operator.snapshots()[0]?.nodes ?? [])
        assert.doesNotMatch(await cluster.onNode(name, 'docker', 'ps', '--all', '--no-trunc'), /name\?/);
    }, 60_000);
  });

  it('A domain belongs to one app', async () => {
    await apps.addDomain(id, 'site', 'https://WWW.example.com/', context);
    assert.equal(await visit(site, 'www.example.com'), '200 first');
    await assert.rejects(apps.addDomain(id, 'shop', 'www.example.com', context), /belongs to the app site/);
    await assert.rejects(apps.removeDomain(id, 'shop', 'www.example.com', context), /shop has no domain/);
    await apps.removeDomain(id, 'site', 'www.example.com', context);
    assert.match(await visit(site, 'www.example.com'), /^404 /);
  });

  it('A failed build names its line, and a release that does not get healthy is rolled back with its last lines', async () => {
    await assert.rejects(deploy(cluster, 'site', siteOf('never', { build: 'exit 7' })), {
      code: 'buildFailed',
      line: 3,
    });
    await assert.rejects(
      deploy(cluster, 'site', siteOf('never', { first: 'echo no database >&2; exit 9' })),
      /exited with code 9\. v1 remains the current release\. The output shows no known error\. Last lines: "no database"/,
    );
    assert.equal(await visit(site), '200 first');
    assert.equal((await apps.readDetails(id, 'site', context.signal)).releases.length, 1);
  });

  it('Of two deploys at once, one wins and the other is told', async (test) => {
    const other = await openOperator('shared');
    test.after(() => other.dispose());
    const pages = ['left', 'right'];
    const results = await Promise.allSettled(
      [cluster.operator, other].map((operator, i) =>
        deploy({ operator, id }, 'site', siteOf(pages[i] ?? '', { build: 'sleep 5' })),
      ),
    );
    const [winner = -1, ...more] = results.flatMap(({ status }, i) => (status === 'fulfilled' ? [i] : []));
    const loser = results[1 - winner];
    assert.ok(more.length === 0 && loser?.status === 'rejected' && ClusterError.is(loser.reason, 'locked'));
    assert.match(loser.reason.message, /Another change to site is in progress/);
    assert.equal(await visit(site), `200 ${pages[winner]}`);
  });

  it('The login for a private image is asked for until it is right, and then remembered', async () => {
    await secretsOf('shared').delete(registryLoginsSecret(id)); // A lab keeps its cluster between runs.
    const source = { kind: 'image', image: PRIVATE_IMAGE.name } as const;
    await assert.rejects(deploy(cluster, 'site', source), /The registry refused/);
    const passwords = ['wrong', PRIVATE_IMAGE.password];
    const askForLogin = () =>
      Promise.resolve({ username: PRIVATE_IMAGE.user, password: passwords.shift() ?? assert.fail() });
    await deploy(cluster, 'site', source, { askForLogin });
    assert.match(await visit(site), /^200 private/);
    assert.equal((await deploy(cluster, 'site', source)).isAnswering, true);
    assert.ok(!readFileSync(path.join(storageOf('shared'), 'engine.log'), 'utf8').includes(PRIVATE_IMAGE.password));
  });

  it('A private base image gets its login too, and an app may have workers only', async () => {
    await secretsOf('shared').delete(registryLoginsSecret(id));
    const Dockerfile = `ARG BASE=${PRIVATE_IMAGE.name}\nFROM $BASE AS site\nFROM busybox\nCOPY --from=site /www /www\n`;
    const source = folderOf({ Dockerfile, Procfile: `worker: ${SLOW_TO_END} && true\n` });
    await assert.rejects(deploy(cluster, 'snake', source), { code: 'buildFailed', line: 2 });
    const askForLogin = () => Promise.resolve({ username: PRIVATE_IMAGE.user, password: PRIVATE_IMAGE.password });
    const { release, address, hasOnlyWorkers } = await deploy(cluster, 'snake', source, { askForLogin });
    assert.deepEqual([release, hasOnlyWorkers], [1, true]);
    assert.match(await visit(address), /^503 /);
  });

  it("A Procfile's command gets SIGTERM, and time to end", async () => {
    const node = await eventually(
      async () => (await cluster.look()).processes?.find(({ app }) => app === 'snake')?.node ?? assert.fail(),
    );
    const stop = 'docker logs "$(docker stop "$(docker ps --quiet --filter name=snake_)")"';
    assert.equal(await cluster.onNode(node, 'sh', '-c', stop), 'finished');
  });

  it('A release that drops a process type says so, and START_SECONDS limits its start', async () => {
    await apps.setConfig(id, 'snake', { START_SECONDS: '2' }, context);
    let output = '';
    await assert.rejects(
      deploy(cluster, 'snake', siteOf('late', { first: 'sleep 1000' }), { write: (text) => (output += text) }),
      /did not listen on port 8080 within 2 s/,
    );
    assert.match(output, /Warning: This release has no process type worker/);
  });
});
