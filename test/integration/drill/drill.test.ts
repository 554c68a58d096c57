import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, it } from 'node:test';
import { createControllerApi } from '../../../src/platforms/deis/clients/controllerClient';
import { createEtcdApi } from '../../../src/platforms/deis/clients/etcdClient';
import { readAdminAccount } from '../../../src/platforms/deis/apps/adminAccount';
import { ClusterError } from '../../../src/core/model/errors';
import { REMOVE_APP_IMAGES } from '../../../src/core/dashboard/closestToLimit';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import { listAt, at } from '../../../practice/test/integration/support';
import { SETTINGS } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from '../core/window';
import { openReadyCluster, type ReadyCluster } from '../readyCluster';

/** At speed `max` the time jumps, and everything would have recovered between two requests. */
const SETTING = { practiceSpeed: 60 } as const;
const MEASURED_SPEED = 20;
const SLOW_SPEED = 10;

describe('A fault drill on the practice cloud', SUITE_LIMIT, () => {
  let ready: ReadyCluster;
  const snapshot = (): ClusterSnapshot => {
    const cluster = ready.operator.snapshots().find(({ id }) => id === ready.id);
    assert.ok(cluster !== undefined);
    return cluster;
  };
  const nodeOf = (unit: string): string => snapshot().units.find(({ name }) => name === unit)?.node ?? '';
  const recordFile = (): string => path.join(ready.computer.folder, 'drills', `${ready.id}.json`);

  before(async () => {
    ready = await openReadyCluster(undefined, SETTING);
    await settled();
  });
  after(() => ready.computer.dispose());

  /** After its process has started again, the practice cloud may still move units. */
  async function settled(): Promise<void> {
    for (let looks = 0; looks < 3; looks++) {
      await ready.operator.refresh(ready.id);
      if (snapshot().state !== 'healthy') looks = -1;
    }
  }

  async function callPractice(where: string, body?: object): Promise<unknown> {
    const { computer } = ready;
    const facts: unknown = JSON.parse(readFileSync(path.join(computer.folder, 'practice', 'process.json'), 'utf8'));
    const token = (await computer.secrets.get(tokenSecret('practice'))) ?? '';
    const reply = await fetch(`${String(at(facts, 'api'))}${where}`, {
      headers: { authorization: `Bearer ${token}`, connection: 'close', 'content-type': 'application/json' },
      ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
    });
    return await reply.json();
  }

  async function dropletStates(): Promise<unknown[]> {
    return listAt(await callPractice('/v2/droplets?per_page=200'), 'droplets').map((droplet) => at(droplet, 'status'));
  }

  async function deployApp(name: string, processes: number): Promise<void> {
    const node = await ready.operator.nodes.connect(ready.id, 'deis-1');
    const admin = await readAdminAccount({ clusterId: ready.id, secrets: ready.computer.secrets });
    const api = createControllerApi(createEtcdApi());
    const controller = api.open(node, await api.login(node, admin?.username ?? '', admin?.password ?? ''));
    await controller.createApp(name);
    await controller.deploy(name, { image: 'deis/example-go' });
    await controller.scale(name, { cmd: processes });
    node.dispose();
  }

  it('The dashboard has a command for a full disk that removes unused images of apps and keeps those of the platform', async () => {
    const node = await ready.operator.nodes.connect(ready.id, 'deis-1');
    const run = async (...command: string[]): Promise<string> => (await node.exec(command)).stdout;
    const list = (): Promise<string> => run('docker', 'images', '--format', '{{.Repository}}:{{.Tag}}');
    const [image = ''] = /^deis\/router:.*$/m.exec(await list()) ?? [];
    await run('docker', 'tag', image, 'registry.example.com:5000/platform/router:v1');
    const before = await list();
    await run('docker', 'tag', image, '10.132.0.9:5000/shop:v2');
    assert.notEqual(await list(), before);

    await run('bash', '-c', REMOVE_APP_IMAGES);

    assert.equal(await list(), before);
    node.dispose();
  });

  it('A fault drill measures an app with four processes while the nodes of the controller and the database are off, as the nodes record it', async () => {
    await deployApp('shop', 4);
    await settled();
    // Each millisecond that this computer is late counts as many as the speed says.
    await ready.operator.speeds.change('practice', MEASURED_SPEED);
    // Both may be on the same node.
    const nodes = [...new Set([nodeOf('deis-controller.service'), nodeOf('deis-database.service')])];

    const watching = ready.operator.watch();
    const report = await ready.operator.drills.run(ready.id, { nodes }, context());
    await ready.operator.speeds.change('practice', SETTING.practiceSpeed);
    const moved = await waitForLines(/^controller moved/).finally(() => watching.dispose());

    assert.equal(report.app, 'shop');
    assert.deepEqual([report.notBack, await dropletStates()], [[], Array(5).fill('active')]);
    assert.equal(report.data?.replicatedPercent, 100);
    assert.match(
      report.markdown,
      /^# Fault drill on .*\n\n_Simulated time.*\n\n\*\*(Visitors got (an error or )?no answer from )?shop /,
    );
    const actions = listAt(await callPractice('/practice/ledger'), 'delays').filter(
      (delay) => at(delay, 'kind') === 'action' && nodes.includes(String(at(delay, 'subject'))),
    );
    const offAt = Math.min(...actions.slice(-2 * nodes.length, -nodes.length).map((delay) => Number(at(delay, 'to'))));
    const controller = report.moved.find(({ unit }) => unit === 'deis-controller.service');
    assert.ok(controller !== undefined && report.moved.some(({ unit }) => unit === 'deis-database.service'));
    const journal = await readJournal(controller.to, controller.unit);
    const secondsUntil = (line: RegExp): number => (timeOf(journal, line) - offAt) / 1000;
    assertClose(controller.afterSeconds, secondsUntil(/Started deis-controller/), 1);
    const [, minutes = 0, seconds = 0] =
      / after (?:(\d+) min ?)?(?:(\d+) s)?$/.exec(moved.join()) ?? assert.fail(moved.join());
    assertClose(controller.afterSeconds, Number(minutes) * 60 + Number(seconds), 1);
    const part = report.parts.find((each) => each.part === 'controller');
    assertClose(
      part?.recoveredAfterSeconds ?? Infinity,
      secondsUntil(/deis-controller running/),
      part?.precisionSeconds ?? 0,
    );
  });

  /** The texts of the timeline's lines that match, as soon as there is one. */
  function waitForLines(words: RegExp): Promise<string[]> {
    return new Promise((resolve) => {
      const check = (): void => {
        const lines = ready.operator.quorum.read(ready.id)?.lines.filter(({ text }) => words.test(text)) ?? [];
        if (lines.length === 0) return;
        subscription.dispose();
        resolve(lines.map(({ text }) => text));
      };
      const subscription = ready.operator.onDidChange(check);
      check();
    });
  }

  async function readJournal(nodeName: string, unit: string): Promise<string> {
    const node = await ready.operator.nodes.connect(ready.id, nodeName);
    const { stdout } = await node.exec(['journalctl', '-u', unit, '-o', 'short-iso', '--no-pager']);
    node.dispose();
    return stdout;
  }

  it('A fault drill fails for visitors while the only node of the sslip.io name is off, though other routers answer', async () => {
    await settled();

    const report = await ready.operator.drills.run(ready.id, { nodes: ['deis-1'], allowDegraded: true }, context());

    const { keptAnswering, parts, livingRouters, offSeconds, markdown } = report;
    assert.deepEqual([keptAnswering, parts[0]?.recoveredAfterSeconds], [false, null]);
    assert.ok((parts[0]?.longestGapSeconds ?? 0) + (parts[0]?.precisionSeconds ?? 0) >= offSeconds, markdown);
    assert.ok(livingRouters.failed < livingRouters.requests, markdown);
    assert.match(markdown, /shop\.[\d-]+\.sslip\.io points only to deis-1, which was off\./);
  });

  it('The DNS records at DigitalOcean drop a node during a fault drill, and visitors of that node fail until then', async () => {
    const [dnsZone = ''] = await ready.operator.dns.listZones('practice');
    await ready.operator.platformConfig.change(ready.id, { domain: `paas.${dnsZone}`, dnsZone }, context());
    const journal = path.join(ready.computer.folder, 'clusters', `${ready.id}.json`);
    const countAddresses = (): number => readFileSync(journal, 'utf8').match(/"type": "A"/g)?.length ?? 0;
    await settled();
    const watching = ready.operator.watch();
    const node = nodeOf('deis-database.service');
    let fewest = countAddresses();
    // Slowly until the records have changed, so that a busy computer notices the lost router before it is back.
    await ready.operator.speeds.change('practice', SLOW_SPEED);
    const subscription = ready.operator.onDidChange(() => {
      if (countAddresses() >= fewest) return;
      fewest = countAddresses();
      void ready.operator.speeds.change('practice', SETTING.practiceSpeed);
    });

    const report = await ready.operator.drills.run(ready.id, { nodes: [node], allowDegraded: true }, context());
    subscription.dispose();
    watching.dispose();

    assert.deepEqual([fewest, report.keptAnswering], [4, false]);
    assert.match(report.markdown, new RegExp(`${node} was off, and a browser waits`));
  });

  it('Check DNS finds the TXT record that hides the wildcard from an app', async () => {
    const record = { type: 'TXT', name: '_acme-challenge.shop.paas', data: 'proof' };
    await callPractice('/v2/domains/practice.example/records', record);

    const { state, message, names } = await ready.operator.dns.check(ready.id);

    assert.deepEqual([state, names.at(-1)], ['limited', { name: 'shop.paas.practice.example', addresses: [] }]);
    assert.match(message, /the TXT record of _acme-challenge\.shop\.paas\.practice\.example hides the wildcard/);
  });

  it('A cancelled fault drill powers the nodes on again and says so', async () => {
    const controller = new AbortController();
    const report = (message: string): void => {
      if (message.startsWith('Waiting for')) controller.abort();
    };

    const error = await ready.operator.drills
      .run(ready.id, { allowDegraded: true }, { signal: controller.signal, report })
      .then(
        () => undefined,
        (reason: unknown) => reason,
      );

    assert.ok(ClusterError.is(error, 'drillStopped'), String(error));
    assert.match(error.message, /^The fault drill was stopped\. deis-\d and deis-\d are powered on again\.$/);
    assert.deepEqual([await dropletStates(), existsSync(recordFile())], [Array(5).fill('active'), false]);
  });

  it('A fault drill leaves no node off when its window is killed: the next window powers them on', async () => {
    await settled();
    await ready.operator.speeds.change('practice', MEASURED_SPEED); // So that the nodes are still off when the window is killed.
    const { folder } = ready.computer;
    const settings = JSON.stringify({ ...SETTINGS, ...SETTING });
    const window = spawn(
      process.execPath,
      [path.resolve('test/integration/drill/window.mjs'), folder, ready.id, settings],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    const ended = once(window, 'exit');
    for await (const message of createInterface({ input: window.stdout })) {
      if (message.startsWith('Waiting for')) window.kill('SIGKILL');
    }
    await ended;
    assert.equal((await dropletStates()).filter((state) => state === 'off').length, 2);

    const next = await ready.computer.open(SETTING);

    await new Promise<void>((resolve) => {
      const check = (): void => {
        if (!existsSync(recordFile())) resolve();
      };
      next.onDidChange(check);
      next.watch();
    });
    assert.deepEqual(await dropletStates(), Array(5).fill('active'));
  });
});

/** The last line that matches begins with its time. */
function timeOf(journal: string, line: RegExp): number {
  const found = journal.split('\n').findLast((text) => line.test(text));
  return Date.parse((found ?? '').slice(0, 19) + 'Z');
}

/** Journals and the actions of droplets have whole seconds, and the controller publishes its address a moment after its start. */
const MAX_DIFFERENCE_SECONDS = 2.5;

function assertClose(measured: number, recorded: number, precision: number): void {
  const isClose = Math.abs(measured - recorded) <= precision + MAX_DIFFERENCE_SECONDS;
  assert.ok(isClose, `measured ${measured} s, recorded ${recorded} s, precision ${precision} s`);
}
