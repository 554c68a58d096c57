import { existsSync } from 'node:fs';
import path from 'node:path';

const NEEDED = { 'systemd-nspawn': 'systemd-container', debootstrap: 'debootstrap', ip: 'iproute2' };

/** In one line, why real Debian machines can't run here; undefined when they can. */
export function whyNoMachines(morePrograms = {}) {
  const needed = { ...NEEDED, ...morePrograms };
  if (process.platform !== 'linux' || process.getuid() !== 0) return 'machines in containers need Linux and root';
  const folders = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
  const missing = Object.keys(needed).filter((name) => !folders.some((folder) => existsSync(path.join(folder, name))));
  if (missing.length === 0) return undefined;
  return `${missing.join(', ')} not found (Debian: apt-get install ${missing.map((name) => needed[name]).join(' ')})`;
}
