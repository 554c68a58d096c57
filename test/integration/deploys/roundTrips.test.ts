/** At a distance, each request that waits for another one costs the user a round trip. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { scaleApp } from '../../../src/ui/apps/scale';
import { setConfig } from '../../../src/ui/apps/setConfig';
import { Target } from '../../../src/ui/target';
import { answering, CLUSTER, Computer, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

const FILES = { Dockerfile: 'FROM busybox\nEXPOSE 80\n', code: 'first' };

/** The requests of `work`. Those that were sent together are joined by a plus, and `stream` is a build or a change. */
async function requestsOf(t: TestContext, { connection }: MemoryCluster, work: () => Promise<unknown>) {
  const rounds: string[][] = [];
  let open = 0;
  const note = <T>(name: string, reply: Promise<T>): Promise<T> => {
    if (open++ === 0) rounds.push([]);
    rounds.at(-1)?.push(name);
    return reply.finally(() => open--);
  };
  const original = { ...connection };
  t.mock.method(connection, 'request', (...[request]: Parameters<typeof connection.request>) =>
    note((JSON.parse(request.body?.text ?? '') as { name: string }).name, original.request(request)),
  );
  t.mock.method(connection, 'exec', (...words: Parameters<typeof connection.exec>) =>
    note('stream', original.exec(...words)),
  );
  await work();
  return rounds.map((names) => names.sort().join('+')).join(' ');
}

async function deployed(t: TestContext, { writesAppFile = true } = {}) {
  const cluster = await MemoryCluster.start(t);
  const computer = Object.assign(new Computer(t, cluster, FILES), { writesAppFile });
  await computer.deploy('', answering('Deploy'));
  assert.equal(cluster.running('shop')?.code, 'first');
  computer.write({ code: 'second' });
  return { cluster, computer };
}

const ROW = new Target(CLUSTER, undefined, undefined, { name: 'shop' });
const DEPLOY = 'apps+config+readPlan+status checkChange stream status stream apps+status+visitApp checkApp';

describe('The requests to the cluster', () => {
  for (const writesAppFile of [true, false])
    it(`a deploy ${writesAppFile ? 'with' : 'without'} deis.jsonc reads once before and after each change`, async (t) => {
      const { cluster, computer } = await deployed(t, { writesAppFile });
      assert.equal(await requestsOf(t, cluster, () => computer.deploy()), `apps ${DEPLOY}`);
      assert.equal(cluster.running('shop')?.code, 'second');
    });

  it("a program's deploy does the same", async (t) => {
    const { cluster, computer } = await deployed(t);
    assert.equal(await requestsOf(t, cluster, () => computer.deployAsApiCaller('shop')), DEPLOY);
  });

  it('a deploy reads again after a question', async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write({ 'deis.jsonc': JSON.stringify({ version: 1, apps: { site: { env: { COLOR: 'red' } } } }) });
    const requests = await requestsOf(t, cluster, async () =>
      assert.match(textOf(await computer.deploy('', answering('Apply'))), /COLOR/),
    );
    assert.match(requests, /^apps apps\+config\+readPlan\+status apps\+status readPlan checkChange stream /);
  });

  it("a program's deploy reads again too, because a coding agent's user may be asked for a value", async (t) => {
    const { cluster, computer } = await deployed(t);
    computer.write({ 'deis.jsonc': JSON.stringify({ version: 1, apps: { site: { env: { COLOR: 'red' } } } }) });
    const requests = await requestsOf(t, cluster, () => computer.deployAsApiCaller('shop'));
    assert.match(requests, /^apps\+config\+readPlan\+status apps\+status readPlan checkChange stream /);
  });

  it('Scale reads once before its question, and once after it', async (t) => {
    const { cluster, computer } = await deployed(t);
    const requests = await requestsOf(t, cluster, () => computer.run(scaleApp, ROW, answering('1')));
    assert.equal(requests, 'apps+status status stream');
  });

  it('Set App Configuration repeats no request', async (t) => {
    const { cluster, computer } = await deployed(t);
    const requests = await requestsOf(t, cluster, () => computer.call(setConfig, { app: 'shop', values: { A: 'b' } }));
    assert.equal(requests, 'status stream');
  });
});
