import assert from 'node:assert/strict';
import fs, { existsSync, readdirSync, statSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { describe, it } from 'node:test';
import { addCounts, countsBetween, FAILURE_LINES, parseRouterLine } from '../../../src/agent/router/counting';
import { REQUEST_TABLE } from '../../../src/agent/traffic/minuteTable';
import { judgeRequests, RecentRequests } from '../../../src/agent/traffic/recentRequests';
import { SLOW_PROCESS } from '../../../src/core/model/apps/traffic';
import { DAY, HOUR, MB, MINUTE } from '../../../src/core/model/measures';
import { lineAt, MIDNIGHT, openStore, recordOf } from './fakes/trafficStore';

describe('The kept logs', () => {
  it('are searched by period, and by a text that stays text', async (t) => {
    const { open, search } = openStore(t, 'shop');
    const texts = ['Größe', '-e $(id) [a.*', 'one\n2026-03-14T00:00:00Z web.9 v1: forged\0', 'last'];
    assert.deepEqual(await search('shop'), []);
    open('shop').log.append(texts.map((text, index) => lineAt(MIDNIGHT + (index - 1) * 40 * MINUTE, text)));

    assert.equal((await search('shop')).length, 4);
    assert.deepEqual(await search('shop', { text: 'grÖße' }), [texts[0]]);
    assert.deepEqual(await search('shop', { text: '-E $(id) [a.*' }), [texts[1]]);
    assert.deepEqual(await search('shop', { since: MIDNIGHT, until: MIDNIGHT + 40 * MINUTE }), [texts[1]]);
    assert.deepEqual(await search('shop', { lines: 1 }), ['last']);
  });

  it('give a flood only its share, and limit the lines of the router', async (t) => {
    const { store, open, search } = openStore(
      t,
      'shop',
      'flood',
      ...Array.from({ length: 98 }, (_, index) => `app${index}`),
    );
    open('shop').log.append([lineAt(MIDNIGHT, 'the only one')]);
    for (let index = 0; index < 1_000; index++) {
      open('flood').log.append([lineAt(MIDNIGHT + HOUR + index, `${index} `.padEnd(16_000))]);
    }
    for (let index = 0; index < 200; index++) store.addRouterLine('app1', 'GET / 200', 1, SLOW_PROCESS);
    for (let index = 0; index < 200; index++) store.addRouterLine('app1', 'GET / 500');

    const { folder } = open('flood');
    const bytes = readdirSync(folder).reduce((sum, name) => sum + statSync(`${folder}/${name}`).size, 0);
    assert.ok(bytes > 2 * MB && bytes <= 5 * MB, `${bytes}`);
    assert.match((await search('flood', { lines: 1 })).join(), /^999 /);
    assert.deepEqual(await search('shop'), ['the only one']);
    assert.equal((await search('app1', { text: '/ 500' })).length, FAILURE_LINES.max);
    assert.equal((await search('app1', { text: '/ 200' })).length, 10);
    assert.equal(open('app1').routerLines.length, 10 + 20);
  });

  it('have few slow paths beside them, for an hour', (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT });
    const { slow } = openStore(t, 'shop').open('shop');
    for (let index = 0; index < 1_000; index++) slow.add(`GET /${index}`, 3_000 + index);
    t.mock.timers.tick(59 * MINUTE);
    slow.add('GET /999', 2_500);
    assert.deepEqual([slow.list.length, slow.list[0]], [10, { request: 'GET /999', count: 2, slowestMs: 3_999 }]);
    t.mock.timers.tick(2 * MINUTE);
    assert.deepEqual(slow.list, [{ request: 'GET /999', count: 1, slowestMs: 2_500 }]);
  });

  it('last seven days, or until the node is certain that their app is destroyed', async (t) => {
    const { store, view, state, open, search } = openStore(t, 'shop');
    const { folder, log } = open('shop');
    log.append([lineAt(MIDNIGHT - 1, 'old'), lineAt(MIDNIGHT + HOUR, 'kept')]);
    await store.removeExpired(MIDNIGHT + HOUR + 7 * DAY);
    await store.removeDestroyed();
    assert.deepEqual(await search('shop'), ['kept']);

    state.apps = [recordOf('shop', MIDNIGHT + DAY)];
    assert.deepEqual(await search('shop'), []);
    for (const doubt of ['quorum', 'record', undefined]) {
      view.hasQuorum = doubt !== 'quorum';
      state.unreadable = doubt === 'record' ? ['app'] : [];
      await store.removeDestroyed();
      assert.equal(existsSync(folder), doubt !== undefined);
    }
  });

  it("leave alone a copy that the server's owner has made", async (t) => {
    const { store, open } = openStore(t, 'shop');
    const { folder, log } = open('shop');
    log.append([lineAt(MIDNIGHT, 'evidence')]);
    const copies = [`${folder}.saved`, folder.replace(/\d+$/, '20260314')];
    for (const copy of copies) fs.cpSync(folder, copy, { recursive: true });

    await store.removeExpired(MIDNIGHT + 30 * DAY);
    await store.removeDestroyed();
    assert.equal(readdirSync(folder).length, 0);
    for (const copy of copies) assert.equal(readdirSync(copy).length, 1);
  });

  it('say once where a full disk has kept lines out', async (t) => {
    const { open, search } = openStore(t, 'shop');
    const { log } = open('shop');
    const { mock } = t.mock.method(fs, 'statfsSync', () => ({ bavail: 1, bsize: MB }));
    syncBuiltinESMExports();
    try {
      for (const at of [MIDNIGHT, MIDNIGHT + 1]) assert.throws(() => log.append([lineAt(at, 'lost')]), /nearly full/);
    } finally {
      mock.restore();
      syncBuiltinESMExports();
    }
    for (const text of ['one', 'two']) log.append([lineAt(MIDNIGHT + MINUTE, text)]);

    assert.match((await search('shop', { until: MIDNIGHT + 1 })).join(), /lines may be missing here/);
    assert.equal((await search('shop')).length, 3);
  });
});

