#!/bin/bash
# engine start | stop: Debian's dockerd as the Docker of the rig's computer, at /run/docker.sock.
set -euo pipefail
case $1 in
start)
  setsid -f unshare --mount --pid --fork --kill-child "$0" run >> /run/rig/docker.log 2>&1 < /dev/null
  timeout 300 bash -c 'until /run/rig/bin/docker version &> /dev/null; do sleep 0.2; done' || { tail /run/rig/docker.log; exit 1; } ;;
stop)
  # Its parent, the first process of its namespace, passes the signal on. The lock is held until both have ended.
  kill "$(cat /run/rig/docker.pid)"
  flock --timeout 300 /run/rig/docker.pid true ;;
run)
  # /proc is still the rig's.
  read -r pid _ < /proc/self/stat
  echo "$pid" > /run/rig/docker.pid; exec 9< /run/rig/docker.pid; flock 9
  group=$(cat /run/rig/group)
  cd /run/rig/root
  mount -t tmpfs tmpfs run; mount -t proc proc proc; mount -t sysfs sysfs sys; mount --rbind /sys/fs/cgroup sys/fs/cgroup
  pivot_root . old; cd /; hash -r; umount -l /old
  # Kernel settings other than those of the network belong to the machine that runs the test.
  mount --bind /proc/sys/net /proc/sys/net; mount --rbind /proc/sys /proc/sys; mount -o remount,bind,ro /proc/sys
  mount --make-rshared /
  exec env -i PATH=/usr/sbin:/usr/bin tini -- \
    dockerd --host unix:///outside/docker.sock --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent "/$group/docker" ;;
esac
