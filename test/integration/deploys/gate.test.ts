/** Every rule of the gate through every entrance. A sender who can't be asked does exactly what the refusal says. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { RULE_CODES, type RuleCode } from '../../../src/core/model/gate';
import { setConfig } from '../../../src/ui/apps/setConfig';
import { changeVariables } from '../../../src/ui/calls/changeVariables';
import { restoreDatabase } from '../../../src/ui/restore/restoreDatabase';
import { Target } from '../../../src/ui/target';
import { openEditorOn } from './codingAgent';
import { answering, CLUSTER, Computer, CONTEXT, textOf, type User } from './computer';
import { MemoryCluster } from './memoryCluster';
import { addRestorable } from './restorable';
import { fakeDatabase, PHONE, USERS } from './sqlSite';
import { openTerminal } from './terminal';
import { replacesAddress } from '../../../src/core/deploy/file/risks';

const Dockerfile = 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n';
const fileWith = (env: object) => ({ 'deis.jsonc': JSON.stringify({ version: 1, apps: { site: { env } } }) });
const OLD = 'mysql://seller:secret@old.example/orders';
const NEW = 'mysql://seller:secret@new.example/orders';

/** The app runs the code `old`, and the folder has the code `new`. */
async function openShop(t: TestContext) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster);
  computer.commit({ Dockerfile, code: 'old', ...fileWith({ STORE_URL: OLD }) });
  await computer.deploy('', answering('Deploy'));
  computer.commit({ code: 'new' });
  const switches: string[] = [];
  const release = () => cluster.record('shop').releases[0]?.version;
  const dump = path.join(computer.folder, 'shop.dump');
  return { t, cluster, computer, release, dump, switches, state: () => [release(), ...switches].join() };
}
type Shop = Awaited<ReturnType<typeof openShop>>;

/** Gives the app a database, and deploys `init` with the first of each dialog's buttons. */
async function addTables({ computer }: Shop, init: object = { sql: ['migrations/'] }) {
  const { database } = fakeDatabase(computer);
  const site = { env: { STORE_URL: OLD }, database: true, init };
  computer.commit({ ...USERS, 'deis.jsonc': JSON.stringify({ version: 1, apps: { site } }) });
  await computer.deployFromRow('shop', ({ kind, choices }) => (kind === 'dialog' ? choices[0] : undefined));
  return database;
}
const withUsers = (more: string) => ({ 'migrations/001_users.sql': `${Object.values(USERS).join()} ${more}` });

/** Gives the app a database, and the computer a dump. */
async function addDump({ cluster, dump, switches }: Shop, sql = '') {
  await addRestorable(cluster, 'shop', switches);
  writeFileSync(dump, `CREATE TABLE users (id int); ${sql}\n`);
}
const OWN_ROLE = 'CREATE ROLE app; ALTER TABLE users ENABLE ROW LEVEL SECURITY;';

async function addWorker({ computer }: Shop) {
  const site = { env: { STORE_URL: OLD }, processes: { worker: { command: 'send' } } };
  computer.commit({ 'deis.jsonc': JSON.stringify({ version: 1, apps: { site } }) });
  await computer.deployFromRow('shop', ({ kind, choices }) => (kind === 'dialog' ? choices[0] : undefined));
}

interface Case {
  readonly arrange: (shop: Shop) => unknown;
  readonly cause: RegExp;
  /** The editor's button. */
  readonly button: string;
  /** What a chat tool is told, if it has an option of its own. */
  readonly forTool?: RegExp;
  /** A change of variables that the rule refuses too. */
  readonly values?: Record<string, string>;
}

