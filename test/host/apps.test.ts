import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import * as vscode from 'vscode';
import type { AppOperations } from '../../src/core/apps/appOperations';
import { isCancelled } from '../../src/core/model/errors';
import type { AppDetails, ClusterApps } from '../../src/core/model/cluster/apps';
import type { ClusterSnapshot } from '../../src/core/model/cluster/snapshot';
import type { Operator } from '../../src/core/operator';
import { deisApps } from '../../src/platforms/deis/apps/deisApps';
import type { Services } from '../../src/ui/calls/services';
import { appCommands } from '../../src/ui/apps/commands';
import { askForConfigLines } from '../../src/ui/apps/configInput';
import { LazyOperator } from '../../src/ui/lazyOperator';
import { readCall } from '../../src/ui/target';
import { appsRow } from '../../src/ui/apps/appRows';
import { otherUnitsRow } from '../../src/ui/admin/platformRows';
import type { Row } from '../../src/ui/rows/row';
import { unitSeen } from '../samples';
import { answerBoxes, choosing } from './window';
import { DEIS, inFleet } from '../software';

const cluster: ClusterSnapshot = {
  id: 'deis-aaaaa',
  name: 'deis',
  provider: 'practice',
  state: 'healthy',
  summary: '',
  domain: 'example.com',
  nodes: [1, 2].map((n) => ({ name: `deis-${n}`, instanceId: n, state: 'ready', vote: 'follower' })),
  ...inFleet([
    unitSeen('shop_v3.web.1.service', 'active running'),
    unitSeen('shop_v3.web.2.service', 'active running', 2),
  ]),
  software: DEIS,
  platform: { state: 'complete', missing: [], stopped: [] },
  steps: [],
  cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
};

const details: AppDetails = {
  processes: [],
  releases: [
    { version: 3, summary: 'ann added TOKEN' },
    { version: 2, summary: 'ann deployed 4e3d2f1' },
  ],
  withImage: [3, 2],
  domains: ['www.example.com'],
  configNames: ['TOKEN'],
};

/** Records the calls of one cluster's apps. */
class FakeApps {
  readonly done: string[] = [];
  known: ClusterApps | undefined = { apps: [{ id: 'shop', owner: 'ann', structure: { web: 2 } }], seenAt: Date.now() };

  /** What the controller answers. */
  current = details;
  building: string[] = [];
  clusters: readonly ClusterSnapshot[] = [{ ...cluster, domain: undefined } as unknown as ClusterSnapshot];
  connect: (() => Duplex) | undefined;
  runCommand: AppOperations['run'] = () => Promise.resolve({ exitCode: 3, output: 'oops\n' });
  readonly subscriptions: { dispose(): void }[] = [];

  get operator(): Operator {
    const note =
      (what: string) =>
      (_id: string, ...args: unknown[]): Promise<undefined> => {
        const given = args.filter((arg) => arg !== undefined && !Object.hasOwn(arg ?? {}, 'signal'));
        this.done.push([what, ...given.map((arg) => JSON.stringify(arg))].join(' '));
        return Promise.resolve(undefined);
      };
    const apps: Partial<AppOperations> = {
      appsOf: () => this.known,
      rulesOf: () => deisApps.rules,
      detailsOf: () => details,
      currentDetailsOf: () => details,
      list: () => Promise.resolve([...(this.known?.apps ?? [])]),
      readDetails: () => Promise.resolve(this.current),
      readScale: (_id, app) =>
        Promise.resolve({ structure: this.known?.apps.find(({ id }) => id === app)?.structure ?? {}, types: ['web'] }),
      scale: note('scale'),
      setConfig: note('configure'),
      removeDomain: note('remove'),
      rollBack: note('roll back'),
      destroy: note('destroy'),
      run: (...args) => this.runCommand(...args),
      addresses: {
        isPrivate: (_id, app) => Promise.resolve(app === 'inner'),
        tunnelToRouter: (_id, client) =>
          new Promise((resolve) =>
            client.once('data', () => client.write('HTTP/1.0 200 OK\r\n\r\nthrough SSH', () => resolve())),
          ),
        findLocal: () => Promise.resolve(undefined),
        findForBrowser: () => Promise.resolve(undefined),
        findLocalHttps: () => Promise.resolve(undefined),
        findPublic: (_id, _app, host) => Promise.resolve(`http://${host}`),
        connectToRouter: () =>
          this.connect === undefined ? Promise.reject(new Error('no answer')) : Promise.resolve(this.connect()),
      },
    };
    // Only the methods that these commands use.
    return {
      apps,
      deploys: { building: () => this.building },
      snapshots: () => this.clusters,
      onDidChange: () => ({ dispose: () => undefined }),
    } as unknown as Operator;
  }

