import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { ClusterError } from '../../src/core/model/errors';
import type { PublicSnapshot } from '../../src/core/model/cluster/publicSnapshot';
import type { CreateEngine, Operator } from '../../src/core/operator';
import type { OperationContext } from '../../src/core/model/cluster/requests';
import { tokenSecret } from '../../src/core/model/cluster/secretKeys';
import type { Api } from '../../src/extension';
import { memorySecrets, windowOptions } from '../integration/adapters/window';
import { startPractice, TOKEN, type Practice } from '../../practice/test/integration/support';
import { SETTINGS } from '../samples';
import { SUITE_LIMIT } from '../suiteLimit';
import { activate, call, rejection, set } from './deis';

const context: OperationContext = { signal: new AbortController().signal, report: () => undefined };
const PASSPHRASE = ' correct horse ';

/** This window is the first computer. The second is the bundled engine with separate storage and secrets. */
describe('Using a cluster from two computers', function () {
  this.timeout(SUITE_LIMIT.timeout);
  let api: Api;
  let practice: Practice;
  let folder: string;
  let second: Operator;
  let cluster: PublicSnapshot;

  before(async () => {
    api = await activate();
    const { extensionPath } = vscode.extensions.getExtension('deis-cheap-cluster.deis-cheap-cluster') ?? assert.fail();
    process.env['PRACTICE_MAIN'] = path.join(extensionPath, 'dist', 'practice', 'main.mjs');
    practice = await startPractice('--port', '0', '--speed', 'max');
    delete process.env['PRACTICE_MAIN'];
    // Set the address before the token, so that the token is sent only to this computer.
    await set('digitalOcean.apiUrl', practice.api);
    await call('deis.token.set', { token: TOKEN });
    folder = await mkdtemp(path.join(os.tmpdir(), 'deis-second-'));
    const { createEngine } = createRequire(path.join(extensionPath, 'package.json'))('./dist/engine.js') as {
      createEngine: CreateEngine;
    };
    const secrets = memorySecrets();
    await secrets.store(tokenSecret('digitalocean'), TOKEN);
    const settings = { ...SETTINGS, apiUrl: practice.api };
    second = await createEngine(windowOptions(folder, secrets, { settings: () => settings }));
    cluster = (await call('deis.cluster.create', {
      provider: 'digitalocean',
      prefix: 'two',
      region: 'nyc3',
      size: '512mb',
      image: 'coreos-stable',
      instances: 3,
      bootstrap: 'static',
      routerMeshSize: 3,
      swapSizeMb: 4096,
      installPlatform: false,
      confirmed: true,
    })) as PublicSnapshot;
  });
  after(async () => {
    for (const { id } of api.snapshot()) await call('deis.cluster.destroy', { cluster: id, confirmed: true });
    await call('deis.token.clear', { confirmed: true });
    second.dispose();
    await set('digitalOcean.apiUrl', undefined);
    await practice.kill();
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  });

  it('Import Access updates the records after another computer has replaced a node', async () => {
    const file = path.join(folder, 'access.json');
    const { id } = cluster;
    const dropletOf = (name: string): number | undefined =>
      api
        .snapshot()
        .find((each) => each.id === id)
        ?.nodes.find((node) => node.name === name)?.dropletId;
    const before = dropletOf('two-2');

    await call('deis.cluster.exportAccess', { cluster: id, file, passphrase: PASSPHRASE });
    const text = Buffer.from(await vscode.workspace.fs.readFile(vscode.Uri.file(file))).toString('utf8');
    await second.access.import(text, PASSPHRASE);
    await practice.call('DELETE', `/v2/droplets/${before}`);
    const replaced = await second.members.replace(id, 'two-2', context);
    const after = replaced.cluster.nodes.find(({ name }) => name === 'two-2')?.instanceId;
    assert.notEqual(after, before);

    const outdated = await rejection(call('deis.cluster.resume', { cluster: id, confirmed: true }));
    assert.match(outdated.message, /records on this computer are outdated.*Import Access here/);
    await call('deis.refresh', {});
    const unknown = api.snapshot().flatMap(({ nodes }) => nodes.find(({ dropletId }) => dropletId === after) ?? []);
    assert.match(unknown[0]?.problem ?? '', /Import Access here/);

    await vscode.workspace.fs.writeFile(vscode.Uri.file(file), Buffer.from(await second.access.export(id, PASSPHRASE)));
    const wrong = await rejection(call('deis.cluster.importAccess', { file, passphrase: 'horse' }));
    assert.ok(ClusterError.is(wrong, 'wrongPassphrase'));
    assert.equal(dropletOf('two-2'), before);
    const imported = (await call('deis.cluster.importAccess', { file, passphrase: PASSPHRASE })) as PublicSnapshot;

    assert.equal(dropletOf('two-2'), after);
    assert.deepEqual(
      [imported.state, imported.nodes.map(({ state }) => state)],
      ['healthy', ['ready', 'ready', 'ready']],
    );
    const old = await rejection(
      call('deis.cluster.importAccess', { file: await writeOld(text), passphrase: PASSPHRASE }),
    );
    assert.match(old.message, /older than the records .* two-2 \(droplet \d+\) is missing from the file/);
  });

  async function writeOld(text: string): Promise<string> {
    const file = path.join(folder, 'old.json');
    await vscode.workspace.fs.writeFile(vscode.Uri.file(file), Buffer.from(text));
    return file;
  }
});
