/** Copies of the database and of Redis that fall behind, are damaged or are lost. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { DATABASE_FOLDER } from '../../../../src/protocol/database/server';
import { REDIS_FOLDER } from '../../../../src/protocol/redis';
import { waitForDatabase, withholdLog } from '../../rig/database';
import { eventually, eventuallyInCloud } from '../../rig/eventually';
import { loseLog } from '../../rig/lostLog';
import { waitForRedis } from '../../rig/redis';
import { context } from '../../rig/window';
import { shell } from '../shell';
import { SETTLE_MS, type Ocean } from './ocean';
import { SITE } from './site';

/** The commands before the gap take seconds to load, during which the server answers. */
const DAMAGE_REDIS_LOG = String.raw`systemctl stop deis-agent "deis-redis-server-*"; cd ${REDIS_FOLDER}/*/appendonlydir
node -e 'fs.appendFileSync(process.argv[1], "*2\r\n$4\r\nINCR\r\n$5\r\ncount\r\n".repeat(4e6) + "\0\0\r\n")' *.incr.aof
systemctl start deis-agent`;

const LOSE_DATABASE = `systemctl stop deis-agent deis-patroni deis-etcd deis-database-proxy
rm -r ${DATABASE_FOLDER}/*; systemctl start deis-agent`;

/** The refusal and both repairs each come after a minute or more, so the faults begin together. */
export async function damageCopies(ocean: Ocean, t: TestContext): Promise<void> {
  const { primary, standbys } = await waitForDatabase(ocean);
  const [standby = ''] = standbys;
  const [replica = ''] = (await waitForRedis(ocean, SITE)).replicas;
  await shell(ocean, replica, DAMAGE_REDIS_LOG);
  await withholdLog(ocean, standby, true);

  await t.test('Replace Node refuses to take a copy that the database needs', async () => {
    await eventuallyInCloud(
      async () => assert.deepEqual((await ocean.look()).database?.catchingUp, [standby]),
      SETTLE_MS,
    );
    await assert.rejects(
      ocean.operator.members.replace(ocean.id, primary, context),
      /needs 2 current copies on other nodes, and has 1, with 1 catching up.*have caught up/,
    );
  });

  await t.test('a standby that needs a part of the log which is gone is rebuilt', async () => {
    await loseLog(ocean, primary).finally(() => withholdLog(ocean, standby, false));
    await eventually(() => shell(ocean, standby, 'journalctl -u deis-agent -g "Rebuilding it"'), SETTLE_MS, 1_000);
  });

  await t.test('a log in which Redis keeps failing is set aside for a new copy', async () => {
    await eventually(() => shell(ocean, replica, `ls ${REDIS_FOLDER}/*/aside/*.incr.aof`), SETTLE_MS, 1_000);
  });
}

export async function repairLostCopy(ocean: Ocean): Promise<void> {
  const { operator, id } = ocean;
  const [standby = ''] = (await waitForDatabase(ocean)).standbys;
  await shell(ocean, standby, LOSE_DATABASE);
  await eventuallyInCloud(async () => {
    assert.deepEqual((await operator.repairs.find(id, context)).missing, [`a copy of the database on ${standby}`]);
  }, 60_000);

  await operator.repairs.restore(id, context);
}