const CASES = {
  erasesFiles: {
    arrange: ({ cluster }) => cluster.write('shop', { kind: 'sqlite', path: '/app/shop.db' }),
    cause: /erases .*\/app\/shop\.db/,
    button: 'Erase',
    values: { COLOUR: 'teal' },
  },
  leavesData: {
    arrange: ({ computer }) => computer.write(fileWith({ STORE_URL: NEW })),
    cause: /STORE_URL.* reaches its data/,
    button: 'Replace',
    values: { STORE_URL: NEW },
  },
  staleCommit: {
    async arrange({ computer }) {
      computer.write({ code: 'colleague' });
      await computer.push('shop');
      computer.git('reset', '--hard', 'HEAD~');
    },
    cause: /does not contain commit/,
    button: 'Deploy Anyway',
  },
  newSteps: {
    arrange: (shop) => addTables(shop).then(() => shop.computer.write(PHONE)),
    cause: /002_phone\.sql/,
    button: 'Apply',
    forTool: /"sql": "apply"/,
  },
  openSql: {
    arrange: (shop) => addTables(shop).then(() => shop.computer.write(withUsers('CREATE TABLE notes (id int);'))),
    cause: /001_users\.sql have changed/,
    button: 'Deploy Without',
    forTool: /"sql": "skip"/,
  },
  unfinishedInit: {
    async arrange(shop) {
      Object.assign(await addTables(shop, { command: 'create' }), { tables: 0, scriptCode: 1 });
      await shop.computer.deployAsApiCaller('shop');
    },
    cause: /"create" of "init" has not finished/,
    button: 'Deploy Without',
    forTool: /"sql": "skip"/,
  },
  rowSecurity: {
    async arrange(shop) {
      Object.assign(await addTables(shop), { tables: 0, record: [] });
      shop.computer.write(withUsers(OWN_ROLE));
    },
    cause: /row level security of users/,
    button: 'Go On',
  },
} satisfies Partial<Record<RuleCode, Case>>;

/** A push and a chat tool can't restore. */
const RESTORES = {
  workRuns: {
    arrange: (shop) => addWorker(shop).then(() => addDump(shop)),
    cause: /shop has workers\. That work would act on the restored rows/,
    button: 'Restore',
  },
  rowSecurity: { arrange: (shop) => addDump(shop, OWN_ROLE), cause: /row level security of users/, button: 'Restore' },
} satisfies Partial<Record<RuleCode, Case>>;

/** Each row has the changes that its rule refuses. The name of an entrance ends with the change that it makes. */
const ROWS = [
  ...Object.entries<Case>(CASES).map(([code, given]) => ({
    code,
    given,
    changes: given.values ? ['deploy', 'variables'] : ['deploy'],
  })),
  ...Object.entries<Case>(RESTORES).map(([code, given]) => ({ code, given, changes: ['restore'] })),
];

/** Each makes the change, and gives what it was told. `refusal` is the message whose first option it adds. */
type Send = (shop: Shop, given: Case, refusal?: string) => Promise<string>;

const argumentIn = (refusal = ''): object =>
  JSON.parse(`{${/pass ("\w+": (?:true|"[\w,-]+"))/.exec(refusal)?.[1] ?? ''}}`) as object;
const flagIn = (refusal = ''): string => /with (--[^.]+)\./.exec(refusal)?.[1] ?? '';
const messageOf = (result: Promise<unknown>) => result.then(() => '', String);

const WITH_OPTIONS: Record<string, Send> = {
  'the API (deploy)': async ({ computer }, _, refusal) =>
    textOf(await computer.deployAsApiCaller('shop', '', argumentIn(refusal)), 'error'),
  'the API (variables)': ({ computer }, { values }, refusal) =>
    messageOf(computer.call(setConfig, { app: 'shop', values, ...argumentIn(refusal) })),
  async 'a push (deploy)'({ computer }, _, refusal = '') {
    process.env['GIT_PUSH_OPTION_0'] = /with -o (\S+)\./.exec(refusal)?.[1] ?? '';
    try {
      return textOf(await computer.push('shop'), 'error');
    } finally {
      delete process.env['GIT_PUSH_OPTION_0'];
    }
  },
  async 'the terminal (variables)'({ cluster }, { values = {} }, refusal) {
    const lines = Object.entries(values).map(([name, value]) => `${name}=${value}\n`);
    const { code, stderr } = await (
      await openTerminal(cluster)
    ).deis(`config:set -a shop ${flagIn(refusal)}`, lines.join(''));
    return code === 0 ? '' : stderr;
  },
};

const restoreByApi = ({ computer }: Shop, source: object, refusal?: string) =>
  messageOf(computer.call(restoreDatabase, { app: 'shop', confirmed: true, ...source, ...argumentIn(refusal) }));

const RESTORING: Record<string, Send> = {
  'the API (restore)': (shop, _, refusal) => restoreByApi(shop, { file: shop.dump }, refusal),
  async 'the API with data that the editor has loaded (restore)'(shop, _, refusal) {
    const dump = { source: { kind: 'file', path: shop.dump }, title: 'a dump' } as const;
    const loaded = await shop.computer.core.backups.loadRestore(CLUSTER, 'shop', dump, CONTEXT);
    return await restoreByApi(shop, { undo: 'id' in loaded && loaded.id }, refusal);
  },
  async 'the terminal (restore)'({ cluster, dump }, _, refusal) {
    const line = `pg:restore -a shop --force ${flagIn(refusal)}`;
    const { code, stderr } = await (await openTerminal(cluster)).deis(line, readFileSync(dump, 'utf8'));
    return code === 0 ? '' : stderr;
  },
};

