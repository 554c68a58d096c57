import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { afterEach, describe, it } from 'node:test';
import type { PracticeTime } from '../../../../practice/src/protocol';
import { attach } from '../../../../src/providers/practice/attach';
import { createScaledClock } from '../../../../src/providers/practice/scaledClock';
import { PracticeSpeed } from '../../../../src/providers/practice/speed';
import type { ClusterError } from '../../../../src/core/model/errors';
import { json, startLab, type Lab } from '../../adapters/labServer';

const NOW = 1_482_000_000_000;

describe('The speed of a practice cloud', () => {
  let lab: Lab | undefined;
  let window: AbortController;
  afterEach(async () => {
    window.abort();
    await lab?.close();
  });

  /** A window at a practice cloud. `tell` sends a line to it, `isOld` has neither lines nor the route. */
  async function open(
    isOld = false,
  ): Promise<{ speed: PracticeSpeed; stream: ServerResponse; changed: () => Promise<unknown> }> {
    let stream: ServerResponse | undefined;
    const known: PracticeTime = { speed: 60, now: NOW };
    lab = await startLab(({ method, url, body }, response) => {
      if (url.pathname === '/practice/attach') (stream = response).write('attached\n');
      else if (url.pathname === '/practice/info') json(response, 200, { ...known, discovery: 'http://127.0.0.1:1' });
      else if (isOld || url.pathname === '/practice/beat')
        json(response, 404, { id: 'not_found', message: 'The resource could not be found.' });
      else json(response, 200, { now: NOW + 10, ...(JSON.parse(body) as object), method });
    });
    window = new AbortController();
    const address = { api: lab.origin, token: 'secret' };
    const speed = new PracticeSpeed(createScaledClock(), () => Promise.resolve(address));
    const practice = await attach(address, window.signal);
    if (practice === undefined || stream === undefined) assert.fail('nothing answers');
    window.signal.addEventListener('abort', () => practice.dispose());
    speed.follow(practice);
    const changes = new EventTarget();
    speed.onDidChange(() => changes.dispatchEvent(new Event('change')));
    return { speed, stream, changed: () => once(changes, 'change') };
  }

  it('the speed is known as soon as the practice cloud is open, and unknown when it has ended', async () => {
    const { speed, stream, changed } = await open();
    assert.equal(speed.current(), 60);
    const ended = changed();
    stream.end();
    await ended;
    assert.equal(speed.current(), undefined);
  });

  it('the speed that another window has set arrives by itself', async () => {
    const { speed, stream, changed } = await open();
    const told = changed();
    stream.write(`a line of a later version\n{"speed":"fast","now":1}\n{"speed":5,"now":${NOW + 20}}\n`);
    await told;
    assert.equal(speed.current(), 5);
  });

  it('the speed of this window is sent to the practice cloud and applies at once', async () => {
    const { speed } = await open();
    await speed.change('max');
    assert.equal(speed.current(), 'max');
    const { method, url, body } = lab?.seen.findLast((each) => each.method !== 'GET') ?? assert.fail();
    assert.equal(`${method} ${url.pathname} ${body}`, 'PUT /practice/speed {"speed":"max"}');
  });

  it('the speed of a practice cloud from an older version stays, and the error says what to do', async () => {
    const { speed } = await open(true);
    await assert.rejects(speed.change(5), ({ code, message }: ClusterError) => {
      assert.equal(code, 'practiceUnavailable');
      return /older version .* Close all windows/.test(message);
    });
    assert.equal(speed.current(), 60);
  });
});
