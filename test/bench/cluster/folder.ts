/** An upload of 1 MB through a shared folder, beside a PUT from the same node to the same bucket. */
import { clusterTag } from '../../../src/core/model/cluster';
import type { FolderBucket } from '../../../src/core/model/sharedFolders';
import { containers, docker, nodesOf } from '../../cluster/rig/nodes';
import { mountBackupPrograms, startS3Server } from '../../cluster/rig/s3Server';
import { context, openOperator, swarmSpec } from '../../cluster/rig/window';
import { median } from './figures';

/** It prints the milliseconds of both ways, which take turns. The direct PUT has the oldest signature, which is the cheapest. */
const PROGRAM = `const fs = require('fs'), crypto = require('crypto'), { url, accessKeyId, secretAccessKey } = JSON.parse(process.env.BUCKET);
const folder = '/run/deis-folders/' + fs.readdirSync('/run/deis-folders').find((name) => !name.includes('.'));
const body = crypto.randomBytes(2 ** 20);
const time = async (work) => { const start = performance.now(); await work(); return performance.now() - start; };
const put = (target) => new Promise((resolve, reject) => {
  const date = new Date().toUTCString();
  const signature = crypto.createHmac('sha1', secretAccessKey).update(['PUT', '', '', date, target.pathname].join('\\n')).digest('base64');
  require('http').request(target, { method: 'PUT', headers: { date, authorization: 'AWS ' + accessKeyId + ':' + signature } },
    (reply) => reply.resume().on('end', reply.statusCode === 200 ? resolve : reject)).end(body);
});
(async () => {
  for (let number = 0; number < 20; number++)
    console.log(await time(() => fs.promises.writeFile(folder + '/' + number, body)), await time(() => put(new URL(url + '/direct/' + number))));
})();`;

export async function measureUploads(container: string, bucket: FolderBucket) {
  const environment = { BUCKET: JSON.stringify(bucket) };
  const lines = await docker(['exec', '--env=BUCKET', container, 'node', '-e', PROGRAM], {
    environment,
    timeoutMs: 300_000,
  });
  const [ours = NaN, plain = NaN] = [0, 1].map((column) =>
    median(lines.map((line) => Number(line.split(' ')[column]))),
  );
  const [status = ''] = await docker(['exec', container, 'sh', '-c', 'grep RssAnon /proc/$(pgrep -xn s3fs)/status']);
  const note = `${Math.round(ours)} ms beside ${Math.round(plain)} ms`;
  return [
    { name: 'upload of 1 MB to a shared folder, beside a direct PUT', value: ours / plain, unit: '×', limit: 2, note },
    { name: 'anonymous memory of a mount', value: Number(/\d+/.exec(status)) / 1024, unit: 'MB', limit: 20 },
  ];
}

export async function takeFolderFigures() {
  const operator = await openOperator('benchfiles');
  const s3 = await startS3Server(await mountBackupPrograms());
  const { id } = await operator.clusters.create(swarmSpec('benchfiles', { instances: 3 }), context);
  try {
    const bucket = s3.bucket('backups');
    await operator.apps.create(id, 'files', context);
    await operator.apps.folders.add(
      id,
      { app: 'files', path: '/data', storage: { kind: 'bucket', bucket }, inherit: false },
      context,
    );
    return await measureUploads((await nodesOf(id))[0]?.container ?? '', bucket);
  } finally {
    s3.stop();
    operator.dispose();
    await containers.destroy(clusterTag(id));
  }
}
