/** What a node loads, in the shape of the releases of 2016: Debian's own Docker and etcd, and fleet. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { inTree } from './inTree.mjs';

export const ARCHIVED_PACKAGES = ['docker.io', 'docker-cli', 'etcd-server', 'etcd-client'];

/** Takes the packages out of the tree, so that a node has their programs only once it has loaded them. */
export function archivePrograms({ tree, standIns, archives, fleet }) {
  const find = (name) =>
    ['usr/bin', 'usr/sbin'].map((bin) => path.join(tree, bin, name)).find((file) => fs.existsSync(file));
  const pack = (name, top, files) => {
    const folder = path.join(archives, top);
    fs.mkdirSync(folder, { recursive: true });
    for (const file of files) fs.copyFileSync(file, path.join(folder, path.basename(file)));
    execFileSync('tar', [
      '-C',
      archives,
      '--use-compress-program=gzip -1',
      '-cf',
      path.join(archives, `${name}.tgz`),
      top,
    ]);
    fs.rmSync(folder, { recursive: true });
  };
  pack('docker', 'docker', ['docker', 'dockerd', 'docker-proxy'].map(find));
  pack(
    'etcd',
    'etcd-v2.3.8-linux-amd64',
    ['etcd', 'etcdctl'].map((name) => path.join(standIns, name)),
  );
  pack('fleet', 'fleet-v1.0.0-linux-amd64', fleet);

  const programs = path.join(tree, 'usr/lib/etcd-of-debian');
  fs.mkdirSync(programs);
  for (const name of ['etcd', 'etcdctl']) fs.copyFileSync(find(name), path.join(programs, name));
  inTree(tree, 'dpkg', '--purge', ...ARCHIVED_PACKAGES);
  // Until here it has kept packages from starting and stopping their services.
  fs.rmSync(path.join(tree, 'usr/sbin/policy-rc.d'));
  inTree(tree, 'groupdel', 'docker');
  // The engine starts its own, as the release does that has one in its archive.
  inTree(tree, 'systemctl', 'disable', 'containerd');
}
