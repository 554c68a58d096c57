/** An app that holds on to its database, operated from a terminal. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MINUTE } from '../../../../src/core/model/measures';
import { AGENT_PATH, UNITS } from '../../../../src/protocol';
import { visit } from '../../apps/apps';
import { deployWritten, fixturePath } from '../../deploy/written';
import { createRepository } from '../../git/userGit';
import { answersDuring } from '../../rig/answersDuring';
import { sqlAsApp, waitForDatabase } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { nodesOf } from '../../rig/nodes';
import { serveNpmPackages } from '../../rig/npmPackages';
import { runSteps } from '../../rig/steps.mjs';
import { context } from '../../rig/window';
import { aliasAt } from '../../terminal/shell';
import { openEmptiedCluster } from '../cluster';

/**
 * It asks the database before it listens, and ends if that has the table `expired`. A web process of the edition `trial` ends
 * too. After a request for /leak, it takes every connection that becomes free.
 */
const SERVER = `import { createServer } from 'node:http';
import pg from 'pg';
async function connect() {
  const client = new pg.Client(process.env.DATABASE_URL).on('error', () => {});
  await client.connect();
  return client;
}
const first = await connect();
if ((await first.query("SELECT to_regclass('expired') AS a")).rows[0].a) throw new Error('The license has expired');
if (process.env.EDITION === 'trial' && process.argv[2] !== 'worker') throw new Error('The license has expired');
await first.end();
const server = createServer(async ({ url }, reply) => {
  try {
    if (url === '/leak') setInterval(() => connect().catch(() => {}), 200);
    else if (url === '/begin') await (await connect()).query('BEGIN');
    else if (url !== '/about') await (await connect()).end();
    reply.end('OK');
  } catch (error) {
    console.log(error.message);
    reply.writeHead(500).end('Sorry');
  }
}).listen(process.env.PORT);
`;

it('An app holds on to its database', { timeout: 15 * MINUTE }, async (story) => {
  const cluster = await openEmptiedCluster(story);
  const { operator, id } = cluster;
  const npm = await serveNpmPackages();
  story.after(() => npm.close());
  const { key, addRemote } = await createRepository(cluster, 'leaky');
  await addRemote();
  await operator.git.setRight(id, key.fingerprint, true, context.signal);
  await operator.databases.add(id, 'leaky', context);
  const files = {
    'package-lock.json': npm.lockOf(fixturePath('sql')),
    Procfile: 'web: node server.js\nworker: node server.js worker',
    'server.js': SERVER,
  };
  const { origin } = new URL(await deployWritten(cluster, 'leaky', { fixture: 'sql', files }));
  const [node = assert.fail()] = await nodesOf(id);

  async function deis(...words: string[]): Promise<string> {
    const { stdout, stderr, code } = await aliasAt(node.address)(...words, '-a', 'leaky');
    assert.equal(code, 0, stderr);
    return stderr + stdout;
  }
  const showsInfo = (text: RegExp) => eventually(async () => assert.match(await deis('info'), text), 60_000, 2_000);

  async function leak(): Promise<void> {
    assert.equal(await visit(`${origin}/leak`), '200 OK');
    await showsInfo(/leaky uses (\d+) of its \1 database connections.*deis ps:restart -a leaky/);
  }

  await deis('ps:scale', 'worker=0');

  await runSteps(story, {
    failed: {
      title: 'It leaks its connections, and keeps its processes in a restart that fails for another cause',
      async run(t) {
        await sqlAsApp(cluster, 'leaky', 'CREATE TABLE expired ()');
        t.after(() => sqlAsApp(cluster, 'leaky', 'DROP TABLE expired'));
        await leak();
        const answers = await answersDuring(`${origin}/about`, async () => {
          const { stdout, stderr, code } = await aliasAt(node.address)('ps:restart', '-a', 'leaky');
          t.diagnostic(stderr + stdout);
          assert.equal(code, 1);
          assert.match(stderr + stdout, /The license has expired/);
        });
        assert.deepEqual([...answers.keys()], ['200 OK']);
        assert.equal((await deis('info')).match(/web\.\d +v\d+ +up/g)?.length, 3);
      },
    },
    restart: {
      title: 'It leaks its connections, and is restarted while it serves',
      async run(t) {
        await leak();
        assert.equal(await visit(`${origin}/orders`), '500 Sorry');
        const start = performance.now();
        const answers = await answersDuring(`${origin}/about`, async () => t.diagnostic(await deis('ps:restart')));
        t.diagnostic(`That took ${Math.round(performance.now() - start)} ms: ${JSON.stringify([...answers])}`);
        assert.deepEqual([...answers.keys()], ['200 OK']);
        assert.equal(await visit(`${origin}/orders`), '200 OK');
        assert.doesNotMatch(await deis('info'), /uses \d+ of its|still serve/);
      },
    },
    worker: {
      title: 'It leaks them beside a worker, and serves through a change that only its web processes fail',
      async run(t) {
        await deis('ps:scale', 'worker=1');
        t.after(() => deis('ps:scale', 'worker=0'));
        await leak();
        const change = () => operator.apps.setConfig(id, 'leaky', { EDITION: 'trial' }, context);
        const answers = await answersDuring(`${origin}/about`, () =>
          assert.rejects(change(), { message: /^(?!.*But ).*remains the current/ }),
        );
        t.diagnostic(JSON.stringify([...answers]));
        assert.deepEqual([...answers.keys()], ['200 OK']);
        await showsInfo(/worker\.1 +v\d+ +up/);
        assert.equal(await visit(`${origin}/orders`), '200 OK');
      },
    },
    scale: {
      title: 'It leaks them again, and is scaled to 0 and back at once',
      async run() {
        await leak();
        await deis('ps:scale', 'web=0');
        assert.doesNotMatch(await deis('ps:scale', 'web=1'), /could not start/);
        assert.equal(await visit(`${origin}/orders`), '200 OK');
      },
    },
    idle: {
      title: 'A forgotten transaction gets a warning, and is not ended',
      async run(t) {
        const { primary } = await waitForDatabase(cluster);
        const editAgent = (from: string, to: string) => {
          const edit = `sed -i "s/interval '${from}') AS idle/interval '${to}') AS idle/" ${AGENT_PATH}`;
          return cluster.onNode(primary, 'sudo', 'sh', '-c', `${edit} && systemctl restart ${UNITS.agent}`);
        };
        assert.equal(await visit(`${origin}/begin`), '200 OK');
        // The shipped agent has no switch for its hour.
        await editAgent('1 hour', '5 seconds');
        t.after(() => editAgent('5 seconds', '1 hour'));
        const warning = /App leaky has left a transaction open and idle/;
        await showsInfo(warning);
        await eventually(async () => assert.match((await cluster.look()).database?.warnings.join() ?? '', warning));
        const count = `SELECT count(*) FROM pg_stat_activity WHERE state = 'idle in transaction'`;
        assert.equal(await sqlAsApp(cluster, 'leaky', count), 'count\n1');
      },
    },
  });
});
