#!/bin/bash
# Makes a node of Debian 13: a droplet at its first boot, or the image of the nodes on this computer. Arguments: the packages.
# /run/deis/base says where it stands: a stage, "ready", or "failed: why". The agent configures and starts the services later.
set -Eeuo pipefail
mkdir -p /run/deis
say() { echo "$*"; echo "$*" > /run/deis/base; }
give_up() { trap - ERR; say "failed: $*"; exit 1; }
trap 'give_up "$BASH_COMMAND (line $LINENO)"' ERR

# cloud-init only logs a warning if it fails to make the swap file, and a vendor's settings can skip that step.
swap_is_on() { [[ $(swapon --show=NAME --noheadings) = *"$SWAP_FILE"* ]]; }
make_swap() {
  install -m 600 /dev/null "$SWAP_FILE" && fallocate -l "${SWAP_MB}M" "$SWAP_FILE" && mkswap -q "$SWAP_FILE" || return
  grep -qs "^$SWAP_FILE\s" /etc/fstab || echo "$SWAP_FILE none swap sw 0 0" >> /etc/fstab
  swapon "$SWAP_FILE"
}
if [ "${SWAP_MB:-0}" != 0 ] && ! swap_is_on; then
  reason=$(make_swap 2>&1 | tail -n 1) || true
  swap_is_on || give_up "the swap file $SWAP_FILE could not be turned on${reason:+ ($reason)}"
fi

say 'installing packages'
export DEBIAN_FRONTEND=noninteractive
# With Debian's configuration, the registry would listen on every address.
services=(docker.service containerd.service haproxy.service docker-registry.service)
policy=/usr/sbin/policy-rc.d
[ -e "$policy" ] || printf '#!/bin/sh\n# deis-setup\nexit 101\n' | install -m 755 /dev/stdin "$policy"
trap 'if grep -qs deis-setup "$policy"; then rm "$policy"; fi' EXIT
# Without confold, dpkg asks about a file that the provider has changed, and fails.
options=(-o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold --no-install-recommends)
# apt waits for dpkg's lock, but not for that of the package lists, which the image's own first update may hold.
for pause in 2 4 8 16 32 0; do
  # Finishes an install that a reboot has cut off.
  dpkg --configure -a || true
  # One broken source of another vendor fails the update, although Debian's lists have arrived.
  apt-get -q update || true
  if apt-get -qy "${options[@]}" install "$@"; then break; fi
  [ "$pause" != 0 ] || give_up "the packages cannot be installed from Debian's mirrors"
  sleep "$pause"
done
# Another apt may have taken the lock since.
apt-get clean || true

systemctl disable "${services[@]}"
# Docker starts when it is first asked.
systemctl enable docker.socket
if [ -d /run/systemd/system ]; then systemctl start docker.socket; fi

touch /var/lib/deis-base-ready
say ready
