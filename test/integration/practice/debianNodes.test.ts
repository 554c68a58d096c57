import assert from 'node:assert/strict';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { renderStaticMembers, STATIC_MEMBERS_FILE } from '../../../src/platforms/deis/bases/shared/staticMembers';
import { ETCD } from '../../../src/platforms/deis/model/sources';
import { removeFolder } from '../removeFolder';
import { skipWithoutPackage } from '../../../practice/test/integration/programs';
import { debianUserData } from './debianUserData';
import { Nodes } from '../../../practice/test/integration/nodes';
import { startPractice, temporaryFolder, type Practice } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';

const skip = skipWithoutPackage('ssh');
const debian = { image: 'debian-13-x64', dropletSize: 's-1vcpu-1gb' };

describe('droplets of today’s catalogue, by OpenSSH’s own client', { skip, ...SUITE_LIMIT }, () => {
  let folder: string;
  let practice: Practice;
  let nodes: Nodes;
  const start = async (): Promise<void> => {
    practice = await startPractice('--catalogue', 'today', '--speed', 'max', '--state', `${folder}/state`);
    nodes = new Nodes(practice, folder);
  };
  before(async () => {
    folder = temporaryFolder();
    await start();
  });
  after(async () => {
    await practice.kill();
    await removeFolder(folder);
  });

  it('A Debian droplet accepts root with the droplet’s keys, and core with those of the user data', async () => {
    const key = nodes.publicKey.trim();
    const userData = `#cloud-config\nusers:\n  - name: core\n    ssh_authorized_keys: ['${key}']\n`;
    await nodes.create(['deb-1'], { ...debian, userData });
    const command = 'whoami; pwd; . /etc/os-release; echo "$VERSION"';
    const asRoot = await nodes.run('deb-1', command, '', ['-l', 'root']);
    const asCore = await nodes.run('deb-1', command);

    assert.deepEqual([asRoot.stdout, asRoot.stderr], ['root\n/root\n13 (trixie)\n', '']);
    assert.deepEqual([asCore.stdout, asCore.stderr], ['core\n/home/core\n13 (trixie)\n', '']);
  });

  it('Debian droplets form a cluster from the extension’s user data, also after a power-off', async () => {
    const names = ['deis-1', 'deis-2', 'deis-3'];
    const userData = debianUserData(nodes.publicKey.trim());
    const ids = await nodes.create(names, { ...debian, userData });
    for (const name of names) {
      await nodes.until(name, 'cat /run/deis/base', /^(?:ready|failed.*)\n$/);
    }
    await joinMembers(names);
    await nodes.until('deis-1', 'etcdctl cluster-health | grep -c "is healthy"', /^4\n$/);
    await nodes.until('deis-2', 'fleetctl list-machines --no-legend | wc -l', /^3\n$/);

    await practice.call('POST', `/v2/droplets/${ids[0] ?? 0}/actions`, { body: { type: 'power_cycle' } });
    const back = 'etcdctl cluster-health | tail -n 1; docker ps -q | wc -l; ls /run/deis/bin; sysctl -n vm.swappiness';
    await nodes.until('deis-1', back, /^cluster is healthy\n0\nget_image\npreseed\n10\n$/);
  });

  it('Debian droplets continue their setup after the practice cloud was killed', async () => {
    const userData = debianUserData(nodes.publicKey.trim());
    await nodes.create(['late'], { ...debian, userData });
    for (const stage of [/booting|installing/, /loading|fetching|installing b/]) {
      await nodes.until('late', 'sudo journalctl -u deis-base', stage);
      await practice.kill('SIGKILL');
      await start();
    }
    await nodes.until('late', 'cat /run/deis/base; docker version', /^ready\nClient/);
  });

  it('A Debian droplet names the setup file whose checksum is wrong', async () => {
    const userData = debianUserData(nodes.publicKey.trim()).replaceAll(ETCD.sha256 ?? '', 'a'.repeat(64));
    await nodes.create(['wrong'], { ...debian, userData });

    const wrong = `failed: ${ETCD.url} has another SHA-256 than expected\n`;
    assert.equal(await nodes.until('wrong', 'cat /run/deis/base', /^(?:ready|failed.*)\n$/), wrong);
    assert.match((await nodes.run('wrong', 'systemctl is-failed deis-base')).stdout, /^failed\n$/);
  });

  /** What the extension writes over SSH once it knows all addresses. */
  async function joinMembers(names: readonly string[]): Promise<void> {
    const members = await Promise.all(
      names.map(async (name) => {
        const { stdout } = await nodes.run(name, '. /etc/environment; cat /etc/machine-id; echo $COREOS_PRIVATE_IPV4');
        const [machineId = '', privateAddress = ''] = stdout.split('\n');
        return { machineId, privateAddress };
      }),
    );
    const place = `sudo sh -c 'mkdir -p ${path.dirname(STATIC_MEMBERS_FILE)}; cat > ${STATIC_MEMBERS_FILE}; systemctl daemon-reload'`;
    const text = renderStaticMembers('token', members);
    await Promise.all(
      names.map((name) => nodes.run(name, `${place}; sudo systemctl start --no-block etcd2 fleet`, text)),
    );
  }
});
