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

# Some kernels support only the older kind of iptables. The trial rule goes into a network namespace that ends at once.
works() { unshare --net "iptables-$1" -t nat -A POSTROUTING -m addrtype --src-type LOCAL -j MASQUERADE 2> /dev/null; }
if ! works nft && works legacy; then kind=legacy; else kind=nft; fi
for name in iptables ip6tables; do
  program=/usr/sbin/$name-$kind
  [ "$(readlink "/etc/alternatives/$name")" = "$program" ] || update-alternatives --set "$name" "$program" || true
done

# In a user namespace, as with Docker Desktop's Enhanced Container Isolation, these steps may be refused and are not needed.
protect() { "$@" || grep -qv ' 4294967295$' /proc/self/uid_map; }
# Docker has copied the computer's devices into the node's own /dev.
protect rm -f /dev/watchdog* /dev/tty[0-9]*
# Kernel settings other than those of the network belong to the computer.
protect mount --bind /proc/sys/net /proc/sys/net
protect mount --rbind /proc/sys /proc/sys
protect mount -o remount,bind,ro /proc/sys
protect mount -o remount,bind,ro /sys
# systemd leaves this out in a container, and Docker's volumes need it.
mount --make-rshared /
exec /sbin/init
