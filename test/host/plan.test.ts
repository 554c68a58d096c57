import * as v from 'valibot';
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { folderReader } from '../../src/adapters/folder/folderReader';
import type { AppOperations } from '../../src/core/apps/appOperations';
import { createDeployOperations } from '../../src/core/deploy/deployOperations';
import type { describeForProgram } from '../../src/core/deploy/plan/plan';
import { createPlanOperations } from '../../src/core/deploy/plan/planOperations';
import { DEFAULT_SETTINGS, type AppSettings } from '../../src/core/model/appSettings';
import type { OperatorParts } from '../../src/core/operations/operatorParts';
import type { DeploySource } from '../../src/core/ports/apps';
import { describeSoftware } from '../../src/core/watch/describe';
import { swarmPlatform } from '../../src/platforms/swarm/platform';
import type { Services } from '../../src/ui/calls/services';
import { deployApp } from '../../src/ui/deploy/deploy';
import { showPlan } from '../../src/ui/deploy/planForProgram';
import { readCall } from '../../src/ui/target';
import { answerBoxes, choosing } from './window';
import { KeptPlanSchema } from '../../src/protocol/deploy/keptPlan';

const SWARM = describeSoftware(swarmPlatform);
const DOCKERFILE = 'FROM busybox\nEXPOSE 80\nCMD ["serve"]\n';
const COMPOSE = `services:
  web:
    build: .
    ports: ['8000:80']
    environment: { DB_URL: 'postgres://db/shop', SECRET_KEY: dev, API_URL: 'http://api:3000/v1', TOKEN: '\${TOKEN:?}', SITE_URL: 'http://localhost:8000' }
  jobs: { build: ., command: work hard }
  api: { build: api, expose: [3000], environment: [SECRET_KEY] }
  db: { image: postgres }
`;

interface FakeApp {
  config: Record<string, string>;
  settings: AppSettings;
  structure: Record<string, number>;
}

