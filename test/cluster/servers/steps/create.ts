import assert from 'node:assert/strict';
import { onMessage } from '../../../onMessage';
import { deploy, siteOf } from '../../apps/apps';
import { eventually } from '../../rig/eventually';
import type { TestServer } from '../../rig/servers';
import type { Steps } from '../../rig/steps.mjs';
import { visitRouter } from '../../rig/visitRouter';
import { context, openCluster, swarmSpec, type OpenCluster } from '../../rig/window';
import { once } from './once';
import type { UserServers } from './userServers';

const CUT_STEPS = [
  'Record how',
  'Install the packages',
  'Set the host firewalls',
  'Install the agent',
  'Form the swarm',
];

const specOf = ({ relay, busy, ufw }: UserServers) =>
  swarmSpec('own', {
    provider: 'servers',
    instances: 3,
    servers: [relay.login, busy.login, ufw.login],
    domain: 'example.com',
  });

let begunId: string | undefined;

async function createOrResume(servers: UserServers, given = context): Promise<string> {
  const { operator } = servers;
  const onCreated = (id: string): void => void (begunId = id);
  if (begunId === undefined) return (await operator.clusters.create(specOf(servers), { ...given, onCreated })).id;
  await operator.clusters.resume(begunId, given);
  return begunId;
}

const ensureCluster = once(async (servers) => openCluster(servers.operator, await createOrResume(servers)));

export const ensureSite = once(async (servers) => {
  const cluster = await ensureCluster(servers);
  await deploy(cluster, 'site', siteOf('my own'));
  return cluster;
});

export const visitSite = ({ publicAddress }: TestServer) => visitRouter(publicAddress, 'site.example.com');

export const assertHealthy = (cluster: OpenCluster, members: readonly TestServer[]): Promise<void> =>
  eventually(async () => {
    const { state, summary, nodes, problem } = await cluster.look();
    assert.deepEqual([state, problem], ['healthy', undefined], summary);
    assert.deepEqual(
      nodes.map((node) => [node.publicAddress, node.privateAddress]),
      members.map((server) => [server.publicAddress, server.privateAddress]),
    );
  }, 90_000);

export function createSteps(servers: UserServers): Steps {
  const { operator, relay, ufw, firstNodes } = servers;

  return {
    create: {
      title: 'is created although a connection is cut in each step, and installs no database',
      async run() {
        const { markdown } = await operator.clusters.preview(specOf(servers), context);
        assert.match(markdown, /docker\.io.* are installed on `web1`[^]*replaces busybox[^]*host firewall/);
        assert.doesNotMatch(markdown, /droplet|DigitalOcean|## Problems/i);
        for (const step of CUT_STEPS) {
          const stop = new AbortController();
          const report = onMessage((message) => {
            if (!message.startsWith(step) || message.includes(':')) return;
            // After the step's first question, in the command that does its work.
            let answers = 0;
            relay.onAnswer(() => {
              if (++answers < 5) return;
              relay.onAnswer(() => undefined);
              relay.cut();
              stop.abort();
            });
          });
          await assert.rejects(
            createOrResume(servers, { signal: stop.signal, report }),
            (error) => stop.signal.aborted || assert.fail(error as Error),
          );
        }
        await assertHealthy(await ensureCluster(servers), firstNodes);
        assert.equal(
          await ufw.sh(
            "{ dpkg -l; systemctl list-units; iptables-save; } | grep -iE 'postgres|patroni|etcd|deis-database' || true",
          ),
          '',
        );
      },
    },
  };
}
