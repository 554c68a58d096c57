/** Packages of Debian that the tests need after the tree is made, when no mirror can be reached. */
import fs from 'node:fs';
import path from 'node:path';
import { inTree } from './inTree.mjs';

/** A node installs them at its first deploy. */
const CACHED = ['buildah', 'crun', 'netavark'];
/** Unpacked in /opt/test: the registry, and what the base images are made of. */
const TOOLS = ['docker-registry', 'busybox-static'];
const CACHE = '/var/cache/apt/archives';

export function keepPackages(tree, standIns) {
  const download = (names) => {
    inTree(tree, 'apt-get', 'clean');
    inTree(tree, 'apt-get', 'install', '-y', '--download-only', '--no-install-recommends', ...names);
  };
  download(TOOLS);
  for (const file of fs.readdirSync(path.join(tree, CACHE)).filter((name) => TOOLS.includes(name.split('_')[0])))
    inTree(tree, 'dpkg', '--extract', `${CACHE}/${file}`, '/opt/test');
  fs.cpSync(path.join(standIns, 'registry.yml'), path.join(tree, 'opt/test/registry.yml'));
  download(CACHED);
}
