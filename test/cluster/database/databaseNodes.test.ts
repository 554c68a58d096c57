import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { DATABASE_FOLDER, DATABASE_PORTS, DATABASE_PROXY } from '../../../src/protocol/database/server';
import { begin } from '../../faults/cluster/breakage';
import { startReceiver } from '../../webhookReceiver';
import { deploy, folderOf } from '../apps/apps';
import {
  deletingData,
  databaseCluster,
  sqlOn,
  turnSynchronousModeOff,
  waitForDatabase,
  waitForFullTolerance,
  withholdLog,
} from '../rig/database';
import { eventually } from '../rig/eventually';
import { readJournals } from '../rig/journals';
import { loseLog } from '../rig/lostLog';
import { containers, nodesOf } from '../rig/nodes';
import { INTERNET } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';
import { startWriters, type Writers } from '../rig/writers';

/** Each test begins with a current copy on every node, and clients write throughout. */
describe('The nodes of a cluster with a database', () => {
  let cluster: OpenCluster;
  let writers: Writers;
  before(async () => (writers = await startWriters((cluster = await databaseCluster()))));
  after(async () => {
    writers.stop();
    await cluster.operator.clusters.destroy(cluster.id, deletingData).finally(() => cluster.operator.dispose());
  });

  const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-ec', script);

  /** Gives the function that ends the fault. */
  async function cause(kind: 'kill' | 'split', ...names: string[]) {
    const all = await nodesOf(cluster.id);
    return await begin(
      all.flatMap((node) => (names.includes(node.name) ? { kind, node } : [])),
      all,
    );
  }

  function step(
    name: string,
    work: (primary: string, ...standbys: [string, string, string, string]) => Promise<void>,
  ): void {
    it(name, async (t) => {
      const { primary, standbys } = await waitForDatabase(cluster);
      const start = Date.now();
      const [a = '', b = '', c = '', d = ''] = standbys;
      try {
        await work(primary, a, b, c, d);
        await writers.check();
        t.diagnostic(`${writers.commits.length} rows so far. The longest pause was ${writers.pauseSince(start)} s.`);
      } catch (error) {
        t.diagnostic(await readJournals(await nodesOf(cluster.id), 40));
        // The next tests need all nodes.
        for (const { id, status } of await nodesOf(cluster.id))
          if (status === 'off') await containers.power(id, 'power_on');
        throw error;
      }
    });
  }

  step('let apps reach only the proxy, and let no program read etcd without a login', async (primary) => {
    const { host, port } = DATABASE_PROXY;
    const { members } = await waitForDatabase(cluster);
    const targets = [
      `${host} ${port}`,
      ...members.flatMap((member) => Object.values(DATABASE_PORTS).map((each) => `${member} ${each}`)),
    ];
    const probe = targets.map((target) => `(nc -w 3 ${target} -e true && echo ${target}) &`).join(' ');
    assert.equal(await shell(primary, `docker run -q --rm busybox sh -c '${probe} wait'`), `${host} ${port}`);
    const read = `fetch("http://127.0.0.1:${DATABASE_PORTS.etcd}/v3/kv/range", { method: "POST", body: '{"key":"Lw=="}' }).then((reply) => reply.text()).then(console.log)`;
    assert.match(await cluster.onNode(primary, 'node', '-e', read), /user name is empty/);
    assert.equal(
      await shell(primary, 'pg_lsclusters -h; systemctl is-enabled etcd patroni || true'),
      'disabled\ndisabled',
    );
    assert.equal(await shell(primary, 'cat /var/lib/docker/deis-database/postgres/17/PG_VERSION'), '17');
  });

  step('hand the primary over before Update Nodes reboots it', async (primary) => {
    assert.deepEqual((await cluster.operator.updates.update(cluster.id, context, primary)).updated, [primary]);
    assert.notEqual((await waitForDatabase(cluster)).primary, primary);
  });

  it('hand the primary over even if its shutdown hangs, and Update Nodes raises no alarm', async (t) => {
    const { id, operator } = cluster;
    const { primary } = await waitForDatabase(cluster);
    const webhook = await startReceiver(t, INTERNET);
    await operator.alerts.setUp(id, { url: webhook.origin, format: 'json' }, context);
    t.after(() => operator.ask(id, 'alerts', 'turnOffAlerts', {}, context));
    const pid = await sqlOn(cluster, primary, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
    await shell(primary, `kill -STOP ${pid}`);
    t.after(() => shell(primary, `kill -CONT ${pid} || true`));
    const start = Date.now();

    assert.deepEqual((await operator.updates.update(id, context, primary)).updated, [primary]);

    await writers.check();
    t.diagnostic(`The longest pause was ${writers.pauseSince(start)} s.`);
    assert.notEqual((await waitForDatabase(cluster)).primary, primary);
    // The nodes share this computer's disk, which may really be nearly full.
    const kinds = webhook.requests.map(({ body }) => (JSON.parse(body) as { kind: string }).kind);
    assert.deepEqual(
      kinds.filter((kind) => kind !== 'disk'),
      ['test'],
    );
  });

  step("let a scheduled job reach its app's database", async () => {
    const { id, operator } = cluster;
    const { host, port } = DATABASE_PROXY;
    const command = `echo "$DATABASE_URL" | grep -q /app_timed && nc -w 3 ${host} ${port} -e true`;
    const files = {
      Dockerfile: 'FROM busybox\nEXPOSE 8080\nCMD exec httpd -f -p 8080\n',
      'app.json': JSON.stringify({ cron: [{ command, schedule: '@daily', maintenance: true }] }),
    };
    await deploy(cluster, 'timed', folderOf(files));
    assert.equal((await operator.apps.runJob(id, 'timed', 'cron.1', context)).outcome, 'failed');
    await operator.databases.add(id, 'timed', context);
    assert.equal((await operator.apps.runJob(id, 'timed', 'cron.1', context)).outcome, 'succeeded');
  });

  step('rebuild a standby that needs a part of the log which is gone', async (primary, a) => {
    await withholdLog(cluster, a, true);
    await waitForDatabase(cluster, 4);
    await loseLog(cluster, primary);
    await withholdLog(cluster, a, false);
    await waitForDatabase(cluster);
    assert.match(await shell(a, 'journalctl -u deis-patroni -n 1 -g "already been removed|no longer"'), /WAL|slot/);
  });

  step('refuse Remove Node while two copies are behind', async (primary, a, b) => {
    await Promise.all([a, b].map((node) => withholdLog(cluster, node, true)));
    await waitForDatabase(cluster, 3);
    await assert.rejects(
      cluster.operator.members.remove(cluster.id, primary, context),
      /needs 3 current copies on other nodes, and has 2, with 2 catching up.*have caught up/,
    );
    await Promise.all([a, b].map((node) => withholdLog(cluster, node, false)));
  });

  step('keep all data when Replace Node takes the primary', async (primary) => {
    await cluster.operator.members.replace(cluster.id, primary, context);
    await waitForFullTolerance(cluster);
  });

  step('follow Remove Node of a dead node, and Add Node', async (primary, a) => {
    const waitsFor = (pattern: RegExp) =>
      eventually(async () => assert.match(await sqlOn(cluster, primary, 'SHOW synchronous_standby_names'), pattern));
    await cause('kill', a);
    await eventually(() => cluster.operator.members.remove(cluster.id, a, context));
    await waitsFor(/^ANY 1/);
    await cluster.operator.members.add(cluster.id, context);
    await waitsFor(/^ANY 2/);
  });

  step('get a lost copy back from Repair Cluster', async (_primary, a) => {
    await shell(
      a,
      `systemctl stop deis-agent deis-patroni deis-etcd deis-database-proxy; rm -r ${DATABASE_FOLDER}/*; systemctl start deis-agent`,
    );
    const missing = [`a copy of the database on ${a}`];
    await eventually(async () =>
      assert.deepEqual((await cluster.operator.repairs.find(cluster.id, context)).missing, missing),
    );
    await cluster.operator.repairs.restore(cluster.id, context);
  });

  it('do lose commits in a split if synchronous mode is off, and the check notices', async (t) => {
    await turnSynchronousModeOff(cluster);
    const { primary } = await waitForDatabase(cluster);
    await writers.waitForCommit();
    const { timeline = 0 } = writers.commits.at(-1) ?? {};
    const end = await cause('split', primary);
    await eventually(() => Promise.resolve(assert.ok(writers.commits.some((each) => each.timeline > timeline))));
    await end();
    const verdict = await writers.check().then(() => 'Nothing is lost.', String);
    t.diagnostic(verdict);
    assert.match(verdict, /acknowledged rows are lost/);
  });
});
