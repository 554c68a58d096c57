/** What a rollback does to environment variables, at each entrance. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { rollBack } from '../../../src/ui/apps/rollBack';
import { Target } from '../../../src/ui/target';
import { openEditorOn } from './codingAgent';
import { answering, CLUSTER, textOf } from './computer';
import { staging } from './staging';
import { openTerminal } from './terminal';

const app = 'staging';
const FIRST = { MODE: 'a', SESSION_SECRET: 'leaked', OLD_KEY: 'leaked', STORE: 'postgres://one' };
const BY_HAND = { SESSION_SECRET: 'new', NEW_KEY: 'new', STORE: 'postgres://one' };

/** Since the release `first`, the file has changed MODE, and the user has then replaced, removed and added a key. */
async function withHistory(t: TestContext) {
  const opened = await staging(t, { env: { MODE: 'a' } });
  const { cluster, computer, release } = opened;
  const newest = (): number => cluster.record(app).releases[0]?.version ?? 0;
  await computer.setConfig(app, FIRST);
  const first = newest();
  await release('apiCaller', { env: { MODE: 'b' } });
  const previous = newest();
  await computer.setConfig(app, { ...BY_HAND, OLD_KEY: null });
  return { ...opened, first, previous, newest };
}

type Opened = Awaited<ReturnType<typeof withHistory>>;

/** Each resolves with all that it has told the sender. */
const ENTRANCES: Record<
  string,
  (t: TestContext, opened: Opened, release: number, restores: boolean) => Promise<string>
> = {
  async editor(_, { computer }, release, restores) {
    const target = new Target(CLUSTER, undefined, undefined, { name: app, release });
    return textOf(await computer.run(rollBack, target, answering(restores ? 'Roll Back and Restore' : 'Roll Back')));
  },
  API: async (_, { computer }, release, restoreVariables) =>
    JSON.stringify(await computer.call(rollBack, { app, release, ...(restoreVariables && { restoreVariables }) })),
  async 'chat tool'(t, { computer }, release, restoreVariables) {
    const { useTool } = await openEditorOn(t, computer);
    return (await useTool('deis_rollBack', { app, release, ...(restoreVariables && { restoreVariables }) }))
      .confirmation;
  },
  async terminal(_, { cluster }, release, restores) {
    const { deis } = await openTerminal(cluster);
    return JSON.stringify(await deis(`rollback v${release}${restores ? ' --restore-variables' : ''}`));
  },
};

const assertNames = (said: string, ...names: readonly string[]): void => {
  for (const name of names) assert.match(said, new RegExp(name));
  assert.doesNotMatch(said, /"leaked"|=leaked|postgres:/);
};

for (const [entrance, send] of Object.entries(ENTRANCES))
  describe(`A rollback by the ${entrance}`, () => {
    it('keeps what was set by hand beyond one release, and restores it on request', async (t) => {
      const opened = await withHistory(t);
      const { computer, first } = opened;
      assertNames(await send(t, opened, first, false), 'MODE', 'by hand.*NEW_KEY.*OLD_KEY.*SESSION_SECRET');
      assert.deepEqual(await computer.readConfig(app), { ...BY_HAND, MODE: 'a' });

      assertNames(await send(t, opened, first, true), 'NEW_KEY', 'OLD_KEY', 'SESSION_SECRET');
      assert.deepEqual(await computer.readConfig(app), FIRST);
    });

    it('restores all variables of the release before, even the address of a database', async (t) => {
      const opened = await withHistory(t);
      const { computer, previous, newest } = opened;
      const said = await send(t, opened, previous, false);
      assertNames(said, 'NEW_KEY', 'OLD_KEY', 'SESSION_SECRET');
      assert.doesNotMatch(said, /by hand|MODE/);
      assert.deepEqual(await computer.readConfig(app), { ...FIRST, MODE: 'b' });

      const before = newest();
      await computer.setConfig(app, { OTHER_STORE: 'postgres://mistyped' });
      assertNames(await send(t, opened, before, false), 'OTHER_STORE');
      assert.equal(await opened.value('OTHER_STORE'), undefined);
    });
  });

describe('A variable that a rollback has kept', () => {
  it('causes no conflict with the unchanged file, and stays at the next push', async (t) => {
    const { cluster, computer, release, value } = await staging(t, {});
    const first = cluster.record(app).releases[0]?.version ?? 0;
    await release('push', { env: { PAY_URL: 'live' } });
    await computer.setConfig(app, { PAY_URL: 'sandbox' });
    await computer.rollBack(app, first);
    assert.doesNotMatch(await release('push', { env: { PAY_URL: 'live' } }), /not applied/);
    assert.equal(await value(), 'sandbox');
  });
});
