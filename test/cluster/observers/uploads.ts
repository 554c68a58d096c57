import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Bucket } from '../../../src/core/model/data/backups';
import { HTTP_PORT } from '../../../src/core/model/network';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';
import { deploy } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { context, type OpenCluster } from '../rig/window';
import type { Observer } from './observer';

/** A Django app with a user other than root, whose form uploads images. */
export const GALLERY = 'gallery';
export const GALLERY_SOURCE = { kind: 'docker', folder: path.resolve('test/fixtures/gallery') } as const;
export const MEDIA = '/app/media';
const PAUSE_MS = 3_000;
const MAX_UPLOADS = 2_000;

const imageOf = (name: string): Buffer => Buffer.alloc(20_000, createHash('sha256').update(name).digest());

/** Status 0: there was no answer. */
export async function askGallery(address: string, target: string, body?: Buffer) {
  const published = publishedPorts(address).get(HTTP_PORT);
  const form = body && { 'content-type': 'multipart/form-data; boundary=part', 'content-length': body.length };
  try {
    const sent = request({
      ...(published === undefined ? { host: address } : { host: LOOPBACK, port: published }),
      path: target,
      method: body === undefined ? 'GET' : 'POST',
      agent: false,
      headers: { host: `${GALLERY}.localhost`, ...form },
      signal: AbortSignal.timeout(45_000),
    }).end(body);
    const [reply] = (await once(sent, 'response')) as [IncomingMessage];
    return { status: reply.statusCode ?? 0, body: await buffer(reply) };
  } catch {
    return { status: 0, body: Buffer.alloc(0) };
  }
}

export async function upload(address: string, name: string): Promise<number> {
  const head = `--part\r\nContent-Disposition: form-data; name="image"; filename="${name}"\r\n\r\n`;
  const form = Buffer.concat([Buffer.from(head), imageOf(name), Buffer.from('\r\n--part--\r\n')]);
  return (await askGallery(address, '/', form)).status;
}

export const isStored = async (address: string, name: string): Promise<boolean> =>
  (await askGallery(address, `/media/images/${name}`)).body.equals(imageOf(name));

/** Uploads through the routers at `addresses`, one image after another, and remembers what the app has acknowledged. */
export function startUploads(addresses: () => readonly string[]) {
  const stored: { name: string; sentAt: number; at: number }[] = [];
  const end = new AbortController();
  const done = (async () => {
    for (let number = 0; number < MAX_UPLOADS && !end.signal.aborted; number++) {
      const name = `${Date.now()}.png`;
      const sentAt = Date.now();
      const all = addresses();
      if ((await upload(all[number % all.length] ?? '', name)) === 200) stored.push({ name, sentAt, at: Date.now() });
      await sleep(PAUSE_MS);
    }
  })();
  return {
    stored,
    /** Waits for some uploads after `since`. Gives the longest time without one, in seconds. */
    async waitForMore(since: number): Promise<number> {
      await eventually(async () => assert.ok(stored.filter(({ sentAt }) => sentAt > since).length >= 3));
      const times = [since, ...stored.flatMap(({ at }) => (at > since ? at : []))];
      return Math.max(...times.map((at, index) => at - (times[index - 1] ?? at))) / 1000;
    },
    /** A request that fails is repeated. A wrong or missing file counts at once. */
    async findLost(address: string, files = [...stored]): Promise<string[]> {
      const lost = [];
      for (const { name } of files) {
        const { body } = await eventually(async () => {
          const reply = await askGallery(address, `/media/images/${name}`);
          assert.ok([200, 404].includes(reply.status), `${name}: ${reply.status}`);
          return reply;
        });
        if (!body.equals(imageOf(name))) lost.push(name);
      }
      return lost;
    },
    async stop(): Promise<void> {
      end.abort();
      await done;
    },
  };
}

export async function deployGallery(cluster: OpenCluster, bucket: Bucket): Promise<void> {
  const { operator, id } = cluster;
  await operator.apps.create(id, GALLERY, context);
  const storage = { kind: 'bucket', bucket } as const;
  await operator.apps.folders.add(id, { app: GALLERY, path: MEDIA, storage, inherit: false }, context);
  await deploy(cluster, GALLERY, GALLERY_SOURCE);
}

/** The gallery must be running. */
export async function observeUploads(cluster: OpenCluster) {
  let routers = (await nodesOf(cluster.id)).map(({ address }) => address);
  const uploads = startUploads(() => routers);
  await uploads.waitForMore(Date.now());
  let checkedCount = 0;
  for (const { name } of await nodesOf(cluster.id)) {
    const memory = await cluster.onNode(name, 'sudo', 'sh', '-c', 'cat /proc/$(pgrep -xn s3fs)/maps');
    assert.match(memory, /no-modes/);
    assert.match(memory, / rw-p .*\[stack\]/, 'The stack of s3fs is executable.');
  }

  /** Reads the files that are new since the last check. */
  async function check(t: TestContext): Promise<void> {
    const files = uploads.stored.slice(checkedCount);
    checkedCount += files.length;
    assert.deepEqual(await uploads.findLost(routers[0] ?? '', files), []);
    t.diagnostic(`0 of ${files.length} files are lost.`);
  }

  return {
    promise: 'no acknowledged upload is lost',
    before({ others }) {
      routers = others.map(({ address }) => address);
    },
    async during({ completeAt, hasQuorum }, t) {
      // Without a quorum, no process may be left.
      if (!hasQuorum) return;
      t.diagnostic(`Uploads paused for at most ${await uploads.waitForMore(completeAt)} s.`);
      await check(t);
    },
    async after(_outage, t) {
      await uploads.waitForMore(Date.now());
      await check(t);
    },
    async atEnd(t) {
      await uploads.stop();
      await check(t);
      assert.deepEqual(
        await uploads.findLost(routers[0] ?? '', uploads.stored.slice(0, 10)),
        [],
        'The oldest files are lost.',
      );
    },
    stop: () => uploads.stop(),
  } satisfies Observer;
}
