/** The disk of a droplet that boots Debian's own kernel: one file system without a boot loader. */
import { cached } from '../base/cache.mjs';
import { runContained } from '../base/contained.mjs';

/** What Debian's cloud image has, and a droplet of test/cluster lacks. */
const PACKAGES = 'linux-image-cloud-amd64 initramfs-tools zstd udev kmod apparmor linux-sysctl-defaults libpam-systemd';

/**
 * Arguments: the layers of a droplet, a name server, and the packages of the database, Redis and shared folders. An emulated install
 * takes a quarter of an hour, so those packages are installed here, and apt-get is the only stand-in that stays.
 */
const SCRIPT = `mkdir upper work root; mount -t overlay overlay -o "lowerdir=$1,upperdir=upper,workdir=work" root; cd root
rm usr/local/sbin/{swapon,modprobe} etc/systemd/system/systemd-modules-load.service
printf '#!/bin/sh\\nexit 101\\n' | install -m 755 /dev/stdin usr/sbin/policy-rc.d
mkdir -p etc/initramfs-tools/conf.d; echo MODULES=list > etc/initramfs-tools/conf.d/small
mkdir -p usr/share/initramfs-tools/modules.d; printf '%s\\n' virtio_pci virtio_blk ext4 > usr/share/initramfs-tools/modules.d/disk
mount -t proc proc proc; mount -t tmpfs tmpfs var/lib/apt/lists; mount -t tmpfs tmpfs var/cache/apt
chroot . /usr/bin/apt-get update
echo 'create_main_cluster = false' | install -D -m 644 /dev/stdin etc/postgresql-common/createcluster.d/test.conf
chroot . /usr/bin/apt-get install -y --no-install-recommends ${PACKAGES} $3
chroot . systemctl disable etcd.service patroni.service
# The package has a hundred profiles for desktop programs, which take long to compile. Docker loads its own.
find etc/apparmor.d -maxdepth 1 -type f -delete
chroot . systemctl mask systemd-firstboot.service ldconfig.service getty.target sshd-keygen.service
umount proc var/lib/apt/lists var/cache/apt; rm usr/sbin/policy-rc.d
echo '/dev/vda / ext4 rw 0 0' > etc/fstab; echo "nameserver $2" > etc/resolv.conf
cp boot/vmlinuz-* ../kernel; cp boot/initrd.img-* ../initrd; cd ..
mkfs.ext4 -q -d root -E lazy_itable_init=0,lazy_journal_init=0 disk.raw 10G
umount root; rm -rf upper work root`;

/** Gives a folder with `disk.raw`, `kernel` and `initrd`. */
export const prepareDisk = (layers, nameServer, storePackages) =>
  cached('kernel', [SCRIPT, layers, nameServer, ...storePackages], (folder) => {
    console.log("Making a disk with Debian's kernel (once) …");
    runContained(folder, SCRIPT, layers, nameServer, storePackages.join(' '));
  });
