#!/bin/bash
# The first process of a node on this computer. It does the work of a droplet's cloud-init, then becomes systemd.
set -euo pipefail

# Later the node has a host key of its own, which must stay.
key=/etc/ssh/ssh_host_ed25519_key
if [ ! -s "$key" ]; then
  install -d -m 700 -o core -g core /home/core/.ssh
  install -m 600 -o core -g core /dev/null /home/core/.ssh/authorized_keys
  printf '%s\n' "$AUTHORIZED_KEYS" > /home/core/.ssh/authorized_keys
  install -m 600 /dev/null "$key.part"
  printf '%s\n' "$HOST_KEY" > "$key.part"
  ssh-keygen -y -f "$key.part" > "$key.pub"
  mv "$key.part" "$key"
fi
unset HOST_KEY AUTHORIZED_KEYS

# The provider writes it while the network is split.
[ ! -e /etc/deis-network ] || sh /etc/deis-network || true

# Kernel settings other than those of the network belong to the computer.
mount --bind /proc/sys/net /proc/sys/net
mount --rbind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
mount -o remount,bind,ro /sys
# systemd leaves this out in a container, and Docker's volumes need it.
mount --make-rshared /
exec /sbin/init
