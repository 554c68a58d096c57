import assert from 'node:assert/strict';
import { onMessage } from '../../../onMessage';
import { valkeyCli, waitForRedis } from '../../rig/redis';
import type { Steps } from '../../rig/steps.mjs';
import { context } from '../../rig/window';
import { assertHealthy } from './create';
import { ensurePrivateApp, PRIVATE_APP } from './services';
import type { UserServers } from './userServers';

export function drillSteps(servers: UserServers): Steps {
  const { operator, lastNodes } = servers;

  return {
    drill: {
      title: 'goes through a fault drill, which takes the primary of Redis',
      async run(t) {
        const { cluster } = await ensurePrivateApp(servers);
        const { primary } = await waitForRedis(cluster, PRIVATE_APP);
        assert.equal(await valkeyCli(cluster, PRIVATE_APP, 'SET kept yes'), 'OK');
        const node = (await cluster.look()).nodes.find(({ name }) => name === primary);
        const server = lastNodes.find(({ privateAddress }) => privateAddress === node?.privateAddress) ?? assert.fail();
        const { boots } = server.machine;
        // A failover needs the cluster's quorum, so it takes longer if Swarm's leader fails too.
        const isLeader = (await server.sh('docker node inspect -f {{.ManagerStatus.Leader}} self')) === 'true';
        const pauseSeconds = isLeader ? 45 : 30;
        await server.sh('docker run -d --init --name mine httpd');
        // The user's own containers on one of the servers have the same image.
        t.after(() => server.sh('docker rm -f mine; docker rmi httpd || true'));
        let meanwhile: Promise<string> | undefined;
        const report = onMessage((message) => {
          if (!/^(?:Waiting for|Everything answers)/.test(message)) return;
          meanwhile ??= server.sh('systemctl is-active docker haproxy deis-agent deis-drill.timer | xargs');
        });

        const { markdown, redis } = await operator.drills.run(
          cluster.id,
          { allowDegraded: true },
          { ...context, report },
        );

        await t.test('and stops only the services, because no server is ever powered off', async () => {
          assert.equal(await meanwhile, 'inactive inactive inactive active');
          assert.doesNotMatch(markdown, /droplet|power|DigitalOcean/i);
          assert.equal(server.machine.boots, boots);
          await assert.rejects(
            operator.nodes.power(cluster.id, primary, 'power_off', context),
            /can't be powered on from here/,
          );
          await assertHealthy(cluster, lastNodes);
        });

        await t.test("and starts the user's container again, although it has no restart policy", async () => {
          assert.equal(await server.sh('docker inspect -f {{.State.Running}} mine'), 'true');
        });

        await t.test('and Redis keeps its data under another primary', async () => {
          assert.match(markdown, /## Redis/);
          assert.ok(redis !== undefined);
          t.diagnostic(JSON.stringify(redis));
          assert.notEqual(redis.primary, primary);
          assert.ok(redis.rowsAcknowledged > 0, 'No write was acknowledged.');
          assert.ok(redis.secondsWithoutWrites <= pauseSeconds, `Writes paused for more than ${pauseSeconds} s.`);
          assert.equal(redis.rowsLost, 0, 'An acknowledged write was lost.');
          assert.equal(await valkeyCli(cluster, PRIVATE_APP, 'GET kept'), 'yes');
        });
      },
    },
  };
}
