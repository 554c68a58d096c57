import assert from 'node:assert/strict';
import { isAboutNewKey } from '../../../src/core/provision/newKey';
import { generateKeyPairSync } from 'node:crypto';
import { after, before, describe, it } from 'node:test';
import ssh2 from 'ssh2';
import { createProviders, type Provider, type Providers } from './cloudProviders';
import type { EngineSettings } from '../../../src/core/ports/engine';
import { ClusterError } from '../../../src/core/model/errors';
import type { MachineActionType } from '../../../src/core/model/machines/cloud';
import type { NodeConnection, NodeEndpoint } from '../../../src/core/ports/nodeConnection';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import type { ProviderName } from '../../../src/core/model/machines/providers';
import { SETTINGS } from '../../samples';
import { startPractice, TOKEN } from '../../../practice/test/integration/support';
import { removeFolder } from '../removeFolder';
import { memorySecrets, newFolder, windowOptions } from './window';
import { makeEd25519Pair } from '../../../practice/src/daemons/sshd/ed25519';
import { createClients } from '../../../src/platforms/deis/clients/clients';

/** The adapters against the practice cloud that is shipped: started as a window starts it, and found in DigitalOcean's place. */

const { privateKey } = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
  publicKeyEncoding: { type: 'pkcs1', format: 'pem' },
});
const hostKey = makeEd25519Pair();

function publicLine(pem: string): string {
  const key = ssh2.utils.parseKey(pem);
  assert.ok(!(key instanceof Error));
  return `${key.type} ${key.getPublicSSH().toString('base64')}`;
}

/** The host key that we will know it by goes in with the user data. */
const userData = `#cloud-config
write_files:
  - path: /etc/ssh/ssh_host_ed25519_key
    permissions: '0600'
    content: |
${hostKey.private.trim().replace(/^/gm, '      ')}
  - path: /etc/ssh/ssh_host_ed25519_key.pub
    content: ${hostKey.public.trim()}
coreos:
  units:
    - name: etcd2.service
      command: start
    - name: fleet.service
      command: start
`;

const ownProcess = (): Promise<Ground> =>
  Promise.resolve({ name: 'practice', settings: SETTINGS, end: () => undefined });

async function atLoopback(): Promise<Ground> {
  const practice = await startPractice('--port', '0');
  const settings = { ...SETTINGS, apiUrl: practice.api };
  return { name: 'digitalocean', settings, token: TOKEN, end: async () => await practice.kill() };
}

interface Ground {
  readonly name: ProviderName;
  readonly settings: EngineSettings;
  readonly token?: string;
  end(): Promise<void> | void;
}

testAdapters('the adapters on the practice cloud', ownProcess);
testAdapters('the adapters on DigitalOcean whose address is that of a practice cloud', atLoopback);

