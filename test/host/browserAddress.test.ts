import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as vscode from 'vscode';
import { findBrowserAddress, type Surroundings } from '../../src/ui/apps/browserAddress';

describe('The address for the browser', () => {
  const router = createServer((request, reply) => reply.end(`http://${request.headers.host ?? ''}/`));
  const subscriptions: vscode.Disposable[] = [];
  const stored = new Map<string, unknown>();
  const workspaceState = {
    get: (key: string) => stored.get(key),
    update: (key: string, value: unknown) => Promise.resolve(void stored.set(key, value)),
  } as unknown as vscode.Memento;
  let app: string;
  before(async () => {
    await once(router.listen(0, '127.0.0.1'), 'listening');
    app = `http://shop.localhost:${(router.address() as AddressInfo).port}/`;
  });
  afterEach(() => subscriptions.splice(0).forEach((one) => void one.dispose()));
  after(() => void router.close());

  const find = (around: Partial<Surroundings>, address = app) =>
    findBrowserAddress(
      address,
      { subscriptions, workspaceState },
      { env: vscode.env, platform: 'linux', hasAddress: () => Promise.resolve(false), ...around },
    );
  const remote = (remoteName: string, uiKind = vscode.UIKind.Desktop) => ({
    env: { remoteName, uiKind, asExternalUri: () => Promise.resolve(vscode.Uri.parse('https://forwarded.example')) },
  });

  it("is the app's own where that works", async () => {
    assert.equal(await find({}), app);
    assert.equal(await find(remote('wsl')), app);
    assert.equal(await find({ platform: 'darwin', hasAddress: () => Promise.resolve(true) }), app);
    assert.equal(await find(remote('ssh-remote'), 'https://shop.example/'), 'https://shop.example/');
  });

  for (const [place, around] of Object.entries<Partial<Surroundings>>({
    'on a Mac that does not resolve the name': { platform: 'darwin' },
    'over SSH': remote('ssh-remote'),
    'in a Codespace': remote('codespaces', vscode.UIKind.Web),
  })) {
    it(`is a port of localhost that leads to the app ${place}`, async () => {
      const address = await find(around);
      assert.match(address, /^http:\/\/localhost:\d+\/$/);
      assert.equal(await (await fetch(address.replace('localhost', '127.0.0.1'))).text(), app);
      assert.equal(await find(around), address);
      assert.equal(await find(around, `${app}open?key=A`), `${address}open?key=A`);
      subscriptions.splice(0).forEach((one) => void one.dispose());
      assert.equal(await find(around), address, 'the next window has the same port');
    });
  }
});