  /** Like a click on a row, or a call by a program. */
  async run(id: string, argument?: unknown): Promise<unknown> {
    const operator = new LazyOperator(
      () => Promise.resolve(this.operator),
      () => Promise.resolve(true),
    );
    const log = { debug: () => undefined };
    const workspaceState = { get: () => undefined, update: () => Promise.resolve() };
    const services = { operator, log, context: { subscriptions: this.subscriptions, workspaceState } };
    return await appCommands[id]?.(services as unknown as Services, readCall(argument));
  }
}

/** An input box into which a text is pasted, followed by Enter. */
function pastingBox(text: string): vscode.InputBox {
  const changed = new vscode.EventEmitter<string>();
  const accepted = new vscode.EventEmitter<void>();
  const box: Partial<vscode.InputBox> = {
    onDidChangeValue: changed.event,
    onDidAccept: accepted.event,
    onDidHide: new vscode.EventEmitter<void>().event,
    show: () => {
      box.value = text;
      changed.fire(text);
      accepted.fire();
    },
    dispose: () => undefined,
  };
  return box as vscode.InputBox; // Nothing else of it is used.
}

const all = (row: Row): Row[] => [row, ...row.children().flatMap(all)];

describe('Apps in the window', () => {
  let apps: FakeApps;
  let boxes: ReturnType<typeof answerBoxes> | undefined;
  beforeEach(() => (apps = new FakeApps()));
  afterEach(() => boxes?.restore());

  const rows = (): Row[] => {
    const root = appsRow(cluster, apps.operator);
    assert.ok(root);
    return all(root);
  };
  const row = (label: string): Row => {
    const found = rows().find(({ facts }) => facts.label === label);
    assert.ok(found, label);
    return found;
  };

  it('the tree shows processes with their nodes, releases, domains, and no values', () => {
    assert.deepEqual(
      rows().map(({ facts }) => `${facts.label}: ${facts.description ?? ''}`),
      [
        'Apps: 1',
        'shop: 2 of 2 running',
        'web: 2 of 2 running',
        'web.1: deis-1 · v3',
        'web.2: deis-2 · v3',
        'Releases: v3',
        'v3: current · ann added TOKEN',
        'v2: ann deployed 4e3d2f1',
        'Domains: 1',
        'www.example.com: ',
        'Configuration: 1 variable',
        'TOKEN: ••••••',
      ],
    );
    assert.equal(otherUnitsRow(cluster), undefined);
  });

  it('a platform without apps offers the first deploy, and the login if it is needed', () => {
    apps.known = { apps: [], seenAt: Date.now() };
    assert.equal(rows().at(-1)?.facts.command?.command, 'deis.app.deploy');
    apps.known = { apps: [], problem: 'Log in.', needsLogin: true };
    assert.equal(rows()[1]?.facts.command?.command, 'deis.admin.logIn');
  });

  it('an app says "building" during its deploy, even before the platform lists it', () => {
    apps.building = ['shop', 'blog'];
    assert.deepEqual(
      ['Apps', 'shop', 'blog'].map((label) => row(label).facts.description),
      ['2', 'building · 2 of 2 running', 'building'],
    );
  });

  it('Scale App on a row asks only for the number', async () => {
    boxes = answerBoxes('4');
    await apps.run('deis.app.scale', row('web'));

    assert.deepEqual(apps.done, ['scale "shop" {"web":4}']);
    assert.match(boxes.shown[0]?.text ?? '', /Now: 2 web processes/);
  });

  it('Destroy App needs the name of the app', async () => {
    boxes = answerBoxes('shop?', undefined);
    await apps.run('deis.app.destroy', row('shop'));
    assert.deepEqual(apps.done, []);
    boxes.restore();

    boxes = answerBoxes('shop');
    await apps.run('deis.app.destroy', row('shop'));
    assert.deepEqual(apps.done, ['destroy "shop"']);
  });

  it('pasted lines of an .env file become values, although an input box joins them', async () => {
    const before = await vscode.env.clipboard.readText();
    await vscode.env.clipboard.writeText('A=1\nB=two\n');
    const { createInputBox } = vscode.window;
    let box: vscode.InputBox | undefined;
    Object.assign(vscode.window, { createInputBox: () => (box = pastingBox('A=1B=two')) });
    try {
      assert.deepEqual(await askForConfigLines(deisApps.rules, 'shop'), { A: '1', B: 'two' });
      assert.equal(box?.password, true, 'the values are masked');
    } finally {
      Object.assign(vscode.window, { createInputBox });
      await vscode.env.clipboard.writeText(before);
    }
  });

  it('Roll Back and Remove Domain on a row ask for confirmation', async () => {
    boxes = answerBoxes('Roll Back', undefined, 'Remove Domain', undefined, undefined);
    await apps.run('deis.app.rollBack', row('v2'));
    await apps.run('deis.app.removeDomain', row('www.example.com'));
    await apps.run('deis.app.removeDomain', row('www.example.com'));

    assert.deepEqual(apps.done, ['roll back "shop" 2', 'remove "shop" "www.example.com"']);
    const results = boxes.shown.filter(({ buttons }) => buttons.length === 0).map(({ text }) => text);
    assert.deepEqual(results, ['Rolled back shop to v2.', 'Removed www.example.com from shop.']);
  });

  it('an app without a resolvable domain opens through a local port that leads to a router', async () => {
    const router = createServer((request, reply) => reply.end(`for ${request.headers.host ?? ''}`));
    await new Promise<void>((resolve) => router.listen(0, '127.0.0.1', resolve));
    const { port } = router.address() as AddressInfo;
    apps.connect = () => connect(port, '127.0.0.1');
    const args = { cluster: cluster.id, app: 'shop', openBrowser: false };
    try {
      const url = new URL(String(await apps.run('deis.app.open', args)));
      assert.equal(url.hostname, 'shop.localhost');
      const page = await fetch(`http://127.0.0.1:${url.port}/`);
      assert.equal(await page.text(), `for 127.0.0.1:${url.port}`);
    } finally {
      router.close();
      apps.subscriptions.forEach((one) => one.dispose());
    }
  });

  it('a private app opens through SSH, also while port 80 is closed', async () => {
    apps.clusters = [{ ...cluster, exposure: { bare: [], opened: [], publicPorts: [22] } }];
    try {
      const args = { cluster: cluster.id, app: 'inner', openBrowser: false };
      const url = new URL(String(await apps.run('deis.app.open', args)));
      assert.equal(url.hostname, 'inner.localhost');
      assert.equal(await (await fetch(`http://127.0.0.1:${url.port}/`)).text(), 'through SSH');
    } finally {
      apps.subscriptions.forEach((one) => one.dispose());
    }
  });

  it('Open App in Browser names a closed port instead of opening a page that does not load', async () => {
    apps.clusters = [{ ...cluster, exposure: { bare: [], opened: [], publicPorts: [22] } }];
    const args = { cluster: cluster.id, app: 'shop', openBrowser: false };

    await assert.rejects(apps.run('deis.app.open', args), /Port 80 of deis is closed/);
  });

  it('Roll Back offers only releases that have an image', async () => {
    boxes = answerBoxes(undefined);
    Object.assign(details, { withImage: [3] });
    try {
      assert.equal(row('v2').facts.context, 'appReleaseFixed');
      await apps.run('deis.app.rollBack', row('shop'));
      assert.match(boxes.shown[0]?.text ?? '', /^shop has no earlier release with an image\.$/);
    } finally {
      Object.assign(details, { withImage: [3, 2] });
    }
  });

  it('Set App Configuration offers the names that the app has now, not those that the tree saw last', async () => {
    const list = choosing();
    apps.current = { ...details, configNames: ['ADDED', 'TOKEN'] };
    try {
      await apps.run('deis.app.setConfig', row('shop'));
    } finally {
      list.restore();
    }

    assert.deepEqual(list.lists[0]?.slice(1), ['ADDED', 'TOKEN']);
  });

  it('Run Command in App opens a terminal that sends what is typed, and closing it cancels the command', async () => {
    boxes = answerBoxes('rake db:drop');
    const typed: string[] = [];
    apps.runCommand = (_id, _app, command, { signal }, terminal) =>
      new Promise((_, reject) => {
        const shown = vscode.window.terminals.find(({ name }) => name === 'Command in shop');
        const ignore = (): void => undefined;
        const write = (text: string): void => {
          typed.push(command, text);
          shown?.dispose();
        };
        terminal?.attach({ write, resize: ignore, onData: ignore, onExit: ignore, dispose: ignore });
        signal.addEventListener('abort', () => reject(signal.reason as Error));
        shown?.sendText('yes', false);
      });

    await assert.rejects(apps.run('deis.app.run', row('shop')), isCancelled);

    assert.deepEqual(typed, ['rake db:drop', 'yes']);
  });

  it('app commands show no dialog when a program calls them', async () => {
    boxes = answerBoxes();
    const args = { cluster: cluster.id, app: 'shop' };
    await apps.run('deis.app.scale', { ...args, processes: { web: 1 } });
    await apps.run('deis.app.setConfig', { ...args, values: { A: '1', B: null } });
    await apps.run('deis.app.destroy', { ...args, confirmed: true });
    assert.deepEqual(apps.done, ['scale "shop" {"web":1}', 'configure "shop" {"A":"1","B":null}', 'destroy "shop"']);

    await assert.rejects(apps.run('deis.app.destroy', args), /"confirmed": true/);
    await assert.rejects(apps.run('deis.app.scale', { ...args, processes: { web: '1' } }), /a number for each type/);
    await assert.rejects(apps.run('deis.app.setConfig', { ...args, values: { A: 1 } }), /must be an object of strings/);
    assert.deepEqual(await apps.run('deis.app.run', { ...args, command: 'x' }), { exitCode: 3, output: 'oops\n' });
    assert.deepEqual(boxes.shown, []);
  });
});
