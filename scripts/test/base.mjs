/** Runs test/base: three Debian 13 machines in containers, which boot from our user data. */
import '../shared/dependencies.mjs';
import { existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { contained } from '../base/contained.mjs';
import { makeGroups, removeLeftovers, runName } from '../base/leftovers.mjs';
import { ROOT } from '../shared/root.mjs';

const NEEDED = { 'systemd-nspawn': 'systemd-container', debootstrap: 'debootstrap', ip: 'iproute2' };

/** What a reader of the result has to know. */
const PARTS = `Real: Debian 13 with its systemd, cloud-init, OpenSSH, apt, buildah and crun; its Docker and etcd stand in for the versions that nodes load.
Stand-ins: fleet, the mirror, Deis' unit files, apt's downloads, GRUB, modprobe and swapon. The kernel is this machine's.
Deploys: Debian's docker-registry stands in for Docker Hub, gcr.io, ghcr.io and deis-registry; there is no controller. The base images
are Debian's busybox under their real names, with shell scripts for node, npm, bundle, go, pip, fastapi and uv, and httpd for nginx.`;

/** In one line, why these tests can't run here; undefined when they can. */
function whyNot() {
  if (process.platform !== 'linux' || process.getuid() !== 0) return 'machines in containers need Linux and root';
  const folders = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
  const missing = Object.keys(NEEDED).filter((name) => !folders.some((folder) => existsSync(path.join(folder, name))));
  if (missing.length === 0) return undefined;
  return `${missing.join(', ')} not found (Debian: apt-get install ${missing.map((name) => NEEDED[name]).join(' ')})`;
}

/** Resolves with {passed, failed, skipped}. */
export async function runBaseTests(part = '') {
  const reason = whyNot();
  if (reason !== undefined) {
    console.log(`Skipped: ${reason}.`);
    return { passed: 0, failed: 0, skipped: 1 };
  }
  const { runNodeTests } = await import('./node.mjs');
  const { prepareTree } = await import('../base/tree.mjs');
  const cache = path.join(ROOT, '.cache', 'base');
  await removeLeftovers(cache);
  try {
    const prepared = prepareTree(cache, path.join(ROOT, 'test', 'base', 'stand-ins'));
    const folder = path.join(cache, runName);
    mkdirSync(folder);
    console.log(PARTS);
    const stage = { ...prepared, folder, groups: makeGroups() };
    return await runNodeTests('base', part, {
      within: contained('--net'),
      env: { DEIS_TEST_BASE: JSON.stringify(stage) },
    });
  } finally {
    await removeLeftovers(cache);
  }
}
