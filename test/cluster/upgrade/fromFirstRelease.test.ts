/** A cluster of release 0.2.0 is updated step by step, so that agents of different versions work side by side. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { it } from 'node:test';
import { LABEL } from '../../../src/agent/docker/containers';
import { APPS_SLICE } from '../../../src/agent/limits/groups';
import { DAEMON_JSON } from '../../../src/agent/setup/nodeFiles';
import { STREAM_COMMAND, UNITS, VERSION } from '../../../src/protocol';
import { runCommand } from '../../../src/core/ssh/command';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';
import { callAgent, readStatus, runStream } from '../../../src/platforms/swarm/client';
import { assertCertificatesLast } from '../setup/certificates';
import { underRequests } from '../setup/underRequests';
import { onMessage } from '../../onMessage';
import { startReceiver } from '../../webhookReceiver';
import { deploy } from '../apps/apps';
import { createRepository, remoteAt } from '../git/userGit';
import { eventually } from '../rig/eventually';
import { INTERNET } from '../rig/stage';
import { visitNode } from '../rig/visitRouter';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';
import { assertRunsAgent, assertUpkeep, putAgent, SETTLE_MS } from './agents';
import { buildNextAgent, buildRelease, needsRelease, readAgent, RELEASE } from './builds';

const { signal } = context;
const DOMAIN = 'www.site.example';
const PROXIES = ['198.51.100.0/24'];

/** The page ends with a configuration value. */
const dockerfileOf = (page: string): string => `FROM busybox
EXPOSE 8080
CMD printf '${page} %s' "$GREETING" > /www/index.html; exec httpd -f -p 8080 -h /www
`;
/** Holds more memory than the apps of a local node get, for five minutes at most. It returns when the memory is taken. */
const TAKE_MEMORY = `{ dd if=/dev/zero bs=2000M count=1 | { head -c 1 > /tmp/taken; sleep 300; }; } > /dev/null 2>&1 &
until test -s /tmp/taken; do sleep 0.2; done`;

/** Creates a cluster whose app `site` says `one hello` in its second release. */
async function createWithRelease(dist: string) {
  const operator = await openOperator('upgrade', undefined, dist);
  try {
    const { id } = await operator.clusters.create(swarmSpec('old', { instances: 3 }), context);
    await operator.apps.create(id, 'site', context);
    await operator.apps.setConfig(id, 'site', { GREETING: 'hello' }, context);
    const repository = await createRepository(openCluster(operator, id), 'site');
    await repository.commitFiles({ Dockerfile: dockerfileOf('one') });
    await deploy({ operator, id }, 'site', { kind: 'docker', folder: repository.folder });
    await operator.apps.addDomain(id, 'site', DOMAIN, context);
    await repository.addRemote();
    return { id, repository };
  } finally {
    operator.dispose();
  }
}

