import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { createProviders, type Providers } from './cloudProviders';
import type { SecretStore } from '../../../src/core/ports/host';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import { SETTINGS } from '../../samples';
import { keptPort, startPractice, TOKEN, type Practice } from '../../../practice/test/integration/support';
import { removeFolder } from '../removeFolder';
import { memorySecrets, newFolder, windowOptions } from './window';

/** Ends a test that would otherwise hang. */
const LIMIT = { timeout: 600_000 };

/** What makes a practice cloud recognisable: something can be broken there. */
const isPractice = async (providers: Providers): Promise<boolean> =>
  (await providers.open('digitalocean')).faults !== undefined;

describe('DigitalOcean at an address of this computer', () => {
  const folder = newFolder();
  let ends: (() => unknown)[];
  let secrets: SecretStore;
  let settings = SETTINGS;
  let providers: Providers;

  beforeEach(async () => {
    ends = [];
    settings = SETTINGS;
    secrets = memorySecrets();
    await secrets.store(tokenSecret('digitalocean'), TOKEN);
    providers = createProviders(windowOptions(folder, secrets, { settings: () => settings }));
  });
  afterEach(async () => {
    providers.dispose();
    for (const end of ends) await end();
    await removeFolder(folder);
  });

  async function start(...args: string[]): Promise<Practice> {
    const practice = await startPractice(...args);
    ends.push(async () => await practice.kill());
    return practice;
  }

  async function serve(answer: http.RequestListener): Promise<string> {
    const server = http.createServer(answer).listen(0, '127.0.0.1');
    await once(server, 'listening');
    ends.push(() => {
      server.closeAllConnections();
      server.close();
    });
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  it('A local API address is a practice cloud as soon as the setting names one', async () => {
    const { api } = await start('--port', '0');
    assert.equal(await isPractice(providers), false);

    settings = { ...settings, apiUrl: api };
    assert.equal(await isPractice(providers), true);

    settings = { ...settings, apiUrl: await serve((_request, response) => response.writeHead(404).end('{}')) };
    assert.equal(await isPractice(providers), false, 'another API of this computer is used as it is');
  });

  it('A local API is a practice cloud only with a token that it knows', async () => {
    settings = { ...settings, apiUrl: (await start('--port', '0')).api };
    await secrets.store(tokenSecret('digitalocean'), 'another');
    assert.equal(await isPractice(providers), false);

    await secrets.store(tokenSecret('digitalocean'), TOKEN);
    assert.equal(await isPractice(providers), true);
  });

  it('A restarted practice cloud is used with its new time and speed', LIMIT, async () => {
    const first = await start('--port', keptPort(), '--speed', '60');
    settings = { ...settings, apiUrl: first.api };
    const { cloud, clock } = await providers.open('digitalocean');
    await cloud.getAccount();
    await first.kill();
    await start('--port', new URL(first.api).port, '--speed', 'max');

    assert.equal((await cloud.getAccount()).status, 'active');
    await clock.sleep(3_600_000); // An hour of the practice cloud's time.
  });

  it('A local API that never answers does not block', LIMIT, async () => {
    settings = { ...settings, apiUrl: await serve(() => undefined) };

    assert.equal(await isPractice(providers), false);
    assert.equal(await isPractice(providers), false);
  });
});
