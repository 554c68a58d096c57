import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { clusterSecrets } from '../../../../../src/core/model/cluster/secretKeys';
import type { DeployContext, RegistryLogin } from '../../../../../src/core/ports/apps';
import type { Run } from '../../../../../src/core/ports/step';
import { withLogins } from '../../../../../src/platforms/swarm/deploy/registryLogins';

describe('The login for a private image', () => {
  const login = { username: 'ada', password: 'secret' };
  const stored = new Map<string, string>();
  const secrets = {
    get: (key: string) => Promise.resolve(stored.get(key)),
    store: (key: string, value: string) => Promise.resolve(stored.set(key, value)),
  };

  /** Resolves with the password that the pull gets. */
  const deploy = ({ image, login }: { image: string; login?: RegistryLogin }): Promise<string | undefined> =>
    withLogins(
      { clusterId: 'c', secrets } as unknown as Run,
      { images: [image], login, findRefused: () => undefined },
      {} as DeployContext,
      ([used], onPulled) => {
        onPulled();
        return Promise.resolve(used?.password);
      },
    );

  it('goes to its own registry only, and is deleted with the cluster', async () => {
    await deploy({ image: 'ghcr.io/ada/shop:1', login });
    assert.equal(await deploy({ image: 'ghcr.io/ada/blog' }), 'secret');
    for (const image of ['ghcr.io', 'ada/shop', 'ghcr.io.example.com/ada/shop', 'ghcr.io:5000/ada', 'a/ghcr.io/b'])
      assert.equal(await deploy({ image }), undefined, image);

    await deploy({ image: 'ada/shop', login: { ...login, password: 'hub' } });
    assert.equal(await deploy({ image: 'docker.io/ada/blog' }), 'hub');
    for (const image of ['localhost/shop', 'Registry/shop']) assert.equal(await deploy({ image }), undefined, image);

    clusterSecrets('c').forEach((key) => stored.delete(key));
    assert.equal(stored.size, 0);
  });
});
