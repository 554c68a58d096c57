import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { HTTP_PORT } from '../../../src/core/model/network';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import type { OpenCluster } from '../rig/window';
import type { Observer } from './observer';

/** A Django app with a user other than root, whose form uploads images. */
export const GALLERY = 'gallery';
export const GALLERY_SOURCE = { kind: 'docker', folder: path.resolve('test/fixtures/gallery') } as const;
export const MEDIA = '/app/media';
const MOST_UPLOADS = 2_000;

const imageOf = (name: string): Buffer => Buffer.alloc(20_000, createHash('sha256').update(name).digest());

/** Status 0: there was no answer. */
export async function askGallery(address: string, target: string, body?: Buffer) {
  const published = publishedPorts(address).get(HTTP_PORT);
  const form = body && { 'content-type': 'multipart/form-data; boundary=part', 'content-length': body.length };
  try {
    const sent = request({
      ...(published === undefined ? { host: address } : { host: LOOPBACK, port: published }),
      ...{ path: target, method: body === undefined ? 'GET' : 'POST', agent: false },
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
    for (let number = 0; number < MOST_UPLOADS && !end.signal.aborted; number++) {
      const [name, sentAt, all] = [`${Date.now()}.png`, Date.now(), addresses()];
      if ((await upload(all[number % all.length] ?? '', name)) === 200) stored.push({ name, sentAt, at: Date.now() });
      await sleep(1_000);
    }
  })();
  return {
    stored,
    /** Waits for some uploads after `since`. Gives the longest time without one, in seconds. */
    async waitForMore(since: number): Promise<number> {
      await eventually(async () => assert.ok(stored.filter(({ sentAt }) => sentAt > since).length >= 5));
      const times = [since, ...stored.flatMap(({ at }) => (at > since ? at : []))];
      return Math.max(...times.map((at, index) => at - (times[index - 1] ?? at))) / 1000;
    },
    /** A request that fails is repeated. A wrong or missing file counts at once. */
    async findLost(address: string): Promise<string[]> {
      const lost = [];
      for (const { name } of [...stored]) {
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

/** Deploy the gallery, and add its folder, first. */
export async function observeUploads(
  cluster: OpenCluster,
): Promise<Required<Pick<Observer, 'during' | 'after' | 'before' | 'stop'>> & Observer> {
  let routers = (await nodesOf(cluster.id)).map(({ address }) => address);
  const uploads = startUploads(() => routers);
  await uploads.waitForMore(Date.now());
  const check = async (t: Parameters<NonNullable<Observer['after']>>[1], since: number): Promise<void> => {
    const pause = await uploads.waitForMore(since);
    assert.deepEqual(await uploads.findLost(routers[0] ?? ''), []);
    t.diagnostic(`0 of ${uploads.stored.length} files are lost. Uploads paused for at most ${pause} s.`);
  };
  return {
    promise: 'no acknowledged upload is lost',
    before({ others }) {
      routers = others.map(({ address }) => address);
    },
    // Without a quorum, no process may be left.
    during: ({ completeAt, hasQuorum }, t) => (hasQuorum ? check(t, completeAt) : Promise.resolve()),
    after: (_outage, t) => check(t, Date.now()),
    stop: () => uploads.stop(),
  };
}
