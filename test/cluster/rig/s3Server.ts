import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import type { Bucket } from '../../../src/core/model/data/backups';
import type { FolderBucket } from '../../../src/core/model/data/folders';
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

/** Stores an object as any S3 client does, without the owner and mode that s3fs adds. */
export async function putObject(bucket: FolderBucket, key: string, body: Buffer): Promise<void> {
  const url = new URL(`${bucket.url}/${key}`);
  const date = new Date().toUTCString();
  const signature = createHmac('sha1', bucket.secretAccessKey).update(`PUT\n\n\n${date}\n${url.pathname}`);
  const authorization = `AWS ${bucket.accessKeyId}:${signature.digest('base64')}`;
  const reply = await fetch(url, { method: 'PUT', headers: { date, authorization }, body: new Uint8Array(body) });
  assert.equal(reply.status, 200, await reply.text());
}
