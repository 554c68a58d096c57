/** Runs test/base: three Debian 13 machines in containers, which boot from our user data. */
import '../shared/dependencies.mjs';
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { CACHE } from '../base/cache.mjs';
import { contained } from '../base/contained.mjs';
import { makeGroups, removeLeftovers, runName } from '../base/leftovers.mjs';
import { whyNoMachines } from '../base/needs.mjs';
import { ROOT } from '../shared/root.mjs';
import { skipped } from './results.mjs';

/** What a reader of the result has to know. */
const PARTS = `Real: Debian 13 with its systemd, cloud-init, OpenSSH, apt, buildah and crun; its Docker and etcd, and fleet 0.11, stand in for the versions that nodes load.
Stand-ins: the mirror, Deis' unit files, apt's downloads, GRUB, modprobe and swapon. The kernel is this machine's.
Deploys: Debian's docker-registry stands in for Docker Hub, gcr.io, ghcr.io and deis-registry; there is no controller. The base images
are Debian's busybox under their real names, with shell scripts for node, npm, bundle, go, pip, fastapi and uv, and httpd for nginx.`;

/** Resolves with {passed, failed, skipped}. */
export async function runBaseTests(part = '') {
  const reason = whyNoMachines();
  if (reason !== undefined) return skipped(`${reason}.`);
  if (spawnSync('go', ['version']).status !== 0) return skipped('go not found (Debian: apt-get install golang-go).');
  const { runNodeTests } = await import('./node.mjs');
  const { prepareTree } = await import('../base/tree.mjs');
  await removeLeftovers(CACHE);
  try {
    const prepared = prepareTree(path.join(ROOT, 'test', 'base', 'stand-ins'));
    const folder = path.join(CACHE, runName);
    mkdirSync(folder);
    console.log(PARTS);
    const stage = { ...prepared, folder, groups: makeGroups() };
    return await runNodeTests('base', part, {
      within: contained('--net'),
      env: { DEIS_TEST_BASE: JSON.stringify(stage) },
    });
  } finally {
    await removeLeftovers(CACHE);
  }
}
