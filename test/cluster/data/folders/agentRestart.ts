import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { SOCKET_PATH } from '../../../../src/protocol';
import { GALLERY } from '../../observers/uploads';
import { eventually } from '../../rig/eventually';
import { readNodePage } from '../../rig/visitRouter';
import { subtestsOf } from '../cluster';
import { NOTES, type FolderApps } from './folderApps';

export async function testAgentRestart(parent: TestContext, folderApps: FolderApps) {
  const { cluster, nodes, routers, shell, onAll, processes, problems, worksEverywhere } = folderApps;
  const step = subtestsOf(parent, cluster);

  const before = await eventually(async () => {
    const ids = await processes();
    assert.equal(ids.length, 3);
    return ids;
  }, 60_000);

  await step('no request fails while all agents restart at once, also if one stays down', async (t) => {
    const holder = await eventually(async () => {
      const ids = await onAll(`docker ps -q --filter label=deis.app=${NOTES}`);
      assert.equal(ids.join(' ').match(/\w+/g)?.length, 1);
      return nodes.find((_, index) => ids[index]?.trim()) ?? assert.fail();
    });
    const restart = (some: typeof nodes) =>
      Promise.all(
        some.map(async ({ name }) => {
          await shell(name, 'systemctl restart deis-agent');
          await eventually(() => shell(name, `grep -q ${SOCKET_PATH} /proc/net/unix`), 60_000);
        }),
      );
    const failures: string[] = [];
    let requests = 0;
    let isVisiting = true;
    const keepVisiting = async (router: string, app: string) => {
      for (; isVisiting; requests++)
        await readNodePage(router, `${app}.localhost`).catch((error: unknown) =>
          failures.push(`${app} at ${router}: ${String(error)}`),
        );
    };
    const waitForRequests = (goal = requests + 2_000) => eventually(async () => assert.ok(requests >= goal));
    const visitors = routers.flatMap((router) => [GALLERY, NOTES].map((app) => keepVisiting(router, app)));
    try {
      await restart(nodes);
      await waitForRequests();
      await shell(holder.name, 'systemctl stop deis-agent');
      await restart(nodes.filter((node) => node !== holder));
      await waitForRequests();
      await restart([holder]);
    } finally {
      isVisiting = false;
      await Promise.all(visitors);
    }
    t.diagnostic(`${failures.length} of ${requests} requests have failed.`);
    assert.deepEqual([...new Set(failures)], []);
    await eventually(async () => assert.equal((await cluster.look()).state, 'healthy'), 60_000, 1_000);
  });

  await step('the mounts and the processes outlast the agents', async () => {
    await eventually(async () => assert.deepEqual(await problems(), ['sqlite']), 90_000);
    await worksEverywhere();
    assert.deepEqual(await processes(), before);
  });
}
