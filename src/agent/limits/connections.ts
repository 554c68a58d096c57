/** The kernel drops new connections when its table of tracked ones is full. With 512 MB of memory that has 4,096 entries. */
import { appendFile, mkdir } from 'node:fs/promises';
import { readIfPresent, RUN_FOLDER } from '../system/files';
import { readNodeKind } from './budget';
import { readKernel, sumOf, writeKernel } from './groups';

const setting = (name: string): string => `/proc/sys/net/netfilter/nf_conntrack_${name}`;
/** A full table takes about 20 MB. */
const LEAST = { max: 65_536, buckets: 65_536 };
/** The kernel's default is 120. */
const CLOSED_SECONDS = 30;
/** The values from before. A reboot resets the kernel and removes this file. */
const BEFORE = `${RUN_FOLDER}/conntrack`;

/** The settings exist only after a firewall rule has loaded their module. */
export async function raiseConnectionLimit(): Promise<void> {
  const kind = readNodeKind();
  if (kind !== 'server') writeKernel(setting('tcp_timeout_time_wait'), CLOSED_SECONDS);
  // The table's size belongs to the user's computer.
  if (kind === 'local') return;
  for (const [name, least] of Object.entries(LEAST)) {
    const value = Number(readKernel(setting(name)));
    if (value === 0 || value >= least) continue;
    writeKernel(setting(name), least);
    await mkdir(RUN_FOLDER, { recursive: true });
    await appendFile(BEFORE, `${name} ${value}\n`);
  }
}

/** A value that the user has changed since stays. */
export async function restoreConnectionLimit(): Promise<void> {
  const before = (await readIfPresent(BEFORE)) ?? '';
  for (const [name, least] of Object.entries(LEAST)) {
    const value = sumOf(before, name);
    if (value > 0 && Number(readKernel(setting(name))) === least) writeKernel(setting(name), value);
  }
}
