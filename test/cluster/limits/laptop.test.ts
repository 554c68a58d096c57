import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { deploy, folderOf } from '../apps/apps';
import { databaseCluster } from '../rig/database';
import { eventually } from '../rig/eventually';
import { useLaptopDocker } from '../rig/laptopDocker';
import { UNRULY_APP } from '../rig/unrulyApp';
import { context, type OpenCluster } from '../rig/window';

/** Arguments: an app and a path. Asks each of the app's processes on the node. */
const VISIT_ALL = `for id in $(docker ps -q --filter name=$1); do busybox wget -qO- http://$(docker port $id 8080)/$2; echo; done`;

describe('Five nodes with a database on a Docker of 4 GB', { timeout: 900_000 }, () => {
  let cluster: OpenCluster;
  /** The ids of the processes that must outlive all the trouble. */
  let steady: string[];

  async function onAll(script: string, ...words: string[]): Promise<string[]> {
    const run = (n: number) => cluster.onNode(`laptop-${n}`, 'sudo', 'sh', '-ec', script, 'sh', ...words);
    return (await Promise.all([1, 2, 3, 4, 5].map(run))).join('\n').match(/.+/g) ?? [];
  }
  const visitAll = (app: string, path = '') => onAll(VISIT_ALL, app, path);
  const buildWith = (lines: string) =>
    deploy(cluster, 'hungry', folderOf({ ...UNRULY_APP, Dockerfile: `${UNRULY_APP.Dockerfile}${lines}\n` }));
  /** It holds the memory for longer than the nodes wait before they kill a process. */
  const holding = (mb: number) => `RUN node -e 'kept = Buffer.alloc(${mb} * 2 ** 20, 1); setTimeout(() => {}, 8000)'`;

  after(useLaptopDocker());
  before(async () => {
    cluster = await databaseCluster('laptop');
    await cluster.operator.apps.create(cluster.id, 'steady', context);
    await deploy(cluster, 'steady', folderOf(UNRULY_APP));
    steady = await visitAll('steady', 'hold/60');
    assert.equal(steady.length, 3);
  });
  after(() => cluster.operator.dispose());

  it('let a build use 1,140 MB, as Next.js may', async (t) => {
    const memory = await cluster.onNode('laptop-1', 'cat', '/proc/meminfo');
    t.diagnostic(memory.replaceAll(/\s+/g, ' '));
    assert.match(memory, /MemTotal: +3993600 kB/);

    await buildWith(holding(1140));
    assert.deepEqual(await visitAll('steady'), steady);
  });

  it("end a build that takes all memory, and name Docker's setting", async () => {
    await assert.rejects(buildWith(holding(4000)), /ran out of memory\. Give Docker more memory.*Resources/);
    assert.deepEqual(await visitAll('steady'), steady);
  });

  it("name a line that gives a build's Node enough heap", async () => {
    const smallHeap = 'ENV NODE_OPTIONS=--max-old-space-size=32';
    const step = `RUN node -e 'Array.from({ length: 2000 }, () => Array(8192).fill(0.5))'`;
    const failure = await buildWith(`${smallHeap}\n${step}`).then(() => 'The build has passed.', String);
    const line = /before line 7: (ENV .*)/.exec(failure)?.[1] ?? assert.fail(failure);

    await buildWith(`${smallHeap}\n${line}\n${step}`);
  });

  for (const [how, path] of Object.entries({ slowly: 'leak/2000', 'at once': 'child/2000' })) {
    it(`replace only the app whose processes all take memory ${how}`, async () => {
      const leaking = await eventually(() => visitAll('hungry', path));
      await eventually(async () => {
        const replacements = (await visitAll('hungry')).filter((id) => !leaking.includes(id));
        assert.equal(replacements.length, 3);
      }, 180_000);
      assert.deepEqual(await visitAll('steady'), steady);
    });
  }
});
