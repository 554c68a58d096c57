/** A Debian 13 as a cloud sells it, made once and kept in .cache/base. */
import fs from 'node:fs';
import path from 'node:path';
import { archivePrograms, ARCHIVED_PACKAGES } from './archives.mjs';
import { minimalTree } from './bootstrap.mjs';
import { cached, source } from './cache.mjs';
import { runContained } from './contained.mjs';
import { prepareFleet } from './fleet.mjs';
import { inTree } from './inTree.mjs';
import { keepPackages } from './packages.mjs';

/** What the image has, and what the user data installs on it. */
const PACKAGES = [
  'systemd',
  'systemd-sysv',
  'dbus',
  'cloud-init',
  'openssh-server',
  'sudo',
  'iproute2',
  'procps',
  'ca-certificates',
  'curl',
  'iptables',
  'jq',
  'ncat',
];

const OWN_SETTINGS = 'own-settings.service';

/** Arguments: the minimal Debian, packages. */
const INSTALL = `cp -a "$1" tree; shift; mount -t proc proc tree/proc
chroot tree apt-get update
chroot tree apt-get install -y --no-install-recommends "$@"`;

/** Gives {tree, archives}: two folders that must not be changed. `standIns` has the programs that a container cannot have. */
export function prepareTree(standIns) {
  const minimal = minimalTree();
  const fleet = prepareFleet();
  const inputs = [
    minimal,
    ...fleet,
    ...fs
      .readdirSync(standIns)
      .sort()
      .flatMap((file) => [file, fs.readFileSync(path.join(standIns, file))]),
    ...['tree.mjs', 'archives.mjs', 'packages.mjs'].map((name) => source(new URL(name, import.meta.url))),
  ];
  const folder = cached('debian', inputs, (into) => make(into, minimal, standIns, fleet));
  return { tree: path.join(folder, 'tree'), archives: path.join(folder, 'archives') };
}

function make(folder, minimal, standIns, fleet) {
  const tree = path.join(folder, 'tree');
  console.log('Installing the packages of a Deis node (once) …');
  runContained(folder, INSTALL, minimal, ...PACKAGES, ...ARCHIVED_PACKAGES);
  archivePrograms({ tree, standIns, fleet, archives: path.join(folder, 'archives') });
  keepPackages(tree, standIns);
  for (const name of ['apt-get', 'modprobe', 'swapon', 'update-grub'])
    fs.cpSync(path.join(standIns, name), path.join(tree, 'usr/local/sbin', name));
  fs.cpSync(path.join(standIns, OWN_SETTINGS), path.join(tree, 'etc/systemd/system', OWN_SETTINGS));
  inTree(tree, 'systemctl', 'enable', 'systemd-networkd', OWN_SETTINGS);
  // It has no kernel of its own, and no way to Debian's mirrors.
  inTree(tree, 'systemctl', 'mask', 'systemd-modules-load.service', 'apt-daily.timer', 'apt-daily-upgrade.timer');
  // Each copy is a machine of its own.
  fs.rmSync(path.join(tree, 'var/lib/dbus/machine-id'), { force: true });
  for (const name of fs.readdirSync(path.join(tree, 'etc/ssh')).filter((file) => file.startsWith('ssh_host_')))
    fs.rmSync(path.join(tree, 'etc/ssh', name));
  // The last two came from this computer.
  for (const name of ['machine-id', 'hostname', 'resolv.conf']) fs.writeFileSync(path.join(tree, 'etc', name), '');
  fs.writeFileSync(path.join(tree, 'etc/cloud/cloud.cfg.d/90-source.cfg'), 'datasource_list: [NoCloud]\n');
}
