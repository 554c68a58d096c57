import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { ActiveFault, Fault } from '../../../../practice/src/protocol';
import type { FaultApi, Provider } from '../../../../src/core/ports/provider';
import { FaultWatch } from '../../../../src/core/practice/faultWatch';
import { FakeTime } from '../watch/fakeTime';
import { silentLog } from '../watch/fakeWorld';
import type { ProviderName } from '../../../../src/core/model/machines/providers';

const HANGS: Fault = { kind: 'node-hangs', dropletId: 3 };

describe('The list of simulated failures', () => {
  let time: FakeTime;
  let broken: ActiveFault[];
  let inUse: ProviderName[];
  let opened: ProviderName[];
  let changes: number;
  let watch: FaultWatch;

  const faults: FaultApi = {
    list: () => Promise.resolve([...broken]),
    add: (fault) => {
      const added = { id: `f${broken.length + 1}`, fault };
      broken.push(added);
      return Promise.resolve(added);
    },
    remove: (id) => Promise.resolve(void (broken = broken.filter((one) => id !== undefined && one.id !== id))),
  };

  beforeEach(() => {
    [time, broken, inUse, opened, changes] = [new FakeTime(), [], ['practice', 'digitalocean'], [], 0];
    watch = new FaultWatch({
      openProvider: (name) => {
        opened.push(name);
        return Promise.resolve((name === 'practice' ? { faults } : {}) as Provider); // Nothing else of it is used.
      },
      providersInUse: () => inUse,
      time,
      log: silentLog,
      onDidChange: () => (changes += 1),
    });
  });
  afterEach(() => watch.dispose());

  it('a new failure is listed at once until it ends', async () => {
    const { id } = await watch.add('practice', HANGS);
    assert.deepEqual(watch.active, [{ id, fault: HANGS, provider: 'practice' }]);
    assert.deepEqual([watch.activeIn('practice').length, watch.activeIn('digitalocean').length], [1, 0]);

    await watch.remove('practice', id);
    assert.deepEqual([watch.active, changes], [[], 2]);
  });

  it('a late list from before a failure does not hide it', async (t) => {
    t.mock.method(faults, 'list', () => time.sleep(1_000).then(() => []), { times: 1 });
    void watch.refresh();
    await time.settle();

    await watch.add('practice', HANGS);
    await time.advance(1_000);

    assert.deepEqual([watch.active.length, changes], [1, 1]);
  });

  it('failures of other windows are listed while there are watchers', async () => {
    const handle = watch.watch();
    await time.advance(1);
    broken = [{ id: 'theirs', fault: HANGS }];
    await time.advance(2_000);
    assert.deepEqual(watch.active, [{ id: 'theirs', fault: HANGS, provider: 'practice' }]);
    broken = [];
    await time.advance(2_000);
    assert.deepEqual([watch.active, changes], [[], 2]);

    handle.dispose();
    const before = opened.length;
    await time.advance(60_000);
    assert.equal(opened.length, before, 'no calls without watchers');
  });

  it('reading the failures does not start a practice cloud', async () => {
    inUse = [];
    watch.watch();
    await time.advance(10_000);
    assert.deepEqual(opened, []);
  });

  it("DigitalOcean can't simulate failures", async () => {
    await assert.rejects(watch.add('digitalocean', HANGS), /Only practice clouds can simulate failures/);
  });
});
