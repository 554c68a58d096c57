import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { LETS_ENCRYPT_HOST } from '../../../src/core/defaults/https';
import { findNewAddresses } from '../../../src/core/deploy/addresses/newAddresses';
import { enableHttps } from '../../../src/ui/https/commands';
import { Target } from '../../../src/ui/target';
import { answering, Computer, CONTEXT, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

const ADDRESS = 'https://shop.localhost:20000';

async function open(t: TestContext, address?: string) {
  const computer = new Computer(t, await MemoryCluster.start(t));
  const { apps, runner, snapshot } = computer.core;
  const { id } = snapshot();
  await apps.create(id, 'shop', CONTEXT);
  t.mock.method(apps.addresses, 'findLocalHttps', async () => address);
  // The offer to update values would still be reading when the test and its cluster have ended.
  t.mock.method(computer.core.plans, 'findNewAddresses', async () => new Map());
  t.mock.method(vscode.workspace, 'getConfiguration', () => ({ get: () => `https://${LETS_ENCRYPT_HOST}/directory` }));
  return {
    computer,
    cluster: { id, apps, run: await runner.open(id, CONTEXT.signal), domain: 'localhost', context: CONTEXT },
    enable: () => computer.run(enableHttps, new Target(id, undefined, undefined, { name: 'shop' }), answering()),
  };
}

describe('Enable HTTPS on this computer', () => {
  it('names the address, and what the browser will ask', async (t) => {
    const { enable } = await open(t, ADDRESS);
    assert.match(textOf(await enable()), /https:\/\/shop\.localhost:20000.*not private.*Advanced/);
  });

  it('asks for Repair Cluster on an older cluster', async (t) => {
    const { enable } = await open(t);
    assert.match(textOf(await enable(), 'error'), /Run Repair Cluster/);
  });

  it("moves the app's address in its values, with the same port", async (t) => {
    const { computer, cluster } = await open(t, ADDRESS);
    await computer.setConfig('shop', { APP_URL: 'http://shop.localhost:20000' });
    assert.deepEqual((await findNewAddresses(cluster, 'shop', undefined, undefined)).get('shop'), { APP_URL: ADDRESS });
  });
});
