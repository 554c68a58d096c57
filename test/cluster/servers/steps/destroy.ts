import assert from 'node:assert/strict';
import { DATABASE_FOLDER } from '../../../../src/protocol/database/server';
import { run } from '../../../base/program';
import { deletingData } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { findChanges, findOpen, type TestServer } from '../../rig/servers';
import type { Steps } from '../../rig/steps.mjs';
import { context } from '../../rig/window';
import { ensureDatabase } from './database';
import { ensureContainers } from './firewall';
import { ensurePrivateApp } from './services';
import { OWN_DATABASE, type UserServers } from './userServers';

const CONTAINER_PROCESS = 'docker inspect -f "{{.State.Pid}}" db';

/** The packages and the data of the services stay. */
async function assertOnlyServicesStay(server: TestServer, before: string): Promise<void> {
  const { added, lost } = await findChanges(server, before);
  const ofCluster = added.filter((line) => /deis|docker|containerd|haproxy|\.ssh/i.test(line));
  assert.deepEqual(
    ofCluster.filter((line) => !/^\/var\/lib\/deis-(?:database|redis)/.test(line)),
    [],
  );
  assert.deepEqual(lost, []);
  assert.doesNotMatch(
    await server.sh('ps -e; ip address; iptables-save; findmnt -no FSTYPE'),
    /postgres|patroni|valkey|s3fs|192\.0\.2\.5[46]|deis-/i,
  );
}

/** Gives the notes on what is left. The spare server is off meanwhile. */
async function destroyWithoutSpare({ operator, spare }: UserServers, id: string): Promise<string[]> {
  await spare.machine.shutDown();
  // Else each try to reach it would take three seconds.
  const route = (verb: string) => run('ip', 'route', verb, 'unreachable', spare.publicAddress);
  await route('add');
  const left: string[] = [];
  try {
    await operator.clusters.destroy(id, { ...deletingData, onLeft: (note) => left.push(note) });
  } finally {
    await route('del');
    await spare.machine.powerOn();
  }
  return left;
}

export function destroySteps(servers: UserServers): Steps {
  const { operator, busy, ufw, spare, stateBefore, ownDatabaseBefore } = servers;

  return {
    destroy: {
      title: 'is destroyed',
      async run(t) {
        await ensureContainers(servers);
        const { countFiles } = await ensurePrivateApp(servers);
        const { id } = await ensureDatabase(servers);
        await operator.apps.create(id, 'shop', context);
        await operator.databases.add(id, 'shop', context);
        const containerBefore = await busy.sh(CONTAINER_PROCESS);

        await t.test("only after it has named the data and the user's containers", async () => {
          await assert.rejects(operator.clusters.destroy(id, context), /shop.*data files stay on your servers/);
          await assert.rejects(
            operator.clusters.destroy(id, context),
            /Redis of inner.*Its files stay on your servers/,
          );
          assert.match(
            (await operator.servers.findKept(id, undefined, context.signal)).join('\n'),
            /^web2: Docker stays.*containers cache, db; volume \w{12}; images busybox, httpd; networks back, hidden, shop\./m,
          );
        });

        const left = await destroyWithoutSpare(servers, id);
        assert.deepEqual(operator.snapshots(), []);

        await t.test('and names the server that it could not reach', () => {
          const notUndone = left.filter((note) => note.includes('still on'));
          assert.equal(notUndone.length, 1, left.join('\n'));
          assert.match(notUndone.join(), /still on ada@203\.0\.113\.204 \(own-3\).*"sudo deis-server undo"/);
        });

        await t.test('and leaves the data of the database, Redis and the folder', async () => {
          assert.match(left.join(), /copy of the databases stays in \/var\/lib\/deis-database/);
          assert.equal(await ufw.sh(`cat ${DATABASE_FOLDER}/aside/*/PG_VERSION`), '17');
          assert.match(await ufw.sh('ls /var/lib/deis-redis/*'), /appendonlydir/);
          assert.equal(await countFiles(), 3);
        });

        await t.test('and removes its programs, keys and rules', async () => {
          await assertOnlyServicesStay(ufw, stateBefore(ufw));
        });

        await t.test("and leaves the user's containers, PostgreSQL and etcd running", async () => {
          assert.equal(await busy.sh(OWN_DATABASE), ownDatabaseBefore);
          assert.equal(await busy.sh(CONTAINER_PROCESS), containerBefore);
          assert.equal(await busy.sh('docker exec db cat /data/table /file'), 'rows\nnotes');
          assert.doesNotMatch(
            await busy.sh('docker ps -a; docker images; nft list ruleset; ss -ltn'),
            /site|5000\/apps|DEIS|:2377/,
          );
        });

        await t.test('and can be undone by hand on the server that was off', async () => {
          await eventually(() => spare.sh('true'));
          await spare.sh('deis-server undo');
          await assertOnlyServicesStay(spare, stateBefore(spare));
        });

        await t.test("and keeps the ports of the user's containers closed after a reboot", async () => {
          await busy.sh('systemctl disable nftables');
          await busy.machine.shutDown();
          await busy.machine.powerOn();
          await eventually(
            () => busy.sh('systemctl is-active docker; docker exec db cat /data/table; docker start cache'),
            60_000,
          );
          assert.equal(await findOpen(spare, busy, ['8080', '8081']), '8080 8081');
          const fromOutside = () => findOpen(spare, { privateAddress: busy.publicAddress }, ['22', '8080', '8081']);
          assert.equal(await fromOutside(), '22');
          await busy.sh('systemctl disable --now docker-closed-ports');
          assert.equal(await fromOutside(), '22 8080');
        });
      },
    },
  };
}
