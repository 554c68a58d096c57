import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { HTTP_PORT } from '../../../../src/core/model/network';
import { LOOPBACK, publishedPorts } from '../../../../src/providers/local/addresses';
import { eventually } from '../../rig/eventually';
import { visitNode } from '../../rig/visitRouter';
import { context } from '../../rig/window';
import { assertCertificatesLast, NODE_CERTIFICATE } from '../../setup/certificates';
import { shell } from '../shell';
import { APP, assertWhole, openNodesWithApp, PAGE, SETTLE_MS } from './cluster';

/** Starts Docker and the agent without the address $1, and notes what became of Swarm. */
const START_WITHOUT_ADDRESS = `set -- $(ip -o -4 address show to "$1"); ip route save > /run/routes
systemctl stop deis-agent docker
ip address del "$4" dev "$2"
systemctl start docker deis-agent
state=$(docker info --format '{{.Swarm.LocalNodeState}}')
ip address add "$4" dev "$2"; ip route restore < /run/routes
echo "$state" > /run/swarm-state`;

const DAMAGE_CERTIFICATE = `systemctl stop deis-agent docker.socket docker
echo damaged > ${NODE_CERTIFICATE}
systemctl start --no-block docker deis-agent`;

it('A broken node', async (story) => {
  const cluster = await openNodesWithApp(story);
  const { operator, id } = cluster;
  await assertWhole(cluster);
  // Sparing the leader saves the time of an election.
  const [a = assert.fail(), b = assert.fail()] = (await cluster.look()).nodes.filter(({ vote }) => vote !== 'leader');

  async function assertRepairs(...missing: string[]): Promise<void> {
    await eventually(
      async () => assert.deepEqual(await operator.repairs.find(id, context), { missing, left: [] }),
      SETTLE_MS,
    );

    assert.deepEqual((await operator.repairs.restore(id, context)).missing, missing);

    await assertWhole(cluster);
    assert.deepEqual(await operator.repairs.find(id, context), { missing: [], left: [] });
  }

  await story.test('finishes a request that is under way when its router stops, as at a shutdown', async () => {
    const address = a.privateAddress ?? '';
    const visitor = connect(publishedPorts(address).get(HTTP_PORT) ?? assert.fail(), LOOPBACK);
    await once(visitor, 'connect');
    const answer = text(visitor).catch(String);
    visitor.write(`GET / HTTP/1.1\r\nHost: ${APP}.localhost\r\n`);

    await shell(cluster, a.name, 'systemctl stop --no-block deis-agent haproxy');
    await eventually(async () => assert.equal(await visitNode(address, `${APP}.localhost`), undefined));
    visitor.write('\r\n');
    const received = await answer;
    await shell(cluster, a.name, 'systemctl stop haproxy; systemctl start deis-agent');

    assert.match(received, new RegExp(`^HTTP/1.1 200 .*${PAGE}$`, 's'));
    await assertWhole(cluster);
  });

  await story.test('gets its stopped services and its vote back from Repair Cluster', async () => {
    await shell(cluster, a.name, 'systemctl stop docker-registry');
    await shell(cluster, b.name, `systemctl stop deis-agent; docker node demote ${a.name}`);
    await assertRepairs(
      `docker-registry.service on ${a.name}, which is not running`,
      `deis-agent.service on ${b.name}, which is not running`,
      `${a.name} as a manager of the swarm`,
    );
  });

  await story.test('returns by itself if its private address came after Docker', async () => {
    const detach = 'rm -f /run/swarm-state; printf %s "$1" > /run/late; systemd-run sh /run/late "$2"';
    await shell(cluster, a.name, detach, START_WITHOUT_ADDRESS, a.privateAddress ?? '');

    assert.equal(await eventually(() => shell(cluster, a.name, 'cat /run/swarm-state'), SETTLE_MS), 'error');
    await assertWhole(cluster);
  });

  await story.test('says that its certificate is damaged, and gets a new one from Repair Cluster', async () => {
    await shell(cluster, b.name, DAMAGE_CERTIFICATE);
    await eventually(async () => {
      const node = (await cluster.look()).nodes.find(({ name }) => name === b.name);
      assert.match(node?.upkeep?.startFailure ?? '', /certificate/);
    }, SETTLE_MS);

    await assertRepairs(`${b.name} as a manager of the swarm`);
    await assertCertificatesLast(cluster);
  });
});
