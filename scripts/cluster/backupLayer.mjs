/** The programs for the tests of backups. OpenStack Swift is their S3 server. */
import path from 'node:path';
import { cached } from '../base/cache.mjs';
import { runContained } from '../base/contained.mjs';

/** Arguments: the layers of a node. The packages are only unpacked, which is many times as fast as an install. */
const UNPACK = `mkdir layer memory root; mount -t tmpfs tmpfs memory; mkdir memory/{upper,work}
mount -t overlay overlay -o "lowerdir=$1,upperdir=memory/upper,workdir=memory/work" root; mount --bind layer root/mnt
chroot root bash -euc '/usr/bin/apt-get clean; /usr/bin/apt-get update
  /usr/bin/apt-get install -y --download-only --no-install-recommends postgresql-17 postgresql-17-pgvector restic python3-swift
  cd /var/cache/apt/archives; rm -f libllvm* libz3* locales* libc-l10n* ieee-data*
  for deb in *.deb; do dpkg-deb -x "$deb" /mnt; done'`;

/** Gives the layers, the top one first. */
export function prepareBackupLayers(node) {
  const folder = cached('backups', [...node, UNPACK], (into) => {
    console.log('Unpacking the programs for backups (once) …');
    runContained(into, UNPACK, node.join(':'));
  });
  return [path.join(folder, 'layer'), ...node];
}
