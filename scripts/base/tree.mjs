/** A Debian 13 as a cloud sells it, made once with debootstrap and kept in .cache/base. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { alone } from '../shared/lock.mjs';
import { archivePrograms, ARCHIVED_PACKAGES } from './archives.mjs';
import { contained } from './contained.mjs';
import { inTree } from './inTree.mjs';
import { debianMirror, proxySettings } from './mirror.mjs';
import { keepPackages } from './packages.mjs';

const SUITE = 'trixie';
/** What the image has, and what the user data installs on it. */
const PACKAGES = [
  'systemd',
  'systemd-sysv',
  'dbus',
  'cloud-init',
  'python3-cffi-backend', // cloud-init needs it by a virtual name, which debootstrap cannot resolve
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

/** Gives {tree, archives}: two folders that nobody may change. `standIns` has the programs that a container cannot have. */
export function prepareTree(cache, standIns) {
  const key = createHash('sha256');
  for (const file of fs.readdirSync(standIns).sort())
    key.update(file).update(fs.readFileSync(path.join(standIns, file)));
  for (const name of ['tree.mjs', 'archives.mjs', 'packages.mjs'])
    key.update(fs.readFileSync(new URL(name, import.meta.url)));
  const folder = path.join(cache, `debian-${key.digest('hex').slice(0, 12)}`);
  fs.mkdirSync(cache, { recursive: true });
  alone(path.join(cache, 'debian.lock'), () => {
    if (fs.existsSync(folder)) return;
    for (const old of fs.readdirSync(cache).filter((name) => name.startsWith('debian-')))
      fs.rmSync(path.join(cache, old), { recursive: true, force: true });
    make(`${folder}.part`, standIns);
    fs.renameSync(`${folder}.part`, folder);
  });
  return { tree: path.join(folder, 'tree'), archives: path.join(folder, 'archives') };
}

function make(folder, standIns) {
  const tree = path.join(folder, 'tree');
  console.log('Making a Debian 13 with debootstrap (a few minutes, once) …');
  fs.mkdirSync(tree, { recursive: true });
  bootstrap(tree, path.join(folder, 'debootstrap.log'));
  archivePrograms({ tree, standIns, archives: path.join(folder, 'archives') });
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

function bootstrap(tree, logFile) {
  const mirror = debianMirror();
  const log = fs.openSync(logFile, 'w');
  const include = [...PACKAGES, ...ARCHIVED_PACKAGES].join(',');
  const command = ['debootstrap', '--variant=minbase', `--include=${include}`, SUITE, tree];
  const [program, ...args] = [...contained(), ...command, ...(mirror === undefined ? [] : [mirror])];
  try {
    execFileSync(program, args, { stdio: ['ignore', log, log], env: { ...process.env, ...proxySettings() } });
  } catch {
    const lines = fs.readFileSync(logFile, 'utf8').trimEnd().split('\n').slice(-15).join('\n');
    throw new Error(`debootstrap could not make a Debian 13:\n${lines}`);
  } finally {
    fs.closeSync(log);
  }
}