it(`A cluster of release ${RELEASE}`, needsRelease(RELEASE), async (story) => {
  const dist = await buildRelease(RELEASE);
  const { id, repository } = await createWithRelease(dist);
  const commit = (page: string) => repository.commitFiles({ Dockerfile: dockerfileOf(page) });
  const operator = await openOperator('upgrade');
  story.after(() => operator.clusters.destroy(id, context).finally(() => operator.dispose()));
  const cluster = openCluster(operator, id);
  const { nodes } = await cluster.look();
  const findLeader = async () => (await cluster.look()).nodes.find((node) => node.vote === 'leader')?.name;
  const leader = (await findLeader()) ?? assert.fail('There is no leader.');
  const [first = assert.fail(), second = assert.fail()] = nodes.filter(({ name }) => name !== leader);

  async function through<T>(name: string, work: (node: NodeConnection) => Promise<T>): Promise<T> {
    const node = await operator.nodes.connect(id, name);
    return await work(node).finally(() => node.dispose());
  }
  const onAll = (...command: string[]) => Promise.all(nodes.map(({ name }) => cluster.onNode(name, ...command)));
  const readPids = () => onAll('systemctl', 'show', '--property=MainPID', UNITS.docker, UNITS.router);
  async function assertServes(page: string): Promise<void> {
    for (const { name, publicAddress = '' } of nodes) assert.equal(await visitNode(publicAddress, DOMAIN), page, name);
  }
  /** When the old leader has removed a service that belongs to no app, its clean-up has seen every record. */
  async function waitForOldLeader(): Promise<void> {
    const service = (...words: string[]) => cluster.onNode(leader, 'docker', 'service', ...words);
    const labels = [`--label=${LABEL.app}=stray`, `--label=${LABEL.type}=web`];
    await service('create', '--detach', '--no-resolve-image', '--replicas=0', '--name=stray', ...labels, 'busybox');
    await eventually(async () => assert.doesNotMatch(await service('ls'), /stray/), SETTLE_MS);
    assert.deepEqual([await findLeader(), (await through(leader, readStatus)).agent.version], [leader, 1]);
  }

  await story.test('opens with its app, values, domain and git key, and shows the old agents', async () => {
    await assertUpkeep(cluster, () => ({ isAgentOld: true }));
    const { configNames, domains } = await operator.apps.readDetails(id, 'site', signal);
    assert.deepEqual([configNames, domains], [['GREETING'], [DOMAIN]]);
    assert.equal((await operator.git.listKeys(id, signal)).length, 1);
    await assertServes('one hello');
    await assertCertificatesLast(cluster, 90);
    await operator.apps.readLogs(id, 'site', 10, signal);
    await assert.rejects(operator.apps.setSettings(id, 'site', { compression: true }, context), {
      remedy: 'updateAgents',
    });
  });

  await story.test('names an app that would not fit, and installs nothing without consent', async () => {
    const container = await cluster.onNode(first.name, 'docker', 'ps', '--quiet', '--latest');
    await cluster.onNode(first.name, 'docker', 'exec', container, 'sh', '-c', TAKE_MEMORY);
    await assert.rejects(
      operator.updates.update(id, context),
      new RegExp(`site uses (?:1\\.9\\d|2|2\\.0\\d) GB on ${first.name}`),
    );
    await assertUpkeep(cluster, () => ({ isAgentOld: true }));
  });

  await story.test('updates one node with no failed request', async () => {
    const confirmMisfits = () => Promise.resolve(true);
    await underRequests(cluster, (report) =>
      operator.updates.update(id, { signal, report, confirmMisfits }, first.name),
    );
    await assertUpkeep(cluster, (name) => (name === first.name ? undefined : { isAgentOld: true }));
  });

  await story.test('refuses app settings at the new agent while the leader is old', async () => {
    const input = { app: 'site', settings: { compression: true } };
    await assert.rejects(
      through(first.name, (node) => runStream(node, 'setSettings', input, { signal })),
      { remedy: 'updateAgents', message: new RegExp(leader) },
    );
  });

  await story.test('refuses a git push at the new agent, and the old leader removes nothing', async () => {
    await commit('two');
    const remote = remoteAt({ address: first.publicAddress ?? '' }, 'site');
    assert.match(
      await repository.git('push', remote, 'main'),
      /A push needs a newer agent[^]*Repair Cluster[^]*exit 128$/,
    );
    await waitForOldLeader();
    await assertServes('one hello');
  });

  await story.test(
    'gets new agents from Repair Cluster, which waits for a push and restarts neither Docker nor a router',
    async (t) => {
      const pids = await readPids();
      // The build lasts until the repair says that it waits.
      const events = new EventEmitter();
      const isBuilding = once(events, 'building');
      const isWaiting = once(events, 'waiting');
      const { origin } = await startReceiver(t, INTERNET, (reply) => {
        events.emit('building');
        void isWaiting.then(() => reply.end());
      });
      await repository.commitFiles({ Dockerfile: `${dockerfileOf('two')}RUN busybox wget -qO- ${origin}\n` });
      const address = nodes.find(({ name }) => name === leader)?.publicAddress ?? '';
      const push = repository.git('push', remoteAt({ address }, 'site'), 'main');
      assert.deepEqual(await Promise.race([isBuilding, push]), []);
      // On the updated node, a reformatted file must not count as a change.
      await cluster.onNode(
        first.name,
        'sudo',
        'sh',
        '-c',
        `sed -i 's/^ *//' ${DAEMON_JSON}; systemctl stop ${UNITS.agent}`,
      );
      // Repair Cluster also renews the proxy in front of a local cluster, which takes a moment.
      const report = onMessage((text) => text.includes('Waiting for the deploy of site') && events.emit('waiting'));
      const repair = () => operator.repairs.restore(id, { signal, report });
      await underRequests(cluster, repair, { onlyRouters: true }).finally(() => events.emit('waiting'));
      assert.match(await push, /exit 0$/);
      await assertServes('two hello');
      await operator.clusters.resume(id, context);
      assert.deepEqual(await readPids(), pids);
      await assertUpkeep(cluster, (name) => (name === first.name ? undefined : { areSettingsDue: true }));
    },
  );

  await story.test('keeps settings and trusted proxies when the old agent returns to the leader', async () => {
    await operator.apps.setSettings(id, 'site', { compression: true }, context);
    await operator.apps.setTrustedProxies(id, PROXIES, context);
    await putAgent(cluster, leader, await readAgent(dist));
    // These make the old agent write both records.
    const scale = { version: 1, oldestAgent: 1, name: 'scale', input: { app: 'site', counts: { web: 2 } } };
    const stdin = `${JSON.stringify(scale)}\n`;
    assert.match(
      await through(leader, (node) => runCommand(node, STREAM_COMMAND, { stdin, timeoutMs: 180_000 })),
      /"done"/,
    );
    await through(leader, (node) => callAgent(node, 'setClusterDomain', { domain: 'localhost' }));
    await waitForOldLeader();

    const { apps } = await through(first.name, (node) => callAgent(node, 'apps', {}));
    assert.deepEqual(apps[0]?.settings, { compression: true });
    assert.deepEqual((await through(first.name, readStatus)).trustedProxies, PROXIES);
    await assertServes('two hello');
  });

  await story.test('updates the other nodes with no failed request', async () => {
    await underRequests(cluster, async (report) => {
      for (const name of [second.name, leader]) await operator.updates.update(id, { signal, report }, name);
    });
    await assertUpkeep(cluster, () => undefined);
  });

  await story.test("then has today's settings for Docker, for its processes and for Swarm", async () => {
    await assertCertificatesLast(cluster);
    await eventually(async () => {
      const settings = await onAll(
        'docker',
        'info',
        '--format={{.DefaultRuntime}} {{.Swarm.Cluster.Spec.Raft.SnapshotInterval}}',
      );
      assert.deepEqual(settings, Array(3).fill('deis 200'));
    }, SETTLE_MS);
    const groups = await onAll(
      'sh',
      '-c',
      'for pid in $(pgrep -x httpd); do grep -m 1 -E ":memory:|^0::" /proc/$pid/cgroup; done',
    );
    for (const group of groups.join('\n').trim().split(/\n+/)) assert.ok(group.includes(APPS_SLICE), group);
  });

  await story.test('rolls back to a release of the old agent, and deploys', async () => {
    await underRequests(cluster, async () => {
      await operator.apps.rollBack(id, 'site', 2, context);
      await assertServes('one hello');
      await commit('three');
      await deploy(cluster, 'site', { kind: 'docker', folder: repository.folder });
      await assertServes('three hello');
    });
  });

  const nextAgent = await buildNextAgent();
  async function assertRunsNextAgent(name: string): Promise<void> {
    const { agent, parts } = await assertRunsAgent(cluster, name, nextAgent);
    assert.equal(agent.version, VERSION + 1);
    assert.deepEqual(parts, { docker: true, router: true, registry: true, agent: true });
  }

  await story.test('keeps a newer agent, whether it runs or not, and starts its parts', async () => {
    await Promise.all([first, second].map(({ name }) => putAgent(cluster, name, nextAgent)));
    await cluster.onNode(first.name, 'sudo', 'systemctl', 'stop', UNITS.agent);
    await cluster.onNode(second.name, 'sudo', 'systemctl', 'stop', UNITS.registry);
    await operator.repairs.restore(id, context);
    for (const { name } of [first, second]) await assertRunsNextAgent(name);
  });

  await story.test('gives that newer agent to a node that is added', async () => {
    await eventually(async () => {
      const { members } = await through(leader, readStatus);
      assert.ok(members.some(({ agentVersion }) => agentVersion === VERSION + 1));
    }, SETTLE_MS);
    await operator.members.add(id, context);
    await assertRunsNextAgent('old-4');
  });
});
