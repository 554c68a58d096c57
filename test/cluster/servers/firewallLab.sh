# Runs a script on a Debian with ufw and nftables, in namespaces of its own. Arguments: a folder, the layers, deis-server, the script.
cd "$1"; mkdir disk work root
mount -t overlay overlay -o "lowerdir=$2,upperdir=disk,workdir=work" root
mount -t proc proc root/proc; mount -t tmpfs tmpfs root/run; mount --bind /dev root/dev
printf '%s\n' "$3" > root/tool
exec chroot root env PATH=/usr/sbin:/usr/bin bash -euc '
  ip link set lo up; ip netns add near; ip link add eth1 up type veth peer name far netns near
  near() { nsenter --net=/run/netns/near "$@"; }
  ip address add 10.0.0.1/24 dev eth1; near ip link set far up
  for host in 2 3 4; do near ip address add 10.0.0.$host/24 dev far; done
  mkdir -p /var/lib/deis-server/before; touch /var/lib/deis-server/{before/ip{,6}tables,opens-ports}
  perl -MIO::Socket::INET -e "my @all = map { IO::Socket::INET->new(LocalPort => \$_, Listen => 99) } 22, 80, 2222, 2377, 5432; fork or sleep 300" > /dev/null 2>&1

  # Without systemd, the tool complains that it cannot start its watch.
  protect() { echo eth1 10.0.0.1 10.0.0.2 > /var/lib/deis-server/firewall; bash /tool firewall; }
  unprotect() { rm /var/lib/deis-server/firewall; bash /tool firewall; }
  user_rules() { { nft -s list ruleset | sed "/^table ip6\? mangle/,/^}/d"; iptables-legacy -S; } 2> /dev/null; }
  # Prints the sender and the port of each connection that gets through.
  find_open() {
    near perl -MIO::Socket::INET -e "for \$host (2, 3, 4) { for (22, 80, 2222, 2377, 5432) { next if fork;
      print qq(\$host:\$_\n) if IO::Socket::INET->new(LocalAddr => qq(10.0.0.\$host), PeerAddr => qq(10.0.0.1:\$_), Timeout => 0.3); exit } }" | sort -V | xargs
  }
  eval "$0"' "$4"
