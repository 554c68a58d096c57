import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { scanFiles } from '../../../../src/agent/checks/scanFiles';
import { dismissWarning, hasDataAtRisk, mayHaveData, warningsOf } from '../../../../src/agent/checks/warnings';
import type { NodeData } from '../../../../src/agent/checks/writtenData';
import { readApp } from '../../../../src/agent/cluster/appRecord';
import type { Incidents } from '../../../../src/agent/cluster/incidents';
import { OwnContainers } from '../../../../src/agent/router/ownContainers';
import { transport } from '../../../../src/agent/system/http';
import { now, SECOND, sleep } from '../../../../src/agent/system/timing';
import { FakeCluster } from '../fakes/fakeCluster';

const NOTHING = { data: [], failed: [], gaps: [] };
const written = (...files: string[]) => ({ type: 'web', workDir: '/app', files });
const replyWith = (text: string) => Object.assign(Readable.from([Buffer.from(text)]), { statusCode: 200 }) as never;

/** The app `shop` has its processes on the second node, which gives the `answer`. */
async function withShop(test: TestContext, agentVersion = 11) {
  const cluster = new FakeCluster(test);
  const node = { answer: (): NodeData | Promise<NodeData> => [] };
  const { send } = transport;
  // FakeCluster restores the real one.
  transport.send = async (target, path, options) =>
    path.startsWith('/data?') ? replyWith(JSON.stringify(await node.answer())) : await send(target, path, options);
  await cluster.start();
  await cluster.release('shop');
  const process = { id: 'a', app: 'shop', type: 'web', number: 1, version: 1, state: 'up' } as const;
  cluster.nodes[1].report = { agentVersion, containers: [process] };
  await cluster.pass(3);
  const scan = (types?: string[]) => cluster.run(async (agent) => await scanFiles(agent, await readApp('shop'), types));
  const names = async (found: NodeData, types?: string[]) => {
    node.answer = () => found;
    return (await scan(types)).data.map(({ kind, subject }) => `${kind} ${subject}`);
  };
  const dismiss = (kind: string, subject?: string) =>
    cluster.run(() => dismissWarning({ app: 'shop', kind, subject, isDismissed: true }));
  return { cluster, node, scan, names, dismiss, read: () => cluster.run(() => readApp('shop')) };
}

const hang = async (): Promise<NodeData> => {
  await sleep(60 * SECOND);
  return [];
};