function testAdapters(title: string, prepare: () => Promise<Ground>): void {
  describe(title, () => {
    const folder = newFolder();
    let ground: Ground;
    let providers: Providers;
    let provider: Provider;
    let dropletId: number;
    let endpoint: NodeEndpoint;

    before(async () => {
      ground = await prepare();
      const secrets = memorySecrets();
      if (ground.token !== undefined) await secrets.store(tokenSecret(ground.name), ground.token);
      providers = createProviders(windowOptions(folder, secrets, { settings: () => ground.settings }));
      provider = await providers.open(ground.name);
    });

    after(async () => {
      providers.dispose();
      await ground.end();
      await removeFolder(folder);
    });

    async function until<T>(probe: () => Promise<T | undefined>): Promise<T> {
      for (let tries = 0; tries < 200; tries += 1) {
        const found = await probe().catch((error: unknown) => {
          assert.ok(
            ClusterError.is(error, 'sshUnreachable', 'sshClosed', 'fleetUnavailable', 'commandFailed'),
            String(error),
          );
          return undefined;
        });
        if (found !== undefined) return found;
        await provider.clock.sleep(3_000);
      }
      assert.fail('it did not happen');
    }

    const connect = async (): Promise<NodeConnection> => await until(() => provider.nodes.connect(endpoint));

    async function act(type: MachineActionType): Promise<void> {
      const action = await provider.cloud.actOnMachine(dropletId, type);
      await until(async () => ((await provider.cloud.getAction(action.id))?.status === 'completed' ? true : undefined));
    }

    it(`${title}: a new droplet is found by its tag`, async () => {
      const { cloud } = provider;
      const before = await cloud.countMachines();
      const key = await cloud.createSshKey('test', publicLine(privateKey));
      assert.deepEqual(await until(() => cloud.getSshKey(key.fingerprint)), key);
      await cloud.createTag('deis-cluster:t');
      const request = { names: ['deis-1'], regionSlug: 'nyc3', sizeSlug: '512mb', image: 'coreos-stable' };
      const [made] = await until(() =>
        cloud
          .createMachines({ ...request, sshKeyIds: [key.id], tags: ['deis-cluster:t'], userData })
          .catch((error: unknown) => {
            if (!isAboutNewKey(error)) throw error;
            return undefined;
          }),
      );
      const droplet = await until(async () => {
        const [found] = await cloud.listMachinesByTag('deis-cluster:t');
        return found?.status === 'active' ? found : undefined;
      });

      assert.deepEqual([droplet.id, await cloud.countMachines()], [made?.id, before + 1]);
      assert.match(droplet.privateAddress ?? '', /^10\./);
      dropletId = droplet.id;
      const trustedHostKeys = [hostKey.public.trim()];
      endpoint = { clusterId: 't', name: 'deis-1', address: droplet.publicAddress ?? '', trustedHostKeys, privateKey };
    });

    it(`${title}: a login with the pinned host key runs commands and reaches fleet and etcd`, async () => {
      const node = await connect();

      assert.equal(node.hostKey, endpoint.trustedHostKeys[0]);
      assert.equal((await node.exec(['cat', '/etc/hostname'])).stdout, 'deis-1\n');
      assert.equal((await node.exec(['sh', '-c', 'cat; exit 3'], { stdin: 'größe' })).stdout, 'größe');
      const [machine] = await until(() => createClients().fleet.listMachines(node));
      assert.match(machine?.id ?? '', /^[0-9a-f]{32}$/);
      assert.equal(await createClients().etcd.isHealthy(node), true);
    });

    it(`${title}: a node with another host key than the pinned one is refused`, async () => {
      const stranger = makeEd25519Pair().public;
      const other = { ...endpoint, name: 'other', trustedHostKeys: [stranger] };
      await assert.rejects(provider.nodes.connect(other), { code: 'hostKeyChanged' });
    });

    it(`${title}: a new discovery URL has the size asked for`, async () => {
      const url = await provider.discovery.create(5);
      assert.equal(await provider.discovery.readSize(url), 5);
      assert.deepEqual(await provider.discovery.listMembers(url), []);
    });

    it(`${title}: the loss of a node’s power is noticed, and the node answers when it is back`, async () => {
      const node = await connect();
      await act('power_off');

      const frozen = node.exec(['uptime'], { timeoutMs: 1_000 });
      await assert.rejects(frozen, { code: 'sshClosed' });
      await assert.rejects(provider.nodes.connect(endpoint), { code: 'sshUnreachable' });

      await act('power_on');
      assert.equal((await (await connect()).exec(['cat', '/etc/hostname'])).stdout, 'deis-1\n');
    });

    it(`${title}: a deleted droplet is gone`, async () => {
      await provider.cloud.deleteMachine(dropletId);
      await until(async () => ((await provider.cloud.getMachine(dropletId)) === undefined ? true : undefined));
      await provider.cloud.deleteMachine(dropletId);
      await assert.rejects(provider.dialer.connect(endpoint.address, 22, AbortSignal.timeout(10_000)), {
        code: 'sshUnreachable',
      });
    });
  });
}
