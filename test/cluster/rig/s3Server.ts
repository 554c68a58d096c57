import childProcess from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import type { Bucket } from '../../../src/core/model/backups';
import { run } from '../../base/program';
import { INTERNET, stage } from './stage';

/** The tests without a cluster later replace `spawn`. */
const spawnProgram = childProcess.spawn;

const KEY = { accessKeyId: 'test:ada', secretAccessKey: 'analytical/engine+1843' };

const MOUNT = `cd $1; mkdir upper work root; mount -t overlay overlay -o lowerdir=$2,upperdir=upper,workdir=work root
mount -t proc proc root/proc; for name in null zero urandom; do mount --bind /dev/$name root/dev/$name; done`;

/** The root of a Debian 13 with PostgreSQL, restic and Swift. It ends with the rig. */
export async function mountBackupPrograms(): Promise<string> {
  const folder = mkdtempSync(`${stage.folder}/backups-`);
  await run('sh', '-ec', MOUNT, 'sh', folder, stage.backupLayers);
  return `${folder}/root`;
}

export interface S3Server {
  bucket(name: string): Bucket;
  stop(): void;
}

/** A real S3 server that the rig's nodes can reach. It has one empty bucket, `backups`. */
export async function startS3Server(root: string): Promise<S3Server> {
  const server = spawnProgram(
    'chroot',
    [root, '/usr/bin/python3', '-', INTERNET, KEY.accessKeyId, KEY.secretAccessKey],
    {
      env: { PATH: '/usr/sbin:/usr/bin' },
    },
  );
  server.stdin.end(readFileSync('test/cluster/rig/s3Server.py'));
  const failure = text(server.stderr).then((log) => Promise.reject(new Error(`Swift has ended: ${log}`)));
  const port = Number(String(await Promise.race([once(server.stdout, 'data'), failure])));
  return {
    bucket: (name) => ({ url: `http://${INTERNET}:${port}/${name}`, ...KEY, passphrase: 'correct horse battery' }),
    stop: () => void server.kill('SIGKILL'),
  };
}
