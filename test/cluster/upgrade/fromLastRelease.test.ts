/** The upgrade of story.ts, with a Redis, a shared folder and a private app in use. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { deploy, folderOf } from '../apps/apps';
import { deployGallery, GALLERY, startUploads } from '../observers/uploads';
import { nodesOf } from '../rig/nodes';
import { valkeyCli, waitForRedis } from '../rig/redis';
import { visitNode } from '../rig/visitRouter';
import { context } from '../rig/window';
import { LAST_RELEASE, needsRelease } from './builds';
import { upgradeFrom, type Services } from './story';
import { eventually } from '../rig/eventually';

/** A private app, which has the Redis. */
const INNER = 'inner';
const DOCKERFILE = 'FROM busybox\nRUN echo inside > /www/index.html\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n';
const CALL_INNER = `python3 -c 'import urllib.request as r; print(r.urlopen("http://${INNER}.internal").read())'`;

const services: Services = {
  async setUp(old, bucket) {
    const { operator, id } = old;
    await operator.apps.create(id, INNER, context);
    await operator.apps.setSettings(id, INNER, { isPrivate: true }, context);
    await operator.redis.add(id, INNER, context);
    assert.equal(await valkeyCli(old, INNER, 'INCR count'), '1');
    await deploy(old, INNER, folderOf({ Dockerfile: DOCKERFILE }));
    await deployGallery(old, bucket);
  },

  async watch(cluster, story) {
    const routers = (await nodesOf(cluster.id)).map(({ address }) => address);
    const uploads = startUploads(() => routers);
    story.after(() => uploads.stop());
    await uploads.waitForMore(Date.now());

    const since = Date.now();
    const search = () =>
      cluster.operator.apps.searchLogs(cluster.id, GALLERY, { since, until: Date.now(), text: '', lines: 10 }, context);
    const count = () =>
      cluster.operator.ask(
        cluster.id,
        'traffic',
        'traffic',
        { app: GALLERY, from: since, stepMinutes: 60, count: 1 },
        context,
      );
    for (const ask of [search, count]) await assert.rejects(ask(), { remedy: 'updateNodes' });
    return async () => {
      await story.test('counts requests and keeps logs', () =>
        eventually(async () => {
          assert.ok(((await count()).apps[0]?.requests[0] ?? 0) > 0);
          assert.notDeepEqual((await search()).lines, []);
        }),
      );
      await story.test('has lost no upload, and stores new ones', async (test) => {
        await uploads.waitForMore(Date.now());
        await uploads.stop();
        assert.deepEqual(await uploads.findLost(routers[0] ?? ''), []);
        test.diagnostic(`0 of ${uploads.stored.length} files are lost.`);
      });

      await story.test('has kept the data of its Redis, with a copy on every node', async () => {
        await waitForRedis(cluster, INNER);
        assert.equal(await valkeyCli(cluster, INNER, 'INCR count'), '2');
      });

      await story.test('lets other apps reach the private app, and no visitor', async () => {
        assert.match((await cluster.operator.apps.run(cluster.id, GALLERY, CALL_INNER, context)).output, /inside/);
        for (const router of routers) assert.equal(await visitNode(router, `${INNER}.localhost`), undefined);
      });
    };
  },
};

it(`A cluster of the last release, ${LAST_RELEASE}`, needsRelease(LAST_RELEASE), (story) =>
  upgradeFrom(LAST_RELEASE, story, services),
);
