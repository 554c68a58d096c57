/** No change erases the SQLite database of an app without a question to a user, or an order of a program or a push. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { requireConsentOnNodes } from '../../../src/core/model/cluster/diskLoss';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { rollBack } from '../../../src/ui/apps/rollBack';
import { scaleApp } from '../../../src/ui/apps/scale';
import { setConfig } from '../../../src/ui/apps/setConfig';
import { Target } from '../../../src/ui/target';
import { updateNodes } from '../../../src/ui/upkeep/updateNodes';
import { openEditorOn } from './codingAgent';
import { answering, CLUSTER, Computer, CONTEXT, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

const Dockerfile = 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]';
const DATABASE = { kind: 'sqlite', subject: '/app/shop.db', text: '' };
const ERASES = /erases .* the SQLite database \/app\/shop\.db/;

const compose = (prices: string): Files => ({
  'compose.yaml': `services:\n  web: { build: ., ports: [80], environment: { PRICES: ${prices} } }`,
});

/** The app runs the code `old` and has written a database. The folder has the code `new`. */
async function withData(t: TestContext, files: Files = {}) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile, code: 'old', ...files });
  await computer.deploy('', answering('Deploy'));
  await cluster.write('shop', { kind: 'sqlite', path: DATABASE.subject });
  computer.write({ code: 'new' });
  return { cluster, computer, code: () => cluster.running('shop')?.code };
}

const dismiss = ({ core }: Computer) =>
  core.ask(CLUSTER, 'checks', 'dismissWarning', { app: 'shop', ...DATABASE, isDismissed: true }, CONTEXT);

