import assert from 'node:assert/strict';
import { eventually } from '../../rig/eventually';
import { assertAsBefore, findOpen } from '../../rig/servers';
import type { Steps } from '../../rig/steps.mjs';
import { context, type OpenCluster } from '../../rig/window';
import { assertHealthy, ensureSite, visitSite } from './create';
import { once } from './once';
import type { UserServers } from './userServers';

export const PASSPHRASE = 'a long passphrase';

/** It is exported before the nodes change, so each server that leaves has keys to lose. */
export const ensureAccessFile = once(async (servers) => {
  const { id } = await ensureSite(servers);
  return await servers.operator.access.export(id, PASSPHRASE);
});

const ensureReplaced = once(async (servers) => {
  const { id } = await ensureSite(servers);
  await ensureAccessFile(servers);
  return await servers.operator.members.replace(id, 'own-3', context, servers.spare.login);
});

const ensureAddedAndRemoved = once(async (servers) => {
  const { operator, bare, ufw, lastNodes } = servers;
  const cluster = await ensureSite(servers);
  await ensureReplaced(servers);
  await operator.members.add(cluster.id, context, ufw.login);
  await assertHealthy(cluster, [bare, ...lastNodes]);
  return await operator.members.remove(cluster.id, 'own-1', context);
});

/** Services come after the node changes, because a server that has had them is never quite as before. */
export async function ensureLastNodes(servers: UserServers): Promise<OpenCluster> {
  await ensureAddedAndRemoved(servers);
  return await ensureSite(servers);
}

export function memberSteps(servers: UserServers): Steps {
  const { operator, bare, busy, ufw, spare, lastNodes, stateBefore } = servers;

  return {
    replace: {
      title: 'replaces a node by another server, shuts the old one out, and leaves it and its ufw as they were',
      async run() {
        const cluster = await ensureSite(servers);
        const { id } = cluster;
        await assert.rejects(operator.members.replace(id, 'own-3', context), /own-3 needs a server/);
        await assert.rejects(
          operator.members.replace(id, 'own-3', context, busy.login),
          /Nothing was changed.*same machine/,
        );
        assert.equal((await ensureReplaced(servers)).notes, undefined);
        await assertHealthy(cluster, [bare, busy, spare]);
        await eventually(async () => assert.equal(await visitSite(spare), 'my own'));
        assert.equal(await findOpen(ufw, bare, ['80', '2377', '5003']), '80');
        await assertAsBefore(ufw, stateBefore(ufw));
      },
    },

    remove: {
      title: 'adds a node and removes another, shuts it out, and leaves it and its nftables as they were',
      async run() {
        const { notes = [] } = await ensureAddedAndRemoved(servers);
        await assertHealthy(await ensureSite(servers), lastNodes);
        const ports = ['22', '80', '443', '2222', '2377', '5002', '5003', '7946'];
        assert.equal(await findOpen(bare, spare, ports), '22 80 443 2222');
        assert.match(notes.join('\n'), /^.*These packages stay.*: git, iptables, nodejs, sudo, xz-utils\.$/);
        await bare.sh(`SUDO_FORCE_REMOVE=yes apt-get -qy -o APT::AutoRemove::RecommendsImportant=false \\
      -o APT::AutoRemove::SuggestsImportant=false autopurge git iptables nodejs sudo xz-utils`);
        assert.equal(await bare.sh('cat /root/notes.txt'), 'mine');
        await assertAsBefore(bare, stateBefore(bare));
      },
    },
  };
}
