import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { SecurityWatch, type SecuritySeen } from '../../../../../src/core/admin/securityWatch';
import type { Operator } from '../../../../../src/core/operator';
import { SPEC } from '../../../../samples';
import { context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';

describe('What the Security section knows of a platform', () => {
  let harness: Harness;
  let id: string;
  beforeEach(async () => {
    harness = await Harness.create();
    ({ id } = await (await harness.open()).operator.clusters.create(SPEC, context(), OWN_KEY));
  });
  afterEach(() => harness.dispose());

  /** Resolves when a window that shows the tree has read it. */
  const read = (operator: Operator, matches: (seen: SecuritySeen) => boolean = () => true): Promise<SecuritySeen> =>
    new Promise((resolve) => {
      const check = (): void => {
        const seen = operator.admin.seen(id);
        if (seen === undefined || !matches(seen)) return;
        subscription.dispose();
        watching.dispose();
        resolve(seen);
      };
      const subscription = operator.onDidChange(check);
      const watching = operator.watch();
    });

  it('The last known state is shown while the controller does not answer, also in a new window', async () => {
    const first = await harness.open();
    const { seenAt } = await read(first.operator);
    harness.world.controller.unavailable = Infinity;

    const second = await harness.open();
    const seen = await read(second.operator, ({ isOutdated }) => isOutdated);

    assert.deepEqual(
      [seen.admin, seen.isLoginValid, seen.userCount, seen.registration],
      ['admin', true, 1, 'admin_only'],
    );
    assert.equal(seen.seenAt, seenAt);
  });

  it("A reading times out by the provider's clock", async (t) => {
    const signal = await new Promise<AbortSignal>((resolve) => {
      const cluster = { id, state: 'healthy', nodes: [] };
      const observer = { snapshots: () => [cluster], onDidChange: () => ({ dispose: () => undefined }) };
      const readAdmin = (run: { signal: AbortSignal }) => new Promise(() => resolve(run.signal));
      const run = {
        provider: { clock: { timeout: () => AbortSignal.abort() } },
        platform: { users: { readAdmin, observe: () => undefined } },
      };
      const watch = new SecurityWatch({
        deps: { observer, storageFolder: harness.folder },
        clusterStore: { onRemove: () => undefined },
        runner: { open: async () => run },
        changed: () => undefined,
      } as never);
      t.after(() => watch.dispose());
      watch.watch();
    });

    assert.equal(signal.aborted, true);
  });

  it('A password that was changed elsewhere is noticed', async () => {
    harness.world.controller.users = [];

    const { isLoginValid } = await read((await harness.open()).operator);

    assert.equal(isLoginValid, false);
  });

  it('Destroy Cluster deletes what was stored, also while the tree is hidden', async () => {
    const { operator } = await harness.open();
    await read(operator);
    const folder = path.join(harness.folder, 'security');
    assert.deepEqual(await readdir(folder), [`${id}.json`]);

    await operator.clusters.destroy(id, context());

    assert.deepEqual(await readdir(folder), []);
  });
});