describe("The plan before an app's first release", () => {
  const home = mkdtempSync(path.join(os.tmpdir(), 'deis-plan-'));
  let folder: string;
  let apps: Map<string, FakeApp>;
  let deployed: [string, DeploySource][];
  let stores: Record<'databases' | 'redis', { app: string; state: string }[]>;
  let failing: string | undefined;
  let documents: string[];
  let services: Services;
  /** What the workspace and the cluster remember. */
  const stored = new Map<string, unknown>();
  const keptPlans = new Map<string, unknown>();

  function write(files: Record<string, string>): void {
    const all = {
      ...files,
      ...(files['compose.yaml'] === COMPOSE && { 'api/Dockerfile': 'FROM busybox\nCMD ["api"]\n' }),
    };
    for (const [name, text] of Object.entries(all)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), text);
    }
  }
  const app = (name = 'shop'): FakeApp => apps.get(name) ?? assert.fail(`There is no app ${name}.`);

  beforeEach(() => {
    folder = path.join(mkdtempSync(path.join(home, 'a-')), 'shop');
    mkdirSync(folder);
    [apps, deployed, stores, failing, documents] = [new Map(), [], { databases: [], redis: [] }, undefined, []];
    const cluster = () => ({
      id: 'one',
      name: 'one',
      provider: 'local',
      state: 'healthy',
      software: SWARM,
      nodes: [],
      units: [],
      platform: { state: 'complete' },
      database: { databases: stores.databases },
      redis: stores.redis,
    });
    const details = async (name: string) => ({
      configNames: Object.keys(app(name).config),
      settings: app(name).settings,
    });
    const operations = {
      rulesOf: () => swarmPlatform.apps.rules,
      list: async () => [...apps].map(([id, { structure }]) => ({ id, structure })),
      readDetails: (_id: string, name: string) => details(name),
      async create(_id: string, name: string) {
        assert.ok(!apps.has(name));
        apps.set(name, { config: {}, settings: DEFAULT_SETTINGS, structure: {} });
      },
      async setConfig(_id: string, name: string, values: object) {
        if (failing === `values of ${name}`) throw new vscode.CancellationError();
        Object.assign(app(name).config, values);
      },
      setSettings: async (_id: string, name: string, changes: object) =>
        (app(name).settings = { ...app(name).settings, ...changes }),
    };
    const platform = {
      apps: {
        rules: swarmPlatform.apps.rules,
        readDetails: (_: unknown, name: string) => details(name),
        readConfig: async (_: unknown, name: string) => ({ ...app(name).config }),
      },
    };
    const run = { platform, provider: {}, journal: { data: { nodes: [], domain: 'example.test' } } };
    const parts = {
      deps: { deployTools: { folders: folderReader }, platformOf: () => platform },
      runner: { open: async () => run },
      snapshotOf: cluster,
    } as unknown as OperatorParts;
    const store = (kind: keyof typeof stores) => ({
      plan: async (_id: string, name: string) => ({
        app: name,
        further: [],
        existing: stores[kind].find((each) => each.app === name)?.state,
        hasOwnValue: false,
      }),
      add: async (_id: string, name: string) => stores[kind].push({ app: name, state: 'attached' }),
    });
    keptPlans.clear();
    stored.clear();
    const ask = async (_id: string, _ability: string, name: string, input: { app: string }) =>
      name === 'keepPlan'
        ? keptPlans.set(input.app, v.parse(KeptPlanSchema, input))
        : { plan: keptPlans.get(input.app) };
    const core = {
      apps: operations,
      databases: store('databases'),
      redis: store('redis'),
      refresh: async () => undefined,
      lessons: { reach: () => undefined },
      plans: createPlanOperations(parts, operations as unknown as AppOperations, ask as never),
      deploys: {
        ...createDeployOperations(parts),
        canPush: async () => undefined,
        async deploy(_id: string, name: string, source: DeploySource) {
          if (failing === name) throw new vscode.CancellationError();
          deployed.push([name, source]);
          app(name).structure = { web: 3 };
          return { app: name, address: '', isAnswering: true };
        },
      },
    };
    services = {
      operator: { get: async () => core, find: cluster, snapshots: () => [cluster()] },
      documents: { showWhile: (_title: string, text: string, ask: () => unknown) => (documents.push(text), ask()) },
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

  /** Deploys the folder from the Explorer. `then` runs while the questions are still answered. */
  async function click(picks: string[] = [], typed: (string | undefined)[] = [], then?: () => Promise<void>) {
    const lists = choosing(...picks);
    const boxes = answerBoxes(...typed);
    try {
      await deployApp(services, readCall(vscode.Uri.file(folder)));
      await then?.();
      return {
        lists: lists.lists,
        boxes: boxes.shown.map(({ text }) => text).filter((text) => !text.includes('is running at')),
      };
    } finally {
      lists.restore();
      boxes.restore();
    }
  }
  const program = (args: object = { plan: true }) =>
    deployApp(services, readCall({ cluster: 'one', app: 'shop', folder, ...args }));
  const askForPlan = async () =>
    (await showPlan(services, readCall({ folder }))) as ReturnType<typeof describeForProgram>;

  it('one confirmation sets up a Compose project, and the next deploy asks nothing', async () => {
    write({
      Dockerfile: DOCKERFILE,
      'compose.yaml': COMPOSE,
      '.env': 'TOKEN=secret-1\nCOLOUR=secret-2\nCACHE=localhost:11211',
    });
    assert.equal((await click(['Cancel'])).lists.length, 1);
    assert.deepEqual([apps.size, deployed], [0, []]);
    const first = await click(['Deploy with .env']);
    assert.deepEqual([first.lists.length, first.boxes], [1, []]);
    assert.doesNotMatch([...documents, ...first.lists.flat()].join(), /secret/);
    const { SECRET_KEY = '', ...others } = app().config;
    assert.match(SECRET_KEY, /^[\da-f]{64}$/);
    assert.deepEqual(others, {
      DB_URL: '${{database.url}}',
      API_URL: 'http://shop-api.internal:3000/v1',
      SITE_URL: 'http://shop.example.test',
      TOKEN: 'secret-1',
      COLOUR: 'secret-2',
    });
    assert.deepEqual(app().settings.commands, ['jobs: work hard']);
    assert.deepEqual(app('shop-api'), {
      config: { SECRET_KEY },
      structure: { web: 3 },
      settings: { ...DEFAULT_SETTINGS, isPrivate: true, internalName: 'api' },
    });
    assert.deepEqual(stores.databases, [{ app: 'shop', state: 'attached' }]);
    assert.deepEqual(await click(), { lists: [], boxes: [] });
    const api = { kind: 'docker', folder: path.join(folder, 'api'), port: 3000 };
    const own = { kind: 'docker', folder };
    assert.deepEqual(deployed, [
      ['shop-api', { ...api, counts: { web: 3 } }],
      ['shop', { ...own, counts: { web: 3, jobs: 1 } }],
      ['shop-api', api],
      ['shop', own],
    ]);
  });

  it('the user changes lines, and is asked for a required value instead of sending .env', async () => {
    write({ Dockerfile: DOCKERFILE, 'compose.yaml': COMPOSE, '.env': 'TOKEN=secret-1\nCOLOUR=secret-2' });
    const picks = [
      '1 jobs',
      'number',
      'PostgreSQL',
      'Leave Out',
      'Private app',
      'Leave Out',
      'App shop',
      'Deploy Without',
    ];
    const { boxes } = await click(picks, ['4', 'store', 'typed']);
    assert.match(boxes.at(-1) ?? '', /TOKEN for store/);
    assert.deepEqual([[...apps.keys()], stores.databases], [['store'], []]);
    assert.deepEqual(Object.keys(app('store').config).sort(), ['SECRET_KEY', 'SITE_URL', 'TOKEN']);
    assert.equal(app('store').config['TOKEN'], 'typed');
    assert.deepEqual(deployed, [['store', { kind: 'docker', folder, counts: { web: 3, jobs: 4 } }]]);
    assert.deepEqual(await click(), { lists: [], boxes: [] });
    assert.equal(deployed.length, 2);
  });

  it('a folder with only a Compose file is deployed, and remembered', async () => {
    write({ 'docker-compose.yml': 'services:\n  feeds: { image: team/feeds, ports: ["80:8080"] }' });
    await click(['Deploy']);
    assert.deepEqual(await click(), { lists: [], boxes: [] });
    assert.deepEqual(deployed.at(-1), ['shop', { kind: 'image', image: 'team/feeds', port: 8080 }]);
    assert.deepEqual(readdirSync(folder), ['docker-compose.yml']);
  });

  it('the Dockerfile is shown, and written only after the confirmation, or for editing', async () => {
    write({ 'index.html': '' });
    await click();
    assert.match(documents.join(), /FROM nginx/);
    assert.deepEqual(readdirSync(folder), ['index.html']);
    await click(['Write a Dockerfile', 'Write and Edit']);
    assert.deepEqual([existsSync(path.join(folder, 'Dockerfile')), apps.size], [true, 0]);
  });

  it('a later deploy mentions a new need once, and adds it on request', async () => {
    write({ Dockerfile: DOCKERFILE, 'package.json': '{"dependencies":{"pg":"8"}}' });
    await click(['PostgreSQL', 'Leave Out', 'Deploy']);
    write({ 'package.json': '{"dependencies":{"pg":"8","bullmq":"5"}}' });
    const thirdDeploy = async (): Promise<void> => {
      while (deployed.length < 3) await new Promise(setImmediate);
    };
    const { boxes } = await click(['Deploy'], [undefined, 'Show Plan…'], thirdDeploy);
    assert.deepEqual(boxes, ['shop seems to need something new. Redis, for bullmq.']);
    assert.deepEqual(stores, { databases: [], redis: [{ app: 'shop', state: 'attached' }] });
    assert.deepEqual(await click(), { lists: [], boxes: [] });
  });

  const STAGES = 'FROM busybox AS live\nEXPOSE 80\nCMD ["serve"]\nFROM live AS debugging\nEXPOSE 80\n';
  const STAGED = COMPOSE.replace('build: .\n', 'build: { context: ., target: "${STAGE:-}" }\n').replace(
    ", TOKEN: '${TOKEN:?}'",
    '',
  );
  const lastStages = () =>
    deployed.slice(-2).map(([name, source]) => `${name} ${'stage' in source ? source.stage : 'last'}`);

  it("another clone builds the same stage and apps, although it lacks the first one's .env", async () => {
    write({ Dockerfile: STAGES, 'api/Dockerfile': DOCKERFILE, 'compose.yaml': STAGED, '.env': 'STAGE=live' });
    await click(['Deploy Without']);
    stored.clear();
    rmSync(path.join(folder, '.env'));

    const { warnings } = (await program()) as { warnings: string[] };

    assert.deepEqual(lastStages(), ['shop-api last', 'shop live']);
    assert.match(warnings.join(), /changed the build of shop/);
    assert.equal(((await program()) as { warnings?: string[] }).warnings, undefined);
  });

  it('asks once how an app is deployed whose plan only another workspace of version 0.4.0 has', async () => {
    write({ Dockerfile: STAGES, 'api/Dockerfile': DOCKERFILE, 'compose.yaml': STAGED, '.env': 'STAGE=live' });
    await click(['Deploy Without']);
    keptPlans.clear();
    stored.delete('deploy.plan:one/shop');

    assert.match((await click([], ['Follow the Compose File'])).boxes.join(), /no plan for shop yet/);

    assert.deepEqual(await click(), { lists: [], boxes: [] });
    assert.deepEqual([deployed.length, lastStages()], [6, ['shop-api last', 'shop live']]);
  });

  it('edits of the files take effect after one question or are named once, and a value of the user stays', async () => {
    const compose = (values: string, workers: string) => ({
      'compose.yaml': `services:\n  web: { build: ., ports: [80], environment: { ${values} } }\n${workers}`,
    });
    write({
      Dockerfile: DOCKERFILE,
      ...compose(
        'SIGNUPS: open, COLOUR: red, OLD: a',
        '  jobs: { build: ., command: a }\n  cron: { build: ., command: b }',
      ),
    });
    await click(['Deploy']);
    app().config['COLOUR'] = 'mine';
    write(compose('SIGNUPS: closed, COLOUR: blue, CURRENCY: EUR', '  jobs: { build: ., command: c, user: me }'));
    await click([], [undefined]);
    assert.deepEqual([deployed.length, app().config['SIGNUPS']], [1, 'open']);

    const { boxes } = await click([], ['Apply and Deploy']);

    assert.equal(boxes.length, 2);
    assert.match(boxes[1] ?? '', /differ in COLOUR.*no longer set OLD.*not used: "user"/);
    assert.deepEqual(app().config, { SIGNUPS: 'closed', COLOUR: 'mine', OLD: 'a', CURRENCY: 'EUR' });
    assert.deepEqual(app().settings.commands, ['jobs: c']);
    assert.deepEqual(await click(), { lists: [], boxes: [] });
  });

  it("what can't work is named first, and a program gets nothing of it", async () => {
    write({
      Dockerfile: DOCKERFILE,
      'compose.yaml': 'services:\n  web: { build: ., depends_on: [db] }\n  db: { image: mysql }',
    });
    assert.match((await click()).lists.join(), /Deploy Anyway.*db \(mysql\) can't run here/);
    await assert.rejects(program(), /Nothing was created\. The service db/);
    assert.equal(apps.size, 0);
  });

  it('a program gets the plan without values, and can apply it again after a cancel', async () => {
    write({ Dockerfile: DOCKERFILE, 'compose.yaml': COMPOSE, '.env': 'TOKEN=secret-1\nCOLOUR=secret-2' });
    const plan = await askForPlan();
    assert.deepEqual([plan.app, plan.missing, plan.refusals], ['shop', ['TOKEN'], []]);
    assert.doesNotMatch(JSON.stringify(plan), /secret-|localhost:|\/v1/);
    await assert.rejects(program(), /required values are missing: TOKEN\./);
    await assert.rejects(program({ plan: true, port: 80 }), /"plan" can only/);
    assert.equal(apps.size, 0);

    apps.set('shop', { config: { TOKEN: 'mine', SITE_URL: 'mine' }, settings: DEFAULT_SETTINGS, structure: {} });
    failing = 'values of shop-api';
    await assert.rejects(program());
    const { SECRET_KEY } = app().config;
    failing = 'shop';
    await assert.rejects(program());
    failing = undefined;
    await program();
    assert.deepEqual([app().config['SECRET_KEY'], app('shop-api').config['SECRET_KEY']], [SECRET_KEY, SECRET_KEY]);
    assert.deepEqual(
      [app().config['TOKEN'], app().config['SITE_URL'], app().config['COLOUR']],
      ['mine', 'mine', undefined],
    );
    assert.deepEqual([stores.databases.length, app('shop-api').settings.isPrivate], [1, true]);
  });

  it('a private app is private from its creation, and is not deployed until its plan is finished', async () => {
    write({ Dockerfile: DOCKERFILE });
    await click(['Deploy']);
    write({ 'compose.yaml': COMPOSE });
    apps.set('shop-api', { config: {}, settings: DEFAULT_SETTINGS, structure: {} });
    await program();
    assert.deepEqual(
      deployed.map(([name]) => name),
      ['shop', 'shop'],
    );

    apps.clear();
    failing = 'values of shop-api';
    apps.set('shop', { config: { TOKEN: 'mine' }, settings: DEFAULT_SETTINGS, structure: {} });
    await assert.rejects(program());
    assert.deepEqual([app('shop-api').settings.isPrivate, stores.databases], [true, []]);
  });

  it('asks for the key of a database that was kept, and does not offer to deploy without a .env that the build gets', async () => {
    write({
      Dockerfile: `${DOCKERFILE}COPY . .`,
      'package.json': '{"dependencies":{"pg":"8"}}',
      '.env': 'SECRET_KEY=old',
    });
    stores.databases.push({ app: 'shop', state: 'kept' });
    const { lists } = await click(['Cancel']);
    assert.match(lists.join(), /Deploy with \.env.*Ask for SECRET_KEY, because data that exists/);
    assert.doesNotMatch(lists.join(), /Without \.env/);
    await assert.rejects(program(), /required values are missing: SECRET_KEY/);
  });

  it('without "plan", a program deploys the Dockerfile alone', async () => {
    write({ Dockerfile: DOCKERFILE, 'compose.yaml': COMPOSE });
    apps.set('shop', { config: {}, settings: DEFAULT_SETTINGS, structure: {} });
    await program({});
    assert.deepEqual([deployed, app().config, stores.databases], [[['shop', { kind: 'docker', folder }]], {}, []]);
  });
});
