import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { folderReader } from '../../src/adapters/folder/folderReader';
import { BuildFailure } from '../../src/core/deploy/dockerfile/parse';
import { compareConfig } from '../../src/core/apps/appOperations';
import { createDeployOperations } from '../../src/core/deploy/deployOperations';
import type { OperatorParts } from '../../src/core/operations/operatorParts';
import { DeployFailure } from '../../src/core/model/deploys/deployFailure';
import { ClusterError } from '../../src/core/model/errors';
import type { FolderSource } from '../../src/core/ports/apps';
import { deisApps } from '../../src/platforms/deis/apps/deisApps';
import { deployApp, deployAppTo } from '../../src/ui/deploy/deploy';
import { takeInterruptedDeploys } from '../../src/ui/deploy/unfinishedDeploys';
import { setConfig } from '../../src/ui/apps/setConfig';
import type { Command, Services } from '../../src/ui/calls/services';
import { readCall, Target } from '../../src/ui/target';
import { DEIS } from '../software';
import { fakeRun } from './fakeDeploy';
import { answerBoxes, choosing } from './window';
import { createPlanner } from '../../src/planner/createPlanner';

const DOCKERFILE = 'FROM busybox\nRUN --mount=type=cache,target=/a true\nCOPY --link . .\nEXPOSE 80\n';

