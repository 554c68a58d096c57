/** The nodes of the rig share this computer's disk, which no test may fill. This gives a node a disk of its own. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { stage } from './stage';

/** Runs a command on the node, as a user with sudo. */
type OnNode = (...command: string[]) => Promise<unknown>;

const FOLDERS = '/var/lib/docker /var/lib/containerd /var/lib/docker-registry /var/lib/deis /var/log /var/tmp';

/** The kernel frees the loop device when the node ends. */
const MOUNT = `set -e
[ -e /dev/loop-control ] || mknod /dev/loop-control c 10 237
for n in $(seq 0 63); do [ -e /dev/loop$n ] || mknod /dev/loop$n b 7 $n; done
mount -t ext4 -o loop,noinit_itable /disk.img /disk
for folder in ${FOLDERS}; do
  [ -e /disk$folder ] || cp -a --parents $folder /disk
  mount --bind /disk$folder $folder
done`;

const UNIT = `[Unit]
DefaultDependencies=no
Before=local-fs.target systemd-journal-flush.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh /disk.sh
[Install]
WantedBy=sysinit.target`;

const GIVE = `set -e
[ ! -e /disk.img ] || exit 0
printf '%s\\n' "$1" > /disk.sh; printf '%s\\n' "$2" > /etc/systemd/system/disk.service
systemctl enable disk.service; mkdir -p /disk; echo "$3" | base64 -d | tar -C / -xz`;

/** A node has no mkfs. An empty file system packs into some kilobytes. */
const FORMAT =
  'truncate -s 4G disk.img; mkfs.ext4 -q -m 0 -N 100000 -J size=16 -O ^resize_inode disk.img; tar -czS disk.img';

/** From its next boot on, the node keeps images, containers, Swarm's log and its own logs there. */
export function giveSmallDisk(onNode: OnNode): Promise<unknown> {
  const image = execFileSync('sh', ['-ec', FORMAT], { cwd: mkdtempSync(path.join(stage.folder, 'disk-')) });
  return onNode('sudo', 'sh', '-c', GIVE, 'sh', MOUNT, UNIT, image.toString('base64'));
}

/** Leaves no byte. Both commands end with "No space left on device". */
export const fillDisk = (onNode: OnNode): Promise<unknown> =>
  onNode(
    'sudo',
    'sh',
    '-c',
    'mountpoint -q /disk || exit 1; fallocate -l 4G /disk/filler; cat /dev/zero >> /disk/filler; true',
  );

export const freeDisk = (onNode: OnNode): Promise<unknown> => onNode('sudo', 'rm', '-f', '/disk/filler');
