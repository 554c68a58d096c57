/** Update Nodes, and the weekly window. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { WEEKDAYS } from '../../../../src/core/model/cluster/reboots';
import type { OperationContext } from '../../../../src/core/model/cluster/requests';
import { onMessage } from '../../../onMessage';
import { askAgent, sqlOn, waitForDatabase } from '../../rig/database';
import { eventually, eventuallyInCloud, whenFree } from '../../rig/eventually';
import { context } from '../../rig/window';
import { underRequests } from '../../setup/underRequests';
import { offer, printVersions } from '../packages';
import { readNames, shell, shellOnAll } from '../shell';
import { countBoots, findNode, SETTLE_MS, type Ocean } from './ocean';
import { assignAddress, giveToken, setTokens } from './reservedIp';

/** No node is drained, or has a reboot due or a failed update. */
const assertNothingDue = (ocean: Ocean): Promise<void> =>
  eventuallyInCloud(async () => {
    for (const { name, upkeep } of (await ocean.look()).nodes) assert.deepEqual(upkeep, undefined, name);
  }, SETTLE_MS);

async function makeShutdownOfPrimaryHang(ocean: Ocean): Promise<void> {
  const { primary } = await waitForDatabase(ocean);
  const pid = await sqlOn(ocean, primary, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
  await shell(ocean, primary, `kill -STOP ${pid}`);
}

async function cancelAtSecondDrain(ocean: Ocean, report: OperationContext['report']): Promise<void> {
  const cancel = new AbortController();
  const begun = new Set<string>();
  const cancelSecond = onMessage((message) => {
    report(message);
    const [, name] = /^Update (\S+): Waiting/.exec(message) ?? [];
    if (name !== undefined && begun.add(name).size === 2) cancel.abort();
  });
  const updating = ocean.operator.updates.update(ocean.id, { signal: cancel.signal, report: cancelSecond });
  await assert.rejects(updating, /abort/i);
  await eventuallyInCloud(async () => {
    for (const listed of await shellOnAll(ocean, 'docker node ls')) assert.doesNotMatch(listed, /Drain|Pause/);
  }, 60_000);
}

export async function updateNodes(ocean: Ocean, t: TestContext): Promise<void> {
  const { nodes } = await ocean.look();
  const names = await readNames(ocean);
  const bootsAfter = countBoots(ocean).map((boots) => boots + 1);
  await shellOnAll(ocean, offer('probe', '1'));
  await shellOnAll(ocean, offer('probe', '2', { script: 'touch /run/reboot-required' }));
  await makeShutdownOfPrimaryHang(ocean);
  // So the extension must move the reserved IP.
  setTokens(ocean, { isRevoked: true });

  /** For each node, the addresses of the primaries when its reboot began, as another node saw them. */
  const primariesAtReboot = new Map<string, Promise<(string | undefined)[]>>();
  function notePrimaries(message: string): void {
    const [, name] = /^Update (\S+): Reboot/.exec(message) ?? [];
    if (name === undefined || primariesAtReboot.has(name)) return;
    const status = askAgent(ocean, names.find((other) => other !== name) ?? '', 'status', {});
    primariesAtReboot.set(
      name,
      status.then(({ database, redis }) => [database?.primary, redis?.[0]?.primary]),
    );
  }

  await t.test('continues after a cancel, and fails no request to any router', async () => {
    await underRequests(ocean, async (tellVisitors) => {
      const report = onMessage((message) => {
        tellVisitors(message);
        notePrimaries(message);
      });
      await cancelAtSecondDrain(ocean, report);
      const { updated } = await whenFree(() => ocean.operator.updates.update(ocean.id, { ...context, report }));
      assert.deepEqual(updated, names);
    });
  });

  await t.test('installs the updates, and reboots each node once', async () => {
    assert.deepEqual(new Set(await shellOnAll(ocean, printVersions('probe'))), new Set(['probe=2']));
    assert.deepEqual(countBoots(ocean), bootsAfter);
    await assertNothingDue(ocean);
  });

  await t.test('hands both primaries over before a reboot, even if a shutdown of PostgreSQL hangs', async () => {
    for (const { name, privateAddress } of nodes) {
      const [database, redis] = (await primariesAtReboot.get(name)) ?? assert.fail(`${name} has not rebooted.`);
      assert.notEqual(database, privateAddress, `${name} was still the database's primary.`);
      assert.notEqual(redis, privateAddress, `${name} was still the primary of Redis.`);
    }
  });

  await t.test('the cluster says that the token of its reserved IP was revoked, and takes a new one', async () => {
    await eventuallyInCloud(async () => {
      const { reservedIp } = await ocean.look();
      assert.equal(reservedIp?.tokenProblem, 'DigitalOcean rejects the token');
      assert.equal(reservedIp.movesByItself, false);
    }, 60_000).finally(() => giveToken(ocean));
  });
}

/** The order of several nodes, and a node that does not return, are tested on the fakes. */
export async function rebootInWindow(ocean: Ocean): Promise<void> {
  const { name, instanceId } = await findNode(ocean, (await waitForDatabase(ocean)).primary);
  const bootsAfter = [...ocean.rig.machines].map(([each, { boots }]) => (each === instanceId ? boots + 1 : boots));
  await shell(ocean, name, 'touch /run/reboot-required');
  await assignAddress(ocean, instanceId);
  const now = new Date();
  const window = { day: WEEKDAYS[now.getUTCDay()] ?? assert.fail(), hour: now.getUTCHours() };

  await ocean.operator.ask(ocean.id, 'updates', 'scheduleReboots', { window }, context);

  try {
    await ocean.withoutEditor(() => eventually(async () => assert.deepEqual(countBoots(ocean), bootsAfter)));
    const isOver = 'journalctl -u deis-agent -g "The weekly reboot of .* is over"';
    await eventually(() => shell(ocean, name, isOver), SETTLE_MS, 2_000);
    await assertNothingDue(ocean);
    assert.notEqual((await waitForDatabase(ocean)).primary, name);
  } finally {
    await ocean.operator.ask(ocean.id, 'updates', 'scheduleReboots', {}, context);
  }
}
