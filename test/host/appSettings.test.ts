import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { DEFAULT_SETTINGS, type AppSettings } from '../../src/core/model/apps/appSettings';
import type { Operator } from '../../src/core/operator';
import { appCommands } from '../../src/ui/apps/commands';
import type { Services } from '../../src/ui/calls/services';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { readCall, Target } from '../../src/ui/target';
import { DEIS } from '../software';
import { answerBoxes, choosing } from './window';

const cluster = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'local',
  state: 'healthy',
  nodes: [],
  units: [],
  steps: [],
  software: { ...DEIS, hasAppSettings: true },
  platform: { state: 'complete' },
};
const shop = { cluster: cluster.id, app: 'shop' };

describe('App Settings and Trust Proxy', () => {
  let settings: AppSettings;
  let networks: string[];
  let boxes: ReturnType<typeof answerBoxes> | undefined;
  beforeEach(() => ([settings, networks] = [DEFAULT_SETTINGS, []]));
  afterEach(() => boxes?.restore());

  const apps = {
    list: async () => [],
    reread: () => undefined,
    addresses: { findLocal: async () => undefined },
    readDetails: async () => ({ settings, domains: [], configNames: [] }),
    setSettings: async (_id: string, _app: string, changes: object) => (settings = { ...settings, ...changes }),
    readTrustedProxies: async () => networks,
    setTrustedProxies: async (_id: string, given: string[]) => (networks = given),
  };
  const plans = { findNewAddresses: async () => new Map(), findRestOfSite: async () => [] };
  const sent: object[] = [];
  const ask = async (_id: string, _ability: string, _name: string, input: { password?: string }) => {
    sent.push(input);
    return {
      apps: ['shop'],
      links: [{ app: 'shop', url: 'https://shop.test/?key=A' }],
      warnings: [],
      password: input.password && 'secret',
    };
  };
  const core = { apps, plans, ask, snapshots: () => [cluster], onDidChange: () => ({ dispose: () => undefined }) };
  const operator = new LazyOperator(
    async () => core as unknown as Operator,
    async () => true,
  );
  const run = async (id: string, argument?: unknown) =>
    appCommands[id]?.({ operator } as unknown as Services, readCall(argument));

  it('a program changes the settings that it names, and null restores a default', async () => {
    await run('deis.app.settings', { ...shop, memoryMb: 128, primaryDomain: 'https://WWW.example.com/' });
    assert.equal(settings.memoryMb, 128);
    assert.deepEqual(await run('deis.app.settings', { ...shop, memoryMb: null, buildValues: ['A'] }), {
      ...DEFAULT_SETTINGS,
      buildValues: ['A'],
      primaryDomain: 'www.example.com',
    });
  });

  it('a wrong argument is named, and nothing changes', async () => {
    for (const [name, value] of Object.entries({
      memoryMb: '128',
      buildValues: 'A',
      stickySessions: 'yes',
      sticky: true,
    }))
      await assert.rejects(run('deis.app.settings', { ...shop, compression: true, [name]: value }), new RegExp(name));
    assert.deepEqual(settings, DEFAULT_SETTINGS);
  });

  it('a user may type the unit of a memory limit', async () => {
    boxes = answerBoxes('256 MB');
    await run('deis.app.settings', new Target(cluster.id, undefined, undefined, { name: 'shop', setting: 'memoryMb' }));
    assert.equal(settings.memoryMb, 256);
  });

  it('a user gets a password, pauses the work, and closes the site with a page of her own', async () => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-page-'));
    const page = path.join(folder, 'closed.html');
    writeFileSync(page, '<h1>Bientôt</h1>');
    const { showOpenDialog } = vscode.window;
    Object.assign(vscode.window, { showOpenDialog: async () => [vscode.Uri.file(page)] });
    const lists = choosing('Password', 'Generate', 'Jobs and workers', 'Off', 'Maintenance', 'my own page');
    boxes = answerBoxes();
    try {
      for (let turn = 0; turn < 3; turn++)
        await run('deis.app.settings', new Target(cluster.id, undefined, undefined, { name: 'shop' }));
    } finally {
      lists.restore();
      Object.assign(vscode.window, { showOpenDialog });
      rmSync(folder, { recursive: true });
    }
    assert.deepEqual(sent, [
      { app: 'shop', password: 'new' },
      { app: 'shop', areJobsOff: true },
      { app: 'shop', isClosed: true, page: '<h1>Bientôt</h1>' },
    ]);
    assert.deepEqual(lists.lists[0]?.slice(0, 3), ['Password', 'Jobs and workers', 'Maintenance']);
    assert.match(boxes.shown[0]?.text ?? '', /secret/);
    assert.equal(boxes.shown[1]?.text, 'Turned the jobs and workers of shop off.');
    assert.deepEqual(
      boxes.shown.map(({ buttons }) => buttons),
      [['Copy Password', 'Close'], [], ['Open as Owner', 'Copy Link']],
    );
  });

  it('a user pastes a list of networks, and a program reads and clears it', async () => {
    boxes = answerBoxes(' 203.0.113.0/24,\r\n2001:db8::/32 ');
    await run('deis.app.trustProxy');
    assert.deepEqual(await run('deis.app.trustProxy', { cluster: cluster.id }), {
      networks: ['203.0.113.0/24', '2001:db8::/32'],
    });
    await run('deis.app.trustProxy', { cluster: cluster.id, networks: [] });
    assert.deepEqual(networks, []);
  });
});