/** Gives the text of each dialog. */
async function restoreInEditor({ t, computer, dump }: Shop, user: User): Promise<string[]> {
  Object.assign(vscode.window, { showOpenDialog: async () => [vscode.Uri.file(dump)] });
  t.after(() => Reflect.deleteProperty(vscode.window, 'showOpenDialog'));
  const shown = await computer.run(restoreDatabase, new Target(CLUSTER, undefined, undefined, { name: 'shop' }), user);
  assert.equal(textOf(shown, 'error'), '');
  return shown.flatMap(({ kind, text }) => (kind === 'dialog' ? text : []));
}

const EDITOR: Record<string, (shop: Shop, given: Case, ...answers: string[]) => Promise<string>> = {
  'the editor (deploy)': async ({ computer }, { values }, ...answers) =>
    // The dialog of a changed deis.jsonc is the question about its variables.
    textOf(
      await computer.deploy('', answering(...(values?.['STORE_URL'] && answers[0] ? ['Apply'] : answers))),
      'dialog',
    ),
  async 'the editor (variables)'({ computer }, { values = {} }, ...answers) {
    const found = { core: computer.core, cluster: computer.core.snapshot(), app: 'shop' } as never;
    return textOf(
      await computer.run((_, call) => changeVariables(call, found, values), undefined, answering(...answers)),
    );
  },
  'the editor (restore)': async (shop, _, ...answers) =>
    (await restoreInEditor(shop, answering('From a File', ...answers))).join(),
};

const TOOLS = { 'a chat tool (deploy)': 'deis_deploy', 'a chat tool (variables)': 'deis_setValues' };

