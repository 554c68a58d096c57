#!/bin/sh
# Prints what a node holds, as lines with a name and a number. Sizes are in kB. $1 is the app whose shim is measured.

# These have size limits of their own, which they reach only after weeks.
stored() {
  du -sxc "$@" --exclude=/var/lib/docker/swarm --exclude=/var/log/journal --exclude=/run/log --exclude=pg_wal \
    --exclude=/var/lib/deis-database/etcd /var/lib/docker /var/lib/containerd /var/lib/docker-registry /var/lib/deis \
    /var/lib/deis-database /var/log /var/tmp /tmp /run 2> /dev/null | tail -n 1 | cut -f 1
}
memory() {
  for pid; do cat "/proc/$pid/status"; done | awk '/^(RssAnon|VmSwap):/ { sum += $2 } END { print sum + 0 }'
}
pidOf() {
  systemctl show --value --property=MainPID "$1"
}

echo "disk $(stored -k)"
echo "inodes $(stored --inodes)"
echo "swarm $({ docker config ls -q; docker secret ls -q; docker network ls -q; docker service ls -q | xargs docker service ps -q; } | wc -l)"
echo "objects $({ docker ps -aq; docker images -q; docker volume ls -q; } | wc -l)"
echo "mounts $(wc -l < /proc/mounts)"

descriptors=0
for unit in deis-agent docker containerd docker-registry haproxy deis-patroni deis-etcd; do
  pid=$(pidOf $unit)
  # HAProxy's workers are its children.
  [ $unit != haproxy ] || pid="$pid $(cat "/proc/$pid/task/"*/children)"
  # shellcheck disable=SC2086 # It is a list.
  echo "$unit $(memory $pid)"
  for each in $pid; do descriptors=$((descriptors + $(find "/proc/$each/fd" -mindepth 1 | wc -l))); done
done
echo "descriptors $descriptors"

container=$(docker ps -q --filter "label=deis.app=$1" | head -n 1)
[ -n "$container" ] || exit 0
init=$(docker inspect --format '{{.State.Pid}}' "$container")
echo "shim $(memory "$(awk '/^PPid:/ { print $2 }' "/proc/$init/status")")"
