import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Repository } from '../../../src/agent/backups/repository';
import { backUpWhenDue } from '../../../src/agent/backups/schedule';
import { storeSettings } from '../../../src/agent/backups/settings';
import { createGitRecord, updateGit } from '../../../src/agent/cluster/gitRecord';
import { readState } from '../../../src/agent/cluster/state';
import { FakeCluster } from './fakes/fakeCluster';

const bucket = {
  url: 'https://s3.test/b',
  accessKeyId: 'KEY',
  secretAccessKey: 'SECRET',
  passphrase: 'a long passphrase',
};

it('A git key that gets a limit starts one backup of the apps, so that a restore keeps that limit', async (test) => {
  const cluster = new FakeCluster(test);
  const times = { lastAt: Date.now(), triedAt: Date.now() };
  await cluster.run(async () => {
    await storeSettings({
      kind: 'backups',
      bucket,
      cluster: 'deis',
      ...times,
      prunedAt: 0,
      databases: [],
      apps: times,
    });
    await createGitRecord({ privateFile: '', publicLine: '' });
  });
  await cluster.start();
  for (const name of ['open', 'unlock', 'backUpApps', 'expire', 'prune'] as const)
    test.mock.method(Repository.prototype, name, () => Promise.resolve());
  const tries = new Set<number | undefined>();
  async function countTries(): Promise<number> {
    await cluster.pass(70);
    await cluster.on(cluster.nodes[0], backUpWhenDue);
    return tries.add((await cluster.run(() => readState())).backups?.apps?.triedAt).size - 1;
  }

  assert.equal(await countTries(), 0);
  const limits = [{ fingerprint: 'SHA256:a', line: 'ssh-ed25519 AAAA', apps: ['staging'] }];
  await cluster.run(() => updateGit((record) => ({ ...record, limits, revision: record.revision + 1 })));
  assert.deepEqual([await countTries(), await countTries()], [1, 1]);
});
