/** A shared folder in a bucket: its requests while it is idle, a large listing, a small read, and uploads beside direct PUT requests. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';
import { FOLDER_LIMITS } from '../../../src/core/defaults/folders';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import type { FolderBucket } from '../../../src/core/model/data/folders';
import { relayBucket } from '../../cluster/rig/bucketRelay';
import { containers, docker, nodesOf } from '../../cluster/rig/nodes';
import { mountBackupPrograms, putObject, startS3Server } from '../../cluster/rig/s3Server';
import { context, openOperator, swarmSpec } from '../../cluster/rig/window';
import { median, notesOf } from './figures';

const APP = 'files';
const DISTANCE_MS = 20;
const IDLE_MINUTES = 3;

/**
 * It prints the milliseconds of both ways, which take turns. The direct PUT has the oldest signature, which is the cheapest. The pause
 * keeps it from competing with what s3fs sends after a file is closed.
 */
const PROGRAM = `const fs = require('fs'), crypto = require('crypto'), { url, accessKeyId, secretAccessKey } = JSON.parse(process.env.BUCKET);
const folder = '/run/deis-folders/' + fs.readdirSync('/run/deis-folders').find((name) => !name.includes('.'));
const body = crypto.randomBytes(2 ** 20);
const time = async (work) => {
  await new Promise((wake) => setTimeout(wake, 200));
  const start = performance.now(); await work(); return performance.now() - start;
};
const put = (target) => new Promise((resolve, reject) => {
  const date = new Date().toUTCString();
  const signature = crypto.createHmac('sha1', secretAccessKey).update(['PUT', '', '', date, target.pathname].join('\\n')).digest('base64');
  require('http').request(target, { method: 'PUT', headers: { date, authorization: 'AWS ' + accessKeyId + ':' + signature } },
    (reply) => reply.resume().on('end', reply.statusCode === 200 ? resolve : reject)).end(body);
});
(async () => {
  for (const name of Array.from({ length: 20 }, () => crypto.randomUUID()))
    console.log(await time(() => fs.promises.writeFile(folder + '/' + name, body)), await time(() => put(new URL(url + '/direct/' + name))));
})();`;

async function measureUploads(container: string, bucket: FolderBucket, where: string) {
  const environment = { BUCKET: JSON.stringify(bucket) };
  const lines = await docker(['exec', '--env=BUCKET', container, 'node', '-e', PROGRAM], {
    environment,
    timeoutMs: 300_000,
  });
  const [ours = NaN, plain = NaN] = [0, 1].map((column) =>
    median(lines.map((line) => Number(line.split(' ')[column]))),
  );
  const note = `${Math.round(ours)} ms beside ${Math.round(plain)} ms`;
  return { name: `upload of 1 MB ${where}, beside a direct PUT`, value: ours / plain, unit: '×', note };
}

export async function takeFolderFigures() {
  const noted = notesOf('shared folder');
  const operator = await openOperator('benchfiles');
  const s3 = await startS3Server(await mountBackupPrograms());
  const direct = s3.bucket('backups');
  const relay = await relayBucket(direct);
  const { bucket } = relay;
  const put = (name: string, body: Buffer) => putObject(direct, `shared-folders/${APP}/${name}`, body);
  const names = Array.from({ length: FOLDER_LIMITS.entries }, (_, number) => `many/${number}.png`);
  const filling = pLimit(4).map(names, (name) => put(name, Buffer.from('image')));
  const { id } = await operator.clusters.create(swarmSpec('benchfiles', { instances: 3 }), context);
  try {
    const { apps } = operator;
    const node = (await nodesOf(id))[0]?.container ?? '';
    const shell = (script: string) => docker(['exec', node, 'sh', '-ec', script]);
    relay.delay(DISTANCE_MS);
    await apps.create(id, APP, context);
    const storage = { kind: 'bucket', bucket } as const;
    await apps.folders.add(id, { app: APP, path: '/data', storage, inherit: true }, context);
    const idle = noted('idle', await relay.count(() => sleep(IDLE_MINUTES * 60_000)));
    await Promise.all([filling, put('video', Buffer.alloc(60 * 2 ** 20))]);

    const start = performance.now();
    const entries = await apps.folders.list(id, { app: APP, name: 'many', isListing: true }, context.signal);
    const seconds = noted('listing', (performance.now() - start) / 1000);
    assert.equal(entries.length, names.length);
    const read = await relay.count(() => shell('head -c 64K /run/deis-folders/*[0-9a-f]/video > /dev/null'));
    const far = await measureUploads(node, bucket, `to a bucket ${DISTANCE_MS} ms away`);
    relay.delay(0);
    const near = await measureUploads(node, bucket, 'to a bucket on this computer');
    const [status = ''] = await shell('grep RssAnon /proc/$(pgrep -xn s3fs)/status');
    return [
      {
        name: 'signed requests of an idle shared folder',
        unit: 'a day',
        limit: 2000,
        // The next request may have been due just after the end.
        value: ((idle.signedRequests + 1) * 24 * 60) / IDLE_MINUTES,
        note: `rounded up from ${idle.signedRequests} in ${IDLE_MINUTES} minutes, without each node's hourly one`,
      },
      { name: `listing ${names.length} files of a shared folder`, value: seconds, unit: 's', limit: 10 },
      { name: 'download for a read of 64 KB', value: read.downloadedBytes / 1e6, unit: 'MB', limit: 10 },
      { ...far, recorded: 5.2 },
      near,
      { name: 'anonymous memory of a mount', value: Number(/\d+/.exec(status)) / 1024, unit: 'MB', limit: 20 },
    ];
  } finally {
    relay.stop();
    s3.stop();
    operator.dispose();
    await containers.destroy(clusterTag(id));
  }
}
