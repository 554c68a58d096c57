/** The terminal's commands, from the line that ssh sends to what is printed, against the agent's real code. */
import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { withLink } from '../../../src/agent/cluster/databaseLinks';
import { storeSettings } from '../../../src/agent/backups/settings';
import { readApp, updateApp } from '../../../src/agent/cluster/appRecord';
import { readRelease } from '../../../src/agent/cluster/releaseRecord';
import { updateGit } from '../../../src/agent/cluster/gitRecord';
import { createGitHandler } from '../../../src/agent/daemon/gitSocket';
import { TERMINAL_LIMITS } from '../../../src/agent/git/sshd';
import { reportMemory } from '../../../src/agent/limits/appMemory';
import { Group } from '../../../src/agent/limits/groups';
import { parseCommandLine } from '../../../src/agent/terminal/parse';
import { MB } from '../../../src/core/model/measures';
import { formatEnvFile } from '../../../src/core/parse/envFile';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';
import { Computer, textOf, type Files } from './computer';
import { GIT_KEY, MemoryCluster } from './memoryCluster';
import { printInLogs } from './printInLogs';
import { openTerminal } from './terminal';

const PASSWORD = '4f9a7c21e8b3'.repeat(4);
const DATABASE_URL = `postgres://app_long_shop:${PASSWORD}@192.0.2.54:5432/app_long_shop`;

async function shop(t: TestContext, files: Files = {}) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, {
    Dockerfile: 'FROM base\nEXPOSE 80\nCMD ["serve"]\n',
    code: 'one',
    ...files,
  });
  await computer.deployAsApiCaller('shop');
  return { cluster, computer, ...(await openTerminal(cluster)) };
}

describe('A line from a terminal', () => {
  const parse = (line: string) => parseCommandLine(line, GIT_KEY);

  for (const [line, message] of Object.entries({
    'relases -a shop': /no command "relases"\. The nearest is releases/,
    'scale web=2': /nearest is ps:scale/,
    'help domain:add': /nearest is domains:add/,
    constructor: /no command/,
    'logs --folow': /no flag "--folow"\. The nearest is --follow/,
    'logs --since yesterday': /such as 30m/,
    'logs -n 10001': /from 0 to 10000/,
    'info shop': /does not take "shop"\. Write: deis info -a APP/,
    psql: /no command "psql"\. To open psql.*deis pg:psql/,
    enter: /deis console/,
    restore: /deis pg:restore.*Restore Database/,
    'pg:copy': /deis pg:dump -a FROM \| deis pg:restore/,
    ps: /"deis info" shows/,
    'config:get A': /deis config:export/,
    'drains:add': /"drains:add"\. Run "deis help"/,
    'ps:restore': /"ps:restore"\. Run "deis help"/,
    'redis:export': /"redis:export"\. Run "deis help"/,
    'pipelines:create': /"pipelines:create"\. Run "deis help"/,
    'pg:restore --force': /always needs -a/,
    'console node -a shop': /-a must come before it/,
    'db:dump': /deis pg:dump/,
    'run --binary cat': /no flag "--binary"\. Write/,
    frobnicate: /no command "frobnicate"\. Run "deis help"/,
    'info -a': /-a needs a value/,
    'info -a one -a two': /twice/,
    rollback: /needs a release/,
    'ps:scale web=-1': /whole number/,
    'ps:restart --force=no': /takes no value/,
    'run -a shop': /needs a command/,
    [`run ${'a'.repeat(10_000)}`]: /limit is/,
  }))
    it(`is refused with a next step: ${line.slice(0, 30)}`, () => assert.throws(() => parse(line), message));

  it('never has a value repeated in its refusal', () => {
    for (const line of [
      'config:set A=sesame',
      'config:unset A=sesame',
      'A=sesame',
      'info --token=sesame',
      'info A=sesame',
    ])
      assert.throws(
        () => parse(line),
        ({ message }: Error) => !message.includes('sesame'),
      );
  });

  it('gives the rest of a run to the container as it is', () => {
    const command = `echo 'a  b' -a "$C" --help\nls`;
    for (const start of ['run -a shop', 'run --app=shop --', ' run  --app shop ']) {
      const { request } = parse(`${start} ${command}`) as { request: { app: string; line: string } };
      assert.deepEqual([request.app, request.line], ['shop', command]);
    }
  });

  it('gets help without the agent', () => {
    assert.match(JSON.stringify(parse('')), /deis config:set -a APP < values\.env.*reach every variable/);
    assert.deepEqual(parse('rollback --help'), parse('help rollback'));
  });
});

