import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { readNames, shell, shellOnAll } from '../shell';
import type { Ocean } from './ocean';
import { FOLDER_ON_NODE, listFiles, SITE } from './site';

/** An open folder keeps s3fs running, and so its link stays. */
const START_WITHOUT_MOUNT = `docker pull -q busybox
trap 'systemctl kill -s CONT deis-agent' EXIT; systemctl kill -s STOP deis-agent
link=$(echo ${FOLDER_ON_NODE}); exec 3< $link; umount -l $link.mount
docker run --rm --mount type=bind,src=$link,dst=/data --mount type=bind,src=/usr/bin/busybox,dst=/.deis/busybox \\
  busybox echo started 2>&1 || true`;

export async function useFolder(ocean: Ocean, t: TestContext): Promise<void> {
  const { id } = ocean;
  const { apps } = ocean.operator;
  const [node = ''] = await readNames(ocean);
  const runInApp = async (command: string) => (await apps.run(id, SITE, command, context)).output.trim();
  const assertStored = (name: string) =>
    eventually(async () => assert.ok((await listFiles(ocean)).includes(name), `The bucket lacks ${name}.`), 30_000);

  await t.test('release commands and processes get it, also after a rollback', async () => {
    const [{ version } = assert.fail()] = (await apps.readDetails(id, SITE, context.signal)).releases;
    await apps.setConfig(id, SITE, { STAGE: '2' }, context);
    assert.equal(await runInApp('rm /data/web && echo done'), 'done');
    await apps.rollBack(id, SITE, version, context);
    for (const name of ['release', 'web', 'web2']) await assertStored(name);
  });

  await t.test("a scheduled job gets it, and reaches the app's database", async () => {
    assert.equal((await apps.runJob(id, SITE, 'cron.1', context)).outcome, 'succeeded');
    await assertStored('job');
  });

  await t.test("a container's user copies over a file of root, and changes its mode and owner", async () => {
    await shell(ocean, node, `cd ${FOLDER_ON_NODE}; echo old > owned`);
    const script = 'cd /data; cp -p /etc/passwd owned && chmod 0 . owned && chown 7:7 . owned && cmp owned /etc/passwd';
    assert.equal(await runInApp(`${script} && rm owned && echo done`), 'done');
  });

  await t.test('a large file stops at the reserve of the disk', async (each) => {
    await shellOnAll(ocean, 'mount -t tmpfs -o size=2600m tmpfs /var/lib/deis/open-files');
    each.after(() => shellOnAll(ocean, 'umount -l /var/lib/deis/open-files'));
    assert.match(
      await runInApp('dd if=/dev/zero of=/data/large bs=1M count=100; rm /data/large'),
      /No space left on device/,
    );
  });

  await t.test('a node that has lost its mount starts no container on the empty folder', async () => {
    const output = await shell(ocean, node, START_WITHOUT_MOUNT);
    assert.match(output, /OCI runtime create failed/);
    assert.doesNotMatch(output, /^started$/m);
  });
}
