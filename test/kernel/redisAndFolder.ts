import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { REDIS_MEMORY_MB } from '../../src/core/defaults/redis';
import type { Bucket } from '../../src/core/model/data/backups';
import type { SingleNode } from '../cluster/rig/singleNode';
import { megabytesOf } from './memory';

export const REDIS_AND_FOLDER_MB = 40;

/** Runs in the app's image. It stores a file, and prints the answers of Redis. */
const USE_BOTH = String.raw`node -e '
const { port, hostname, password } = new URL(process.env.REDIS_URL);
const socket = require("net").connect(port, hostname);
require("fs").writeFileSync("/uploads/note", "stored");
socket.on("data", (data) => { console.log(String(data)); socket.destroy(); }).write("AUTH " + password + "\r\nINCR visits\r\n")'`;

/** The guest's clock falls behind, and the bucket refuses old signatures. */
const setClock = (node: SingleNode) => node.shell(`date -s @${Math.floor(Date.now() / 1000)}`);

export const inApp = (node: SingleNode, app: string, command: string): Promise<string> =>
  node.shell(`docker exec $(docker ps -q --filter label=deis.app=${app} | head -1) ${command}`);

export async function addRedisAndFolder(node: SingleNode, app: string, bucket: Bucket): Promise<void> {
  const added = { app, inherit: false, replace: false };
  const memoryMb = REDIS_MEMORY_MB.usual;
  await node.call('prepareRedis', { app, memoryMb });
  await node.job('addRedis', { ...added, memoryMb, isCache: false });
  await setClock(node);
  await node.job('addFolder', { ...added, path: '/uploads', storage: { kind: 'bucket', bucket } });
}

/** The app must run an image with Node. */
export async function checkRedisAndFolder(t: TestContext, node: SingleNode, app: string): Promise<void> {
  await setClock(node);
  assert.equal(await inApp(node, app, USE_BOTH), '+OK\r\n:1');
  assert.equal(await inApp(node, app, 'cat /uploads/note'), 'stored');
  const redis = Number(await node.shell(megabytesOf('deis-redis-*')));
  const folder = Number(await node.shell(megabytesOf('deis-folder-*')));
  t.diagnostic(`Redis has ${redis} MB with its relay and proxy, and the folder has ${folder} MB.`);
  assert.ok(redis > 0 && folder > 0 && redis + folder <= REDIS_AND_FOLDER_MB);
}
