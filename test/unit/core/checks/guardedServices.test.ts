/** A change of an app's database or Redis replaces its processes, and so erases what they have written. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { createDatabaseOperations } from '../../../../src/core/database/databaseOperations';
import { isCancelled } from '../../../../src/core/model/errors';
import { createAsk } from '../../../../src/core/operations/ask';
import type { OperatorParts } from '../../../../src/core/operations/operatorParts';
import { createRedisOperations } from '../../../../src/core/redis/redisOperations';

const { signal } = new AbortController();
const ignore = (): undefined => undefined;
const answering = (answer: boolean) => ({ signal, report: ignore, mayErase: async () => answer });

/** The app `shop` has written an SQLite database. `restart` stands for each request that replaces its processes. */
function openShop(t: TestContext, hasServices: boolean) {
  const storageFolder = mkdtempSync(path.join(os.tmpdir(), 'deis-guard-'));
  t.after(() => rmSync(storageFolder, { recursive: true }));
  const restart = t.mock.fn();
  const attached = hasServices ? [{ app: 'shop', state: 'attached' }] : [];
  const platform = {
    apps: {
      rules: { appNameProblem: ignore },
      list: async () => [{ id: 'shop', structure: { web: 1 } }],
      readDetails: async () => ({ configNames: [], withImage: [1] }),
    },
    checks: { look: async () => [{ kind: 'sqlite', subject: '/app/shop.db', text: '' }] },
    databases: {
      read: async () => ({ database: { isSetUp: true, databases: attached } }),
      add: restart,
      destroy: restart,
    },
    redis: { list: async () => attached, prepare: ignore, add: restart },
    plainRequests: { send: restart, changesSnapshot: ignore },
  };
  const provider = { cloud: {}, clock: { deadline: () => ({ signal, dispose: ignore }) } };
  const run = { clusterId: 'one', signal, platform, provider };
  const runner = {
    open: async () => run,
    use: async (
      _id: string,
      ability: keyof typeof platform,
      _context: unknown,
      work: (...args: unknown[]) => unknown,
    ) => work(platform[ability], run),
  };
  const deps = { storageFolder, log: { warn: ignore }, observer: { onDidChange: ignore, refresh: ignore } };
  const parts = { deps, runner, platformOf: () => platform, changed: ignore } as unknown as OperatorParts;
  return { restart, database: createDatabaseOperations(parts), Redis: createRedisOperations(parts, createAsk(parts)) };
}

describe('A user whose app has an SQLite database', () => {
  for (const service of ['database', 'Redis'] as const)
    for (const change of ['add', 'destroy'] as const)
      it(`must agree each time to ${change} its ${service}`, async (t) => {
        const shop = openShop(t, change === 'destroy');
        const ask = (answer: boolean) => shop[service][change]('one', 'shop', answering(answer));
        await ask(true);
        assert.equal(shop.restart.mock.callCount(), 1);
        await assert.rejects(ask(false), isCancelled);
        assert.equal(shop.restart.mock.callCount(), 1);
      });
});
