/** The terminal's commands, from the line that ssh sends to what is printed, against the agent's real code. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withLink } from '../../../src/agent/cluster/databaseLinks';
import { storeSettings } from '../../../src/agent/backups/settings';
import { readApp, updateApp } from '../../../src/agent/cluster/appRecord';
import { readRelease } from '../../../src/agent/cluster/releaseRecord';
import { reportMemory } from '../../../src/agent/limits/appMemory';
import { MB } from '../../../src/core/model/measures';
import { formatEnvFile } from '../../../src/core/parse/envFile';
import { Computer, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';
import { printInLogs } from './printInLogs';
import { openTerminal } from './terminal';
import { DATABASE_URL, shop } from './terminalShop';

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
    for (const [number, { report }] of nodes.nodes.entries()) {
      const own = { id: `a${number}`, app: 'shop', type: 'web', number, version: 1, state: 'up' } as const;
      report.containers = [own];
      report.memory = reportMemory(
        [own, { ...own, app: 'blog' }, undefined].map((process) => ({ process, used: 40 * MB })),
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
