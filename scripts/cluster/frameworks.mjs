/** What the apps in test/fixtures/frameworks need. It is downloaded beforehand, because the rig has no route outside. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { cached } from '../base/cache.mjs';
import { runContained } from '../base/contained.mjs';
import { ROOT } from '../shared/root.mjs';

/** Argument: the layers of the minimal Debian. */
const UNPACK = `mkdir layer memory root; mount -t tmpfs tmpfs memory; mkdir memory/{upper,work}
mount -t overlay overlay -o "lowerdir=$1,upperdir=memory/upper,workdir=memory/work" root; mount --bind layer root/mnt
chroot root sh -euc 'cd /tmp; apt-get update; apt-get download nginx nginx-common python3-whitenoise
  for deb in *.deb; do dpkg --extract "$deb" /mnt; done'`;

/** Gives a layer with Debian's nginx and WhiteNoise. What they depend on is in the layer of the languages. */
export const prepareWebServers = (minimal) =>
  path.join(
    cached('webservers', [...minimal, UNPACK], (folder) => runContained(folder, UNPACK, minimal.join(':'))),
    'layer',
  );

/** Gives a folder with npm's cache in `cache`, and the installed packages of each app in a folder of its name. */
export function prepareNpmPackages() {
  const apps = ['vite', 'chat'];
  const files = apps.flatMap((app) => [`${app}/package.json`, `${app}/package-lock.json`]);
  const fixture = (file) => path.join(ROOT, 'test/fixtures/frameworks', file);
  const inputs = files.map((file) => fs.readFileSync(fixture(file)));
  return cached('npm', inputs, (folder) => {
    console.log('Downloading the npm packages of the test apps (once) …');
    for (const file of files) fs.cpSync(fixture(file), path.join(folder, file));
    const args = ['ci', '--include=dev', '--ignore-scripts', '--no-audit', '--cache', path.join(folder, 'cache')];
    for (const app of apps) execFileSync('npm', args, { cwd: path.join(folder, app), stdio: 'pipe' });
  });
}
