import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { DATABASE_PORTS, DATABASE_PROXY } from '../../../../src/protocol/database/server';
import { waitForDatabase } from '../../rig/database';
import { eventuallyInCloud } from '../../rig/eventually';
import { waitForRedis } from '../../rig/redis';
import { context } from '../../rig/window';
import { assertFormed, namesOf } from '../../setup/formed';
import { shell } from '../shell';
import { countBoots, type Ocean } from './ocean';
import { SITE } from './site';

const READ_ETCD = `fetch("http://127.0.0.1:${DATABASE_PORTS.etcd}/v3/kv/range", { method: "POST", body: '{"key":"Lw=="}' }).then((reply) => reply.text()).then(console.log)`;

export async function inspectNewCluster(ocean: Ocean, t: TestContext): Promise<void> {
  const { operator, id } = ocean;
  const { primary, members } = await waitForDatabase(ocean);

  await t.test('is formed without a reboot', async () => {
    await eventuallyInCloud(() => assertFormed(ocean, namesOf('ocean', 3)), 30_000);
    assert.deepEqual(countBoots(ocean), [1, 1, 1]);
  });

  await t.test('has only SSH, the routers and git open, and a domain that needs no DNS setup', async () => {
    const { exposure, domain, reservedIp, nodes } = await ocean.look();
    assert.deepEqual(exposure, { bare: [], opened: [], publicPorts: [22, 80, 443, 2222] });
    assert.equal(domain, `${reservedIp?.address.replaceAll('.', '-') ?? ''}.sslip.io`);
    for (const { publicAddress = '' } of nodes) assert.equal((await fetch(`http://${publicAddress}/`)).status, 404);
  });

  await t.test('lets apps reach only the proxy of the database', async () => {
    const proxy = `${DATABASE_PROXY.host} ${DATABASE_PROXY.port}`;
    const closed = members.flatMap((member) => Object.values(DATABASE_PORTS).map((port) => `${member} ${port}`));
    const probe = [proxy, ...closed].map((target) => `(nc -w 3 ${target} -e true && echo ${target}) &`).join(' ');
    assert.equal(await shell(ocean, primary, `docker run -q --rm busybox sh -c '${probe} wait'`), proxy);
  });

  await t.test("lets no program read etcd without a login, and starts none of Debian's own servers", async () => {
    assert.match(await ocean.onNode(primary, 'node', '-e', READ_ETCD), /user name is empty/);
    assert.equal(await shell(ocean, primary, 'pg_lsclusters -h'), '');
    assert.equal(await shell(ocean, primary, 'systemctl is-enabled etcd patroni || true'), 'disabled\ndisabled');
  });

  await t.test('warns before a power-off of the primary of Redis', async () => {
    const { sentence } = await operator.nodes.forecastPowerOff(id, (await waitForRedis(ocean, SITE)).primary);
    assert.match(sentence, /2 of 3 Swarm members are up.*Redis of site loses its primary/);
  });

  await t.test('keeps its last key', async () => {
    const [{ fingerprint } = assert.fail()] = await operator.keys.list(id, context.signal);
    await assert.rejects(operator.keys.revoke(id, fingerprint, context), /last key can't be revoked/);
  });

  await t.test('gives an access file a key of its own', async () => {
    await ocean.exportOnce();
    const kinds = (await operator.keys.list(id, context.signal)).map(({ kind }) => kind);
    assert.deepEqual(kinds, ['original', 'file']);
  });
}
