# Tells what a server is and has, a line for each fact. It changes nothing. Arguments: the units and the data folders of the platform.
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
exec 2> /dev/null
say() { sed "s/^/deis:$1 /"; }

id -u | say uid
date +%s | say time
( . /etc/os-release && echo "$ID $VERSION_ID" | say system && echo "$PRETTY_NAME" | say title )
{ dpkg --print-architecture || uname -m; } | say architecture
[ ! -d /run/systemd/system ] || echo yes | say systemd
# Clones of one image may share the machine id, and containers the boot id.
echo $(cat /etc/machine-id /proc/sys/kernel/random/boot_id /sys/class/net/e*/address) | say identity
awk '/^MemTotal:/ { print int($2 / 1024) }' /proc/meminfo | say memory
awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo | say available
{ df -Pm /var/lib/docker || df -Pm /var/lib; } | awk 'END { print $4 }' | say disk
cat /var/lib/deis-server/cluster | say cluster

ip -o -4 address show up scope global | while read -r _ card _ address _; do
  echo "${address%/*} $card $(cat "/sys/class/net/$card/mtu")"
done | say address
# WireGuard outside the kernel has an ordinary tunnel, which only wg recognizes.
{ ip -o link show type wireguard | awk -F ': ' '{ print $2 }'; wg show interfaces | tr ' ' '\n'; } | say wireguard
ip -o -4 route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p' | say gateway
ss -Hlntup | awk '{ n = split($5, part, ":"); split($7, user, "\""); print $1, part[n], user[2] }' | sort -u | say port
sshd -T -C "user=${SUDO_USER:-root},host=localhost,addr=127.0.0.1" |
  grep -E '^(disableforwarding yes|allow(tcp|streamlocal)forwarding (no|remote))$' | say sshd
# The ends of the login's keys that may not forward.
grep -E '^[^#]*(restrict|no-port-forwarding).* AAAA' "$(getent passwd "${SUDO_USER:-$(id -un)}" | cut -d : -f 6)/.ssh/authorized_keys" |
  grep -v ',port-forwarding' | grep -oE ' AAAA[^ ]+' | grep -oE '.{40}$' | say restricted

dpkg-query -Wf '${db:Status-Status} ${Package}\n' | sed -n 's/^installed //p' | say package
dpkg --audit | head -n 1 | say audit
for name; do
  case $name in
    /*) [ -z "$(ls -A "$name" | grep -vx lost+found)" ] || echo "$name" | say data ;;
    *) ! systemctl -q is-active "$name" || echo "$name" | say active ;;
  esac
done
# A web server that is only stopped starts again at the next boot, and so does a socket unit.
for name in apache2 nginx caddy lighttpd openresty traefik h2o lshttpd mini-httpd pound hitch sslh sniproxy; do
  [ "$(systemctl is-enabled $name.service)" != enabled ] || systemctl -q is-active $name.service || echo $name
done | say stopped
for link in /etc/systemd/system/sockets.target.wants/*; do
  name=${link##*/}
  systemctl -q is-active "$name" || ! systemctl show -P Listen "$name" | grep -qE ':(80|443) ' || echo "$name"
done | say stopped
# The agent starts after HAProxy and before Docker. If HAProxy had to wait for Docker, systemd would leave the agent out.
for file in /etc/systemd/system/haproxy.service /etc/systemd/system/haproxy.service.d/*.conf; do
  ! grep -qE '^After=.*\bdocker\.service' "$file" || echo "$file"
done | say order
command -v dockerd | say dockerd
[ ! -e /snap/bin/docker ] || echo /snap/bin/docker | say dockerd
grep -oE '"(data-root|hosts)"|"live-restore" *: *true|"(iptables|ip-forward)" *: *false' /etc/docker/daemon.json | say daemon

! ufw status | grep -q '^Status: active' || echo ufw | say manager
! systemctl -q is-active firewalld.service || echo firewalld | say manager
nft list ruleset | grep -E 'hook (input|forward)|drop|reject' | head -n 500 | say nft
for tool in iptables-save iptables-legacy-save; do
  # The legacy tool would load its kernel modules.
  [ $tool = iptables-save ] || [ -e /proc/net/ip_tables_names ] || continue
  $tool | grep -E 'DROP|REJECT' | head -n 500 | say iptables
done
echo yes | say complete
