import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError, isCancelledByDestroy } from '../../../../../src/core/model/errors';
import { describeKey } from '../../../../../src/core/ssh/keys/privateKey';
import type { Operator } from '../../../../../src/core/operator';
import type { FakeCloud } from '../../../../unit/fakes/fakeCloud';
import { code, context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';
import { SPEC } from '../../../../samples';

const BARE = { ...SPEC, installPlatform: false, openPorts: false };

describe('Destroy Cluster', () => {
  let harness: Harness;
  let operator: Operator;
  beforeEach(async () => {
    harness = await Harness.create();
    ({ operator } = await harness.open());
  });
  afterEach(() => harness.dispose());

  const create = async (): Promise<string> => (await operator.clusters.create(BARE, context(), OWN_KEY)).id;
  const assertNothingLeft = async (): Promise<void> => {
    const { cloud, secrets } = harness.world;
    assert.deepEqual([cloud.droplets, cloud.firewalls, cloud.keys, [...cloud.tags]], [[], [], [], []]);
    assert.equal(secrets.values.size, 0);
    assert.deepEqual(operator.snapshots(), []);
    assert.deepEqual(await readdir(path.join(harness.folder, 'clusters')), []);
  };

  it('After a destroy, no droplet, firewall, tag, key, secret, journal or lock is left', async () => {
    await operator.clusters.destroy(await create(), context());

    await assertNothingLeft();
  });

  it('A cluster can be destroyed without its SSH key and while no node answers', async () => {
    const id = await create();
    harness.world.secrets.values.clear();
    for (const { name } of harness.world.cloud.droplets) {
      harness.world.mute.add(name);
    }

    await operator.clusters.destroy(id, context());

    await assertNothingLeft();
  });

  it('A destroy ends only when the account shows no droplet of the cluster twice', async () => {
    const id = await create();
    const { cloud, clock } = harness.world;
    let goneAt: number | undefined;
    let lastLookAt = 0;
    cloud.onCall = (method) => {
      goneAt ??= cloud.droplets.length === 0 ? clock.now() : undefined;
      lastLookAt = method === 'listMachinesByTag' ? clock.now() : lastLookAt;
    };

    await operator.clusters.destroy(id, context());

    assert.ok(lastLookAt - (goneAt ?? 0) >= 3_000);
  });

  it("Only droplets with the cluster's tag are deleted, also those that are not in the journal", async () => {
    const id = await create();
    const { cloud } = harness.world;
    const [droplet] = cloud.droplets;
    assert.ok(droplet !== undefined);
    cloud.droplets.push({ ...droplet, id: 901, name: 'deis-1' }, { ...droplet, id: 902, name: 'shop', tags: ['shop'] });

    await operator.clusters.destroy(id, context());

    assert.deepEqual(
      cloud.droplets.map(({ name }) => name),
      ['shop'],
    );
  });

  it('The error names the droplets that are still billed, and a second destroy deletes them', async () => {
    const id = await create();
    harness.world.cloud.undeletable.add('deis-3');

    await assert.rejects(operator.clusters.destroy(id, context()), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'stillBilled'));
      assert.match(error.message, /^deis-3 could not be deleted .*is still billed at \$0\.0074 an hour/);
      return true;
    });
    assert.match(
      operator.snapshots()[0]?.problem ?? '',
      / is partly deleted\. Run Destroy Cluster again to finish\..*deis-3/,
    );
    assert.equal(harness.world.cloud.firewalls.length, 1, 'the firewall stays as long as a droplet is left');
    await assert.rejects(operator.clusters.resume(id, context()), /partly deleted/);

    harness.world.cloud.undeletable.clear();
    await operator.clusters.destroy(id, context());
    await assertNothingLeft();
  });

  it('A destroy with the token of another account is refused', async () => {
    const id = await create();
    harness.world.cloud.accountUuid = 'account-2';

    await assert.rejects(operator.clusters.destroy(id, context()), (error: unknown) => {
      assert.ok(ClusterError.is(error, 'wrongAccount'));
      assert.ok(error.message.endsWith(`no longer exists, delete the file ${harness.fileOf(id)}.`), error.message);
      return true;
    });

    assert.equal(harness.world.cloud.droplets.length, 5);
    assert.ok(existsSync(harness.fileOf(id)));
  });

  it('An SSH key that was in the account before is kept', async () => {
    const { publicLine, fingerprint } = describeKey(OWN_KEY.privateKey);
    harness.world.cloud.keys.push({ id: 7, name: 'mine', publicKey: publicLine, fingerprint });

    await operator.clusters.destroy(await create(), context());

    assert.deepEqual(
      harness.world.cloud.keys.map(({ name }) => name),
      ['mine'],
    );
  });

  it('A destroy cancels a running create and deletes everything that it has created', async () => {
    const { clock, cloud } = harness.world;
    let destroyed: Promise<void> | undefined;
    cloud.onCall = (method) => {
      if (method === 'listMachinesByTag' && cloud.droplets.length > 0 && destroyed === undefined) {
        clock.holdUntil(created);
        destroyed = operator.clusters.destroy(operator.snapshots()[0]?.id ?? '', context());
      }
    };

    const created = operator.clusters.create(BARE, context(), OWN_KEY);
    await assert.rejects(created, isCancelledByDestroy);

    await destroyed;
    await assertNothingLeft();
  });

  const badTokens: readonly (readonly [token: string, arrange: (cloud: FakeCloud) => void])[] = [
    ['has expired', (cloud) => cloud.fail('getAccount', 'tokenRejected', { times: 1_000 })],
    ['belongs to another account', (cloud) => (cloud.accountUuid = 'account-2')],
  ];
  for (const [token, arrange] of badTokens) {
    it(`A destroy that is refused because the token ${token} does not cancel the running operation`, async () => {
      const id = await create();
      let refused: Promise<void> | undefined;
      const report = (): void => {
        if (refused !== undefined) return;
        arrange(harness.world.cloud);
        refused = assert.rejects(operator.clusters.destroy(id, context()), ClusterError);
      };

      await operator.installation.registerSwap(id, { signal: new AbortController().signal, report });

      assert.ok(refused);
      await refused;
    });
  }

  it('A destroy waits for droplets of a create call without a reply', async () => {
    const { cloud } = harness.world;
    cloud.fail('createMachines', 'outcomeUnknown', { times: 5 });
    await assert.rejects(operator.clusters.create(BARE, context(), OWN_KEY));
    const id = operator.snapshots()[0]?.id ?? '';
    let looks = 0;
    cloud.onCall = (method) => {
      looks += method === 'listMachinesByTag' ? 1 : 0;
      if (looks === 3) {
        looks += 1;
        void cloud.api.createMachines({
          ...BARE,
          names: ['deis-1'],
          tags: [`deis-cluster:${id}`],
          sshKeyIds: [],
          userData: '',
        });
      }
    };

    await operator.clusters.destroy(id, context());

    assert.equal(cloud.count('deleteMachine'), 1);
    await assertNothingLeft();
  });

  it('The droplets of a damaged journal are found by their tag, otherwise the error names the file', async () => {
    const id = await create();
    await writeFile(harness.fileOf(id), '{"version":1,');
    const window = await harness.open();
    assert.match(window.operator.snapshots()[0]?.problem ?? '', new RegExp(`damaged.*${id}\\.json.*Destroy Cluster`));

    await assert.rejects(window.operator.clusters.resume(id, context()), code('journalDamaged'));
    await window.operator.clusters.destroy(id, context());

    assert.deepEqual([harness.world.cloud.droplets, harness.world.cloud.firewalls], [[], []]);
    assert.ok(!existsSync(harness.fileOf(id)));
  });

  it('The droplets of a damaged journal are found by the ids in it when their tag was deleted', async () => {
    const id = await create();
    const { cloud } = harness.world;
    await cloud.api.deleteTag(`deis-cluster:${id}`);
    const [own] = cloud.droplets;
    assert.ok(own);
    const others = { ...own, id: 900, name: 'shop' };
    cloud.droplets.push(others);
    const text = await readFile(harness.fileOf(id), 'utf8');
    await writeFile(harness.fileOf(id), `${text.slice(0, -5)}, "dropletId": 900`);

    await (await harness.open()).operator.clusters.destroy(id, context());

    assert.deepEqual([cloud.droplets, cloud.firewalls], [[others], []]);
    assert.ok(!existsSync(harness.fileOf(id)));
  });

  it('A destroy without journal and tag does not report success while droplets may be billed', async () => {
    const id = await create();
    const { cloud } = harness.world;
    const tag = `deis-cluster:${id}`;
    await cloud.api.deleteTag(tag);
    await writeFile(harness.fileOf(id), 'no JSON');
    const { operator: window } = await harness.open();

    await assert.rejects(
      window.clusters.destroy(id, context()),
      /deis-1.* may belong to .* still billed.* add the tag/,
    );
    assert.deepEqual([cloud.droplets.length, existsSync(harness.fileOf(id))], [5, true]);

    await cloud.api.createTag(tag);
    await cloud.api.tagMachines(
      tag,
      cloud.droplets.map((droplet) => droplet.id),
    );
    await window.clusters.destroy(id, context());
    assert.deepEqual([cloud.droplets, cloud.firewalls, existsSync(harness.fileOf(id))], [[], [], false]);
  });

  it('A damaged journal is kept when nothing of its cluster is found, since the account may be the wrong one', async () => {
    const id = await create();
    await writeFile(harness.fileOf(id), 'no JSON');
    harness.world.cloud.switchTeam('Red');
    const window = await harness.open();

    await assert.rejects(window.operator.clusters.destroy(id, context()), code('journalDamaged'));

    assert.ok(existsSync(harness.fileOf(id)));
  });

  it('A destroy without a journal that has failed at the tag is finished by the next one', async () => {
    const id = await create();
    await writeFile(harness.fileOf(id), 'no JSON');
    const { operator: window } = await harness.open();
    harness.world.cloud.fail('deleteTag', 'cloudUnavailable');
    await assert.rejects(window.clusters.destroy(id, context()), code('cloudUnavailable'));
    assert.deepEqual([harness.world.cloud.droplets, harness.world.cloud.firewalls], [[], []]);

    await window.clusters.destroy(id, context());

    await operator.refresh();
    await assertNothingLeft();
  });

  for (const journal of ['damaged', 'missing'] as const) {
    it(`A destroy with a ${journal} journal names the failure of DigitalOcean's API, although the practice clouds answer`, async () => {
      const id = await create();
      if (journal === 'damaged') await writeFile(harness.fileOf(id), 'no JSON');
      else await rm(harness.fileOf(id));
      const { cloud } = harness.world;
      const { operator: window } = await harness.open();
      const back = cloud.switchTeam('Practice');
      cloud.fail('getAccount', 'cloudUnavailable');

      await assert.rejects(window.clusters.destroy(id, context()), code('cloudUnavailable'));

      back();
      await window.clusters.destroy(id, context());
      assert.deepEqual([cloud.droplets, existsSync(harness.fileOf(id))], [[], false]);
    });
  }

  it('A cluster of another computer is destroyed by its tag', async () => {
    const id = await create();
    const elsewhere = await Harness.create(harness.world);
    const window = await elsewhere.open();

    const others = { id: 4711, name: 'laptop', fingerprint: 'aa', publicKey: 'ssh-rsa AAAA' };
    harness.world.cloud.keys.push(others);

    await window.operator.clusters.destroy(id, context());

    assert.deepEqual([harness.world.cloud.droplets, harness.world.cloud.firewalls], [[], []]);
    assert.deepEqual(harness.world.cloud.keys, [others]);
    await assert.rejects(window.operator.clusters.destroy(id, context()), code('notFound'));
    await elsewhere.dispose();
  });

  it('After the destroy of a cluster of another computer, the DNS records that point to its droplets are named', async () => {
    const id = await create();
    const elsewhere = await Harness.create(harness.world);
    const window = await elsewhere.open();
    const address = harness.world.cloud.droplets[0]?.publicAddress ?? '';
    harness.world.cloud.domains.set('example.com', [
      { id: 1, type: 'A', name: 'apps.example.com', data: address },
      { id: 2, type: 'A', name: 'www.example.com', data: '192.0.2.1' },
    ]);

    await window.operator.clusters.destroy(id, context());

    assert.deepEqual(window.operator.dns.danglingRecords(id), ['apps.example.com']);
    await elsewhere.dispose();
  });

  it("A cluster of another computer is destroyed although the token can't list SSH keys", async () => {
    const id = await create();
    const elsewhere = await Harness.create(harness.world);
    const window = await elsewhere.open();
    harness.world.cloud.fail('listSshKeys', 'tokenForbidden');
    const steps = context();

    await window.operator.clusters.destroy(id, steps);

    assert.deepEqual(harness.world.cloud.droplets, []);
    assert.ok(steps.reports.some((report) => report.includes(`deis-cluster-${id} may still be in the account`)));
    await elsewhere.dispose();
  });
});

describe('Billed clusters', () => {
  it('The bill includes clusters without a journal on this computer', async () => {
    const harness = await Harness.create();
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(BARE, context(), OWN_KEY);
    harness.world.cloud.tags.add('other-tag');
    const elsewhere = await Harness.create(harness.world);

    const [billed, ...others] = await (await elsewhere.open()).operator.account.listBilled('digitalocean');

    assert.deepEqual([billed?.clusterId, billed?.machines, billed?.monthly, others], [id, 5, 25, []]);
    await Promise.all([harness.dispose(), elsewhere.dispose()]);
  });
});
