/** A git key for the app `staging`, beside the pages `shop` and their API. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as v from 'valibot';
import { parseContents } from '../../../src/agent/backups/contents';
import { describeCluster } from '../../../src/agent/backups/saveApps';
import { createAppRecord, updateApp } from '../../../src/agent/cluster/appRecord';
import { createGitRecord, keysOf, updateGit, type GitRecord } from '../../../src/agent/cluster/gitRecord';
import { readState } from '../../../src/agent/cluster/state';
import { createGitHandler } from '../../../src/agent/daemon/gitSocket';
import { addGitKey, authorizedKeys, GIT_HANDLERS } from '../../../src/agent/git/keys';
import { restoreNewestGitKeys } from '../../../src/agent/restore/cluster/beginApp';
import { parseCommandLine } from '../../../src/agent/terminal/parse';
import { TerminalRequest } from '../../../src/agent/terminal/request';
import { generateHostKey } from '../../../src/core/ssh/keys/firstLogin';
import { changeGitKeyRight } from '../../../src/ui/git/gitKeys';
import { Target } from '../../../src/ui/target';
import { linesFor } from '../../terminalLines';
import { FakeCluster, UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { answering, CLUSTER, Computer, CONTEXT, textOf } from './computer';
import { deployed, Dockerfile } from './declaredSite';
import { GIT_KEY } from './memoryCluster';
import { openTerminal } from './terminal';

async function staging(t: TestContext) {
  const { cluster, computer: production } = await deployed(t);
  const computer = new Computer(t, cluster, { Dockerfile, code: 'staging' });
  await computer.deployAsApiCaller('staging');
  const terminal = await openTerminal(cluster);
  const limit = (apps: string[] | null) =>
    cluster.onAgent((agent) => GIT_HANDLERS.setGitKeyRight(agent, UNREAD_STREAM, { fingerprint: GIT_KEY, apps }));
  await limit(['staging']);
  return { cluster, production, computer, limit, ...terminal };
}

describe('A key for some apps', () => {
  it('is refused by another app in every command, whether or not that app exists', async (t) => {
    const { cluster, nodes } = await staging(t);
    const commands = TerminalRequest.options.map(({ entries }) => entries.command.literal);
    assert.deepEqual(['apps', ...linesFor('shop').map((line) => line.split(' ')[0])].sort(), commands.sort());
    const writes = nodes.writes.length;
    for (const app of ['shop', 'unknown'])
      for (const line of linesFor(app)) {
        const { request } = parseCommandLine(line, GIT_KEY) as { request: object };
        const sent = JSON.stringify({ ...request, size: { rows: 24, columns: 80 } });
        const answer = cluster.onAgent((agent) => createGitHandler(agent)(UNREAD_STREAM, sent));
        await assert.rejects(answer, new RegExp(`limited to staging, so it can't reach ${app}\\.`), line);
      }
    assert.deepEqual(nodes.writes.slice(writes), []);
  });

  it('operates and lists its own apps, and hears of no other', async (t) => {
    const { production, deis, stdoutOf, refusalOf } = await staging(t);
    await production.setConfig('shop', { PARTNER: 'https://guess.test' });
    assert.deepEqual((await stdoutOf('apps')).match(/^\S+/gm), ['APP', 'staging']);
    assert.match(await stdoutOf('config:set', 'A=1'), /Released v\d of staging/);
    await stdoutOf('domains:add guess.test');
    assert.doesNotMatch((await deis('domains:remove guess.test')).stderr, /PARTNER/);
    assert.doesNotMatch(await refusalOf('pg:dump'), /shop/);
    assert.match(await refusalOf('config:set', 'A=${{database.shop.url}}'), /which staging does not have/);
  });

  it("learns that other apps hold the database's connections, but not which", async (t) => {
    const { cluster, nodes, node, limit, stdoutOf } = await staging(t);
    await cluster.onAgent(() => updateApp('staging', (app) => ({ ...app, database: { url: 'postgres://a:b@db/a' } })));
    const holders = [
      { app: 'shop', count: 27 },
      { app: 'shop-api', count: 21 },
      { app: 'staging', count: 2 },
    ];
    node.report.database = { appTroubles: [{ app: '', kind: 'connections', count: 50, most: 50, holders }] };
    await nodes.pass(5);
    assert.match(await stdoutOf('info'), /use 50 of the 50.*held by other apps \(48\), staging \(2\)\./);
    assert.doesNotMatch(await stdoutOf('info --json'), /shop/);
    await limit(null);
    assert.match(await stdoutOf('info -a staging'), /held by shop \(27\), shop-api \(21\), staging \(2\)\./);
  });

  it('needs all apps of a site to change that site', async (t) => {
    const { limit, stdoutOf, refusalOf } = await staging(t);
    await limit(['shop-api']);
    for (const line of ['password:on', 'password:off', 'maintenance:on', 'maintenance:off'])
      assert.match(await refusalOf(line), /changes all apps of the site/);
    await stdoutOf('jobs:off');
    await limit(['shop', 'shop-api']);
    await stdoutOf('password:on -a shop');
  });

  it("gets no domain that is, covers or lies below another app's", async (t) => {
    const { production, stdoutOf, refusalOf } = await staging(t);
    for (const domain of ['*.shop.test', 'www.cafe.test'])
      await production.core.apps.addDomain(CLUSTER, 'shop', domain, CONTEXT);
    for (const domain of [
      '*.shop.test',
      'ann.shop.test',
      '*.cafe.test',
      'cafe.test',
      'a.www.cafe.test',
      'shop.localhost',
    ])
      assert.match(await refusalOf(`domains:add ${domain}`), /overlaps with a domain/, domain);
    assert.match(await refusalOf('domains:remove www.cafe.test'), /staging has no domain/);
    await stdoutOf('domains:add *.myshop.test');
  });

  it('pushes only to its apps, and its deis.jsonc reaches no other', async (t) => {
    const { cluster, computer } = await staging(t);
    const before = [cluster.record('shop'), cluster.record('shop-api')];
    assert.match(textOf(await computer.push('shop'), 'error'), /limited to staging, so it can't reach shop/);
    const main = { folder: '.' };
    for (const apps of [
      { main: { ...main, env: { A: '${{shop.url}}' } } },
      { main: { ...main, env: { A: '${{shop-api.database.url}}' } } },
      { main: { ...main, env: { A: '${{database.shop.url}}' } } },
      { main: { ...main, paths: { '/api': 'shop-api' } } },
      { main: { ...main, paths: { '/api': 'api' } }, api: main },
      { shop: main, main },
      { main: { ...main, database: true } },
    ]) {
      computer.write({ 'deis.jsonc': JSON.stringify({ apps }) });
      const shown = await computer.push('staging').catch((error: Error) => [{ kind: 'error', text: error.message }]);
      assert.ok(
        shown.some(({ kind }) => kind === 'error'),
        JSON.stringify([apps, shown]),
      );
    }
    computer.write({ 'deis.jsonc': JSON.stringify({ apps: { main } }) });
    assert.match(textOf(await computer.push('staging')), /Released v\d of staging/);
    assert.deepEqual([cluster.record('shop'), cluster.record('shop-api')], before);
  });

  it('gets other apps from a program or the window, and keeps them when only its right changes', async (t) => {
    const { computer } = await staging(t);
    const change = (args: object) => computer.call(changeGitKeyRight, { fingerprint: GIT_KEY, ...args });
    const right = () => computer.core.git.keysOf(CLUSTER)?.map(({ mayOperate = false, apps }) => [mayOperate, apps]);
    await change({ apps: ['staging', 'later'] });
    assert.deepEqual(right(), [[true, ['later', 'staging']]]);
    await change({ mayOperate: false });
    assert.deepEqual(right(), [[false, ['later', 'staging']]]);
    await assert.rejects(change({ apps: [] }), /between 1 and 50 apps/);

    const row = Object.assign(new Target(CLUSTER), { gitKey: GIT_KEY });
    const shown = await computer.run(changeGitKeyRight, row, answering('Push to some', 'shop-api'));
    assert.equal(shown[0]?.choices[0], 'Push to some apps…');
    assert.match(textOf(shown), /can only push to shop-api on one/);
    assert.match(textOf(await computer.run(changeGitKeyRight, row, answering('Only push'))), /to every app on one/);
    assert.deepEqual(right(), [[false, undefined]]);

    const answers = ['Push to some apps…', undefined, 'shop'];
    await computer.run(changeGitKeyRight, row, () => answers.shift());
    assert.deepEqual(right(), [[false, ['shop']]], 'The list comes again if no app is checked.');
  });

  it('loses its open commands when it loses their app', async (t) => {
    const { nodes, limit, start } = await staging(t);
    await limit(null);
    const [own, other] = ['staging', 'shop'].map((app) => start(`logs -a ${app} --follow`).printed);
    await nodes.pass(5);
    await limit(['staging']);
    await nodes.pass(5);
    assert.deepEqual([own?.code, other?.code], [undefined, 1]);
  });
});

describe('The limit of a key', () => {
  async function withKey(t: TestContext) {
    const { publicLine: key } = await generateHostKey();
    const cluster = new FakeCluster(t);
    for (const node of cluster.nodes) node.report = { agentVersion: 10 };
    await cluster.start();
    await cluster.pass(5);
    await cluster.run(() => createGitRecord({ privateFile: '', publicLine: '' }));
    const add = (apps?: string[]) => cluster.run((agent) => addGitKey(agent, { key, comment: 'ci', apps }));
    await add(['staging']);
    const read = async () => (await cluster.run(() => readState())).git ?? assert.fail();
    return { cluster, key, add, read, apps: async () => keysOf(await read()).map((each) => each.apps) };
  }

  /** How agents before version 10 read the record. */
  const OldRecord = v.looseObject({
    keys: v.array(v.object({ line: v.string(), comment: v.string(), fingerprint: v.string(), addedAt: v.number() })),
  });

  it('keeps the key from an older agent, and outlasts its rewriting of the list', async (t) => {
    const { cluster, key, read, apps } = await withKey(t);
    assert.ok(authorizedKeys(await read()).includes(key));
    assert.ok(!JSON.stringify(v.parse(OldRecord, await read()).keys).includes(key));
    await cluster.run(() => updateGit((record) => v.parse(OldRecord, record) as GitRecord));
    assert.deepEqual(await apps(), [['staging']]);
    await cluster.run(() => updateGit((record) => ({ ...record, limits: undefined })));
    assert.deepEqual([await apps(), authorizedKeys(await read()).includes(key)], [[], false]);
  });

  it('stays when the key is added again', async (t) => {
    const { add, apps } = await withKey(t);
    await add();
    assert.deepEqual(await apps(), [['staging']]);
  });

  it('comes back also with a backup from before it, and an older agent finds no such key in a backup', async (t) => {
    const { cluster, key, apps } = await withKey(t);
    await cluster.run(() => createAppRecord('staging'));
    let newest = JSON.stringify(await cluster.run(async () => describeCluster(await readState())));
    assert.deepEqual(parseContents(newest).gitKeys, []);
    const earlier = { ...parseContents(newest), limitedGitKeys: [], gitKeys: [{ line: key, comment: 'ci' }] };
    const backup = { id: 'earlier', cluster: 'old', takenAt: 1 };
    const repository = {
      listApps: async () => [{ ...backup, id: 'newest', takenAt: 2 }, backup],
      async *readFile() {
        yield Buffer.from(newest);
      },
    };
    async function restore(): Promise<string[]> {
      await cluster.run(() => updateGit((record) => ({ ...record, revision: 0, keys: [], limits: [] })));
      return await cluster.run((agent) => restoreNewestGitKeys(agent, repository, backup, earlier));
    }
    assert.deepEqual([await restore(), await apps()], [[], [['staging']]]);
    newest = 'damaged';
    assert.match((await restore()).join(), /git keys are not restored/);
    assert.deepEqual(await apps(), []);
  });
});
