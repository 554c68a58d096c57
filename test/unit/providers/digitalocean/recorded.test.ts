import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import { createCloudApi } from '../../../../src/providers/digitalocean/cloudApi';
import type { CloudApi } from '../../../../src/core/ports/cloud';
import { fakeClock } from '../../adapters/fakeClock';
import { startLab, type Lab } from '../../adapters/labServer';

/** Recorded replies to doctl and Terraform, from practice/traces/digitalocean. Both official clients accepted them. */
const Exchange = v.object({ method: v.string(), url: v.string(), status: v.number(), reply: v.string() });
const exchanges = readFileSync(path.resolve('practice/traces/digitalocean/clients.jsonl'), 'utf8')
  .split('\n')
  .filter((line) => line !== '')
  .map((line): unknown => JSON.parse(line))
  .flatMap((line) => (v.is(Exchange, line) && isWhole(line.reply) ? [line] : []));

/** The longest replies were cut by the recorder. */
function isWhole(reply: string): boolean {
  try {
    return reply === '' || JSON.parse(reply) !== undefined;
  } catch {
    return false;
  }
}

/** Serves the recorded reply to the same method and path; paths differ only in their query. */
async function withRecording(test: (cloud: CloudApi, lab: Lab) => Promise<void>): Promise<void> {
  const lab = await startLab((request, response) => {
    const found = exchanges.find(
      ({ method, url }) => method === request.method && url.split('?')[0] === decodeURIComponent(request.url.pathname),
    );
    response.writeHead(found?.status ?? 500, { 'content-type': 'application/json' }).end(found?.reply);
  });
  try {
    await test(
      createCloudApi({ clock: fakeClock(), endpoint: () => Promise.resolve({ origin: lab.origin, token: 't' }) }),
      lab,
    );
  } finally {
    await lab.close();
  }
}

describe('Recorded replies of DigitalOcean', () => {
  it('account, regions, sizes and image are parsed', async () => {
    await withRecording(async (cloud) => {
      assert.deepEqual(await cloud.getAccount(), {
        uuid: 'b6fr89dbf6d9156cace5f3c78dc9851d957381ef',
        email: 'lab@example.com',
        status: 'active',
        statusMessage: '',
        isEmailVerified: true,
        machineLimit: 10,
        team: { uuid: 'x', name: 'Lab' },
      });
      const regions = await cloud.listRegions();
      assert.deepEqual(regions.map(({ slug, isAvailable }) => [slug, isAvailable]).slice(0, 2), [
        ['nyc1', false],
        ['nyc3', true],
      ]);
      assert.ok(regions[1]?.features.includes('metadata') && regions[1].sizeSlugs.includes('s-1vcpu-1gb'));
      const sizes = await cloud.listSizes();
      assert.deepEqual(sizes[0], {
        slug: '512mb',
        memoryMb: 512,
        vcpus: 1,
        diskGb: 20,
        priceMonthly: 5,
        priceHourly: 0.00744,
        isAvailable: true,
        regionSlugs: ['nyc1', 'nyc3', 'sfo3', 'ams3', 'fra1', 'lon1'],
      });
      const image = await cloud.getImage('coreos-stable');
      assert.deepEqual([image?.id, image?.distribution, image?.minDiskGb], [16040476, 'CoreOS', 20]);
    });
  });

  it('keys, tags and firewalls are parsed', async () => {
    await withRecording(async (cloud) => {
      const fingerprint = 'c8:50:d7:ed:83:a5:ed:3d:21:b4:5f:2f:93:d9:c6:47';
      const key = await cloud.createSshKey('deis', 'ssh-rsa AAAA');
      assert.equal(key.fingerprint, fingerprint);
      assert.equal((await cloud.getSshKey(fingerprint))?.id, key.id);
      assert.deepEqual(await cloud.listSshKeys(), [key]);
      await cloud.createTag('deis-cluster:demo');
      const [firewall] = await cloud.listFirewalls();
      assert.deepEqual(firewall, {
        id: '957819ad-3823-4af7-a853-dac097c34dff',
        name: 'deis-demo',
        status: 'succeeded',
        tags: ['deis-cluster:demo'],
        instanceIds: [],
        inbound: [{ protocol: 'tcp', ports: '22', addresses: ['0.0.0.0/0'] }],
        outbound: [{ protocol: 'tcp', ports: '0', addresses: ['0.0.0.0/0'] }],
        denied: { inbound: [], outbound: [] },
      });
    });
  });

  it('droplets with their addresses and actions are parsed', async () => {
    await withRecording(async (cloud) => {
      const created = exchanges.find(({ method, url }) => method === 'GET' && /^\/v2\/droplets\/3\d+$/.test(url));
      const id = Number(created?.url.split('/').at(-1));
      const droplet = await cloud.getMachine(id);
      assert.deepEqual(
        [droplet?.id, droplet?.regionSlug, droplet?.sizeSlug, droplet?.priceHourly],
        [id, 'nyc3', '512mb', 0.00744],
      );
      assert.match(droplet?.publicAddress ?? '', /^203\.0\.113\./);
      assert.deepEqual(await cloud.listMachinesByName('deis-1'), []);
      assert.equal((await cloud.actOnMachine(300000001, 'power_off')).status, 'in-progress');
      assert.equal((await cloud.getAction(300000007))?.type, 'power_off');
      assert.equal(await cloud.getMachine(1), undefined);
    });
  });
});

