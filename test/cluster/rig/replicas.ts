/** Puts replicas of official images (scripts/cluster/replicas.mjs) into the rig's Docker Hub. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { buffer } from 'node:stream/consumers';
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

async function upload(repository: string, file: string, kind: string) {
  const content = readFileSync(file);
  const digest = `sha256:${createHash('sha256').update(content).digest('hex')}`;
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
    config: await upload(repository, config, 'config.v1+json'),
    layers: await Promise.all(layers.map((file) => upload(repository, file, 'layer.v1.tar+gzip'))),
  };
  await askHub('PUT', path, Buffer.from(JSON.stringify(manifest)));
  return async () => {
    if (standIn !== undefined) await askHub('PUT', path, standIn.body);
  };
}
