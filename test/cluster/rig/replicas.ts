/** Puts replicas of official images (scripts/cluster/replicas.mjs) into the rig's Docker Hub. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { COMPUTER, HUB } from './companyProxy';
import { stage } from './stage';

const OCI = 'application/vnd.oci.image';
const MANIFEST = `${OCI}.manifest.v1+json`;

async function askHub(method: string, path: string, content?: Buffer, type = MANIFEST) {
  const ca = readFileSync(`${COMPUTER}/etc/ssl/certs/rig.pem`);
  const headers = { accept: MANIFEST, 'content-type': type };
  const sent = request({ ...HUB, ca, method, path, headers, agent: false }).end(content);
  const [reply] = (await once(sent, 'response')) as [IncomingMessage];
  const body = await buffer(reply);
  if (method === 'GET' && reply.statusCode === 404) return undefined;
  assert.ok(Number(reply.statusCode) < 300, `Docker Hub refused ${method} ${path}: ${body.toString()}`);
  return { body, location: reply.headers.location ?? '' };
}

const digestOf = (content: Buffer): string => `sha256:${createHash('sha256').update(content).digest('hex')}`;

async function upload(repository: string, content: Buffer, kind: string) {
  const digest = digestOf(content);
  const started = await askHub('POST', `${repository}/blobs/uploads/`);
  const { pathname, search } = new URL(started?.location ?? '');
  await askHub('PUT', `${pathname}${search}&digest=${digest}`, content, 'application/octet-stream');
  return { mediaType: `${OCI}.${kind}`, digest, size: content.length };
}

/**
 * From now on, a name such as `python:3.13-slim` gives the replica, with compressed layers. The suite's `needs` must have that name.
 * Gives a function that puts the usual stand-in back, for the later suites of the rig.
 */
export async function publishReplica(image: string): Promise<() => Promise<void>> {
  const { config, layers } = stage.replicas[image] ?? assert.fail(`The rig has no replica of ${image}.`);
  const [name, tag] = image.split(':');
  const repository = `/v2/library/${name}`;
  const path = `${repository}/manifests/${tag}`;
  const standIn = await askHub('GET', path);
  const manifest = {
    schemaVersion: 2,
    mediaType: MANIFEST,
    config: await upload(repository, readFileSync(config), 'config.v1+json'),
    layers: await Promise.all(layers.map((file) => upload(repository, readFileSync(file), 'layer.v1.tar+gzip'))),
  };
  await askHub('PUT', path, Buffer.from(JSON.stringify(manifest)));
  return async () => {
    if (standIn !== undefined) await askHub('PUT', path, standIn.body);
  };
}

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
}

/**
 * Compresses the layers of a stand-in, because nodes pass on only a base image that they have downloaded in that form. It also gets an
 * empty first layer, so that a build can take none of its layers from another stand-in.
 */
export async function compressStandIn(image: string): Promise<void> {
  const [name, tag] = image.split(':');
  const repository = `/v2/library/${name}`;
  const read = async (path: string) => (await askHub('GET', `${repository}/${path}`))?.body ?? assert.fail(path);
  const old = JSON.parse(String(await read(`manifests/${tag}`))) as { config: Descriptor; layers: Descriptor[] };
  if (old.layers.some(({ mediaType }) => mediaType.endsWith('gzip'))) return;

  const emptyTar = Buffer.alloc(10_240);
  const tars = [emptyTar, ...(await Promise.all(old.layers.map(({ digest }) => read(`blobs/${digest}`))))];
  const config = {
    ...(JSON.parse(String(await read(`blobs/${old.config.digest}`))) as object),
    rootfs: { type: 'layers', diff_ids: tars.map(digestOf) },
    history: tars.map(() => ({ created: '2025-01-01T00:00:00Z' })),
  };
  const compress = async (tar: Buffer) =>
    await upload(repository, await promisify(gzip)(tar, { level: 1 }), 'layer.v1.tar+gzip');
  const manifest = {
    ...old,
    config: await upload(repository, Buffer.from(JSON.stringify(config)), 'config.v1+json'),
    layers: await Promise.all(tars.map(compress)),
  };
  await askHub('PUT', `${repository}/manifests/${tag}`, Buffer.from(JSON.stringify(manifest)));
}
