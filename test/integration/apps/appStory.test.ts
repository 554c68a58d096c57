import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import os from 'node:os';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { after, before, describe, it } from 'node:test';
import { isCancelled } from '../../../src/core/model/errors';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import type { ShellChannel } from '../../../src/core/ports/nodeConnection';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { openReadyCluster, type ReadyCluster } from '../readyCluster';

describe('An app on a practice cluster', SUITE_LIMIT, () => {
  let ready: ReadyCluster;
  let operator: Operator;
  let id: string;
  before(async () => {
    ready = await openReadyCluster(undefined, { practiceSpeed: 60 });
    ({ operator, id } = ready);
  });
  after(() => ready.computer.dispose());

  const deploy = (app: string, image: string): Promise<unknown> =>
    operator.deploys.deploy(id, app, { kind: 'image', image }, { ...context(), write: () => undefined });

  const until = (matches: (cluster: ClusterSnapshot) => boolean): Promise<ClusterSnapshot> =>
    new Promise((resolve) => {
      const check = (): void => {
        const cluster = operator.snapshots().find((one) => one.id === id);
        if (cluster === undefined || !matches(cluster)) return;
        watching.dispose();
        subscription.dispose();
        resolve(cluster);
      };
      const subscription = operator.onDidChange(check);
      const watching = operator.watch();
      check();
    });

  it('An app can be created, deployed, scaled, configured, opened, rolled back and destroyed', async () => {
    const { apps } = operator;
    const read = () => apps.readDetails(id, 'shop', context().signal);
    assert.equal((await apps.create(id, 'shop', context())).id, 'shop');
    await deploy('shop', 'deis/example-go');

    const [type = ''] = (await read()).processes.map((process) => process.type);
    await apps.scale(id, 'shop', { [type]: 3 }, context());
    assert.deepEqual(
      (await read()).processes.map(({ number, state }) => [number, state]),
      [1, 2, 3].map((number) => [number, 'up']),
    );
    await until(({ units }) => units.filter(({ name }) => name.startsWith('shop_v2.')).length === 3);

    await apps.setConfig(id, 'shop', { GREETING: '"hello" for 5$', TOKEN: 'secret' }, context());
    assert.deepEqual((await read()).configNames, ['GREETING', 'TOKEN']);
    const { exitCode, output } = await apps.run(id, 'shop', 'env', context());
    assert.deepEqual([exitCode, /^GREETING="hello" for 5\$$/m.test(output)], [0, true], output);

    await apps.addDomain(id, 'shop', 'www.example.com', context());
    assert.deepEqual((await read()).domains, ['www.example.com']);
    for (const host of ['shop.localhost', 'www.example.com']) {
      assert.equal(await get(await apps.addresses.connectToRouter(id, context().signal), host), 200, host);
    }
    await apps.removeDomain(id, 'shop', 'www.example.com', context());

    await apps.rollBack(id, 'shop', 2, context());
    const { configNames, releases } = await read();
    assert.deepEqual(configNames, []);
    assert.equal(releases[0]?.summary, 'admin rolled back to v2');
    for (const { createdAt = Infinity } of releases) assert.ok(createdAt <= Date.now() + 1_000, 'it is in the past');
    await apps.setConfig(id, 'shop', { LEVEL: 'info' }, context());
    assert.deepEqual((await read()).configNames, ['LEVEL'], 'the values of the later release stay away');
    assert.match(await apps.readLogs(id, 'shop', 100, context().signal), /shop/);

    await apps.destroy(id, 'shop', context());
    assert.deepEqual(await apps.list(id, context().signal), []);
  });

  it('An app can be scaled and configured after its health check has refused a configuration', async () => {
    const { apps } = operator;
    await deploy('checked', 'deis/example-go');

    const refused = apps.setConfig(id, 'checked', { HEALTHCHECK_URL: 'health' }, context());
    await assert.rejects(refused, /health check\. .* checked is back on its previous configuration\.$/);

    await apps.scale(id, 'checked', { cmd: 2 }, context());
    await apps.setConfig(id, 'checked', { LEVEL: 'info' }, context());
    const { processes, configNames } = await apps.readDetails(id, 'checked', context().signal);
    assert.deepEqual([processes.map(({ state }) => state), configNames], [['up', 'up'], ['LEVEL']]);
  });

  const run = (app: string, command: string) => operator.apps.run(id, app, command, context());
  const statusOf = async (host: string): Promise<number | undefined> =>
    await get(await operator.apps.addresses.connectToRouter(id, context().signal), host);

  async function deployFiles(app: string, files: Record<string, string>): Promise<void> {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-app-'));
    try {
      for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
      const source = { kind: 'git', folder, withChanges: true } as const;
      await operator.deploys.deploy(id, app, source, { ...context(), write: () => undefined });
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  /** The containers of commands, on all nodes. */
  async function commandContainers(): Promise<string[]> {
    const lists = (await until(() => true)).nodes.map(async ({ name }) => {
      const node = await operator.nodes.connect(id, name, context().signal);
      const { stdout } = await node.exec(['docker', 'ps', '-a']).finally(() => node.dispose());
      return stdout.match(/\brun-\w+/g) ?? [];
    });
    return (await Promise.all(lists)).flat();
  }

  /** Runs a command in a terminal, and calls `then` when it has printed `ready?`. */
  async function inTerminal(command: string, then: (shell: ShellChannel) => void, stop = new AbortController()) {
    let screen = '';
    const attach = (shell: ShellChannel): void =>
      shell.onData((text) => {
        const wasReady = screen.includes('ready?');
        screen += text;
        if (!wasReady && screen.includes('ready?')) then(shell);
      });
    const terminal = { size: { columns: 80, rows: 24 }, attach };
    const { exitCode } = await operator.apps.run(id, 'small', command, { ...context(), signal: stop.signal }, terminal);
    return { exitCode, screen };
  }

  it('A command runs unchanged in an image without bash, and its result has stderr', async () => {
    await deployFiles('small', { Dockerfile: 'FROM busybox:1.31.1\nEXPOSE 80\nCMD ["httpd", "-f"]\n' });

    const result = await run('small', `echo 'a  b' "c  d" 100%s $DEIS_APP; command -v bash; echo oops >&2; exit 3`);

    assert.deepEqual(result, { exitCode: 3, output: 'a  b c  d 100%s small\noops\n' });
    assert.deepEqual(await commandContainers(), []);
  });

  it('A command in a terminal can ask a question', async () => {
    const asking = 'echo ready?; read answer; echo "got $answer"; exit 4';

    const { exitCode, screen } = await inTerminal(asking, (shell) => shell.write('yes\r'));

    assert.deepEqual([exitCode, screen.includes('got yes')], [4, true], screen);
  });

  it('A cancelled command leaves no container', async () => {
    const stop = new AbortController();
    let running: string[] = [];
    const cancel = (): void =>
      void commandContainers()
        .then((names) => (running = names))
        .finally(() => stop.abort());

    await assert.rejects(inTerminal('echo ready?; sleep 100000', cancel, stop), isCancelled);

    assert.deepEqual([running.length, await commandContainers()], [1, []]);
  });

  it('A command that needs a shell says so in an image without one', async () => {
    await deployFiles('bare', {
      Dockerfile: 'FROM scratch\nCOPY server /server\nEXPOSE 80\nCMD ["/server"]\n',
      server: '',
    });

    await assert.rejects(run('bare', 'ls | wc -l'), /The image of bare has no shell/);
    const { exitCode, output } = await run('bare', 'ls -l');
    assert.deepEqual([exitCode, output.includes("'ls' not found")], [127, true], output);
  });

  it('An app from a buildpack runs commands, and processes of the type send-mail', async () => {
    await deployFiles('mailer', { 'package.json': '{}', Procfile: 'web: node web.js\nsend-mail: node mail.js\n' });

    await operator.apps.scale(id, 'mailer', { 'send-mail': 1 }, context());

    const { processes } = await operator.apps.readDetails(id, 'mailer', context().signal);
    assert.deepEqual(
      processes.map(({ type, state }) => `${type} ${state}`),
      ['send-mail up', 'web up'],
    );
    assert.deepEqual(await run('mailer', 'echo "$DEIS_APP on $PORT"'), { exitCode: 0, output: 'mailer on 5000\n' });
  });

  it('A domain of 255 characters reaches its app, and none takes the address of another app', async () => {
    const { apps } = operator;
    const long = Array.from({ length: 4 }, () => 'a'.repeat(63)).join('.');
    await apps.addDomain(id, 'small', long, context());
    assert.equal(await statusOf(long), 200);

    await assert.rejects(apps.addDomain(id, 'mailer', long, context()), /is a domain of the app small/);
    const { domain = '' } = await until((cluster) => cluster.domain !== undefined);
    await assert.rejects(apps.addDomain(id, 'small', `mailer.${domain}`, context()), /address of the app mailer/);
    await apps.addDomain(id, 'small', `www.${domain}`, context());
    await assert.rejects(apps.create(id, 'www', context()), /is a domain of the app small/);
    await assert.rejects(deploy('www', 'deis/example-go'), /is a domain of the app small/);
    await assert.rejects(apps.create(id, 'small', context()), /An app with this name already exists/);
  });

  it('A pushed release that fails its health check is reported, although deis-builder calls it deployed', async () => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-app-'));
    let output = '';
    const push = async (port: number): Promise<void> => {
      writeFileSync(path.join(folder, 'Dockerfile'), `FROM busybox:1.31.1\nEXPOSE ${port}\nCMD ["httpd", "-f"]\n`);
      const pushed = { ...context(), write: (text: string) => void (output += text) };
      await operator.deploys.deploy(id, 'pushed', { kind: 'git', folder, withChanges: true }, pushed);
    };
    try {
      await push(8080);
      await operator.apps.setConfig(id, 'pushed', { HEALTHCHECK_URL: '/', PORT: '8080' }, context());

      await assert.rejects(push(9090), /could not release it\. Run Show App Logs/);

      assert.match(output, /done, pushed:v3 deployed/);
      const { processes } = await operator.apps.readDetails(id, 'pushed', context().signal);
      assert.deepEqual(
        processes.map(({ release, state }) => [release, state]),
        [['v3', 'up']],
      );
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

const get = (connection: Duplex, host: string): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    request({ createConnection: () => connection, headers: { host } }, (reply) => {
      reply.resume();
      resolve(reply.statusCode);
    })
      .on('error', reject)
      .end();
  });
