import assert from 'node:assert/strict';
import { it } from 'node:test';
import { listObjects } from '../../../src/agent/folders/bucket';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { AGENT_PATH } from '../../../src/protocol';
import { deploy, folderOf } from '../apps/apps';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually } from '../rig/eventually';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';

const APP = 'files';

it('A shared folder on droplets', async (story) => {
  const [rig, s3] = await Promise.all([startDigitalOcean(), mountBackupPrograms().then(startS3Server)]);
  story.after(() => rig.close().finally(() => s3.stop()));
  await secretsOf('shared-ocean').store(tokenSecret('digitalocean'), rig.token);
  const operator = await openOperator('shared-ocean', rig.apiUrl);
  story.after(() => operator.dispose());
  const spec = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-1gb', instances: 3 } as const;
  const { id } = await operator.clusters.create(swarmSpec('ocean', spec), context);
  const cluster = openCluster(operator, id);
  const { apps } = operator;
  const bucket = s3.bucket('backups');
  const place = { ...bucket, url: `${bucket.url}/shared-folders/${APP}`, region: 'us-east-1' };
  const objects = async () => (await listObjects(place)).entries.flatMap(({ name }) => name || []);
  const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-c', script);
  const onAll = (script: string) => Promise.all([1, 2, 3].map((number) => shell(`ocean-${number}`, script)));
  const hasMounted = (node: string) =>
    eventually(() => shell(node, 'ls /run/deis-folders/*[0-9a-f]/release'), 120_000, 1_000);

  await apps.create(id, APP, context);
  await apps.folders.add(id, { app: APP, path: '/data', storage: { kind: 'bucket', bucket }, inherit: false }, context);

  await story.test('release commands, processes and jobs get it, also after a rollback', async () => {
    const source = folderOf({
      Dockerfile: 'FROM busybox\nUSER node\nVOLUME /data\n',
      Procfile: 'release: echo > /data/release\nworker: echo $STAGE > /data/worker$STAGE; sleep 3600\n',
      'app.json': JSON.stringify({ cron: [{ command: 'cp /data/release /data/job', schedule: '0 0 1 1 *' }] }),
      'package.json': '{"dependencies":{"multer":"2"}}',
    });
    assert.equal((await deploy(cluster, APP, source)).warnings, undefined);
    await apps.setConfig(id, APP, { STAGE: '2' }, context);
    await apps.run(id, APP, 'rm /data/worker', context);
    await apps.rollBack(id, APP, 1, context);
    const [job] = (await apps.list(id, context.signal))[0]?.jobs ?? [];
    await apps.runJob(id, APP, job?.name ?? '', context);
    await eventually(async () => assert.deepEqual(await objects(), ['job', 'release', 'worker', 'worker2']), 30_000);
  });

  await story.test("a container's user copies over a file of root, and changes its mode and owner", async () => {
    await shell('ocean-1', 'cd /run/deis-folders/*[0-9a-f]; echo old > owned');
    const script = 'cd /data; cp -p /etc/passwd owned && chmod 0 . owned && chown 7:7 . owned && cmp owned /etc/passwd';
    assert.equal((await apps.run(id, APP, `${script} && rm owned && echo done`, context)).output.trim(), 'done');
  });

  await story.test('a large file stops at the reserve of the disk', async () => {
    await onAll('mount -t tmpfs -o size=2600m tmpfs /var/lib/deis/open-files');
    const { output } = await apps.run(
      id,
      APP,
      'dd if=/dev/zero of=/data/large bs=1M count=100; rm /data/large',
      context,
    );
    await onAll('umount -l /var/lib/deis/open-files');
    assert.match(output, /No space left on device/);
  });

  await story.test('a node that has lost its mount starts no container on the empty folder', async () => {
    // An open folder keeps s3fs running, and so its link stays.
    const script = `systemctl kill -s STOP deis-agent; link=$(echo /run/deis-folders/*[0-9a-f]); exec 3< $link; umount -l $link.mount
      docker run --rm --mount type=bind,src=$link,dst=/data --mount type=bind,src=/usr/bin/busybox,dst=/.deis/busybox \\
        busybox echo started 2>&1; systemctl kill -s CONT deis-agent`;
    await shell('ocean-3', 'docker pull -q busybox');
    const output = await shell('ocean-3', script);
    assert.match(output, /OCI runtime create failed/);
    assert.doesNotMatch(output, /^started$/m);
    await hasMounted('ocean-3');
  });

  await story.test('a node that has rebooted and a new node mount it', async () => {
    await operator.nodes.power(id, 'ocean-2', 'reboot', context);
    await hasMounted('ocean-2');
    await operator.members.add(id, context);
    await hasMounted('ocean-4');
  });

  await story.test('uninstalling the agent ends the mount, and leaves the objects', async () => {
    const before = await objects();
    const script = `systemctl stop deis-agent; node ${AGENT_PATH} uninstall; ls -d /run/deis-folders; grep s3fs /proc/mounts; true`;
    assert.equal(await shell('ocean-1', script), '');
    assert.deepEqual(await objects(), before);
  });
});