describe('The data on the disks of processes', () => {
  for (const [kind, files] of Object.entries({ 'one Dockerfile': {}, 'a plan': compose('euros') }))
    it(`is asked about before the build of ${kind}, and again for each try`, async (t) => {
      const { cluster, computer, code } = await withData(t, files);
      await computer.deploy();
      assert.equal(cluster.builds, 1);

      cluster.before('releasePrepared', () => Promise.reject(new Error('The release fails.')));
      assert.match(textOf(await computer.deploy('', answering('Erase')), 'dialog'), ERASES);
      assert.match(textOf(await computer.deploy(), 'dialog'), ERASES);
      assert.equal(code(), 'old');

      await computer.deploy('', answering('Erase'));
      assert.equal(code(), 'new');
    });

  it('is asked about again if the copy is incomplete', async (t) => {
    const { computer, code } = await withData(t);
    Object.assign(vscode.window, { showOpenDialog: async () => [vscode.Uri.file(computer.home)] });
    t.after(() => Reflect.deleteProperty(vscode.window, 'showOpenDialog'));
    const shown = await computer.deploy('', answering('Copy'));
    assert.equal(shown.filter(({ text }) => ERASES.test(text)).length, 2);
    assert.equal(code(), 'old');
  });

  it('is copied by Copy and Deploy after the build, while the old processes still run', async (t) => {
    const { cluster, computer, code } = await withData(t);
    Object.assign(vscode.window, { showOpenDialog: async () => [vscode.Uri.file(computer.home)] });
    t.after(() => Reflect.deleteProperty(vscode.window, 'showOpenDialog'));
    const copiedFrom: unknown[] = [];
    t.mock.method(computer.core.apps, 'saveData', async () => {
      copiedFrom.push(code(), cluster.builds);
      return { folder: computer.home, files: 1, warnings: [] };
    });
    await computer.deploy('', answering('Copy and Deploy'));
    assert.deepEqual(copiedFrom, ['old', 2]);
    assert.equal(code(), 'new');
  });

  it('is asked about again if its node has fallen silent during the build, so that nothing could be copied', async (t) => {
    const { cluster, computer, code } = await withData(t);
    const [node, silent] = cluster.nodes.nodes;
    silent.report.containers = node.report.containers ?? [];
    node.report.containers = [];
    // The cluster remembers a database, but not the files of other formats.
    silent.writtenData = [{ type: 'web', workDir: '/app', files: ['/app/data/orders.csv'] }];
    node.writtenData = [];
    await cluster.nodes.pass(5);
    Object.assign(vscode.window, { showOpenDialog: async () => [vscode.Uri.file(computer.home)] });
    t.after(() => Reflect.deleteProperty(vscode.window, 'showOpenDialog'));
    cluster.before('prepareArchive', () => {
      silent.isStalled = true;
      return cluster.nodes.pass(30);
    });
    const shown = await computer.deploy('', answering('Copy and Deploy'));
    assert.deepEqual([cluster.builds, code()], [2, 'old']);
    assert.match(textOf(shown), /may be missing, because it did not answer/);
    assert.equal(shown.filter(({ text }) => text.includes('Erase the data that shop has written')).length, 2);
  });

  it('is named by Update Nodes', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t));
    t.mock.method(computer.core.apps, 'list', async () => [{ id: 'shop', warnings: [DATABASE] }]);
    assert.match(textOf(await computer.run(updateNodes, undefined, answering())), /shop keeps an SQLite database/);
  });

  it('is still named if the node that answers knows no apps', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t));
    const snapshot = { ...computer.core.snapshot(), appWarnings: [{ ...DATABASE, app: 'shop' }] };
    t.mock.method(computer.core, 'snapshot', () => snapshot);
    assert.match(textOf(await computer.run(updateNodes, undefined, answering())), /shop keeps an SQLite database/);
  });

  it('has a warning whose dialog offers a copy, and dismisses it', async (t) => {
    const { computer } = await withData(t);
    const ask = t.mock.method(computer.core, 'ask');
    const row = new Target(CLUSTER, undefined, undefined, { name: 'shop', warning: DATABASE });
    const [dialog] = await computer.run(appSettings, row, answering('Dismiss…', 'Only This Warning'));
    assert.equal(dialog?.text, 'shop: SQLite data at risk');
    assert.deepEqual(dialog.choices, ['Add Database…', 'Copy to This Computer…', 'Ask Coding Agent', 'Dismiss…']);
    const { kind, subject } = DATABASE;
    assert.deepEqual(ask.mock.calls[0]?.arguments[3], { app: 'shop', kind, subject, isDismissed: true });
  });

  it('can be kept without losing the edits of that deploy', async (t) => {
    const { cluster, computer } = await withData(t, compose('euros'));
    computer.write({ 'deis.jsonc': readFileSync(`${computer.folder}/deis.jsonc`, 'utf8').replace('euros', 'pounds') });
    await computer.deploy('', answering('Apply and Deploy'));
    assert.equal(cluster.running('shop')?.env['PRICES'], 'euros');
    await computer.deploy('', answering('Apply and Deploy', 'Erase'));
    assert.equal(cluster.running('shop')?.env['PRICES'], 'pounds');
  });

  it('is asked about before a rollback', async (t) => {
    const { computer, code } = await withData(t);
    await computer.deploy('', answering('Erase'));
    assert.match(textOf(await computer.rollBack('shop', 1), 'dialog'), ERASES);
    assert.equal(code(), 'new');
  });

  it('stops a program without eraseData, but only at a change that ends processes', async (t) => {
    const { computer, code } = await withData(t);
    const warningOf = async (command: typeof setConfig, args: object) =>
      ((await computer.call(command, { app: 'shop', ...args })) as { warning?: string } | undefined)?.warning ?? '';
    async function assertNeedsOrder(command: typeof setConfig, args: object): Promise<void> {
      await assert.rejects(warningOf(command, args), /shop\.db.*"eraseData": true/);
      assert.match(await warningOf(command, { ...args, eraseData: true }), ERASES);
    }
    assert.match(textOf(await computer.deployAsApiCaller('shop', '', {}), 'error'), /shop\.db.*"eraseData": true/);
    assert.equal(code(), 'old');
    assert.match(textOf(await computer.deployAsApiCaller('shop', '', { eraseData: true })), ERASES);
    assert.equal(code(), 'new');
    await assertNeedsOrder(rollBack, { release: 1 });
    assert.equal(code(), 'old');

    await assertNeedsOrder(setConfig, { values: { A: 'b' } });
    assert.equal(await warningOf(setConfig, { values: { A: 'b' } }), '');
    await assertNeedsOrder(appSettings, { memoryMb: 200 });
    assert.equal(await warningOf(appSettings, { memoryMb: 200, compression: false }), '');
    assert.equal(await warningOf(scaleApp, { processes: { web: 4 } }), '');
    await assertNeedsOrder(scaleApp, { processes: { web: 1 } });
  });

  it('stops every tool of a coding agent, which may run without a confirmation', async (t) => {
    const { cluster, computer, code } = await withData(t);
    await computer.call(setConfig, { app: 'shop', values: { COLOUR: 'teal' }, eraseData: true });
    const { useTool } = await openEditorOn(t, computer);
    for (const [tool, input] of Object.entries({
      deis_deploy: {},
      deis_setValues: { values: { A: 'b' } },
      deis_scale: { processes: { web: 1 } },
      deis_rollBack: { release: 1 },
    }))
      assert.match((await useTool(tool, { ...input, eraseData: true })).text, /shop\.db[^]*Only the user/, tool);
    assert.deepEqual([code(), cluster.record('shop').releases.length], ['old', 2]);

    await dismiss(computer);
    await useTool('deis_deploy');
    assert.equal(code(), 'new');
  });

  it('stops neither a user nor a program if it is dismissed', async (t) => {
    const { computer, code } = await withData(t);
    await dismiss(computer);
    await computer.deploy();
    assert.equal(code(), 'new');
    computer.write({ code: 'newer' });
    await computer.deployAsApiCaller('shop', '', {});
    assert.equal(code(), 'newer');
  });

  it('stops a program that takes its node down, but no other node', () => {
    const process = { app: 'shop', release: 'v1', type: 'web', number: 1, state: 'running' } as const;
    const processes = [
      { ...process, node: 'deis-1', isStale: false },
      { ...process, node: 'dead', isStale: true },
    ];
    const cluster = { appWarnings: [{ ...DATABASE, app: 'shop' }], processes };
    for (const node of ['deis-1', undefined]) {
      assert.throws(() => requireConsentOnNodes(cluster, node, false), /shop keeps .*"eraseData": true/);
      assert.match(requireConsentOnNodes(cluster, node, true)?.warning ?? '', /shop keeps/);
    }
    for (const node of ['deis-2', 'dead']) assert.equal(requireConsentOnNodes(cluster, node, false), undefined);
  });

  it('stops Update Nodes for a program', async (t) => {
    const computer = new Computer(t, await MemoryCluster.start(t));
    t.mock.method(computer.core.apps, 'list', async () => [{ id: 'shop', warnings: [DATABASE] }]);
    Object.assign(computer.core, { snapshots: () => [computer.core.snapshot()] });
    await assert.rejects(computer.call(updateNodes, { confirmed: true }), /shop keeps .*"eraseData": true/);
  });

  it('stops a push unless it has -o erase-data', async (t) => {
    const { computer, code } = await withData(t);
    t.after(() => Reflect.deleteProperty(process.env, 'GIT_PUSH_OPTION_0'));
    for (const option of ['', 'force']) {
      process.env['GIT_PUSH_OPTION_0'] = option;
      assert.match(textOf(await computer.push('shop'), 'error'), /shop\.db.*-o erase-data/);
      assert.equal(code(), 'old');
    }
    process.env['GIT_PUSH_OPTION_0'] = 'erase-data';
    assert.match(textOf(await computer.push('shop')), ERASES);
    assert.equal(code(), 'new');
  });
});