describe('Requests to DigitalOcean', () => {
  it('the request for droplets has a tag and user data and no extras that cost money', async () => {
    await withRecording(async (cloud, lab) => {
      const request = {
        names: ['a-1', 'a-2'],
        regionSlug: 'nyc3',
        sizeSlug: '512mb',
        image: 7,
        sshKeyIds: [3],
        tags: ['t'],
        userData: '#cloud-config\n',
      };

      await cloud.createMachines(request).catch(() => undefined); // The recording has single droplets only.

      assert.deepEqual(JSON.parse(lab.seen[0]?.body ?? ''), {
        names: ['a-1', 'a-2'],
        region: 'nyc3',
        size: '512mb',
        image: 7,
        ssh_keys: [3],
        tags: ['t'],
        user_data: '#cloud-config\n',
        private_networking: true,
        backups: false,
        ipv6: false,
        monitoring: false,
        with_droplet_agent: false,
      });
      assert.equal(lab.seen[0]?.headers['content-type'], 'application/json');
    });
  });

  it('adding a firewall rule does not send the existing ones', async () => {
    await withRecording(async (cloud, lab) => {
      const rules = [{ protocol: 'tcp', ports: '80', addresses: ['0.0.0.0/0', '::/0'] }];

      await cloud.addFirewallRules('fw-1', rules).catch(() => undefined);

      const none = { tags: [], droplet_ids: [], load_balancer_uids: [] };
      assert.deepEqual([lab.seen[0]?.method, lab.seen[0]?.url.pathname], ['POST', '/v2/firewalls/fw-1/rules']);
      assert.deepEqual(JSON.parse(lab.seen[0]?.body ?? ''), {
        inbound_rules: [{ protocol: 'tcp', ports: '80', sources: { addresses: ['0.0.0.0/0', '::/0'], ...none } }],
        outbound_rules: [],
      });
    });
  });

  it('a name in a path is escaped', async () => {
    await withRecording(async (cloud, lab) => {
      await cloud.getImage('../account?x=').catch(() => undefined);
      assert.equal(lab.seen[0]?.url.href, 'http://lab/v2/images/..%2Faccount%3Fx%3D');
      await assert.rejects(cloud.getImage('..'), { code: 'invalidInput' });
      await assert.rejects(cloud.deleteFirewall(''), { code: 'invalidInput' });
      await assert.rejects(cloud.deleteMachine(Number.NaN), { code: 'invalidInput' });
      await assert.rejects(cloud.deleteTag('a/b'), { code: 'invalidInput' });
    });
  });

  it('droplets are counted from the total of a page with one item', async () => {
    await withRecording(async (cloud, lab) => {
      assert.equal(typeof (await cloud.countMachines()), 'number');
      assert.equal(lab.seen[0]?.url.search, '?per_page=1');
    });
  });
});

describe('The digitalocean-js library', () => {
  it('library calls that send the wrong method are not used', () => {
    const folder = path.resolve('src/providers/digitalocean');
    const source = ['cloudApi', 'catalogue', 'sshKeys', 'tags', 'firewalls', 'droplets', 'session']
      .map((name) => readFileSync(path.join(folder, `${name}.ts`), 'utf8'))
      .join('\n')
      .replace(/\/\*\*[\s\S]*?\*\//g, '');
    assert.doesNotMatch(source, /Neighbo/);
  });
});
