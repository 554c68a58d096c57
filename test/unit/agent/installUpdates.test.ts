import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { dismissWarning, storeFindings } from '../../../src/agent/checks/warnings';
import { readState } from '../../../src/agent/cluster/state';
import { transport, type RequestOptions, type Target } from '../../../src/agent/system/http';
import { handleRequest, parseRequest } from '../../../src/agent/daemon/requests';
import { installUpdates } from '../../../src/agent/upkeep/installUpdates';
import { takeTurn } from '../../../src/agent/upkeep/turn';
import { readUpdateFailure } from '../../../src/agent/upkeep/upkeepStatus';
import { CALL_PATH, CALLS, SOCKET_PATH, VERSION } from '../../../src/protocol';
import { DATABASE_SETTINGS } from '../../../src/protocol/database/server';
import { FakeCluster, UNREAD_STREAM, type FakeNode } from './fakes/fakeCluster';

const OFFERED = ['docker.io', 'nftables', 'openssl', 'postgresql-17'];
const PROCESS = { id: 'a', app: 'shop', type: 'web', number: 1, version: 1, state: 'up' } as const;
const DATA = { kind: 'sqlite', subject: '/app/shop.db', text: '' };
const WELL = {
  agent: { version: VERSION, oldestClient: VERSION, sha256: '' },
  address: '',
  nodeId: 'a',
  hasQuorum: true,
  members: [
    {
      id: 'a',
      hostname: '',
      address: '',
      isManager: true,
      isLeader: true,
      isReachable: true,
      state: 'ready',
      answers: true,
    },
  ],
  parts: { docker: true, router: true, registry: true, agent: true },
  containers: [],
  missingImages: 0,
  disk: { freeBytes: 9e9, totalBytes: 1e10 },
};

/** apt offers the packages that are not pinned. Gives those that it has installed. */
function fakeApt(node: FakeNode, sources = () => 'trixie trixie'): string[] {
  const installed: string[] = [];
  node.files.set(DATABASE_SETTINGS, '');
  Object.defineProperty(node, 'program', {
    get() {
      const command = node.commands.at(-1) ?? '';
      if (command.includes('indextargets')) return { output: sources(), code: 0 };
      const pins = node.files.get(/Preferences=(\S+)/.exec(command)?.[1] ?? '');
      const due = OFFERED.filter((name) => pins?.includes(` ${name}:`) === false && !installed.includes(name));
      if (command.endsWith('--with-new-pkgs') && !command.includes('--simulate')) installed.push(...due);
      return { output: due.map((name) => `Inst ${name}\n`).join(''), code: 0 };
    },
  });
  return installed;
}

/** The first node runs a process of shop, which has written a database. A drain moves that process away at once. */
async function setUp(test: TestContext, sources?: () => string) {
  const cluster = new FakeCluster(test, '10.0.0.');
  const [node] = cluster.nodes;
  const drained = new Set<string>();
  node.report = { containers: [PROCESS] };
  const toCluster = transport.send.bind(transport);
  transport.send = async (target: Target, path: string, options: RequestOptions) => {
    if (!('socketPath' in target) || target.socketPath !== SOCKET_PATH || path !== CALL_PATH)
      return await toCluster(target, path, options);
    const request = parseRequest(options.body as string, CALLS);
    const result = request.name === 'status' ? WELL : await handleRequest(node.agent, UNREAD_STREAM, request);
    const { turn } = await readState();
    if (turn?.drains === true && turn.address !== undefined) {
      drained.add(turn.address);
      Object.assign(cluster.swarm.nodes.find(turn.address).Spec, { Availability: 'drain' });
      node.report = {};
    }
    const reply = Readable.from([Buffer.from(JSON.stringify({ event: 'done', result }))]);
    return Object.assign(reply, { statusCode: 200 }) as never;
  };
  await cluster.start();
  const app = await cluster.release('shop');
  await cluster.run(() => storeFindings(app, [DATA.kind], [DATA]));
  await cluster.pass(10);
  const update = ({ address }: FakeNode) => cluster.run(() => installUpdates(address));
  const readWaiting = async () => (await cluster.run(() => readState())).turn?.waitingSince ?? {};
  return { cluster, node, drained, update, readWaiting, installed: fakeApt(node, sources) };
}

describe('An automatic update, while an app keeps data on the disk of a process', () => {
  it('leaves out only what would drain its node, until the warning is dismissed', async (test) => {
    const { cluster, node, drained, installed, update, readWaiting } = await setUp(test);
    await update(node);
    assert.deepEqual([installed, [...drained]], [['nftables', 'openssl'], []]);
    assert.equal(await cluster.run(readUpdateFailure), undefined);
    const waiting = await readWaiting();
    assert.deepEqual(Object.keys(waiting), [node.address]);

    await cluster.pass(10);
    await update(node);
    assert.deepEqual(await readWaiting(), waiting);

    await cluster.run(() => dismissWarning({ app: 'shop', kind: DATA.kind, isDismissed: true }));
    await cluster.pass(10);
    await update(node);
    assert.deepEqual([installed.sort(), [...drained], await readWaiting()], [OFFERED, [node.address], {}]);
  });

  it('is complete on a node without such a process', async (test) => {
    const { cluster, installed, update } = await setUp(test);
    await update(cluster.nodes[1]);
    assert.deepEqual(installed, OFFERED);
  });

  it('gets no drain if the data has appeared since it chose its packages, but Update Nodes does', async (test) => {
    const { cluster, node } = await setUp(test);
    const ask = async (purpose: 'updates' | 'reboot') => {
      await cluster.run((agent) => takeTurn(agent, { address: node.address, purpose, drains: true }, {}));
      return (await cluster.run(() => readState())).turn?.drains;
    };
    assert.deepEqual([await ask('updates'), await ask('reboot')], [false, true]);
  });
});

describe('An automatic update of a server whose sources name "stable"', () => {
  it('installs nothing once that means the next Debian, and says what to change', async (test) => {
    let sources = 'stable forky\nstable-security forky-security';
    const { cluster, node, installed, update } = await setUp(test, () => sources);
    await assert.rejects(update(node));
    assert.deepEqual(installed, []);
    assert.match(JSON.stringify(await cluster.run(readUpdateFailure)), /Replace stable with trixie/);

    sources = 'stable trixie\nstable-security trixie-security\ntesting forky';
    await update(node);
    assert.deepEqual(installed, ['nftables', 'openssl']);
  });
});
