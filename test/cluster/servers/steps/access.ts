import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { deploy, siteOf } from '../../apps/apps';
import { eventually } from '../../rig/eventually';
import type { Steps } from '../../rig/steps.mjs';
import { context, openCluster, openOperator } from '../../rig/window';
import { assertHealthy } from './create';
import { ensureAccessFile, ensureLastNodes, PASSPHRASE } from './members';
import type { UserServers } from './userServers';

export function accessSteps(servers: UserServers): Steps {
  const { operator, ufw, lastNodes } = servers;

  return {
    access: {
      title: 'lets in a computer that has only an old access file, until its keys are revoked',
      async run(t) {
        const cluster = await ensureLastNodes(servers);
        const { id } = cluster;
        const file = await ensureAccessFile(servers);
        const { signal } = context;
        const personalKeys = lastNodes.flatMap(({ login }) => login.keyFiles);
        for (const key of personalKeys) renameSync(key, `${key}.away`);
        const other = await openOperator(`other-${process.pid}`);
        t.after(() => {
          other.dispose();
          for (const key of personalKeys) renameSync(`${key}.away`, key);
        });

        await other.access.import(file, PASSPHRASE, signal, 'Bob');

        const { nodes } = await openCluster(other, id).look();
        assert.deepEqual(
          nodes.map(({ publicAddress }) => publicAddress),
          lastNodes.map(({ publicAddress }) => publicAddress),
        );
        await deploy({ operator: other, id }, 'site', siteOf('from Bob'));
        assert.equal((await operator.apps.readDetails(id, 'site', signal)).releases[0]?.by, 'Bob');
        ufw.machine.onEnd = () => void ufw.machine.powerOn();
        await other.nodes.power(id, 'own-4', 'reboot', context);
        await eventually(() => Promise.resolve(assert.equal(ufw.machine.boots, 2)));
        await assertHealthy(cluster, lastNodes);

        const keys = await operator.keys.list(id, signal);
        assert.deepEqual(
          keys.map(({ kind, isOwn }) => `${kind} ${isOwn}`),
          ['computer true', 'file false', 'computer false'],
        );
        for (const { fingerprint } of keys.slice(1)) {
          const { down, late } = await operator.keys.revoke(id, fingerprint, context);
          assert.deepEqual([down, late], [[], []]);
        }
        for (const { name } of nodes)
          await eventually(() => assert.rejects(other.nodes.connect(id, name), { code: 'sshAuthFailed' }), 30_000);
      },
    },
  };
}
