/** What a new computer can do with an old access file when the quorum is lost. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { AGENT_PATH } from '../../../../src/protocol';
import { deletingData } from '../../rig/database';
import { eventuallyInCloud } from '../../rig/eventually';
import { context } from '../../rig/window';
import { assertCertificatesLast, NODE_CERTIFICATE } from '../../setup/certificates';
import { readNames, shell } from '../shell';
import { assertKnowsDroplets, deleteDroplet, findLeader, SETTLE_MS, type Ocean } from './ocean';
import { readDnsAddresses } from './reservedIp';
import { listFiles } from './site';

/** The nodes share the computer's clock. So the swarm gets an authority with which the test can sign for the past. Prints it. */
const USE_OWN_AUTHORITY = `cd /root
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=swarm-ca -not_before 20200101000000Z -days 7300 \
  -addext keyUsage=keyCertSign,cRLSign -keyout ca.key -out ca.crt
docker swarm ca --rotate --quiet --cert-expiry 2160h --ca-cert ca.crt --ca-key ca.key > /dev/null
cat ca.crt ca.key`;

const EXPIRE = `systemctl stop deis-agent docker; cd /root; printf '%s\\n' "$1" > ca.pem
openssl x509 -in ${NODE_CERTIFICATE} -CA ca.pem -not_before 20210101000000Z -not_after 20210401000000Z -out expired.crt
cp expired.crt ${NODE_CERTIFICATE}`;

export async function recoverFromExpiry(ocean: Ocean, t: TestContext): Promise<void> {
  const { operator, id } = ocean;
  const names = await readNames(ocean);
  await ocean.exportOnce();
  const authority = await shell(ocean, (await findLeader(ocean)).name, USE_OWN_AUTHORITY);
  await assertCertificatesLast(ocean, 90);
  await Promise.all(names.map((name) => shell(ocean, name, EXPIRE, authority)));
  await Promise.all(names.map((name) => shell(ocean, name, 'systemctl start --no-block docker deis-agent')));

  await t.test('Repair Cluster names the cause', () =>
    eventuallyInCloud(async () => {
      const { left } = await operator.repairs.find(id, context);
      assert.match(left.join(' '), /expired.*expired.*expired.*run Recover Quorum/);
      assert.equal((await ocean.look()).state, 'noQuorum');
    }, SETTLE_MS),
  );

  await t.test('an old access file is enough for Recover Quorum, which issues certificates for ten years', async () => {
    const computer = await ocean.importAs('dora', t);
    await assertKnowsDroplets(ocean, 'dora');

    await computer.operator.recovery.recover(id, context);

    await assertCertificatesLast(ocean);
  });
}

export async function destroyWithoutQuorum(ocean: Ocean, t: TestContext): Promise<void> {
  const { api, id } = ocean;
  await ocean.exportOnce();
  // The oldest droplet stays, because the access file knows it.
  const [, ...lost] = (await ocean.look()).nodes.toSorted((a, b) => a.instanceId - b.instanceId);

  await t.test('uninstalling the agent ends the mount of the shared folder, and leaves its files', async () => {
    const before = await listFiles(ocean);
    const script = `systemctl stop deis-agent; node ${AGENT_PATH} uninstall >&2
      ls -d /run/deis-folders || true; grep s3fs /proc/mounts || true`;
    assert.equal(await shell(ocean, lost[0]?.name ?? '', script), '');
    assert.deepEqual(await listFiles(ocean), before);
  });

  await t.test('an old access file is enough to destroy it, and nothing stays in the account', async () => {
    for (const { instanceId } of lost) await deleteDroplet(ocean, instanceId);
    await eventuallyInCloud(async () => assert.equal((await ocean.look()).state, 'noQuorum'), SETTLE_MS);
    const { operator } = await ocean.importAs('emil', t);

    await operator.clusters.destroy(id, deletingData);

    assert.deepEqual(await api.listMachineNames(), []);
    assert.deepEqual(await api.listReservedIps(), []);
    assert.deepEqual(await api.listFirewalls(), []);
    assert.deepEqual(await api.listSshKeys(), []);
    assert.deepEqual(await readDnsAddresses(ocean), []);
    assert.deepEqual(operator.snapshots(), []);
  });
}