describe('The gate', () => {
  it('has a case for each rule', () => assert.deepEqual(new Set(ROWS.map(({ code }) => code)), new Set(RULE_CODES)));

  for (const { code, given, changes } of ROWS) {
    const forEach = <T>(
      entrances: Record<string, T>,
      title: string,
      test: (shop: Shop, entrance: T) => Promise<void>,
    ) => {
      for (const [name, entrance] of Object.entries(entrances))
        if (changes.some((change) => name.endsWith(`(${change})`)))
          it(`${code}: ${name} ${title}`, async (t) => {
            const shop = await openShop(t);
            await given.arrange(shop);
            await test(shop, entrance);
          });
    };
    async function assertRefused({ cluster, state }: Shop, send: () => Promise<string>): Promise<string> {
      const before = [state(), cluster.builds];
      const refusal = await send();
      assert.match(refusal, given.cause);
      assert.deepEqual([state(), cluster.builds], before);
      return refusal;
    }

    forEach(
      { ...WITH_OPTIONS, ...RESTORING },
      'is refused before a build, and goes on with the option that it is told',
      async (shop, send) => {
        const before = shop.state();
        const refusal = await assertRefused(shop, () => send(shop, given));
        assert.doesNotMatch(refusal, /secret/);
        assert.equal(await send(shop, given, refusal), '');
        assert.notEqual(shop.state(), before);
      },
    );

    forEach(EDITOR, 'asks before a build, and only once', async (shop, send) => {
      const before = shop.state();
      await assertRefused(shop, () => send(shop, given));
      await send(shop, given, given.button);
      assert.notEqual(shop.state(), before);
    });

    forEach(TOOLS, 'is sent to the user', async (shop, tool) => {
      const { useTool } = await openEditorOn(shop.t, shop.computer);
      const input = tool === 'deis_deploy' ? {} : { values: given.values };
      const all = { ...input, eraseData: true, force: true, replaceAddress: true };
      const refusal = await assertRefused(shop, async () => (await useTool(tool, all)).text);
      assert.match(refusal, given.forTool ?? /Ask the user/);
      assert.doesNotMatch(refusal, /pass "(?!sql)/);
    });
  }

  for (const [name, send] of Object.entries(WITH_OPTIONS))
    it(`lets ${name} dismiss exactly the files that it was shown, for good`, async (t) => {
      const shop = await openShop(t);
      const given = CASES.erasesFiles;
      const dismissalIn = (refusal: string): string => refusal.slice(refusal.indexOf('To dismiss'));
      await given.arrange(shop);
      const first = dismissalIn(await send(shop, given));
      await shop.cluster.write(
        'shop',
        { kind: 'sqlite', path: '/app/shop.db' },
        { kind: 'uploads', path: '/app/media' },
      );
      const second = await send(shop, given, first);
      assert.match(second, /shop\.db.*\/app\/media/);
      assert.equal(await send(shop, given, dismissalIn(second)), '');
      shop.computer.write({ code: 'newer' });
      assert.equal(await send(shop, { ...given, values: { COLOUR: 'red' } }), '');
      assert.equal(shop.release(), 3);
    });

  it('asks the editor again only about files that appear during the build, and keeps that build', async (t) => {
    const { cluster, computer } = await openShop(t);
    const database = { kind: 'sqlite', path: '/app/shop.db' };
    await cluster.write('shop', database);
    cluster.before('releasePrepared', () => cluster.write('shop', database, { kind: 'uploads', path: '/app/media' }));
    const questions = (await computer.deploy('', answering('Erase', 'Erase'))).filter(({ kind }) => kind === 'dialog');
    assert.deepEqual(
      questions.map(({ text }) => text.includes('/app/media')),
      [false, true],
    );
    assert.deepEqual([cluster.running('shop')?.code, cluster.builds], ['new', 2]);
  });

  it('asks the editor again if a worker has started while its dialog about a restore was open', async (t) => {
    const shop = await openShop(t);
    await addDump(shop);
    shop.cluster.before('finishRestore', () =>
      shop.cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, scale: { ...app.scale, worker: 1 } }))),
    );
    const questions = await restoreInEditor(shop, answering('From a File', 'Restore'));
    assert.deepEqual([questions.map((text) => text.includes('has workers')), shop.switches], [[false, true], []]);
  });

  it('takes only another place for a replaced address', () => {
    const replaces = ([name = '', before = '', after]: string[]): boolean => replacesAddress(name, before, after);
    const moved = [
      ['MARIADB_HOST', 'a.example', 'b.example'],
      ['DB_NAME', 'shop', 'other'],
      ['GRAPH', 'neo4j+s://a.example', 'neo4j+s://b.example'],
      ['CLICKHOUSE_URL', 'https://a.example/shop', 'https://a.example/other'],
      ['STORE', 'postgres://ann.one:x@pool.example/db', 'postgres://ann.two:x@pool.example/db'],
      ['ConnectionStrings__Main', 'Host=a;Password=x', 'Host=b;Password=x'],
      ['STORE', 'jdbc:sqlserver://a;databaseName=one', 'jdbc:sqlserver://a;databaseName=two'],
      ['STORE', OLD],
    ];
    const stayed = [
      ['STORE', OLD, `${OLD.replace('secret', 'rotated')}?sslmode=require`],
      ['STORE', 'jdbc:postgresql://a/db?password=x', 'jdbc:postgresql://a/db?password=y'],
      ['ConnectionStrings__Main', 'Host=a;Password=x', 'Host=a;Password=y'],
      ['DB_PASSWORD', 'first', 'second'],
      ['SUPABASE_ANON_KEY', 'first', 'second'],
      ['REDIS_TTL', '1h', '2h'],
      ['DB_LOG_LEVEL', 'info'],
      ['MAIL_URL', 'smtp://a.example', 'smtp://b.example'],
      ['API_URL', 'https://a.example', 'https://b.example'],
    ];
    assert.deepEqual([...moved, ...stayed].filter(replaces), moved);
  });

  it('dismisses no known format and no uploads together with other files of their folder', async (t) => {
    const shop = await openShop(t);
    const push = (refusal = '') =>
      WITH_OPTIONS['a push (deploy)']?.(shop, CASES.erasesFiles, refusal.slice(refusal.indexOf('To dismiss')));
    const others = (...files: string[]) => ({ type: 'web', workDir: '/app', files });
    await shop.cluster.write(
      'shop',
      others('/app/data/heartbeat', '/app/exports/alice/a.csv', '/app/exports/bob/b.csv'),
    );
    assert.equal(await push(await push()), '');
    await shop.cluster.write('shop', others('/app/data/heartbeat', '/app/exports/carol/c.csv'));
    assert.equal(await push(), '');
    await shop.cluster.write(
      'shop',
      { kind: 'json', path: '/app/data/orders.json' },
      others('/app/data/uploads/song.mp3'),
    );
    assert.match((await push()) ?? '', /orders\.json[^]*data\/uploads|data\/uploads[^]*orders\.json/);
  });
});