describe('A key', () => {
  it('without the right can push, but not operate', async (t) => {
    const { computer, setRight, refusalOf } = await shop(t);
    await setRight(false);
    for (const line of ['apps', 'logs', 'ps:scale web=0', 'run true', 'run --raw true', 'pg:dump'])
      assert.match(await refusalOf(line), /can only push/);
    assert.match(textOf(await computer.push('shop')), /Released/);
  });

  it('can read, but change nothing, while a node has an old agent', async (t) => {
    const { nodes, stdoutOf, refusalOf } = await shop(t);
    nodes.nodes[2].report = { agentVersion: 8 };
    await nodes.pass(20);
    assert.match(await stdoutOf('releases'), /v1/);
    for (const line of ['ps:scale web=1', 'ps:restart', 'run true'])
      assert.match(await refusalOf(line), /needs a newer agent on node-3\. Run Repair Cluster in VS Code/);
  });

  it("reaches none of the extension's requests", async (t) => {
    const { cluster } = await shop(t);
    const line = JSON.stringify({ command: 'destroyApp', name: 'destroyApp', app: 'shop', fingerprint: GIT_KEY });
    await assert.rejects(
      cluster.onAgent((agent) => createGitHandler(agent)(UNREAD_STREAM, line)),
      /command is not valid/,
    );
  });

  it('that is removed loses its open commands', async (t) => {
    const { cluster, nodes, start } = await shop(t);
    const { printed } = start('logs --follow');
    await nodes.pass(5);
    assert.equal(printed.code, undefined);
    await cluster.onAgent(() => updateGit((git) => ({ ...git, revision: git.revision + 1, keys: [] })));
    await nodes.pass(5);
    assert.deepEqual([printed.code, /Your key was removed/.test(printed.stderr)], [1, true]);
  });

  it('is told that there is no quorum', async (t) => {
    const { nodes, node, refusalOf } = await shop(t);
    nodes.cutOff = [node];
    await nodes.pass(30);
    assert.match(await refusalOf('info'), /reaches 1 of 3 nodes.*no quorum/);
  });
});

describe('Commands that stay open', () => {
  it('leave room for a change, and free their place when their client vanishes', async (t) => {
    const { nodes, start, stdoutOf, refusalOf } = await shop(t);
    const open = Array.from({ length: TERMINAL_LIMITS.sessions - 1 }, () => start('logs --follow'));
    await nodes.pass(1);
    assert.match(await refusalOf('run true'), /which is its limit/);
    await stdoutOf('ps:scale web=4');
    open[0]?.leave();
    await nodes.pass(1);
    await stdoutOf('run true');
  });

  it('end after their time', async (t) => {
    const { nodes, start } = await shop(t);
    const { minutes } = TERMINAL_LIMITS;
    t.after(() => Object.assign(TERMINAL_LIMITS, { minutes }));
    Object.assign(TERMINAL_LIMITS, { minutes: 2 });
    const waiting = start('config:set', new PassThrough());
    const following = start('logs --follow');
    await nodes.pass(TERMINAL_LIMITS.inputSeconds + 1);
    assert.match(waiting.printed.stderr, /input did not end/);
    await nodes.pass(60);
    assert.match(following.printed.stderr, /ended after 2 minutes/);
  });
});

