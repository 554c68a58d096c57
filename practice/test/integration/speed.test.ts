import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { after, before, describe, it } from 'node:test';
import { at, startPractice, TOKEN, type Practice } from './support';

describe('the speed of a running practice cloud', () => {
  let practice: Practice;
  before(async () => (practice = await startPractice('--speed', '60')));
  after(() => practice.kill());
  const change = (speed: unknown) => practice.call('PUT', '/practice/speed', { body: { speed } });

  /** The lines that a window hears. */
  async function attach(): Promise<AsyncIterator<string>> {
    const headers = { authorization: `Bearer ${TOKEN}` };
    const [reply] = (await once(get(`${practice.api}/practice/attach`, { headers }), 'response')) as [IncomingMessage];
    reply.on('error', () => undefined);
    return createInterface({ input: reply })
      .on('error', () => undefined)
      [Symbol.asyncIterator]();
  }

  it('PUT /practice/speed changes the speed in both directions, and time goes on from where it was', async () => {
    let last = Number(at((await practice.call('GET', '/practice/info')).json, 'now'));
    for (const speed of [0.1, 10_000, 'max', 1]) {
      const { status, json } = await change(speed);
      assert.deepEqual([status, at(json, 'speed')], [200, speed]);
      assert.equal(at((await practice.call('GET', '/practice/info')).json, 'speed'), speed);
      assert.ok(Number(at(json, 'now')) >= last);
      last = Number(at(json, 'now'));
    }
  });

  it('time runs no faster than real time while the beat of a window is late, and has its speed again when the window closes', async () => {
    const now = async (): Promise<number> => Number(at((await practice.call('GET', '/practice/info')).json, 'now'));
    await change(1_000);
    const headers = { authorization: `Bearer ${TOKEN}` };
    const window = get(`${practice.api}/practice/attach?window=slow`, { headers }).on('error', () => undefined);
    await once(window, 'response');
    assert.equal((await practice.call('GET', '/practice/beat?window=slow&leadMs=soon')).status, 400);
    const began = performance.now();
    const from = Number(at((await practice.call('GET', '/practice/beat?window=slow&leadMs=1')).json, 'now'));
    const lines = await attach();
    for (let line = 0; line < 3; line += 1) await lines.next();

    const late = await now();
    assert.ok(late - from <= 2_000 + performance.now() - began, `${late - from} ms have passed`);
    window.destroy();
    while ((await now()) - late < 60_000) await lines.next();
    assert.ok(performance.now() - began < 29_000);
  });

  it('PUT /practice/speed refuses what is no speed, and says what is', async () => {
    await change(5);
    for (const speed of [0, -1, 0.09, 10_001, 1e300, 'fast', '5', null, [5], undefined]) {
      const { status, json } = await change(speed);
      assert.equal(status, 400, String(speed));
      assert.match(String(at(json, 'message')), /^The speed must be a number from 0\.1 to 10000, or "max"\./);
    }
    for (const text of ['5', '{"speed":5,"until":9}', '{"speed":1e999}', '{']) {
      assert.equal((await practice.call('PUT', '/practice/speed', { text })).status, 400, text);
    }
    assert.equal((await practice.call('PUT', '/practice/speed', { body: { speed: 1 }, token: 'other' })).status, 401);
    assert.equal(at((await practice.call('GET', '/practice/info')).json, 'speed'), 5);
  });

  it('GET /practice/attach tells every window of a change at once, and the time each second', async () => {
    await change(1);
    const windows = await Promise.all([attach(), attach()]);
    for (const lines of windows) assert.equal((await lines.next()).value, 'attached');
    await change(10);
    for (const lines of windows) {
      const read = async () => JSON.parse(String((await lines.next()).value)) as { speed: number; now: number };
      let told = await read();
      while (told.speed !== 10) told = await read(); // The time at the old speed may have been told before.
      const next = await read();
      assert.equal(next.speed, 10);
      assert.ok(next.now > told.now);
    }
  });
});
