/** What the terminal hides or changes in a command's output, against the agent's real code. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { withLink } from '../../../src/agent/cluster/databaseLinks';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { textOf } from './computer';
import { printInLogs } from './printInLogs';
import { DATABASE_URL, PASSWORD, shop } from './terminalShop';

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

  it('of a release command is dropped while no client reads it, with a warning', async (t) => {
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
