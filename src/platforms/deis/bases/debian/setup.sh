#!/bin/bash
# Gives Debian what Deis knows from CoreOS. Runs at each boot until it has succeeded.
# /run/deis/base says where it stands: a stage, "ready", or "failed: why".
set -Eeuo pipefail
mkdir -p /run/deis /opt/bin
say() { echo "$*"; echo "$*" > /run/deis/base; }
give_up() { trap - ERR; say "failed: $*"; exit 1; }
trap 'give_up "$BASH_COMMAND (line $LINENO)"' ERR

# Docker 17.03 and the docker 1.8 inside deis-builder know cgroup v1 only. One extra boot, not more.
args=/etc/default/grub.d/90-deis.cfg
booted=/var/lib/deis-booted-again
if [ "$(stat -fc %T /sys/fs/cgroup)" = cgroup2fs ]; then
  [ ! -e "$booted" ] || give_up 'the kernel was started with cgroup v1, and does not have it'
  command -v update-grub >/dev/null || give_up 'cgroup v1 is off, and without GRUB it cannot be turned on'
  say 'booting once more'
  mkdir -p "${args%/*}"
  echo 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1"' > "$args"
  update-grub
  # A reboot would cut off cloud-init's last stage, which has started this script. "cloud-init status --wait" or After= could wait
  # forever: at a later boot that stage follows multi-user.target, which waits for this script.
  for _ in $(seq 300); do
    [ "$(systemctl is-active cloud-final.service || true)" = activating ] || break
    sleep 1
  done
  touch "$booted"
  systemctl --no-block reboot
  exit 0
fi

say 'installing packages'
export DEBIAN_FRONTEND=noninteractive
install_packages() { apt-get -qy -o DPkg::Lock::Timeout=300 --no-install-recommends install ncat jq iptables curl ca-certificates; }
# apt waits for dpkg's lock, but not for the one of the package lists, which the image's own first update may hold. After a network
# failure, update succeeds with old lists.
for pause in 2 4 8 16 32 0; do
  if apt-get -q update && install_packages; then break; fi
  [ "$pause" != 0 ] || give_up 'the packages ncat, jq, iptables and curl cannot be installed'
  sleep "$pause"
done

# cloud-init made no host key but the given one. Clients of 2016 ask for other types.
ssh-keygen -A
systemctl reload ssh.service || true

# It needs curl.
systemctl enable install-deisctl.service
systemctl start --no-block install-deisctl.service

say 'loading kernel modules'
while read -r module; do
  modprobe "$module" || give_up "the kernel has no module $module"
done < /etc/modules-load.d/deis.conf

# Their files were written when both had started.
sysctl -q -p /etc/sysctl.d/90-deis.conf
systemctl restart systemd-journald.service

mkdir -p /var/cache/deis
while read -r name sum url; do
  say "fetching $name"
  file=/var/cache/deis/$name.tgz
  if ! echo "$sum  $file" | sha256sum -c --status 2>/dev/null; then
    curl -fsSL --retry 5 --retry-delay 2 --retry-all-errors --connect-timeout 20 --speed-limit 1000 --speed-time 60 \
      -o "$file" "$url" || give_up "$url cannot be downloaded"
    echo "$sum  $file" | sha256sum -c --status || give_up "$url has another SHA-256 than expected"
  fi
done < /etc/deis/sources

say 'installing binaries'
# Where Deis' units and those of its apps look for them.
tar -xzf /var/cache/deis/docker.tgz -C /usr/bin --strip-components=1 --wildcards 'docker/docker*'
tar -xzf /var/cache/deis/fleet.tgz -C /usr/bin --strip-components=1 --wildcards '*/fleetd' '*/fleetctl'
tar -xzf /var/cache/deis/etcd.tgz -C /usr/bin --strip-components=1 --wildcards '*/etcdctl' '*/etcd'
mv -f /usr/bin/etcd /usr/bin/etcd2
# CoreOS searches /opt/bin for programs; Debian does not.
ln -sf /opt/bin/deisctl /usr/local/bin/deisctl

say 'starting docker'
systemctl daemon-reload
systemd-tmpfiles --create /etc/tmpfiles.d/deis.conf
systemctl enable deis-addresses.service docker.socket fleet.socket docker.service etcd2.service fleet.service
systemctl start deis-addresses.service docker.socket fleet.socket docker.service
docker version >/dev/null || give_up 'docker does not answer'
# Does nothing where they wait for their members.
systemctl start --no-block etcd2.service fleet.service
touch /var/lib/deis-base-ready
say ready
