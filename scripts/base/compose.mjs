/** Debian 13's Docker Compose, for comparisons. Debian 12 has only version 1. */
import fs from 'node:fs';
import path from 'node:path';
import { minimalTree } from './bootstrap.mjs';
import { cached } from './cache.mjs';
import { runContained } from './contained.mjs';

/** Argument: the minimal Debian. */
const UNPACK = `mkdir layer memory root; mount -t tmpfs tmpfs memory; mkdir memory/{upper,work}
mount -t overlay overlay -o "lowerdir=$1,upperdir=memory/upper,workdir=memory/work" root; mount --bind layer root/mnt
chroot root sh -euc 'cd /tmp; apt-get update; apt-get download docker-compose; dpkg --extract docker-compose*.deb /mnt'`;

/** Gives the words that start it with the C library of Debian 13. */
export function prepareCompose() {
  const minimal = minimalTree();
  const folder = cached('compose', [minimal, UNPACK], (into) => runContained(into, UNPACK, minimal));
  const [libraries] = fs.readdirSync(path.join(minimal, 'usr/lib')).filter((name) => name.endsWith('-linux-gnu'));
  const place = path.join(minimal, 'usr/lib', libraries);
  const loader = fs.readdirSync(place).find((name) => name.startsWith('ld-linux'));
  const program = path.join(folder, 'layer/usr/libexec/docker/cli-plugins/docker-compose');
  return [path.join(place, loader), '--library-path', place, program];
}