describe('From the Explorer', () => {
  const home = mkdtempSync(path.join(os.tmpdir(), 'deis-explorer-'));
  let folder: string;
  /** The apps of each cluster. */
  let clusters: Record<string, string[]>;
  /** What was deployed, configured and shown. */
  let done: unknown[];
  let failure: Error | undefined;
  let services: Services;

  const file = (name: string): string => path.join(folder, name);
  const write = (name: string, text: string): void => writeFileSync(file(name), text);

  beforeEach(() => {
    folder = path.join(mkdtempSync(path.join(home, 'a-')), 'shop');
    mkdirSync(folder);
    [clusters, done, failure] = [{ one: [] }, [], undefined];
    const snapshots = () =>
      Object.keys(clusters).map((id) => ({
        id,
        name: id,
        provider: 'practice',
        state: 'healthy',
        software: DEIS,
        nodes: [],
        units: [],
        platform: { state: 'complete' },
      }));
    const parts = { deps: { deployTools: { folders: folderReader } } } as unknown as OperatorParts;
    const deploys = {
      ...createDeployOperations(parts, { planner: createPlanner(folderReader) } as never),
      canPush: () => Promise.resolve(undefined),
      run: fakeRun(({ cluster: { id }, app, source: given }) => {
        const source = given as FolderSource;
        if (failure !== undefined) return Promise.reject(failure);
        done.push(
          `${source.dockerfile ?? 'Dockerfile'} as ${app} on ${id}`,
          ...(source.context === undefined ? [] : [source.context]),
        );
        clusters[id] = [...new Set([...(clusters[id] ?? []), app])];
        return Promise.resolve({ app, address: '', isAnswering: true });
      }),
    };
    const apps = {
      rulesOf: () => deisApps.rules,
      appsOf: () => undefined,
      list: (id: string) => Promise.resolve(clusters[id]?.map((app) => ({ id: app, structure: {} }))),
      compareConfig: (id: string, app: string, values: Record<string, string>) =>
        clusters[id]?.includes(app) === true
          ? Promise.resolve(compareConfig({ SAME: 'secret-1', OLD: 'secret-2', OTHER: 'secret-3' }, values))
          : Promise.reject(new ClusterError('No such app.', { code: 'notFound' })),
      setConfig: (_id: string, app: string, values: object) => Promise.resolve(void done.push([app, values])),
    };
    const stored = new Map<string, unknown>();
    services = {
      operator: {
        get: () => Promise.resolve({ deploys, apps, refresh: () => Promise.resolve() }),
        find: (id: string) => snapshots().find((cluster) => cluster.id === id),
        snapshots,
      },
      documents: { showWhile: (_title: string, text: string, ask: () => unknown) => (done.push(text), ask()) },
      log: { error: () => undefined },
      context: {
        subscriptions: [],
        asAbsolutePath: (name: string) => name,
        workspaceState: { get: (key: string) => stored.get(key), update: stored.set.bind(stored) },
      },
    } as unknown as Services; // Only what the commands use.
  });
  after(async () => {
    await vscode.commands.executeCommand('workbench.action.closeAllEditors');
    rmSync(home, { recursive: true, force: true });
  });

  /** Runs a command on a file. Gives the labels of each list, and the text of each box but the result. */
  async function click(command: Command, name: string, picks: string[] = [], typed: string[] = []): Promise<string[]> {
    const lists = choosing(...picks);
    const boxes = answerBoxes(...typed);
    try {
      await command(services, readCall(vscode.Uri.file(file(name))));
      const asked = boxes.shown.map(({ text }) => text).filter((text) => !/is running at|^Changed/.test(text));
      return [...lists.lists.map((labels) => labels.join()), ...asked];
    } finally {
      lists.restore();
      boxes.restore();
    }
  }

  async function edit(name: string, range: vscode.Range, text: string): Promise<vscode.TextDocument> {
    const document = await vscode.workspace.openTextDocument(file(name));
    const change = new vscode.WorkspaceEdit();
    change.replace(document.uri, range, text);
    assert.ok(await vscode.workspace.applyEdit(change));
    return document;
  }

  const problemLines = (): number[] =>
    vscode.languages.getDiagnostics(vscode.Uri.file(file('Dockerfile'))).map(({ range }) => range.start.line + 1);

  async function problemsAt(...lines: number[]): Promise<void> {
    while (problemLines().join() !== lines.join()) {
      await new Promise((resolve) => {
        const subscription = vscode.languages.onDidChangeDiagnostics(() => resolve(subscription.dispose()));
      });
    }
  }

  it('the second deploy asks nothing, saves the editors, and leaves nothing in the folder', async () => {
    write('Dockerfile', DOCKERFILE);
    await click(deployApp, '.', [], ['store']);
    clusters['two'] = [];
    await edit('Dockerfile', new vscode.Range(0, 0, 0, 0), '# unsaved\n');
    assert.deepEqual(await click(deployApp, 'Dockerfile'), []);
    assert.deepEqual(done, ['Dockerfile as store on one', 'Dockerfile as store on one']);
    assert.match(readFileSync(file('Dockerfile'), 'utf8'), /^# unsaved/);
    assert.deepEqual(readdirSync(folder), ['Dockerfile']);
  });

  it('the folder above is offered when a COPY needs it, and remembered', async () => {
    write('Dockerfile', 'FROM busybox\nCOPY shop /shop\nEXPOSE 80\n');
    await click(deployApp, '.', ['Send a-'], ['store']);
    assert.deepEqual(await click(deployApp, 'Dockerfile'), []);
    const once = ['Dockerfile as store on one', path.dirname(folder)];
    assert.deepEqual(done, [...once, ...once]);
  });

  it('each Dockerfile of a folder has its own app, and Deploy App Elsewhere changes it if the user agrees', async () => {
    for (const name of ['dockerfile', 'Dockerfile.prod']) write(name, DOCKERFILE);
    await click(deployApp, 'dockerfile', [], ['test']);
    await click(deployApp, 'Dockerfile.prod', ['New app'], ['live']);
    clusters['two'] = [];
    await click(deployAppTo, 'Dockerfile.prod', ['two'], ['live', '', 'Always Deploy to two']);
    for (const name of ['.', 'Dockerfile.prod']) assert.deepEqual(await click(deployApp, name), []);
    assert.deepEqual(done.slice(-2), ['Dockerfile as test on one', 'Dockerfile.prod as live on two']);
  });

  it("on an app's row, a deploy elsewhere takes the app's folder, and asks for the cluster and the name", async () => {
    write('Dockerfile.prod', DOCKERFILE);
    await click(deployApp, 'Dockerfile.prod', [], ['shop']);
    clusters['two'] = [];
    const onRow: Command = () =>
      deployAppTo(services, readCall(new Target('one', undefined, undefined, { name: 'shop' })));

    await click(onRow, '.', ['two'], ['staging']);

    assert.equal(done.at(-1), 'Dockerfile.prod as staging on two');
  });

  it('a deploy elsewhere leaves the one-click target alone, whether it succeeds, fails or is cancelled', async () => {
    write('Dockerfile', DOCKERFILE);
    await click(deployApp, '.', [], ['shop']);
    clusters['live'] = ['shop'];
    const onRow: Command = (_, call) =>
      deployApp(services, Object.assign(call, { target: new Target('live', undefined, undefined, { name: 'shop' }) }));
    for (const command of [deployAppTo, onRow]) {
      for (const outcome of [undefined, new BuildFailure('Failed'), new vscode.CancellationError()]) {
        failure = outcome;
        const shown = await click(command, '.', ['live', 'shop']).catch(() => []);
        failure = undefined;
        assert.deepEqual(await click(deployApp, '.'), []);
        assert.equal(done.at(-1), 'Dockerfile as shop on one');
        if (outcome === undefined) assert.match(shown.join(), /shop on live this time.*goes to shop on one/);
      }
    }
  });

  it('a first deploy that is cancelled sets no target', async () => {
    write('Dockerfile', DOCKERFILE);
    failure = new vscode.CancellationError();
    await assert.rejects(click(deployApp, '.', [], ['live']));
    failure = undefined;
    assert.match((await click(deployApp, '.')).join(), /New App/);
  });

  it('a folder with two deployed Dockerfiles asks which one is meant', async () => {
    for (const name of ['test', 'prod']) {
      write(`Dockerfile.${name}`, DOCKERFILE);
      await click(deployApp, `Dockerfile.${name}`, ['New app'], [name]);
    }
    assert.match((await click(deployApp, '.')).join(), /Use Dockerfile\.prod.*Use Dockerfile\.test/);
  });

  it('a script with Windows line endings is converted only if the user agrees', async () => {
    write('Dockerfile', DOCKERFILE);
    write('start.sh', 'echo ä\r\n');
    failure = new DeployFailure(
      'CRLF',
      { code: 'unitFailed' },
      {
        windowsScripts: { folder, names: ['start.sh'] },
      },
    );
    await click(deployApp, '.', [], ['shop']);
    assert.equal(readFileSync(file('start.sh'), 'utf8'), 'echo ä\r\n');
    await click(deployApp, '.', [], ['Convert and Deploy Again']);
    const { deploys } = await services.operator.get();
    await new Promise<void>((resolve) => {
      deploys.run = () => (resolve(), Promise.reject(new vscode.CancellationError()));
    });
    assert.equal(readFileSync(file('start.sh'), 'utf8'), 'echo ä\n');
  });

  it('a remembered app or cluster that is gone is asked for again', async () => {
    write('Dockerfile', DOCKERFILE);
    await click(deployApp, '.', [], ['store']);
    clusters = { one: [] };
    assert.match((await click(deployApp, '.')).join(), /store no longer exists on one/);
    clusters = { two: ['store'] };
    assert.deepEqual(await click(deployApp, '.'), ['two,$(add) A new cluster…']);
    assert.equal(done.length, 1);
  });

  it('a Dockerfile is shown before it is written, and nothing is overwritten', async () => {
    write('index.html', '');
    await click(deployApp, '.');
    assert.match(String(done[0]), /FROM nginx[^]*\.env\*/);
    assert.deepEqual(readdirSync(folder), ['index.html']);

    write('.dockerignore', 'mine\n');
    await click(deployApp, '.', ['Write and Deploy'], ['shop']);
    assert.match(String(done[1]), /lets `\.env` into the image/);
    assert.ok(String(done[1]).includes(readFileSync(file('Dockerfile'), 'utf8')));
    assert.deepEqual([readFileSync(file('.dockerignore'), 'utf8'), done[2]], ['mine\n', 'Dockerfile as shop on one']);
  });

  it('a folder without an app is told what it lacks', async () => {
    await assert.rejects(click(deployApp, '.'), /shop has no Dockerfile, and no app was found/);
    write('index.php', '');
    await assert.rejects(click(deployApp, '.'), /none can be written for it\. It is a PHP app/);
    assert.equal(existsSync(file('.dockerignore')), false);
  });

  it("what a platform can't build moves with its line and ends with it", async () => {
    write('Dockerfile', DOCKERFILE);
    failure = new BuildFailure(
      'Too old',
      2,
      [2, 3].map((line) => ({ line, message: 'Too old' })),
    );
    await click(deployApp, '.', [], ['shop']);
    assert.deepEqual(problemLines(), [2, 3]);
    const document = await edit('Dockerfile', new vscode.Range(1, 0, 2, 0), '');
    await problemsAt(2);
    await document.save();
    failure = undefined;
    assert.deepEqual(await click(deployApp, '.'), [], 'the failed deploy is remembered');
    assert.deepEqual(problemLines(), []);
  });

  it('the line of a failed build is outdated by any change', async () => {
    write('Dockerfile', DOCKERFILE);
    failure = new BuildFailure('The build failed', 3);
    await click(deployApp, '.', [], ['shop']);
    assert.deepEqual(problemLines(), [3]);
    const document = await edit('Dockerfile', new vscode.Range(0, 12, 0, 12), ':stable');
    await problemsAt();
    await document.save();
  });

  it('a failed start is reported with its cause', async () => {
    write('Dockerfile', DOCKERFILE);
    await click(deployApp, '.', [], ['shop']);
    const message = 'The module express was not found.';
    failure = new DeployFailure(message, { code: 'unitFailed' }, { step: 'start', nextStep: 'Add it.' });
    assert.deepEqual(await click(deployApp, '.'), [message]);
  });

  it("an .env file is listed by names, and goes to its folder's app in one change", async () => {
    write('Dockerfile', DOCKERFILE);
    await click(deployApp, '.', [], ['shop']);
    clusters = { one: ['blog', 'shop'], two: [] };
    write('.env', 'NEW=secret-4\nSAME=secret-1\nexport OLD="secret-5"\n');
    const [question = '', ...more] = await click(setConfig, '.env', [], ['Set and Release']);
    assert.match(question, /shop on one with \.env\?\nAdded: NEW\n+Changed: OLD\n+Kept: OTHER, SAME\n/);
    assert.doesNotMatch(question, /secret/);
    assert.deepEqual([more, done.slice(1)], [[], [['shop', { NEW: 'secret-4', OLD: 'secret-5' }]]]);

    clusters = { one: ['blog'] };
    write('.env', 'SAME=secret-1\n');
    assert.match((await click(setConfig, '.env')).join(), /blog on one already has all the values in \.env/);
    write('.env', 'A=1\nsecret-6\n');
    await assert.rejects(
      click(setConfig, '.env'),
      /^ClusterError: No variables from \.env were set\. Line 2 has no "="/,
    );
    assert.equal(done.length, 2);
  });

  it('only a deploy that the closing window cancels is left for the next window, and without its password', async () => {
    write('Dockerfile', DOCKERFILE);
    for (failure of [undefined, new BuildFailure('Failed'), new vscode.CancellationError()]) {
      await click(deployApp, '.', [], ['shop']).catch(() => []);
      assert.deepEqual(takeInterruptedDeploys(services), []);
    }
    Object.assign(services.operator, { isDisposed: true });
    const login = { username: 'ada', password: 'secret' };
    await assert.rejects(deployApp(services, readCall({ cluster: 'one', app: 'shop', image: 'nginx', login })));
    assert.deepEqual(takeInterruptedDeploys(services), [
      { clusterId: 'one', app: 'shop', source: { kind: 'image', image: 'nginx' } },
    ]);
    assert.deepEqual(takeInterruptedDeploys(services), []);
  });

  it('a value that points to localhost gets a warning, and can still be set', async () => {
    clusters = { one: ['shop'] };
    const values = { DATABASE_URL: 'postgres://ada:secret@localhost/shop' };
    write('.env', `DATABASE_URL=${values.DATABASE_URL}`);
    assert.match((await click(setConfig, '.env')).join(), /DATABASE_URL points to localhost/);
    const result = await setConfig(services, readCall({ cluster: 'one', app: 'shop', values }));
    assert.match(JSON.stringify(result), /"warning":"DATABASE_URL points to localhost/);
    assert.deepEqual(done, [['shop', values]]);
  });
});
