/**
 * Replicas of the official slim images of Node, Python and Go. Debian comes from debootstrap, Node from npm, and Python and Go from
 * conda-forge. A replica trusts the certificates that this computer trusts, so that it can use the same package registries.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { minimalTree } from '../base/bootstrap.mjs';
import { cached, source } from '../base/cache.mjs';
import { runContained } from '../base/contained.mjs';

const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt';
/** Their place in a replica. Node's slim image has no /etc/ssl, and must not get one. */
const TRUSTED = '/opt/trusted.pem';
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const ask = (program, ...args) => execFileSync(program, args, { encoding: 'utf8' }).trim();
const ofThisComputer = (...names) =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => names.includes(name)));

function unpackFromNpm(wanted, folder) {
  fs.mkdirSync(folder, { recursive: true });
  const archive = path.join(
    folder,
    ask('npm', 'pack', '--silent', '--pack-destination', folder, wanted).split('\n').at(-1),
  );
  ask('tar', '-xzf', archive, '-C', folder, '--strip-components=1', '--no-same-owner');
  fs.rmSync(archive);
}

function installFromConda(folder, ...packages) {
  const options = ['--quiet', '--yes', '--always-copy', '--no-pyc', '--override-channels', '--channel=conda-forge'];
  ask('micromamba', 'create', ...options, '--relocate-prefix=/usr/local', '--prefix', folder, ...packages);
}

/** Each takes the version in the tag. `download` fills the folder that replicas.sh installs from. */
const LANGUAGES = {
  node(version) {
    const major = parseInt(version);
    const registry = ask('npm', 'config', 'get', 'registry').replace(/\/$/, '');
    const packages = {
      node: `node-linux-${process.arch}@${version}`,
      npm: major >= 24 ? 'npm@11' : 'npm@10',
      ...(major <= 24 && { corepack: 'corepack@0.34', yarn: 'yarn@1.22.22' }),
    };
    return {
      release: major >= 26 ? 'trixie' : 'bookworm',
      config: { Entrypoint: ['docker-entrypoint.sh'], Cmd: ['node'] },
      env: {
        NODE_EXTRA_CA_CERTS: TRUSTED,
        NPM_CONFIG_REGISTRY: registry,
        COREPACK_NPM_REGISTRY: registry,
        YARN_REGISTRY: registry,
        YARN_NPM_REGISTRY_SERVER: registry,
        ...ofThisComputer('COREPACK_INTEGRITY_KEYS'),
      },
      download(folder) {
        for (const [name, wanted] of Object.entries(packages)) unpackFromNpm(wanted, path.join(folder, name));
      },
    };
  },
  python(version) {
    const minor = Number(version.split('.')[1]);
    return {
      release: 'trixie',
      config: { Cmd: ['python3'] },
      env: {
        ...(minor <= 12 && { LANG: 'C.UTF-8' }),
        SSL_CERT_FILE: TRUSTED,
        PIP_CERT: TRUSTED,
        REQUESTS_CA_BUNDLE: TRUSTED,
      },
      download: (folder) => installFromConda(folder, `python=${version}`, 'pip'),
    };
  },
  // Go's programs are static, so Debian serves in place of Alpine.
  golang: (version) => ({
    release: 'trixie',
    config: { Cmd: ['sh'], WorkingDir: '/go' },
    env: {
      PATH: `/go/bin:/usr/local/go/bin:${PATH}`,
      GOPATH: '/go',
      GOTOOLCHAIN: 'local',
      SSL_CERT_FILE: TRUSTED,
      ...ofThisComputer('GOPROXY', 'GOSUMDB'),
    },
    download: (folder) => installFromConda(folder, `go-nocgo=${version}`),
  }),
};

/** Images of one release share this layer, as the official ones do. */
function packDebian(tree) {
  const folder = cached('debian', [tree], (into) =>
    ask('tar', '-C', tree, '--exclude=./dev/*', '-czf', path.join(into, 'layer.tar.gz'), '.'),
  );
  return path.join(folder, 'layer.tar.gz');
}

function describeImage(layers, config) {
  const digestOf = (file) =>
    createHash('sha256')
      .update(gunzipSync(fs.readFileSync(file)))
      .digest('hex');
  return {
    os: 'linux',
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    config,
    rootfs: { type: 'layers', diff_ids: layers.map((file) => `sha256:${digestOf(file)}`) },
    history: layers.map(() => ({ created: '2026-01-01T00:00:00Z' })),
  };
}

function makeReplica(image) {
  const [, language, version, named] =
    /^(node|python|golang):([\d.]+)-(?:(trixie)-)?(?:slim|alpine)$/.exec(image) ?? [];
  if (language === undefined) throw new Error(`The rig can't make a replica of ${image}.`);
  const { release, config, env, download } = LANGUAGES[language](version);
  const Env = Object.entries({ PATH, ...env }).map(([name, value]) => `${name}=${value}`);
  const tree = minimalTree(named ?? release);
  const layersIn = (folder) => [packDebian(tree), path.join(folder, 'layer.tar.gz')];
  const script = source(new URL('replicas.sh', import.meta.url));
  const inputs = [image, tree, script, JSON.stringify(config), ...Env, String(download), fs.readFileSync(CERTIFICATES)];
  const folder = cached(`replica-${language}`, inputs, (into) => {
    console.log(`Making a replica of ${image} (once) …`);
    download(path.join(into, 'download'));
    fs.copyFileSync(CERTIFICATES, path.join(into, 'trusted.pem'));
    runContained(into, script, language, tree, ...Env);
    fs.writeFileSync(path.join(into, 'config.json'), JSON.stringify(describeImage(layersIn(into), { ...config, Env })));
  });
  return {
    config: path.join(folder, 'config.json'),
    layers: layersIn(folder),
    registries: fs.readFileSync(path.join(folder, 'registries'), 'utf8').trim().split('\n'),
  };
}

/** Gives {config, layers, registries} for each image that `needs` names. Without micromamba there are none. */
export function prepareReplicas(needs) {
  const images = needs.filter((need) => need.includes(':'));
  if (images.length === 0 || spawnSync('micromamba', ['--version']).status !== 0) return {};
  return Object.fromEntries(images.map((image) => [image, makeReplica(image)]));
}
