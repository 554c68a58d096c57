import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { createCloudApi } from '../../../src/providers/digitalocean/cloudApi';
import { createClock } from '../../../src/adapters/net/clock';
import { createDiscoveryApi } from '../../../src/adapters/net/discovery';
import { mirrored } from '../../../src/adapters/outside/ask';
import { createOutsideApi } from '../../../src/adapters/outside/outsideApi';
import { runPreflight } from '../../../src/core/preflight/preflight';
import type { ClusterSpec } from '../../../src/core/model/cluster';
import type { Provider } from '../../../src/core/ports/provider';
import { SPEC } from '../../samples';
import { removeFolder } from '../removeFolder';
import { startPractice, temporaryFolder, type Practice } from '../../../practice/test/integration/support';
import { preflightAgainst, UNUSABLE_ANSWERS } from './unusableAnswers';
import { createDeisPlatform } from '../../../src/platforms/deis/platform';

const ACCOUNTS = [
  { name: 'Small', email: 'small@example.com', dropletLimit: 3, tokens: [{ token: 'small', scopes: ['*'] }] },
];

describe('preflight over HTTP', () => {
  let folder: string;
  let practice: Practice;

  async function preflight(
    token: string,
    change: Partial<ClusterSpec> = {},
    discovery = practice.api,
  ): Promise<string[]> {
    const clock = createClock();
    const provider = {
      cloud: createCloudApi({ clock, endpoint: () => Promise.resolve({ origin: practice.api, token }) }),
      discovery: createDiscoveryApi({ serviceUrl: () => Promise.resolve(discovery) }),
      outside: createOutsideApi({
        ask: async (url, init) => {
          const headers = new Headers(init.headers);
          headers.set('x-practice-token', 'test-token');
          return await fetch(mirrored(`${practice.api}/practice/internet`, url), { ...init, headers });
        },
        urlForNodes: (url) => url,
      }),
    } as Provider; // Preflight asks nothing else.
    const context = { signal: new AbortController().signal, report: () => undefined };
    const { obstacles } = await runPreflight(
      provider,
      { ...SPEC, ...change },
      { platform: createDeisPlatform() },
      context,
    );
    return obstacles.map(({ isWarning, message }) => `${isWarning ? 'warning: ' : ''}${message}`);
  }

  async function start(catalogue: string): Promise<void> {
    folder = temporaryFolder();
    const accounts = path.join(folder, 'accounts.json');
    writeFileSync(accounts, JSON.stringify(ACCOUNTS));
    practice = await startPractice(
      ...['--port', '0', '--speed', 'max', '--state', path.join(folder, 'state')],
      ...['--catalogue', catalogue, '--accounts', accounts],
    );
  }

  async function stop(): Promise<void> {
    await practice.kill();
    await removeFolder(folder);
  }

  describe('in 2016', () => {
    before(() => start('2016'));
    after(stop);

    it('Preflight finds no problem for the guide’s cluster in 2016', async () => {
      assert.deepEqual(await preflight('test-token'), []);
    });

    it('Preflight changes nothing in the account', async () => {
      await preflight('test-token');
      for (const [list, key] of Object.entries({
        droplets: 'droplets',
        tags: 'tags',
        firewalls: 'firewalls',
        'account/keys': 'ssh_keys',
      })) {
        const { json } = await practice.call('GET', `/v2/${list}`);
        assert.deepEqual((json as Record<string, unknown>)[key], [], list);
      }
    });

    it('Preflight reports a wrong token and a droplet limit that is too low', async () => {
      const wrong = await preflight('nobody');
      assert.equal(wrong.length, 1);
      assert.match(wrong[0] ?? '', /token/);

      const small = await preflight('small');
      assert.equal(small.length, 1);
      assert.match(small[0] ?? '', /Droplet limit reached: 0 of 3 in use, 5 more needed/);
    });

    it('Preflight reports a droplet name that exists', async () => {
      const body = { name: 'deis-4', region: 'nyc3', size: '512mb', image: 'coreos-stable' };
      const { json } = await practice.call('POST', '/v2/droplets', { body });
      assert.match((await preflight('test-token')).join('\n'), /names are already in use: deis-4/);
      const { id } = (json as { droplet: { id: number } }).droplet;
      await practice.call('DELETE', `/v2/droplets/${id}`);
    });

    it('Preflight reports a missing discovery service, and asks for none with static members', async () => {
      const nowhere = 'http://127.0.0.1:9';
      assert.match((await preflight('test-token', {}, nowhere)).join('\n'), /discovery service.*static/);
      assert.deepEqual(await preflight('test-token', { bootstrap: 'static' }, nowhere), []);
    });
  });

  describe('today', () => {
    before(() => start('today'));
    after(stop);

    it('Preflight refuses the size and the image of 2016 today, and names those that work', async () => {
      const found = (await preflight('test-token')).join('\n');
      assert.match(found, /[Ss]ize "?512mb"?.*cheapest size that works is s-1vcpu-1gb/);
      assert.match(found, /Image "coreos-stable" does not exist\. Use debian-13-x64/);
    });

    it('Preflight finds no problem for a cluster on Debian 13 today', async () => {
      const change = { image: 'debian-13-x64', sizeSlug: 's-1vcpu-1gb', bootstrap: 'static' } as const;
      assert.deepEqual(await preflight('test-token', change), []);
    });
  });
});

describe('preflight where nothing gives a usable answer', { concurrency: true }, () => {
  for (const [what, answer] of Object.entries(UNUSABLE_ANSWERS)) {
    it(`Preflight ends with warnings only when an endpoint ${what}`, { timeout: 600_000 }, async () => {
      const { obstacles, verdicts } = await preflightAgainst(answer);

      assert.deepEqual([...new Set(verdicts.map(({ state }) => state))], ['unknown']);
      assert.ok(obstacles.length > 0 && obstacles.every(({ isWarning }) => isWarning));
    });
  }
});
