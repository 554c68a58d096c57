/** The storage of the rig's two registries, with base images made of Debian's packages. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { cached, source } from '../base/cache.mjs';
import { runContained } from '../base/contained.mjs';
import { ROOT } from '../shared/root.mjs';
import { prepareMirrorClient } from './databaseMirror.mjs';
import { prepareNpmPackages, prepareWebServers } from './frameworks.mjs';

const OCI = 'application/vnd.oci.image';

/** The names of each registry. One that is public serves every name from the same repositories. */
export const REGISTRIES = {
  public: { address: '203.0.113.1', names: ['registry-1.docker.io', 'gcr.io', 'ghcr.io'] },
  private: { address: '203.0.113.2', names: ['registry.example.com'] },
};

const HTTPD = ['httpd', '-f', '-p', '80', '-h', '/www'];

/** `debian:13` has a node's packages already, because the build of the node image can't reach a mirror. */
const IMAGES = {
  'public/library/debian:13': { layers: ['minimal', 'packages', 'trust', 'mirror'], Cmd: ['bash'] },
  'public/library/debian:13-slim': { layers: ['minimal'], Cmd: ['bash'] },
  'public/library/busybox:latest': { layers: ['busybox'], Cmd: ['sh'] },
  'public/library/node:20': { layers: ['busybox', 'dash', 'node'], Cmd: ['node'] },
  'public/library/python:3.13': { layers: ['busybox', 'dash', 'python'], Cmd: ['python3'] },
  // What the Dockerfiles of Deploy App start from.
  'public/library/busybox:stable': { layers: ['busybox'], Cmd: ['sh'] },
  'public/library/nginx:stable-alpine-slim': {
    layers: ['busybox', 'nginx'],
    Cmd: ['nginx'],
    ExposedPorts: { '80/tcp': {} },
  },
  'public/library/alpine:3': { layers: ['busybox'], Cmd: ['sh'] },
  'public/library/node:20-slim': { layers: ['busybox', 'dash', 'node', 'npm'], Cmd: ['node'] },
  // Debian has no later Node.
  'public/library/node:24-trixie-slim': { layers: ['busybox', 'dash', 'node', 'npm'], Cmd: ['node'] },
  'public/library/python:3.13-slim': { layers: ['busybox', 'dash', 'python', 'pip'], Cmd: ['python3'] },
  'public/library/golang:1.22-alpine': { layers: ['busybox', 'golang'], Cmd: ['sh'] },
  'public/library/httpd:latest': { layers: ['busybox'], Cmd: HTTPD, ExposedPorts: { '80/tcp': {} } },
  'public/debian/programs:13': { layers: ['minimal', 'programs'], Cmd: ['bash'] },
  'private/team/site:1': {
    layers: ['busybox'],
    Cmd: ['sh', '-c', `echo private > /www/index.html; exec ${HTTPD.join(' ')}`],
    ExposedPorts: { '80/tcp': {} },
  },
};

/** Gives a folder with `public` and `private`, `key.pem`, and `trust`: a layer that makes Docker accept both registries. */
export function prepareImages({ minimal, node, droplet, python, go, programs }) {
  const typescript = path.join(ROOT, 'node_modules', 'typescript');
  const npm = path.join(path.dirname(process.execPath), '../lib/node_modules/npm');
  const script = source(new URL('images.sh', import.meta.url));
  const versions = [typescript, npm].map((folder) => fs.readFileSync(path.join(folder, 'package.json')));
  const languages = [prepareWebServers(minimal), ...(go?.slice(0, 1) ?? []), ...python];
  const npmPackages = prepareNpmPackages();
  const mirror = prepareMirrorClient(REGISTRIES.public.address);
  const inputs = [
    mirror,
    ...droplet,
    ...languages,
    ...(programs ?? []),
    npmPackages,
    script,
    source(import.meta.url),
    ...versions,
  ];
  return cached('images', inputs, (folder) => {
    console.log('Making base images (once) …');
    const names = Object.values(REGISTRIES).flatMap((registry) => registry.names.map((name) => `DNS:${name}`));
    runContained(
      folder,
      script,
      droplet.join(':'),
      node[0],
      minimal[0],
      typescript,
      names.join(','),
      languages.join(':'),
      npm,
      mirror,
      programs?.[0] ?? '',
    );
    const isPacked = (layer) => fs.existsSync(path.join(folder, `${layer}.tar`));
    for (const [name, image] of Object.entries(IMAGES)) if (image.layers.every(isPacked)) store(folder, name, image);
    // Tests find it at /srv/public/npm of the rig's computer.
    fs.symlinkSync(npmPackages, path.join(folder, 'public/npm'));
    for (const file of fs.readdirSync(folder).filter((name) => name.endsWith('.tar')))
      fs.rmSync(path.join(folder, file));
  });
}

/** Writes an image as docker-registry keeps it. Its layers are not compressed, which saves every pull the time to unpack them. */
function store(folder, name, { layers, ...config }) {
  const [, registry, repository, tag] = /^(\w+)\/(.+):(.+)$/.exec(name);
  const put = (file, content) => {
    const target = path.join(folder, registry, 'docker/registry/v2', file);
    fs.mkdirSync(path.dirname(target), { recursive: true });
    fs.writeFileSync(target, content);
  };
  const add = (kind, content, list = '_layers') => {
    const hash = createHash('sha256').update(content).digest('hex');
    put(`blobs/sha256/${hash.slice(0, 2)}/${hash}/data`, content);
    put(`repositories/${repository}/${list}/sha256/${hash}/link`, `sha256:${hash}`);
    return { mediaType: `${OCI}.${kind}`, digest: `sha256:${hash}`, size: Buffer.byteLength(content) };
  };
  const added = layers.map((layer) => add('layer.v1.tar', fs.readFileSync(path.join(folder, `${layer}.tar`))));
  const settings = {
    os: 'linux',
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    config: { Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'], ...config },
    rootfs: { type: 'layers', diff_ids: added.map(({ digest }) => digest) },
    history: layers.map((layer) => ({ created: '2025-01-01T00:00:00Z', created_by: layer })),
  };
  const manifest = {
    schemaVersion: 2,
    mediaType: `${OCI}.manifest.v1+json`,
    config: add('config.v1+json', JSON.stringify(settings)),
    layers: added,
  };
  const { digest } = add('manifest.v1+json', JSON.stringify(manifest), '_manifests/revisions');
  put(`repositories/${repository}/_manifests/tags/${tag}/current/link`, digest);
}
