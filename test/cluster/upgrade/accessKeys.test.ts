/** The part of the upgrade that story.ts can't show, because a cluster on this computer has no access keys. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { deploy, siteOf } from '../apps/apps';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventuallyInCloud } from '../rig/eventually';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';
import { assertRunsAgent } from './agents';
import { buildRelease, LAST_RELEASE, needsRelease, readAgent } from './builds';

const NODES = ['keys-1', 'keys-2', 'keys-3'];
const PASSPHRASE = 'a long passphrase';
const PLACE = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-512mb-10gb', instances: 3 } as const;
const { signal } = context;

it('The access keys of the last release', needsRelease(LAST_RELEASE), async (story) => {
  const [release, rig] = await Promise.all([buildRelease(LAST_RELEASE), startDigitalOcean()]);
  story.after(() => rig.close());
  async function open(user: string, dist: string) {
    await secretsOf(user).store(tokenSecret('digitalocean'), rig.token);
    const operator = await openOperator(user, rig.apiUrl, dist);
    story.after(() => operator.dispose());
    return operator;
  }

  const creator = await open('a', release);
  const kept = await open('b', release);
  const revoked = await open('c', release);
  const { id } = await creator.clusters.create(swarmSpec('keys', PLACE), context);
  await eventuallyInCloud(() => creator.refresh(id).then(() => creator.keys.list(id, signal)), 60_000);
  const file = await creator.access.export(id, PASSPHRASE);
  await kept.access.import(file, PASSPHRASE, signal, 'Kept');
  await revoked.access.import(file, PASSPHRASE, signal, 'Revoked');
  const fingerprintOf = async (operator: typeof creator, name: string) =>
    (await operator.keys.list(id, signal)).find((key) => key.name === name)?.fingerprint ?? assert.fail(name);
  const fileKey = (await creator.keys.list(id, signal)).find(({ kind }) => kind === 'file') ?? assert.fail();
  for (const fingerprint of [fileKey.fingerprint, await fingerprintOf(creator, 'Revoked')])
    await creator.keys.revoke(id, fingerprint, context);
  const before = await creator.keys.list(id, signal);
  creator.dispose();

  const today = await open('a', 'dist');
  assert.deepEqual((await today.updates.update(id, context)).updated, NODES);
  for (const name of NODES) await assertRunsAgent(openCluster(today, id), name, await readAgent('dist'));
  async function assertLockedOut(operator: typeof creator): Promise<void> {
    for (const name of NODES)
      await eventuallyInCloud(
        () => assert.rejects(operator.nodes.connect(id, name), { code: 'sshAuthFailed' }),
        30_000,
      );
  }

  await story.test('are the same after Update Nodes, and a revoked one stays out', async () => {
    assert.deepEqual(await today.keys.list(id, signal), before);
    await assertLockedOut(revoked);
  });

  await story.test('let a computer with the released extension deploy under its name', async () => {
    await deploy({ operator: kept, id }, 'site', siteOf('first'));
    assert.equal((await today.apps.readDetails(id, 'site', signal)).releases[0]?.by, 'Kept');
  });

  await story.test("can be revoked by today's extension", async () => {
    await today.keys.revoke(id, await fingerprintOf(today, 'Kept'), context);
    await assertLockedOut(kept);
  });
});