describe('The scan of files before a change', () => {
  it('Other formats are named by folder, and hold back nothing that runs unattended', async (test) => {
    const { names, scan, read } = await withShop(test);
    const files = ['/app/a.csv', '/app/jobs/7f/out/a', '/app/jobs/8e/out/a', '/app/public/uploads/eve/a.mp3'];
    assert.deepEqual(
      await names([written(...files, '/root/.node-red/flows.json', '/root/.node-red/lib/a', '/var/lib/neo4j/a')]),
      ['files /app', 'files /app/jobs', 'files /app/public/uploads', 'files /root/.node-red', 'files /var/lib/neo4j'],
    );
    assert.equal((await scan()).data[0]?.example, '/app/a.csv');
    const app = await read();
    assert.deepEqual([warningsOf(app), hasDataAtRisk(app), mayHaveData(app)], [[], false, false]);
  });

  it('Dismissing what was shown covers later files there, and nothing else', async (test) => {
    const { names, scan, dismiss, read } = await withShop(test);
    const uploads = { kind: 'uploads', path: '/app/media', holdsCode: false } as const;
    assert.deepEqual(await names([uploads, written('/app/a.csv', '/app/jobs/7/a', '/app/media/a.mp3', '/root/a')]), [
      'files /app',
      'files /app/jobs',
      'files /root',
      'uploads /app/media',
    ]);
    for (const { kind, subject } of (await scan()).data) await dismiss(kind, subject);
    const later = ['/app/b.csv', '/app/jobs/done/a', '/app/media/b/c.zip', '/app/orders/a', '/root/.node-red/a'];
    assert.deepEqual(await names([written(...later)]), ['files /app/orders', 'files /root/.node-red']);
    assert.deepEqual(
      warningsOf(await read()).map(({ subject, isDismissed }) => isDismissed === true && subject),
      ['/app', '/app/jobs', '/root'],
    );
  });

  it('Dismissals of uploads and of JSON data cover the same places in other formats', async (test) => {
    const { names, dismiss } = await withShop(test);
    const found: NodeData = [
      { kind: 'uploads', path: '/app/charts', holdsCode: false },
      { kind: 'uploads', path: '/app/out/v1/maps', holdsCode: false },
      written('/app/charts/a.csv', '/app/uploads/a.mp3', '/app/out/v1/maps/a.kml', '/app/db.json', '/app/x/a.json'),
    ];
    await dismiss('uploads', '/app/out/v1/maps');
    await dismiss('json', '/app/db.json');
    assert.deepEqual(await names(found), ['files /app/uploads', 'files /app/x', 'uploads /app/charts']);
    await dismiss('uploads');
    assert.deepEqual(await names(found), ['files /app/x']);
    await dismiss('json');
    assert.deepEqual(await names(found), []);
  });

  it('A folder of JSON files is dismissed once, but a database that appears there is named', async (test) => {
    const { names, dismiss } = await withShop(test);
    const at = (path: string, kind: 'json' | 'sqlite' = 'json') => ({ kind, path, holdsCode: false });
    const files = [at('/app/db.json'), at('/app/orders/1.json'), at('/app/orders/2.json'), at('/app/users/all.json')];
    const named = ['json /app/db.json', 'json /app/orders', 'json /app/users/all.json'];
    assert.deepEqual(await names([...files, written()]), named);
    await dismiss('json', '/app/orders');
    const later = [at('/app/orders/3.json'), at('/app/orders/a.db', 'sqlite'), written()];
    assert.deepEqual(await names(later), ['sqlite /app/orders/a.db']);
  });

  it('Only the processes that end count, and the warnings of the others stay', async (test) => {
    const { names, read } = await withShop(test);
    const database = { kind: 'sqlite', path: '/app/a.db', holdsCode: false, type: 'web' } as const;
    const found = [database, written('/app/a/a'), { ...written('/app/mail/a'), type: 'worker' }];
    assert.deepEqual(await names(found, ['worker']), ['files /app/mail']);
    assert.ok(hasDataAtRisk(await read()));
  });

  it('A node that answers has failed if its check breaks or hangs, but not if a second try works', async (test) => {
    const { node, scan } = await withShop(test);
    for (node.answer of [() => Promise.reject(new Error('broken')), hang])
      assert.deepEqual(await scan(), { ...NOTHING, failed: ['node-2'] });
    let tries = 0;
    node.answer = () => (tries++ === 0 ? Promise.reject(new Error('broken')) : []);
    assert.deepEqual(await scan(), NOTHING);
  });

  for (const [how, answer] of Object.entries({ hang, 'are refused': () => Promise.reject(new Error('refused')) }))
    it(`A node that has just died is only a gap, and costs little time, if requests ${how}`, async (test) => {
      const { cluster, node, scan } = await withShop(test);
      node.answer = answer;
      cluster.nodes[1].isStalled = true;
      for (const limit of [6 * SECOND, 2 * SECOND]) {
        const start = now();
        const { failed, gaps } = await scan();
        assert.deepEqual(failed, []);
        assert.match(gaps.join(), /node-2 did not answer/);
        assert.ok(now() - start < limit, `${now() - start} ms`);
      }
    });

  it('An old agent and too many files are gaps, until they are dismissed', async (test) => {
    const { node, scan, dismiss } = await withShop(test, 10);
    node.answer = () => [{ unchecked: 'it has written too many files' }];
    const { failed, gaps } = await scan();
    assert.deepEqual(failed, []);
    assert.match(gaps.join(), /too many files.*node-2 has an old agent/);
    await dismiss('unchecked');
    assert.deepEqual(await scan(), NOTHING);
  });

  it('A process has become healthy at its first passed check, if the agent has seen its start', async (test) => {
    const healthy = 'health_status: healthy';
    const events = [
      ['a', 'start'],
      ['a', healthy],
      ['b', healthy],
      ['a', 'health_status: unhealthy'],
      ['a', healthy],
    ].map(([ID, Action], index) => ({
      Type: 'container',
      Action,
      Actor: { ID, Attributes: { 'deis.type': 'web' } },
      timeNano: index * 1e9,
    }));
    test.mock.method(transport, 'send', async () =>
      replyWith(events.map((each) => `${JSON.stringify(each)}\n`).join('')),
    );
    const containers = new OwnContainers(
      {} as Incidents,
      () => [],
      () => undefined,
    );
    await containers.followEvents(() => undefined);
    assert.deepEqual([containers.healthyAt('a'), containers.healthyAt('b')], [1000, undefined]);
  });
});
