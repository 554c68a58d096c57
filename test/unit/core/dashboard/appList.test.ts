import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AppList } from '../../../../src/core/dashboard/historyOperations';
import type { Answers } from '../../../../src/core/dashboard/measure';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { FakeTime } from '../watch/fakeTime';

const { signal } = new AbortController();
const cluster = { id: 'deis-a', domain: 'example.com' } as ClusterSnapshot;
const context = { known: new Set<string>(), signal };

describe('The apps whose availability is measured', () => {
  it('An app that was scaled to zero or destroyed since the last sample does not count as down', async () => {
    let running: string[] | undefined = ['shop', 'blog'];
    const apps = new AppList({ time: new FakeTime(), ask: () => Promise.resolve(running) });
    const hosts: string[][] = [];
    const takeSample = (isUp: boolean): Promise<Answers | undefined> =>
      apps.measure(cluster, context, (measured) => {
        hosts.push(measured.map(({ host }) => host));
        const names = measured.map(({ name }) => `app/${name}`);
        return Promise.resolve(isUp ? { up: names, down: ['router/2'] } : { up: [], down: ['router/2', ...names] });
      });

    assert.deepEqual(await takeSample(true), { up: ['app/shop', 'app/blog'], down: ['router/2'] });
    running = ['shop'];
    assert.deepEqual(await takeSample(false), { up: [], down: ['router/2', 'app/shop'] });
    running = undefined;
    assert.deepEqual(await takeSample(false), { up: [], down: ['router/2', 'app/shop'] }, 'the controller is down too');
    assert.deepEqual(hosts, [
      ['shop.example.com', 'blog.example.com'],
      ['shop.example.com', 'blog.example.com'],
      ['shop.example.com'],
    ]);
  });

  it('A new app is measured as soon as its processes are seen', async () => {
    let running: string[] = [];
    const apps = new AppList({ time: new FakeTime(), ask: () => Promise.resolve(running) });
    const takeSample = (processes: object[]) =>
      apps.measure({ ...cluster, processes } as ClusterSnapshot, context, (measured) =>
        Promise.resolve({ up: measured.map(({ name }) => name), down: [] }),
      );

    await takeSample([]);
    running = ['shop'];
    assert.deepEqual((await takeSample([{ app: 'shop' }]))?.up, ['shop']);
  });

  it('The controller is asked for the apps every five minutes while all of them answer', async () => {
    const time = new FakeTime();
    let asked = 0;
    const apps = new AppList({ time, ask: () => Promise.resolve([`app${(asked += 1)}`]) });

    for (let minute = 0; minute < 6; minute++) {
      await apps.measure(cluster, context, () => Promise.resolve({ up: ['app/shop'], down: ['router/1'] }));
      await time.advance(60_000);
    }

    assert.equal(asked, 2);
  });
});