describe('The commands', () => {
  it('need -a only if there are several apps, and name the nearest app', async (t) => {
    const { computer, stdoutOf, refusalOf } = await shop(t);
    assert.match(await stdoutOf('info'), /^App: shop\n/);
    await computer.deployAsApiCaller('blog', '', {});
    assert.match(await refusalOf('info'), /several apps.*blog.*shop/);
    assert.match(await refusalOf('info -a shpo'), /nearest is shop/);
    assert.match(await stdoutOf('apps'), /^blog +v1 .*\nshop +v1 /m);
  });

  it("show the memory of an app's processes on all nodes, unless a node can't tell", async (t) => {
    const { nodes, stdoutOf } = await shop(t);
    const group = new Group('');
    for (const [number, { report }] of nodes.nodes.entries()) {
      const own = { id: `a${number}`, app: 'shop', type: 'web', number, version: 1, state: 'up' } as const;
      report.containers = [own];
      report.memory = reportMemory(
        [own, { ...own, app: 'blog' }, undefined].map((process) => ({
          id: '',
          group,
          process,
          isConfined: true,
          used: 40 * MB,
        })),
      );
    }
    await nodes.pass(5);
    assert.match(await stdoutOf('info'), /^Memory: 120 MB,/m);
    assert.match(await stdoutOf('info --json'), /"memoryMb": 120,/);
    delete nodes.nodes[1].report.memory;
    await nodes.pass(5);
    assert.doesNotMatch(await stdoutOf('info'), /Memory/);
  });

  it('set, show and remove values without printing one, and name the key', async (t) => {
    const { cluster, node, deis, stdoutOf } = await shop(t);
    const set = await deis('config:set -a shop', `A="it's \\"sesame\\"\nopen"\nexport B=sesame\n`);
    assert.equal(set.stdout, 'Released v2 of shop: Set A, B.\n');
    assert.deepEqual(cluster.running('shop')?.env, { A: `it's "sesame"\nopen`, B: 'sesame', PORT: '80' });
    const info = await stdoutOf('info --json');
    const { valueNames, release } = JSON.parse(info) as { valueNames: string[]; release: { by: string } };
    assert.deepEqual([valueNames, release.by], [['A', 'B'], 'git key test']);
    await stdoutOf('config:unset A');
    assert.equal(cluster.running('shop')?.env['A'], undefined);
    const log = node.keptLines.join('\n');
    assert.match(log, /git key test \(SHA256:key\) runs: config:set A B\n.*has finished config:set/);
    assert.doesNotMatch([set.stderr, info, log, await stdoutOf('releases')].join(), /sesame/);
  });

  it('refuse input that is too large or no .env file, without showing it', async (t) => {
    const { refusalOf } = await shop(t);
    assert.match(await refusalOf('config:set', `A=${'a'.repeat(2 ** 20)}`), /input is larger/);
    assert.match(await refusalOf('config:set', ''), /Enter NAME=value/);
    assert.doesNotMatch(await refusalOf('config:set', 'KEY=-----BEGIN\nsesame/open==\n'), /sesame/);
  });

  it('hide values in a run and in the log, print no control characters, and exit with the code of a run', async (t) => {
    const { cluster, node, deis, stdoutOf } = await shop(t);
    await stdoutOf('config:set', 'A_KEY=sesame');
    const line = 'A is \u001b[31msesame\u001b[0m\u0007\u202e';
    node.program = { output: line, code: 3 };
    const { stdout, code } = await deis('run env');
    assert.deepEqual([stdout, code], ['A is [hidden]\n', 3]);
    assert.match(node.keptLines.join('\n'), /runs: run env\n.*with exit code 3/);
    printInLogs(cluster, [line]);
    assert.match(await stdoutOf('logs'), /^\S+ web\.1 v2: A is \[hidden\]\n$/);
  });

  it('export values so that another app reads back the same, and note that in the log', async (t) => {
    const { cluster, computer, node, deis, stdoutOf } = await shop(t);
    await computer.deployAsApiCaller('copy');
    await cluster.onAgent(() => updateApp('shop', (app) => withLink(app, '', { url: DATABASE_URL })));
    await cluster.onAgent(() => updateApp('copy', (app) => withLink(app, '', { url: DATABASE_URL })));
    const texts = [
      'tr0ub4dor #3',
      "a: it's\n\tb\\n",
      ' $HOME ${A} $(id) `x` ',
      '"\u001b[1m\r\n',
      '',
      'C:\\new',
      'Müller',
    ];
    const values = {
      ...Object.fromEntries(texts.map((text, index) => [`V${index}`, text])),
      HOST: '${{database.host}}',
    };
    const lines = formatEnvFile({ ...values, V1: 'later' }) + `V1="a: it's\n\tb\\\\n"\n`;
    await stdoutOf('config:set -a shop', lines);
    const { stdout, stderr } = await deis('config:export -a shop');
    assert.match(stdout, /^HOST='\$\{\{database\.host\}\}'$/m);
    assert.match(
      stderr,
      /^Warning: Nothing in this output is hidden.*\nWarning: .*left out: DATABASE_URL\.\nWarning: Programs differ .*: V1, V3\.\n$/,
    );
    await stdoutOf('config:set -a copy', stdout);
    const copy = await cluster.onAgent(async () => readRelease((await readApp('copy')).releases[0]));
    assert.deepEqual([copy.config, copy.templates], [values, ['HOST']]);
    assert.match(node.keptLines.join('\n'), /runs: config:export/);
  });

  it('show the scheduled jobs, and restore only with --force, and not under running jobs', async (t) => {
    const cron = [{ command: 'node mail.js', schedule: '0 3 * * *' }];
    const { cluster, stdoutOf, refusalOf } = await shop(t, { 'app.json': JSON.stringify({ cron }) });
    assert.match(
      await stdoutOf('info'),
      /cron\.1: node mail\.js\n +0 3 \* \* \*, next at \S+T03:00:00Z, not run yet\nLast backups: none/,
    );
    await cluster.onAgent(() => updateApp('shop', (app) => withLink(app, '', { url: DATABASE_URL })));
    assert.match(await refusalOf('pg:restore -a shop', 'PGDMP'), /replaces all data.*--force/);
    assert.match(await refusalOf('pg:restore -a shop --force', 'PGDMP'), /has scheduled jobs.*--keep-running/);
    assert.match(await refusalOf('pg:restore -a shop --force --keep-running'), /input is empty/);
  });

  it('restore only while no app of the site has a worker, or a scheduler that no pause stops', async (t) => {
    const apps = { site: { folder: 'site' }, mail: { folder: 'mail', processes: { worker: { command: 'send' } } } };
    const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]\n';
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, {
      'deis.jsonc': JSON.stringify({ version: 1, apps }),
      'site/Dockerfile': Dockerfile,
      'mail/Dockerfile': Dockerfile,
    });
    assert.equal(textOf(await computer.deployAsApiCaller('shop'), 'error'), '');
    const { stdoutOf, refusalOf } = await openTerminal(cluster);
    await cluster.onAgent(() => updateApp('shop', (app) => withLink(app, '', { url: DATABASE_URL })));
    assert.match(await refusalOf('pg:restore -a shop --force', 'PGDMP'), /shop-mail has workers.*--keep-running/);
    await stdoutOf('jobs:off -a shop-mail');
    assert.match(await refusalOf('pg:restore -a shop --force'), /input is empty/);

    computer.write({ 'site/package.json': JSON.stringify({ dependencies: { 'node-cron': '3' } }) });
    await computer.deployAsApiCaller('shop');
    assert.match(await refusalOf('pg:restore -a shop --force', 'PGDMP'), /shop has node-cron .*no pause stops/);
  });

  it('restore only when the last worker has ended', async (t) => {
    const { cluster, nodes, node, refusalOf } = await shop(t);
    await cluster.onAgent(() => updateApp('shop', (app) => withLink(app, '', { url: DATABASE_URL })));
    node.report.containers = [{ id: 'a', app: 'shop', type: 'worker', number: 1, version: 1, state: 'stopping' }];
    await nodes.pass(5);
    assert.match(
      await refusalOf('pg:restore -a shop --force', 'PGDMP'),
      /a paused worker or job that has not ended yet/,
    );
    node.report.containers = [];
    await nodes.pass(5);
    assert.match(await refusalOf('pg:restore -a shop --force'), /input is empty/);
  });

  it('show the last backup of each database, and its test', async (t) => {
    const { cluster, stdoutOf } = await shop(t);
    const lastAt = Date.UTC(2020, 0, 2);
    const restoreTest = { outcome: 'passed', testedAt: lastAt, tables: 2, rows: 50 } as const;
    const bucket = {
      url: 'https://example.com/backups',
      accessKeyId: 'id',
      secretAccessKey: 'key',
      passphrase: 'p'.repeat(30),
    };
    const times = { lastAt, triedAt: Date.now(), prunedAt: Date.now() };
    await cluster.onAgent(async () => {
      await updateApp('shop', (app) => withLink(app, '', { url: DATABASE_URL }));
      const databases = ['blog', 'shop'].map((app) => ({ app, lastAt, restoreTest }));
      await storeSettings({ kind: 'backups', bucket, cluster: 'own', ...times, databases });
    });
    assert.match(
      await stdoutOf('info'),
      /Last backups:\n {2}Database shop: 2020-01-02T00:00:00Z, overdue\n +Tested 2020\S+ .* 50 rows in 2 tables\.\nNames/,
    );
  });

  it('name the slowest paths of the last hour, from the routers of all nodes that know them', async (t) => {
    const { nodes, deis, stdoutOf } = await shop(t);
    const [first, second, old] = nodes.nodes;
    old.slow = undefined;
    await deis('config:set -a shop', 'HOOK=open-sesame\n');
    first.slow?.add('GET /report', 2_100);
    second.slow?.add('GET /report', 9_000);
    second.slow?.add('POST /open-sesame', 4_000);
    for (let index = 0; index < 1_000; index++) first.slow?.add(`GET /page-${index}`, 2_001);
    assert.match(
      await stdoutOf('info'),
      /last hour:\n {2}GET \/report: slow 2 times, up to 9\.0 s\n {2}POST \/\[hidden\]: slow once, 4\.0 s\n( {2}GET .*\n){3}Cert/,
    );
    const { slowPaths } = JSON.parse(await stdoutOf('info --json')) as { slowPaths: unknown[] };
    assert.deepEqual(slowPaths[0], { request: 'GET /report', count: 2, slowestMs: 9_000 });
  });

  it('say how to get a prompt if there is no terminal', async (t) => {
    const { refusalOf } = await shop(t);
    assert.match(await refusalOf('console'), /needs a terminal.*Copy Alias.*ssh -t/);
  });

  it('roll back, and offer to skip a release command that fails', async (t) => {
    const { cluster, computer, node, stdoutOf, refusalOf } = await shop(t, { Procfile: 'release: migrate' });
    computer.write({ code: 'two' });
    await computer.push('shop');
    assert.match(await refusalOf('rollback v2'), /current release/);
    assert.match(await refusalOf('rollback v9'), /Choose one of v2/);
    node.program = { output: 'Unknown migration', code: 1 };
    assert.match(await refusalOf('rollback v1'), /Unknown migration[^]*add --skip-release-command/);
    await stdoutOf('rollback v1 --skip-release-command');
    assert.equal(cluster.running('shop')?.code, 'one');
  });

  it('replace the address of a database only with --force', async (t) => {
    const { stdoutOf, refusalOf } = await shop(t);
    await stdoutOf('config:set', 'STORE=postgres://one');
    assert.match(await stdoutOf('config:set', 'STORE=postgres://one'), /nothing was changed/);
    assert.match(
      await refusalOf('config:set', 'STORE=postgres://two'),
      /STORE, with which shop reaches its data.*--replace-address/,
    );
    assert.match(await refusalOf('config:unset STORE'), /STORE.*--replace-address/);
    await stdoutOf('config:set --force', 'STORE=postgres://two');
  });

  it("erase known data on the processes' disks only with --force", async (t) => {
    const { cluster, nodes, stdoutOf, refusalOf } = await shop(t);
    await stdoutOf('config:set', 'A=1');
    const container = { id: 'c', app: 'shop', type: 'web', number: 1, version: 2, state: 'up' };
    nodes.nodes[0].report = { agentVersion: 10, containers: [container as never] };
    nodes.nodes[0].writtenData = [{ kind: 'sqlite', path: '/app/shop.db', holdsCode: false }];
    await nodes.pass(20);
    for (const line of ['ps:restart', 'ps:scale web=1', 'rollback v1', 'config:unset A'])
      assert.match(await refusalOf(line), /erases .*\/app\/shop\.db.*--erase-data/);
    await stdoutOf('ps:scale web=4');
    await stdoutOf('ps:scale web=1 --force');
    assert.equal(cluster.record('shop').scale['web'], 1);
  });
});

