/** A private app with a Redis, a database whose schema it pushes, and uploads on its own disk. */
import assert from 'node:assert/strict';
import { deploy, folderOf } from '../apps/apps';
import { GALLERY } from '../observers/uploads';
import { askAgent, sqlAsApp } from '../rig/database';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { valkeyCli, waitForRelays } from '../rig/redis';
import { visitNode } from '../rig/visitRouter';
import { context, type OpenCluster } from '../rig/window';

export const INNER = 'inner';
/** As the plan of version 0.4.0 has stored it. */
const PUSH = "npx drizzle-kit push 2>&1 | tee /tmp/push && grep -qE 'Changes applied|No changes detected' /tmp/push";
const SOURCE = folderOf({
  Dockerfile: `FROM busybox
COPY --chmod=755 npx /usr/local/bin/
RUN echo inside > /www/index.html
EXPOSE 8080
CMD mkdir /uploads; echo note > /uploads/note.txt; exec httpd -f -p 8080 -h /www
`,
  // This stands in for Drizzle. Once the app has the value NO_PUSH, a release that runs it fails.
  npx: '#!/bin/sh\ntest -z "$NO_PUSH" && echo "Changes applied by $*"\n',
});
const DISMISSAL = { kind: 'uploads', subject: '/uploads', isDismissed: true };

/** Gives the deploy's output. */
async function deployInner(cluster: OpenCluster): Promise<string> {
  let output = '';
  await deploy(cluster, INNER, { ...SOURCE, counts: { web: 1 } }, { write: (text) => void (output += text) });
  return output;
}

export async function setUpPrivateApp(old: OpenCluster): Promise<void> {
  const { operator, id } = old;
  await operator.apps.create(id, INNER, context);
  await operator.apps.setSettings(id, INNER, { isPrivate: true, commands: [`release: ${PUSH}`] }, context);
  await operator.databases.add(id, INNER, context);
  await operator.redis.add(id, INNER, context);
  assert.equal(await valkeyCli(old, INNER, 'INCR count'), '1');
  await waitForRelays(old, INNER);
  // An open warning would raise an alert.
  await operator.ask(id, 'checks', 'dismissWarning', { app: INNER, ...DISMISSAL }, context);
  assert.match(await deployInner(old), /Changes applied by drizzle-kit push/);
  await sqlAsApp(old, INNER, 'CREATE TABLE prices AS SELECT 1.25 AS amount');
}

export const assertWarningIsDismissed = (cluster: OpenCluster): Promise<void> =>
  eventually(async () => {
    const [{ name } = assert.fail()] = await nodesOf(cluster.id);
    const { warnings } = await askAgent(cluster, name, 'checkApp', { app: INNER, moment: 'beforeDeploy' });
    const { kind, subject, isDismissed } = warnings.find((each) => each.kind === DISMISSAL.kind) ?? {};
    assert.deepEqual({ kind, subject, isDismissed }, DISMISSAL);
  }, 30_000);

export async function assertRedisIsKept(cluster: OpenCluster): Promise<void> {
  await waitForRelays(cluster, INNER);
  assert.equal(await valkeyCli(cluster, INNER, 'INCR count'), '2');
}

export async function assertSchemaIsLeftAlone(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  await operator.apps.setConfig(id, INNER, { NO_PUSH: '1' }, context);
  const [withOldBuild = assert.fail()] = (await operator.apps.readDetails(id, INNER, context.signal)).releases;
  // The gate would refuse it if the uploads were no longer dismissed.
  const output = await deployInner(cluster);
  assert.match(output, /the tables were left alone/);
  await operator.apps.rollBack(id, INNER, withOldBuild.version, context);
  assert.match(await sqlAsApp(cluster, INNER, 'TABLE prices'), /1\.25/);
}

export async function assertIsPrivate({ operator, id }: OpenCluster): Promise<void> {
  const call = `python3 -c 'import urllib.request as r; print(r.urlopen("http://${INNER}.internal").read())'`;
  assert.match((await operator.apps.run(id, GALLERY, call, context)).output, /inside/);
  for (const { address } of await nodesOf(id)) assert.equal(await visitNode(address, `${INNER}.localhost`), undefined);
}
