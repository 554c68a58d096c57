import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { INTERNET } from './network';
import { run } from './program';
import { stage } from './stage';

/** As the platform's registry, it has a private address, at which Docker speaks plain HTTP. */
export const PLATFORM_REGISTRY = '10.132.0.1';
const REFUSING_PORT = 5001;
const OCI = 'application/vnd.oci.image';
const BUSYBOX = path.join(stage.tree, 'opt/test/usr/bin/busybox');

/** For /etc/containers/registries.conf.d: the public registries are the test's. */
export const REGISTRIES_CONF = [
  ...['docker.io', 'gcr.io', 'ghcr.io'].map((name) => [name, `${INTERNET}:5000/${name}`]),
  ...['limited', 'private'].map((owner) => [`docker.io/${owner}`, `${INTERNET}:${REFUSING_PORT}/${owner}`]),
]
  .map(([prefix, location]) => `[[registry]]\nprefix = "${prefix}"\nlocation = "${location}"\ninsecure = true\n`)
  .join('');

/** Starts Debian's docker-registry, and a server that refuses pulls as Docker Hub does. Both end with the test. */
export async function startRegistries(): Promise<void> {
  await run('ip', 'address', 'add', `${PLATFORM_REGISTRY}/16`, 'dev', 'region');
  const command = [stage.tree, '/opt/test/usr/bin/docker-registry', 'serve', '/opt/test/registry.yml'];
  const env = { ...process.env, OTEL_TRACES_EXPORTER: 'none' };
  spawn('chroot', command, { stdio: 'ignore', env }).unref();
  await run('curl', '-fs', '--retry', '60', '--retry-delay', '1', '--retry-connrefused', 'http://127.0.0.1:5000/v2/');
  const refusing = createServer(({ url = '' }, response) => {
    const isLimited = url.includes('/limited/');
    const status = isLimited ? 429 : 401;
    const code = isLimited ? 'TOOMANYREQUESTS' : 'UNAUTHORIZED';
    response.writeHead(url === '/v2/' ? 200 : status, { 'content-type': 'application/json', 'retry-after': '3600' });
    response.end(JSON.stringify({ errors: [{ code, message: code.toLowerCase() }] }));
  });
  await once(refusing.listen(REFUSING_PORT, INTERNET).unref(), 'listening');
}

export interface BaseImage {
  /** Shell scripts by their paths. */
  readonly scripts?: Readonly<Record<string, string>>;
  readonly config?: object;
  /** busybox is there, but under none of its usual names. */
  readonly hasNoShell?: boolean;
  readonly architecture?: string;
}

/** Publishes Debian's busybox under the name, in the OCI format only. */
export async function publish(name: string, image: BaseImage): Promise<void> {
  const [repository = '', tag = 'latest'] = name.split(':');
  const base = `http://127.0.0.1:5000/v2/${repository}`;
  const send = async (kind: string, content: Buffer | object, reference?: string): Promise<object> => {
    const body = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
    const mediaType = `${OCI}.${kind}`;
    const digest = digestOf(body);
    const isBlob = /^(?:layer|config)/.test(kind);
    const started = isBlob ? await fetch(`${base}/blobs/uploads/`, { method: 'POST' }) : undefined;
    const url = started
      ? `${started.headers.get('location')}&digest=${digest}`
      : `${base}/manifests/${reference ?? digest}`;
    const headers = { 'content-type': isBlob ? 'application/octet-stream' : mediaType };
    const reply = await fetch(url, { method: 'PUT', headers, body: new Uint8Array(body) });
    if (!reply.ok) throw new Error(`The registry refused ${name}: ${await reply.text()}`);
    return { mediaType, digest, size: body.length };
  };
  const layer = await layerOf(image);
  const platform = {
    os: 'linux',
    architecture: image.architecture ?? (process.arch === 'x64' ? 'amd64' : process.arch),
  };
  const config = {
    ...platform,
    config: { Env: ['PATH=/bin'], ...image.config },
    rootfs: { type: 'layers', diff_ids: [digestOf(layer)] },
    history: [{ created: '2025-01-01T00:00:00Z', created_by: 'stand-in' }],
  };
  const manifest = await send('manifest.v1+json', {
    schemaVersion: 2,
    mediaType: `${OCI}.manifest.v1+json`,
    config: await send('config.v1+json', config),
    layers: [await send('layer.v1.tar+gzip', gzipSync(layer, { level: 1 }))],
  });
  const index = { schemaVersion: 2, mediaType: `${OCI}.index.v1+json`, manifests: [{ ...manifest, platform }] };
  await send('index.v1+json', index, tag);
}

const digestOf = (content: Buffer): string => `sha256:${createHash('sha256').update(content).digest('hex')}`;

async function layerOf({ scripts = {}, hasNoShell = false }: BaseImage): Promise<Buffer> {
  const folder = mkdtempSync(path.join(stage.folder, 'image-'));
  const root = path.join(folder, 'root');
  for (const name of ['bin', 'etc', 'tmp']) mkdirSync(path.join(root, name), { recursive: true });
  chmodSync(path.join(root, 'tmp'), 0o1777);
  copyFileSync(BUSYBOX, path.join(root, 'busybox'));
  const applets = hasNoShell ? [] : (await run(BUSYBOX, '--list')).trim().split('\n');
  for (const applet of applets) symlinkSync('/busybox', path.join(root, 'bin', applet));
  writeFileSync(path.join(root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/tmp:/bin/sh\n');
  writeFileSync(path.join(root, 'etc/group'), 'root:x:0:\nnode:x:1000:\n');
  for (const [name, text] of Object.entries(scripts)) {
    writeFileSync(path.join(root, name), `#!/bin/sh\nset -e\n${text}\n`, { mode: 0o755 });
  }
  await run('tar', '-C', root, '-cf', path.join(folder, 'layer.tar'), '.');
  return readFileSync(path.join(folder, 'layer.tar'));
}
