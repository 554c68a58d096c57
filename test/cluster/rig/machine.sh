# Boots a machine. It runs in mount and process namespaces of its own, so that its disk and its cards go with it.
# Arguments: its folder, the lower layers of its disk, its name, a name for its ports, its two MAC addresses, its control groups.
cd "$1"; layers=$2 name=$3 port=$4 public=$5 private=$6; shift 6
for group; do mkdir "$group"; echo 0 > "$group/cgroup.procs"; done
mount -t overlay overlay -o "lowerdir=$layers,upperdir=disk,workdir=work" root
mount -t tmpfs tmpfs /run/netns; ip netns add own
ip link add "$port-0" master internet up type veth peer name eth0 address "$public" netns own
ip link add "$port-1" master region up type veth peer name eth1 address "$private" netns own
# nspawn keeps locks there by the machine's name, and leaves them after a kill.
mkdir -p /run/systemd/nspawn; mount -t tmpfs tmpfs /run/systemd/nspawn
[ -e /sys/fs/cgroup/cgroup.controllers ] || export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=0
fuse=; [ ! -e /dev/fuse ] || fuse=--bind=/dev/fuse
# Docker's overlays can't stand on an overlay, hence the bind.
SYSTEMD_NSPAWN_API_VFS_WRITABLE=network exec systemd-nspawn --boot --quiet --register=no --keep-unit --directory=root --machine="$name" \
  --network-namespace-path=/run/netns/own --bind="$PWD/docker:/var/lib/docker" $fuse --capability=all '--system-call-filter=@keyring bpf' \
  --resolv-conf=off --timezone=off --link-journal=no --console=pipe --setenv=SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1