describe('Data', () => {
  it('that plain run has changed gets one line on stderr', async (t) => {
    const { node, deis, stdoutOf } = await shop(t);
    await stdoutOf('config:set', 'A_KEY=sesame');
    const noteOn = async (output: string): Promise<string> => {
      node.program = { output, code: 0 };
      const { stderr, code } = await deis('run task');
      assert.equal(code, 0);
      return stderr;
    };
    assert.equal(await noteOn(`\u001b[31m[hidden]\u001b[0m\tü\n${'x'.repeat(16_384)}\n`), '');
    assert.match(await noteOn('sesame'), /^Warning: "run" has hidden secrets in the output\. .*--raw.*\n$/);
    assert.match(await noteOn('x'.repeat(16_385)), /has split lines/);
    for (const output of ['a,b\r\n', 'PGDMP\0']) assert.match(await noteOn(output), /not plain text/);
    assert.match(await noteOn(`sesame ${'x'.repeat(20_000)}`), /^.*hidden.*split.*\n$/);
  });

  it('keeps its mail addresses and numbers in plain run, which hides only whole secrets', async (t) => {
    const { node, stdoutOf } = await shop(t);
    const values = [
      'ADMIN_MAIL=owner@long-shop.example',
      'MAIL=smtp://owner@long-shop.example:sun%2Fshine@mail.example',
      'AUTH_DOMAIN=long-shop.example',
      'ADMIN_PIN=4711',
      'DOOR_CODE=7',
      'SIGNING="-----BEGIN KEY-----\nMC4CAQAwBQYDK2Vw\n-----END KEY-----"',
    ];
    await stdoutOf('config:set', values.join('\n'));
    const data = '7,anna@long-shop.example,owner@long-shop.example,147110,mail.example\n';
    node.program = { output: `${data}sun/shine sun%2Fshine 4711 DOOR_CODE=7\nMC4CAQAwBQYDK2Vw`, code: 0 };
    assert.equal(await stdoutOf('run task'), `${data}[hidden] [hidden] [hidden] DOOR_CODE=[hidden]\n[hidden]\n`);
  });

  it('passes through run --raw as it is, and is not kept in the log', async (t) => {
    const { node, deis, stdoutOf } = await shop(t);
    await stdoutOf('config:set', 'A=sesame');
    node.program = { output: 'sesame\r\n\0\u001b[31m', code: 3 };
    assert.deepEqual(await deis('run --raw task'), { stdout: node.program.output, stderr: '', code: 3 });
    assert.match(node.keptLines.join('\n'), /\(SHA256:key\) runs: run --raw task\n.*with exit code 3\.$/);
  });

  it('is dumped only from a database that the app has', async (t) => {
    const { cluster, refusalOf } = await shop(t);
    assert.match(await refusalOf('pg:dump'), /shop has no database in the cluster/);
    await cluster.onAgent(() =>
      updateApp('shop', (app) => withLink(withLink(app, '', {}), 'cache', { url: DATABASE_URL })),
    );
    assert.match(await refusalOf('pg:dump'), /no database of its own.*deis pg:dump -a shop cache/);
    assert.match(await refusalOf('pg:dump queue'), /no database named queue.*are: cache/);
    assert.match(await refusalOf('pg:dump blog.cache'), /not a name for a database/);
  });

  it('that is refused at once leaves no unhandled failure, which would end the agent', async (t) => {
    const { nodes, refusalOf } = await shop(t);
    for (const line of ['pg:dump', 'pg:psql', 'pg:restore -a shop', 'domains:remove example.com'])
      await refusalOf(line);
    // The test's runner fails for a rejection that has no handler.
    await nodes.pass(2);
  });

  it('of another app is named if this one has no database', async (t) => {
    const { cluster, computer, refusalOf } = await shop(t);
    await computer.deployAsApiCaller('api');
    await cluster.onAgent(() => updateApp('api', (app) => withLink(app, '', { url: DATABASE_URL })));
    assert.match(
      await refusalOf('pg:dump -a shop'),
      /shop has no database in the cluster\. These apps have one: api\./,
    );
  });

  it('of a release command is dropped while nobody reads it, with a warning', async (t) => {
    const { nodes, node, start } = await shop(t, { Procfile: 'release: migrate' });
    node.program = { output: 'one\ntwo\nthree\n', code: 0 };
    const { printed } = start('config:set', [Buffer.from('A=b')], () => new Promise(() => undefined));
    await nodes.until(() => printed.code !== undefined);
    assert.match(printed.stderr, /\none\nWarning: The output of the release command was not read in time, so 2 of/);
    assert.equal(printed.code, 0);
  });
});

