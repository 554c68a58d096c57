import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { createOutsideApi } from '../../../src/adapters/outside/outsideApi';
import { mirrored } from '../../../src/adapters/outside/ask';
import { DOCKER, ETCD, FLEET, UNIT_FILES } from '../../../src/platforms/deis/model/sources';
import type { OutsideApi } from '../../../src/core/ports/provider';
import { publishedSum } from '../../../practice/src/network/internet/standIns';
import { at, startPractice, TOKEN, type Practice } from '../../../practice/test/integration/support';

const RELEASE = 'v1.13.4';

describe('the practice cloud’s own Internet', () => {
  let practice: Practice;
  let outside: OutsideApi;
  before(async () => {
    practice = await startPractice('--speed', 'max', '--catalogue', 'today');
    outside = createOutsideApi({
      async ask(url, init) {
        const headers = new Headers(init.headers);
        headers.set('x-practice-token', TOKEN);
        return await fetch(mirrored(`${practice.api}/practice/internet`, url), { ...init, headers });
      },
      urlForNodes: (url) => url,
    });
  });
  after(async () => await practice.kill());

  it('The simulated Internet has every file that a node loads, with the published checksums', async () => {
    for (const { url, sha256 } of [DOCKER, ETCD, FLEET, ...UNIT_FILES]) {
      const actual = await outside.sha256(url);

      assert.deepEqual(await outside.findFile(url), { state: 'available' }, url);
      assert.equal(publishedSum(actual), sha256 ?? actual, url);
    }
    assert.deepEqual(await outside.findFile('https://github.com/coreos/fleet/releases/latest'), { state: 'missing' });
  });

  it('The simulated Docker Hub has Deis’ images, and reports one that is missing', async () => {
    const found = async (image: string): Promise<string> => (await outside.findImage(image)).state;

    assert.equal(await found(`deis/router:${RELEASE}`), 'available');
    assert.equal(await found('alpine:3.2'), 'available');
    assert.equal(await found('heroku/cedar:14'), 'available');
    assert.equal(await found('deis/router:v9.9.9'), 'missing');
    assert.equal(await found('deis/nothing:latest'), 'missing');
  });

  it('The simulated Internet requires the practice cloud’s token, and forwards to no other host', async () => {
    const path = '/practice/internet/github.com/';
    const headers = { 'x-practice-token': TOKEN };

    assert.equal((await practice.call('GET', path)).status, 401);
    assert.equal((await practice.call('GET', path, { headers })).status, 404);
    const elsewhere = await practice.call('GET', '/practice/internet/example.com/', { headers });
    assert.equal(elsewhere.status, 502);
    assert.match(String(at(elsewhere.json, 'message')), /has no example.com/);
  });
});
