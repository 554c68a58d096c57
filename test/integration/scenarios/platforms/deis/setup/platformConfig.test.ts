import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Operator } from '../../../../../../src/core/operator';
import { generatePrivateKey } from '../../../../../../src/core/ssh/keys/privateKey';
import { code, context, Harness, OWN_KEY, type Window } from '../../../../../unit/fakes/harness';
import { SPEC } from '../../../../../samples';

const DOMAIN = '/deis/platform/domain';
const KEY = '/deis/platform/sshPrivateKey';
const inEtcd = (text: string): string => Buffer.from(text).toString('base64');

describe('Domain and SSH key of the platform', () => {
  let harness: Harness;
  let operator: Operator;
  let observer: Window['observer'];
  let id: string;
  let etcdKeys: Map<string, string>;
  beforeEach(async () => {
    harness = await Harness.create();
    ({ operator, observer } = await harness.open());
    ({ id } = await operator.clusters.create({ ...SPEC, domain: 'https://First.example.com/' }, context(), OWN_KEY));
    ({ etcdKeys } = harness.world.cluster);
  });
  afterEach(() => harness.dispose());

  it('Create Cluster sets the domain and the SSH key in etcd', () => {
    assert.equal(etcdKeys.get(DOMAIN), 'first.example.com');
    assert.equal(etcdKeys.get(KEY), inEtcd(OWN_KEY.privateKey));
  });

  for (const verb of ['configure', 'install', 'start', 'resume'] as const) {
    it(`A domain and an SSH key that a user has changed in etcd are kept by ${verb} and shown in the tree`, async () => {
      etcdKeys.set(DOMAIN, 'apps.example.com');
      etcdKeys.set(KEY, inEtcd('a key of the owner'));

      await (verb === 'resume'
        ? operator.clusters.resume(id, context())
        : operator.installation.run(id, verb, context()));

      assert.equal(etcdKeys.get(DOMAIN), 'apps.example.com');
      assert.equal(etcdKeys.get(KEY), inEtcd('a key of the owner'));
      assert.equal(observer.clusters.get(id)?.domain, 'apps.example.com');
    });
  }

  it('A missing domain and SSH key are set again to the last values', async () => {
    etcdKeys.set(DOMAIN, 'apps.example.com');
    await operator.installation.run(id, 'configure', context());
    etcdKeys.delete(DOMAIN);
    etcdKeys.set(KEY, inEtcd('a key of the owner'));

    await operator.installation.run(id, 'configure', context());

    assert.equal(etcdKeys.get(DOMAIN), 'apps.example.com');
    assert.equal(etcdKeys.get(KEY), inEtcd('a key of the owner'));
  });

  it('The domain and the SSH key can be read and changed at any time', async () => {
    const { platformConfig } = operator;
    const read = async (): Promise<object> => {
      const { domain, key } = await platformConfig.read(id, context().signal);
      return { domain, key };
    };
    assert.deepEqual(await read(), { domain: 'first.example.com', key: 'cluster' });

    const privateKey = await generatePrivateKey();
    await platformConfig.change(id, { domain: '*.Example.com', key: { privateKey } }, context());
    assert.deepEqual(await read(), { domain: 'example.com', key: 'other' });
    assert.equal(etcdKeys.get(KEY), inEtcd(privateKey));
    assert.equal(observer.clusters.get(id)?.domain, 'example.com');

    await platformConfig.change(id, { key: 'cluster' }, context());
    assert.deepEqual(await read(), { domain: 'example.com', key: 'cluster' });
    await assert.rejects(platformConfig.change(id, { domain: '1.2.3.4' }, context()), code('invalidInput'));
  });
});
