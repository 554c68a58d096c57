import assert from 'node:assert/strict';
import { appendFileSync, cpSync, mkdtempSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import type { DiskLoss } from '../../../src/core/model/diskLoss';
import { isCancelled } from '../../../src/core/model/errors';
import { deploy, visit } from '../apps/apps';
import { stage } from '../rig/stage';
import { context } from '../rig/window';
import { checkedCluster, fixture } from './warnings';

it('No change erases an SQLite row without a question', { timeout: 900_000 }, async (t) => {
  const cluster = await checkedCluster();
  const { operator, id } = cluster;
  t.after(() => operator.dispose());
  const app = 'ledger';
  const asked: string[] = [];
  const answering = (answer: boolean) => ({
    ...context,
    mayErase: async ({ text }: DiskLoss) => {
      asked.push(text);
      return answer;
    },
  });
  const takeQuestions = (): string => asked.splice(0).join();
  async function assertRowIsKept(): Promise<void> {
    const { folder } = await operator.apps.saveData(id, app, stage.folder, context);
    assert.match(readFileSync(path.join(folder, 'web.1/app/notes.store-wal'), 'latin1'), /precious/);
  }
  const { address } = await deploy(cluster, app, fixture('notes'), answering(false));
  await operator.apps.setConfig(id, app, { COLOUR: 'teal' }, answering(false));
  assert.equal(await visit(`${address}/add/precious`), '200 Added precious');

  await t.test('a failed build asks nothing', async () => {
    const folder = mkdtempSync(path.join(stage.folder, 'broken-'));
    cpSync('test/fixtures/checks/notes', folder, { recursive: true });
    appendFileSync(path.join(folder, 'Dockerfile'), 'RUN false\n');
    await assert.rejects(deploy(cluster, app, { kind: 'docker', folder }, answering(true)), { code: 'buildFailed' });
    assert.equal(takeQuestions(), '');
    await assertRowIsKept();
  });

  const sharedFolder = { app, path: '/app/media', storage: { kind: 'volume' }, inherit: false } as const;
  const changes = {
    'a deploy': () => deploy(cluster, app, fixture('notes'), answering(false)),
    'a rollback': () => operator.apps.rollBack(id, app, 1, answering(false)),
    'Add Redis': () => operator.redis.add(id, app, answering(false)),
    'Add Database': () => operator.databases.add(id, app, answering(false)),
    'Add Shared Folder': () => operator.apps.folders.add(id, sharedFolder, answering(false)),
  };
  for (const [name, change] of Object.entries(changes))
    await t.test(`${name} asks, and a cancel keeps the row`, async () => {
      await assert.rejects(change(), isCancelled);
      assert.match(takeQuestions(), /the SQLite database \/app\/notes\.store\.$/);
      await assertRowIsKept();
    });

  await t.test('an answer holds for one release', async () => {
    await operator.redis.add(id, app, answering(true));
    await visit(`${address}/add/precious`);
    await assert.rejects(operator.redis.destroy(id, app, answering(false)), isCancelled);
    await assertRowIsKept();
  });
});
