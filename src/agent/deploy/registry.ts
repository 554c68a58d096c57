import type { IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import * as v from 'valibot';
import { PORTS } from '../../protocol';
import { answersOk, open, readAll, readJson, type RequestOptions, type Target } from '../system/http';
import { mustRun } from '../system/program';
import { MINUTE } from '../system/timing';

/** The same name means "my own registry" on every node. With one repository, apps share their layers. */
export const REPOSITORY = `127.0.0.1:${PORTS.registry}/apps`;
export const REGISTRY_CONFIG = '/etc/deis/registry.yml';
export const REGISTRY_FOLDER = '/var/lib/docker-registry';
/** Docker can't connect to it. It goes through HAProxy, which lets in its pulls and pushes, and no download of a build. */
export const OWN_REGISTRY = { host: '127.0.0.2', port: PORTS.registry };
/** Also the name of its group. */
export const REGISTRY_USER = 'docker-registry';

const BASE = '/v2/apps';
const MANIFEST = 'application/vnd.docker.distribution.manifest.v2+json';
const ACCEPT = { accept: MANIFEST };

export const Blob = v.object({ digest: v.pipe(v.string(), v.regex(/^sha256:[0-9a-f]{64}$/)), size: v.number() });
export type Blob = v.InferOutput<typeof Blob>;
export const Manifest = v.object({ config: Blob, layers: v.array(Blob) });

/** The image's configuration, and then its layers. */
export function blobsOf(manifest: string): [Blob, ...Blob[]] {
  const { config, layers } = v.parse(Manifest, JSON.parse(manifest));
  return [config, ...layers];
}

/** In the one format that nodes ask each other for. The layers must be compressed with gzip. */
export function writeManifest(config: Blob, layers: readonly Blob[]): Buffer {
  const manifest = {
    schemaVersion: 2,
    mediaType: MANIFEST,
    config: { mediaType: 'application/vnd.docker.container.image.v1+json', ...config },
    layers: layers.map((layer) => ({ mediaType: 'application/vnd.docker.image.rootfs.diff.tar.gzip', ...layer })),
  };
  return Buffer.from(JSON.stringify(manifest));
}

export const storedBlobFile = (digest: string): string =>
  `${REGISTRY_FOLDER}/docker/registry/v2/blobs/${digest.replace(/:(..)/, '/$1/$1')}/data`;

export const imageName = (tag: string): string => `${REPOSITORY}:${tag}`;

/** One tag for one image: deleting a manifest deletes all its tags. */
export const tagOf = (imageId: string): string => imageId.replace('sha256:', '').slice(0, 32);

const peerRegistry = (host: string): Target => ({ host, port: PORTS.images });

async function ask(registry: Target, path: string, options: RequestOptions = {}): Promise<IncomingMessage> {
  const reply = await open(registry, path, { idleMs: MINUTE, headers: ACCEPT, ...options });
  if ((reply.statusCode ?? 500) < 300) return reply;
  throw new Error(`A registry answered ${reply.statusCode ?? 0}: ${(await readAll(reply)).toString().slice(0, 300)}`);
}

export async function listStoredTags(): Promise<string[]> {
  const reply = await open(OWN_REGISTRY, `${BASE}/tags/list`);
  const body = await readJson(reply);
  // The repository exists from its first image on.
  return reply.statusCode === 404
    ? []
    : (v.parse(v.object({ tags: v.nullable(v.array(v.string())) }), body).tags ?? []);
}

export const peerHasImage = (host: string, tag: string): Promise<boolean> =>
  answersOk(peerRegistry(host), `${BASE}/manifests/${tag}`, { method: 'HEAD', headers: ACCEPT });

export const readManifest = async (registry: Target, tag: string): Promise<Buffer> =>
  await readAll(await ask(registry, `${BASE}/manifests/${tag}`));

export interface BlobSource {
  /** Gets the size of the layers that this node lacks, and may refuse it. */
  readonly checkRoom: (bytes: number) => Promise<void> | void;
  readonly open: (blob: Blob) => Promise<Readable>;
}

export async function copyImage(host: string, tag: string, checkRoom: BlobSource['checkRoom']): Promise<void> {
  const peer = peerRegistry(host);
  await storeImage(tag, await readManifest(peer, tag), {
    checkRoom,
    open: ({ digest }) => ask(peer, `${BASE}/blobs/${digest}`, { idleMs: MINUTE / 4 }),
  });
}

/** What this node's registry lacks of an image. A layer that the image has twice is listed once. */
export async function findLacking(manifest: Buffer): Promise<Blob[]> {
  const lacking = new Map<string, Blob>();
  for (const blob of blobsOf(manifest.toString()))
    if (!(await answersOk(OWN_REGISTRY, `${BASE}/blobs/${blob.digest}`, { method: 'HEAD' })))
      lacking.set(blob.digest, blob);
  return [...lacking.values()];
}

/** Stores the layers that this node lacks, and then the manifest. The registry checks their digests. */
export async function storeImage(tag: string, manifest: Buffer, source: BlobSource): Promise<void> {
  const lacking = await findLacking(manifest);
  await source.checkRoom(lacking.reduce((sum, { size }) => sum + size, 0));
  for (const { digest, size } of lacking) {
    const upload = (await ask(OWN_REGISTRY, `${BASE}/blobs/uploads/`, { method: 'POST' })).resume();
    const { pathname, search } = new URL(upload.headers.location ?? '');
    const body = await source.open({ digest, size });
    const put = { method: 'PUT', headers: { 'content-length': size }, body } as const;
    (await ask(OWN_REGISTRY, `${pathname}${search}&digest=${digest}`, put).finally(() => body.destroy())).resume();
  }
  const put = { method: 'PUT', headers: { 'content-type': MANIFEST }, body: manifest } as const;
  (await ask(OWN_REGISTRY, `${BASE}/manifests/${tag}`, put)).resume();
}

/** Nothing may write to the registry meanwhile. */
export async function removeStoredImages(tags: readonly string[]): Promise<void> {
  for (const tag of tags) {
    const { headers } = (await ask(OWN_REGISTRY, `${BASE}/manifests/${tag}`, { method: 'HEAD' })).resume();
    const digest = String(headers['docker-content-digest']);
    (await ask(OWN_REGISTRY, `${BASE}/manifests/${digest}`, { method: 'DELETE' })).resume();
  }
  await mustRun(['runuser', '-u', REGISTRY_USER, '--', 'docker-registry', 'garbage-collect', REGISTRY_CONFIG]);
}
