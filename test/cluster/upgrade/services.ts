/** A Redis, a shared folder, a private app and the release command `push`, which are in use during the upgrade of story.ts. */
import assert from 'node:assert/strict';
import { deploy, folderOf } from '../apps/apps';
import { deployGallery, GALLERY, startUploads } from '../observers/uploads';
import { nodesOf } from '../rig/nodes';
import { valkeyCli, waitForRedis } from '../rig/redis';
import { visitNode } from '../rig/visitRouter';
import { context, type OpenCluster } from '../rig/window';
import { VERSION_0_4 } from './builds';
import { assertPlanIsFollowed, storePlan } from './storedPlan';
import type { Services } from './story';
import { eventually } from '../rig/eventually';
import { sqlAsApp } from '../rig/database';

/** A private app, which has the Redis, and a database whose schema it pushes. */
const INNER = 'inner';
/** As the plan of version 0.4.0 has stored it. */
const PUSH = "npx drizzle-kit push 2>&1 | tee /tmp/push && grep -qE 'Changes applied|No changes detected' /tmp/push";
const SOURCE = folderOf({
  Dockerfile: `FROM busybox
COPY --chmod=755 npx /usr/local/bin/
RUN echo inside > /www/index.html
EXPOSE 8080
CMD exec httpd -f -p 8080 -h /www
`,
  // This stands in for Drizzle. Once the app has the value NO_PUSH, a release that runs it fails.
  npx: '#!/bin/sh\ntest -z "$NO_PUSH" && echo "Changes applied by $*"\n',
});
const CALL_INNER = `python3 -c 'import urllib.request as r; print(r.urlopen("http://${INNER}.internal").read())'`;

/** Gives the deploy's output. */
async function deployInner(cluster: OpenCluster): Promise<string> {
  let output = '';
  await deploy(cluster, INNER, SOURCE, { write: (text) => void (output += text) });
  return output;
}

export const servicesOf = (release: string): Services => ({
  databases: [INNER],

  async setUp(old, bucket) {
    const { operator, id } = old;
    await operator.apps.create(id, INNER, context);
    await operator.apps.setSettings(id, INNER, { isPrivate: true, commands: [`release: ${PUSH}`] }, context);
    await operator.databases.add(id, INNER, context);
    await operator.redis.add(id, INNER, context);
    assert.equal(await valkeyCli(old, INNER, 'INCR count'), '1');
    assert.match(await deployInner(old), /Changes applied by drizzle-kit push/);
    await sqlAsApp(old, INNER, 'CREATE TABLE prices AS SELECT 1.25 AS amount');
    await deployGallery(old, bucket);
    if (release !== VERSION_0_4) await storePlan(old);
  },

  async watch(cluster, story) {
    const routers = (await nodesOf(cluster.id)).map(({ address }) => address);
    const uploads = startUploads(() => routers);
    story.after(() => uploads.stop());
    await uploads.waitForMore(Date.now());

    const since = Date.now();
    // The gallery prints only when it starts. Those lines must survive the update, if the release has kept them.
    const period = () =>
      release === VERSION_0_4 ? { since, until: Date.now() } : { since: since - 3_600_000, until: since };
    const search = () =>
      cluster.operator.apps.searchLogs(cluster.id, GALLERY, { ...period(), text: '', lines: 10 }, context);
    const count = () =>
      cluster.operator.ask(
        cluster.id,
        'traffic',
        'traffic',
        { app: GALLERY, from: since, stepMinutes: 60, count: 1 },
        context,
      );
    const forbidPush = () => cluster.operator.apps.setConfig(cluster.id, INNER, { NO_PUSH: '1' }, context);
    const hasTraffic = async () => {
      assert.ok(((await count()).apps[0]?.requests[0] ?? 0) > 0);
      assert.notDeepEqual((await search()).lines, []);
    };
    if (release !== VERSION_0_4) await eventually(hasTraffic);
    else for (const ask of [search, count, forbidPush]) await assert.rejects(ask(), { remedy: 'updateNodes' });
    if (release !== VERSION_0_4) await assertPlanIsFollowed(cluster);
    return async () => {
      if (release !== VERSION_0_4)
        await story.test('follows its stored plan, and asks about no edit', () => assertPlanIsFollowed(cluster));
      await story.test('counts requests and keeps logs', () => eventually(hasTraffic));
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

      await story.test('pushes no schema over rows in a change of values, a deploy or a rollback', async () => {
        const { operator, id } = cluster;
        await forbidPush();
        const [withOldBuild = assert.fail()] = (await operator.apps.readDetails(id, INNER, context.signal)).releases;
        assert.match(await deployInner(cluster), /the tables were left alone/);
        await operator.apps.rollBack(id, INNER, withOldBuild.version, context);
        assert.match(await sqlAsApp(cluster, INNER, 'TABLE prices'), /1\.25/);
      });

      await story.test('lets other apps reach the private app, and no visitor', async () => {
        assert.match((await cluster.operator.apps.run(cluster.id, GALLERY, CALL_INNER, context)).output, /inside/);
        for (const router of routers) assert.equal(await visitNode(router, `${INNER}.localhost`), undefined);
      });
    };
  },
});