describe('In logs and results', () => {
  const env = {
    LOG_LEVEL: 'error',
    WEB_CONCURRENCY: '2',
    API_KEY: 'sesame',
    MAIL: 'smtp://ann:sunshine@mail.test',
    HOME_PAGE: '${{shop.url}}/welcome-home',
    MOTTO: 'from the file',
  };
  const declared = (t: TestContext) =>
    shop(t, { 'deis.jsonc': JSON.stringify({ apps: { shop: { public: true, release: 'migrate', env } } }) });

  it('the plain values of deis.jsonc are readable, but no others', async (t) => {
    const { cluster, node, deis, stdoutOf } = await declared(t);
    const plain = 'error: relation "reerror_steps"\n2\n';
    node.program = { output: `${plain}sesame sunshine welcome-home her own`, code: 0 };
    const shown = `${plain}[hidden] [hidden] [hidden] [hidden]\n`;
    assert.ok((await deis('config:set', 'MOTTO=her own')).stderr.includes(shown));
    assert.equal(await stdoutOf('run task'), `${plain}[hidden] [hidden] welcome-home her own\n`);
    printInLogs(cluster, ['error sesame']);
    assert.match(await stdoutOf('logs'), /: error \[hidden\]\n/);
  });

  it('a plain value is hidden if a secret has the same text', async (t) => {
    const { node, stdoutOf } = await declared(t);
    await stdoutOf('config:set', 'OTHER_KEY=error');
    node.program = { output: 'error', code: 0 };
    assert.equal(await stdoutOf('run task'), '[hidden]\n');
  });

  it("the database's port and name are readable, but not its URL", async (t) => {
    const { cluster, node, stdoutOf } = await shop(t);
    await cluster.onAgent(() => updateApp('shop', (app) => withLink(app, '', { url: DATABASE_URL })));
    const plain = '15432 role "app_long_shop" ECONNREFUSED 192.0.2.54:5432 localhost:5432/app_long_shop';
    node.program = { output: `${plain}\n${DATABASE_URL}\n${PASSWORD}`, code: 0 };
    assert.equal(await stdoutOf('run task'), `${plain}\n[hidden]\n[hidden]\n`);
  });
});

it("A push's advice names the terminal's command, or VS Code", async (t) => {
  const { computer, node } = await shop(t, { Procfile: 'release: migrate' });
  node.program = { output: 'Error: MAIL_KEY is not set', code: 1 };
  assert.match(
    textOf(await computer.push('shop'), 'error'),
    /deis config:set -a shop < values\.env.*"deis" stands for/,
  );
  node.program = { output: 'connect ECONNREFUSED 127.0.0.1:6379', code: 1 };
  assert.match(textOf(await computer.push('shop'), 'error'), /Run Add Redis in VS Code, then/);
});
