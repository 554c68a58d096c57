import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { PROBED_PATHS } from '../../../../src/agent/checks/debugSigns';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { deploy, folderOf, visit } from '../apps';
import { withOneProcess, type AppsCluster } from '../cluster';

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

export async function testProcesses(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  let output = '';
  const { address: shop } = await deploy(cluster, 'shop', folderOf(NODE_APP), { write: (text) => (output += text) });

  await t.test(
    'A Node app of two stages gives its own answer after its release command, and its worker can be scaled',
    async () => {
      assert.equal(await visit(shop), '200 node 42');
      assert.match(output, /^migrating$/m);
      await apps.scale(id, 'shop', { worker: 1 }, context);
      await assert.rejects(apps.scale(id, 'shop', { cron: 1 }, context), /no process type cron/);
    },
  );

  await t.test(
    'The logs of all processes are merged and followed, and no line comes twice after a new connection',
    async () => {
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
      const isFromCluster = (line: string) =>
        line.includes('[deis] The cluster itself') ||
        ['/', ...PROBED_PATHS].some((page) => line.endsWith(`GET ${page}`));
      const texts = lines.filter((line) => !isFromCluster(line)).map((line) => line.replace(/^\S+Z (\w+)\.\d+/, '$1'));
      assert.deepEqual(texts, ['worker v1: working', 'web v1: GET /one', 'web v1: GET /two']);
      assert.match(await apps.readLogs(id, 'shop', 1, context.signal), /^\S+ web\.\d v1: GET \/two\n$/);
      // A surplus web process gets SIGTERM ten seconds later, and its shell then logs a line. So this follows the checks.
      await apps.scale(id, 'shop', { web: 1, worker: 0 }, context);
    },
  );

  await t.test(
    'A value with Unicode and several lines reaches the app and its commands, and a rollback takes it back',
    async () => {
      const motto = `Grüße, 世界 🚀\n"it's" $HOME \\n {{.Node.ID}}\n\tend`;
      await apps.setConfig(id, 'shop', { MOTTO: motto }, context);
      assert.equal(await visit(shop), `200 node ${motto}`);
      const result = await apps.run(id, 'shop', 'printf "%s\\n" "$MOTTO" >&2; exit 3', context);
      assert.deepEqual(result, { exitCode: 3, output: `${motto}\n` });

      await apps.rollBack(id, 'shop', 1, context);
      assert.equal(await visit(shop), '200 node 42');
      const { releases, configNames } = await apps.readDetails(id, 'shop', context.signal);
      assert.deepEqual([releases.map(({ version }) => version), configNames], [[3, 2, 1], []]);
    },
  );
}

export async function testDestroy(cluster: AppsCluster): Promise<void> {
  const { id, apps } = cluster;
  const { address, warnings = [] } = await deploy(cluster, 'snake', withOneProcess(folderOf(PYTHON_APP)));
  assert.equal(await visit(address), '200 python 1024');
  assert.match(warnings.join(), /VOLUME \(\/data\)/);
  await apps.create(id, 'survivor', context);
  await apps.destroy(id, 'snake', context);
  assert.match(await visit(address), /^404 /);
  await assert.rejects(apps.destroy(id, 'snake', context), /has no app "snake"\. Its apps: \w/);
}
