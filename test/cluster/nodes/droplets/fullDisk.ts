/** Only Docker's disk is small enough to be filled. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { REDIS_FOLDER } from '../../../../src/protocol/redis';
import { deploy } from '../../apps/apps';
import { eventuallyInCloud } from '../../rig/eventually';
import { valkeyCli } from '../../rig/redis';
import { readNodePage } from '../../rig/visitRouter';
import { shell, shellOnAll } from '../shell';
import { findLeader, type Ocean } from './ocean';
import { assignAddress, waitForMove } from './reservedIp';
import { SITE, siteWith } from './site';

const ON_SMALL_DISK = 'cd /var/lib/docker; test "$(stat -fc %T .)" = tmpfs';
/** Leaves 400 MB: enough for processes, too little for a deploy. */
const NEARLY_FILL = `${ON_SMALL_DISK}; fallocate -l $(($(df --output=avail . | tail -n 1) - 400000))K filler`;
const FILL = `${ON_SMALL_DISK}; cat /dev/zero >> filler || true`;
const CHECK_LOG = `cd ${REDIS_FOLDER}/*/appendonlydir; valkey-check-aof *.manifest | tail -n 1`;

/** Call it before Add Redis. */
export const putRedisOnSmallDisks = (ocean: Ocean): Promise<unknown> =>
  shellOnAll(
    ocean,
    'mkdir "$1" "$2"; echo "$1 $2 none bind,nofail" >> /etc/fstab; mount "$2"',
    '/var/lib/docker/redis',
    REDIS_FOLDER,
  );

export async function fillLeader(ocean: Ocean, t: TestContext): Promise<void> {
  const { name, instanceId } = await findLeader(ocean);
  const readWarnings = async () => JSON.stringify((await ocean.look()).redis?.[0]?.warnings ?? assert.fail());

  await t.test('the reserved IP leaves a node that is too full for a git push', async () => {
    await assignAddress(ocean, instanceId);
    await shell(ocean, name, NEARLY_FILL);
    await waitForMove(ocean, instanceId, 60_000);
  });

  await t.test("Redis says that it can't write", () =>
    eventuallyInCloud(async () => {
      // The node frees what it can.
      await shell(ocean, name, FILL);
      await valkeyCli(ocean, SITE, `SET page ${'x'.repeat(50_000)}`);
      assert.match(await readWarnings(), /can't write to the disk/);
    }, 60_000),
  );

  await t.test('a deploy succeeds, and the cluster names the full node', async () => {
    await deploy(ocean, SITE, siteWith('second'));

    const { nodes, trouble, domain = '' } = await ocean.look();
    for (const { publicAddress = '' } of nodes)
      assert.equal(await readNodePage(publicAddress, `${SITE}.${domain}`), 'second');
    assert.equal(trouble, `the disk is full on ${name}`);
  });

  await shell(ocean, name, 'rm /var/lib/docker/filler');

  await t.test('the log of Redis is written anew when there is room, and can be loaded', () =>
    eventuallyInCloud(async () => {
      await shell(ocean, name, 'journalctl -u deis-agent -g "its log is written anew"');
      assert.equal(await shell(ocean, name, CHECK_LOG), 'All AOF files and manifest are valid');
      assert.doesNotMatch(await readWarnings(), /can't write to the disk/);
    }, 90_000),
  );
}
