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
chroot root sh -euc 'cd /tmp; apt-get update; apt-get download nginx nginx-common python3-whitenoise python3-psycopg2 python3-dj-database-url
  apt-get clean; apt-get install -y --download-only --no-install-recommends libpq5
  for deb in *.deb /var/cache/apt/archives/*.deb; do dpkg --extract "$deb" /mnt; done
  # Most apps ask pip for it under this name.
  cd /mnt/usr/lib/python3/dist-packages; mkdir psycopg2_binary-2.9.dist-info
  printf "Metadata-Version: 2.1\\nName: psycopg2-binary\\nVersion: 2.9\\n" > psycopg2_binary-2.9.dist-info/METADATA'`;

/** Gives a layer with Debian's nginx, WhiteNoise and PostgreSQL client for Django. Python itself has a layer of its own. */
export const prepareWebServers = (minimal) =>
  path.join(
    cached('webservers', [...minimal, UNPACK], (folder) => runContained(folder, UNPACK, minimal.join(':'))),
    'layer',
  );

/** Gives a folder with npm's cache in `cache`, and the installed packages of each app in a folder of its name. */
export function prepareNpmPackages() {
  const apps = ['vite', 'chat', 'sql', 'queue'];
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
