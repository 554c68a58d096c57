import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Computer } from './computer';
import { MemoryCluster } from './memoryCluster';

const failing = (subject: string) => ({ kind: 'failingPath', subject, text: `${subject} fails.`, at: 1 });

async function deployTwice(t: TestContext) {
  const computer = new Computer(t, await MemoryCluster.start(t), {
    Dockerfile: 'FROM busybox\nEXPOSE 80\nCMD ["serve"]\n',
  });
  await computer.deploy('', ({ kind, choices }) => (kind === 'notification' ? undefined : (choices[0] ?? 'shop')));
  await computer.deploy();
  /** What the window shows after a poll that has found these warnings. */
  return async (warnings: object[], seenAt = Date.now()) => {
    Object.assign(computer.core.apps, { appsOf: () => ({ apps: [{ id: 'shop', warnings }], seenAt }) });
    const notify = async () => computer.watchers.forEach((listener) => listener());
    return (await computer.run(notify, undefined, () => undefined)).map(({ text, choices }) => [text, ...choices]);
  };
}

describe('The window that has deployed', () => {
  it('shows one notification for the paths that fail', async (t) => {
    const poll = await deployTwice(t);
    const warnings = [failing('POST /signup'), failing('POST /login')];
    assert.deepEqual(await poll(warnings), [
      ['shop: POST /signup fails.', 'Show Log at That Moment', 'Ask Coding Agent', 'Dismiss…'],
    ]);
    assert.deepEqual(await poll(warnings), []);
  });

  it('shows a refused call, with no button that allows it unread', async (t) => {
    const poll = await deployTwice(t);
    const refused = { kind: 'refusedCall', subject: 'api', text: 'A call was refused.' };
    assert.deepEqual(await poll([failing('GET /'), refused]), [['A call was refused.', 'Review…']]);
  });

  it('shows none for the previous release, or for a dismissed warning', async (t) => {
    const poll = await deployTwice(t);
    assert.deepEqual(await poll([failing('POST /signup')], 1), []);
    assert.deepEqual(await poll([{ ...failing('POST /signup'), isDismissed: true }]), []);
  });
});
