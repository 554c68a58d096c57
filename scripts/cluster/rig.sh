#!/bin/bash
# The first process in the rig's namespaces: a computer with Docker, and an Internet that has two registries, a mirror and a name server.
# rig.mjs sets the variables. All paths under /run are the rig's own. It prints "ready", and then only waits.
set -euo pipefail
trap exit TERM
exec 3>&1 > "$FOLDER/rig.log" 2>&1
here=$(dirname "$0")
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/netns /run/rig/{bin,root}
root=/run/rig/root

ip link set lo up
for bridge in internet region; do ip link add "$bridge" type bridge; ip link set "$bridge" up; done
# A bridge without an address of its own takes that of a port, and so changes it when a machine comes or goes.
ip link set internet address 02:00:00:00:00:01
for address in "$PUBLIC" "$PRIVATE"; do ip address add "$address/24" dev internet; done
# If Docker has to turn this on, it drops all that is forwarded, also between droplets.
echo 1 > /proc/sys/net/ipv4/ip_forward
printf '%s\n' "$HOSTS" > /run/rig/hosts
"$NODE" "$here/names.mjs" "$PUBLIC" /run/rig/hosts &

# Arguments: a name, the lower layers, the place.
overlay() {
  mkdir -p "$FOLDER/$1"/{upper,work} "$3"
  mount -t overlay overlay -o "lowerdir=$2,upperdir=$FOLDER/$1/upper,workdir=$FOLDER/$1/work" "$3"
}
overlay computer "$LAYERS" $root
mkdir -p "$FOLDER/docker" $root/{var/lib/docker,outside,old}
# Docker's own overlays can't stand on an overlay.
mount --bind "$FOLDER/docker" $root/var/lib/docker
for place in run outside; do mount --bind /run $root/$place; done
mount -t proc proc $root/proc
for name in null zero urandom; do mount --bind "/dev/$name" "$root/dev/$name"; done
# Docker gives a privileged container the devices that it sees. Shared folders need this one.
[ ! -e /dev/fuse ] || { touch $root/dev/fuse; mount --bind /dev/fuse $root/dev/fuse; }
echo "nameserver $PUBLIC" > $root/etc/resolv.conf
cp "$IMAGES/key.pem" $root/etc/docker/registry

# Arguments: a name, its address, more configuration.
registry() {
  overlay "$1" "$IMAGES/$1" "$root/srv/$1"
  cat > "$root/etc/docker/registry/$1.yml" <<END
version: 0.1
log: { level: warn }
storage: { filesystem: { rootdirectory: /srv/$1 } }
http: { addr: '$2:443', secret: rig, tls: { certificate: /etc/ssl/certs/rig.pem, key: /etc/docker/registry/key.pem } }
${3:-}
END
  chroot $root docker-registry serve "/etc/docker/registry/$1.yml" > "$FOLDER/$1.log" 2>&1 &
}
chroot $root perl -e 'print "ada:", crypt("analytical engine", q($2y$04$abcdefghijklmnopqrstuu)), "\n"' > $root/etc/docker/registry/users
$root/usr/bin/busybox httpd -f -p "$PUBLIC:8099" -h "$DEBS" &
registry public "$PUBLIC"
registry private "$PRIVATE" 'auth: { htpasswd: { realm: rig, path: /etc/docker/registry/users } }'

printf '#!/bin/sh\nPATH=/usr/sbin:/usr/bin HOME=/root TMPDIR=/tmp exec chroot %s docker "$@"\n' $root > /run/rig/bin/docker
printf '#!/bin/sh\nexec chroot %s /usr/bin/pebble "$@"\n' $root > /run/rig/bin/pebble
cp "$here/engine.sh" /run/rig/bin/engine
echo "$GROUP" > /run/rig/group
chmod +x /run/rig/bin/*
/run/rig/bin/engine start
for address in "$PUBLIC" "$PRIVATE"; do
  timeout 60 bash -c 'until : < "/dev/tcp/$0/443"; do sleep 0.1; done' "$address"
done
echo ready >&3
wait