describe('The counts of requests', () => {
  it('are added up by step, across midnight', async (t) => {
    const { folder } = openStore(t, 'shop').open('shop');
    for (const minute of [-6, -5, -0.01, 0, 0.5, 4, 10])
      REQUEST_TABLE.add(folder, MIDNIGHT + minute * MINUTE, [10, 1, 70]);
    const columns = await REQUEST_TABLE.read(folder, { from: MIDNIGHT - 5 * MINUTE, stepMinutes: 5, count: 3 });
    assert.deepEqual(columns.map(String), ['20,30,0', '2,3,0', '140,210,0']);
  });

  it('survive a counter that wraps around, and a new router', () => {
    const answer = (pid: number, count: number) =>
      `Pid: ${pid}\n0x1: key=shop use=0 gpc0=0 gpc1=${count} gpc2=0 gpc3=0\n`;
    assert.equal(countsBetween(answer(1, 2 ** 32 - 2), answer(1, 3)).get('shop')?.requests, 5);
    assert.equal(countsBetween(answer(1, 2), answer(2, 3)).get('shop')?.requests, 3);
  });

  it('take a visitor who clicks on for no failure, and keep a path printable', () => {
    assert.equal(parseRouterLine('request shop 1 - - 400 80 CH GET /')?.counts?.failed, 0);
    assert.equal(parseRouterLine('request shop 1 2 - 500 2 -- GET /\x1b[2J?a')?.failure, 'GET /?[2J 500 after 2 ms');
  });

  for (const [path, shown] of [
    ['/accounts/reset/MTI/c5x3ab-0f1e2d3c4b5a69788796a5b4c3d2e1f0/', '/accounts/reset/MTI/[hidden]/'],
    ['/invite/4f9a1c7e', '/invite/[hidden]'],
    ['/s/xkQWrtBnpL/edit', '/s/[hidden]/edit'],
    ['/share/correct-horse-battery-staple', '/share/[hidden]'],
    ['/cart;jsessionid=A1B2#token', '/[hidden]'],
    ['/api/v2/getUserById/123456789/settings.json', '/api/v2/getUserById/123456789/settings.json'],
  ])
    it(`show the path ${path} as ${shown}`, () => {
      assert.equal(parseRouterLine(`request shop 1 2 - 500 2 -- GET ${path}`)?.failure, `GET ${shown} 500 after 2 ms`);
    });

  // Each step is five seconds at a router: its answers, and the requests that were given up after `waitedMs`.
  for (const [title, steps, waitedMs, note, isAlarm] of [
    ['visitors who leave during a long poll', '180/0 0/0 0/0 0/0 36/0 0/0 0/36', 10_000, 'poll', false],
    ['polls of two minutes that never end', `12/0 ${'0/0 '.repeat(23)}0/24`, 120_000, 'poll', false],
    ['an API that has begun to hang', `500/0 500/0 ${'0/50 '.repeat(9)}0/50`, 3_000, '-', true],
    ['an API of which two thirds hang', `${'5/10 '.repeat(59)}5/10`, 30_000, '-', true],
    ['an API that answers only its monitor', '1/20 0/20 0/20', 3_000, '-', true],
    ['pages that hang while files are served, at a router of version 0.6.0', '180/36', 10_000, 'page', true],
  ] as const)
    it(`raise ${isAlarm ? 'an' : 'no'} alarm for ${title}`, async (t) => {
      t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT });
      const { store, open } = openStore(t, 'shop');
      const left = parseRouterLine(`request shop 1 - ${note} 400 ${waitedMs} CH GET /a`)?.counts ?? assert.fail();
      for (const [requests = 0, count = 0] of steps.split(' ').map((pair) => pair.split('/').map(Number))) {
        t.mock.timers.tick(5_000);
        const counts = Array(count).fill(left).reduce(addCounts, { requests, failed: 0, totalMs: 0 });
        if (counts.requests > 0) store.addCounts('shop', counts);
      }
      const peers = { living: ['a'], lastReport: () => ({ requests: store.summarize() }) };
      const { failures } = judgeRequests({ name: 'shop', releases: [] }, peers as never);
      const [, [failed] = []] = await REQUEST_TABLE.read(open('shop').folder, {
        from: MIDNIGHT,
        stepMinutes: 9,
        count: 1,
      });
      assert.deepEqual([failures !== undefined, failed !== 0], [isAlarm, isAlarm]);
    });

  it('raise no alarm for errors that stop soon after a deploy or a drill', (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT });
    const recent = new RecentRequests();
    const peers = { living: ['a'], lastReport: () => ({ requests: [recent.summarize('shop')] }) };
    const isHeldBack = (createdAt: number, maintainedAt: number) =>
      judgeRequests({ name: 'shop', releases: [{ createdAt }] } as never, peers as never, { maintainedAt }).isUnclear;
    recent.add({ requests: 40, failed: 40, totalMs: 0 });
    assert.equal(isHeldBack(MIDNIGHT, 0), false);
    t.mock.timers.tick(40_000);
    assert.deepEqual([isHeldBack(MIDNIGHT, 0), isHeldBack(0, MIDNIGHT), isHeldBack(0, 0)], [true, true, false]);
  });

  // v6 works. After 90 s a node is lost, and requests fail for 20 s. The node is back when they are judged.
  it("don't blame a release for an outage, and end when the app has recovered", (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT });
    const recent = new RecentRequests();
    const peers = { living: ['a'], lastReport: () => ({ requests: [recent.summarize('shop')] }) };
    const app = { name: 'shop', releases: [{ version: 6, createdAt: MIDNIGHT }] };
    const judge = (calmSince: number) => {
      const { failures, hasRecovered } = judgeRequests(app as never, peers as never, { calmSince });
      return [failures?.release, hasRecovered];
    };
    const outageEnd = MIDNIGHT + 150_000;
    t.mock.timers.tick(110_000);
    recent.add({ requests: 32, failed: 13, totalMs: 0 });
    assert.deepEqual(
      [judge(outageEnd), judge(0)],
      [
        [undefined, false],
        [6, false],
      ],
    );

    t.mock.timers.tick(35_000);
    assert.deepEqual(
      [judge(outageEnd), judge(0)],
      [
        [undefined, true],
        [6, false],
      ],
      'without visitors',
    );
    recent.add({ requests: 10, failed: 0, totalMs: 0 });
    assert.deepEqual(judge(0), [6, true], 'after good answers');
  });

  it('tell errors in the past tense from the first count without any', (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT });
    const recent = new RecentRequests();
    const peers = { living: ['a'], lastReport: () => ({ requests: [recent.summarize('shop')] }) };
    const haveEnded = [0, 20, undefined, 0, 20].map((failed) => {
      t.mock.timers.tick(5_000);
      if (failed !== undefined) recent.add({ requests: 20, failed, totalMs: 0 });
      return judgeRequests({ name: 'shop', releases: [] }, peers as never).hasEnded;
    });
    assert.deepEqual(haveEnded, [undefined, false, false, true, false]);
  });

  it("don't end the errors of one router by a good request at another, until the first has been quiet", (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT });
    const routers = { a: new RecentRequests(), b: new RecentRequests() };
    const peers = {
      living: ['a', 'b'],
      lastReport: (name: 'a' | 'b') => ({ requests: [routers[name].summarize('shop')] }),
    };
    routers.a.add({ requests: 100, failed: 100, totalMs: 0 });
    const haveEnded = [1_000, 5_000, 5_000].map((ms) => {
      t.mock.timers.tick(ms);
      routers.b.add({ requests: 1, failed: 0, totalMs: 0 });
      return judgeRequests({ name: 'shop', releases: [] }, peers as never).hasEnded;
    });
    assert.deepEqual(haveEnded, [false, false, true]);
  });

  // Each pair is one minute's requests and failures. v7 is released after the second minute, and v8 after the fourth.
  for (const [title, minutes, expected] of [
    ['a few errors at a quiet site', '2/2 3/3 1/1', undefined],
    ['errors for some seconds after a deploy', '600/0 600/0 600/50', undefined],
    ['errors that have ended', '50/50 9/0 9/0 9/0', undefined],
    ['a bad release, also after the next one', '100/1 100/0 100/63 100/63 100/63', [38, 7]],
    ['errors from before the release', '100/50 100/50 100/50', [50, undefined]],
  ] as const)
    it(`${expected ? 'report' : "don't report"} ${title}`, (t) => {
      t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT });
      const recent = new RecentRequests();
      for (const [requests = 0, failed = 0] of minutes.split(' ').map((pair) => pair.split('/').map(Number))) {
        t.mock.timers.tick(MINUTE);
        recent.add({ requests, failed, totalMs: 0 });
      }
      const releases = [4.5, 2.5, -60].map((minute, index) => ({
        version: 8 - index,
        createdAt: MIDNIGHT + minute * MINUTE,
      }));
      const peers = { living: ['a'], lastReport: () => ({ requests: [recent.summarize('shop')] }) };

      const { failures } = judgeRequests({ name: 'shop', releases } as never, peers as never);
      assert.deepEqual(failures && [failures.percent, failures.release], expected);
    });
});
