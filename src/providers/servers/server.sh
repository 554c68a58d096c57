# Keeps this server's record of what was there before the cluster, and its host firewall.
# "sudo deis-server undo" takes the server out of its cluster, deletes the cluster's data and undoes all of its changes.
# "sudo deis-server kept" lists what an undo would leave, because you have come to use it.
# The variables above come from the platform. Every command can be cut off and repeated.
set -euo pipefail
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C DEBIAN_FRONTEND=noninteractive
umask 022
RECORD=/var/lib/deis-server
BEFORE=$RECORD/before
DAEMON_JSON=/etc/docker/daemon.json
FIREWALL_UNIT=deis-firewall.service
BRIDGES=(docker0 docker_gwbridge)
# Docker and the packages leave these behind.
LEFTOVERS=(/etc/docker /etc/haproxy /opt/containerd /var/lib/haproxy{/dev/log,} /run/docker /run/containerd /run/haproxy)
PRESENT='^(installed|triggers|half|unpacked)'
APT=(apt-get -qy -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold --no-install-recommends)

fail() { echo "$*" >&2; exit 1; }
has() { command -v "$1" > /dev/null; }
was() { grep -qxF -- "$2" "$BEFORE/$1"; }
# The lines of stdin that the file lacks.
except() { grep -vxFf "$1" || true; }
save() { cat > "$1.next"; sync "$1.next"; mv "$1.next" "$1"; }
packages() { dpkg-query -Wf '${db:Status-Status} ${Package}\n' | awk -v state="$1" '$1 ~ state { print $2 }' | sort -u; }
rules() { if has "$1-save"; then "$1-save" 2> /dev/null || true; fi; }
nft_tables() { if has nft; then nft list tables 2> /dev/null || true; fi; }
nft_chains() { { nft list chains 2> /dev/null || true; } | awk '$1 == "table" { table = $2 " " $3 } $1 == "chain" { print table, $2 }'; }
# On a folder, so that no file stays.
lock() { exec 9< "${TOOL%/*}"; flock -w 1200 9 || fail 'Another change to the cluster is still running on this server'; }
is_of() { [ "$(cat $RECORD/cluster 2> /dev/null)" = "$1" ]; }
need_claim() { is_of "$1" || fail "This server does not belong to the cluster $1"; }
main_pid() { systemctl show -P MainPID "$1"; }
# Without quorum, Docker runs long before systemd calls it active.
docker_runs() { [ "$(main_pid docker.service)" != 0 ]; }
card_of() { ip -o -4 address show to "$1" | awk '{ print $2; exit }'; }

stop_timer() { systemctl stop "$1.timer" "$1.service" 2> /dev/null || true; systemctl reset-failed "$1.service" 2> /dev/null || true; }
# Arguments: a name, seconds, a command.
start_timer() { systemd-run -q --collect --service-type=oneshot --unit="$1" --on-active="$2" --timer-property=AccuracySec=1s "${@:3}"; }

# The extension sends its own version of this program with each command. It replaces the copy on the server.
store_tool() {
  [ -n "${BASH_EXECUTION_STRING:-}" ] || return 0
  printf '%s\n' "$BASH_EXECUTION_STRING" | install -m 755 /dev/stdin "$TOOL.next"
  sync "$TOOL.next"
  mv "$TOOL.next" "$TOOL"
}

# A cut connection must not stop dpkg halfway, so its output goes to a file.
logged() {
  "$@" >> $RECORD/log 2>&1 < /dev/null && return
  fail "$(grep -E '^(E:|failed:)' $RECORD/log | tail -n 2 | tr '\n' ' ')See $RECORD/log on the server"
}

stage() {
  if ! is_of "$1" || [ ! -e $RECORD/claimed ]; then echo stage free
  elif [ -e $RECORD/installed ] && [ -e "$READY_FILE" ]; then echo stage installed
  else echo stage claimed; fi
}

claim() {
  lock
  if [ -e $RECORD/cluster ] && ! is_of "$1"; then
    fail "This server belongs to the cluster $(cat $RECORD/cluster). Run \"sudo deis-server undo\" on it first"
  fi
  store_tool
  [ -e $RECORD/cluster ] || { note_before; touch $RECORD/opens-ports; echo "$1" | save $RECORD/cluster; }
  fit_mtu "$2"
  avoid_used_networks
  spare_ports
  touch $RECORD/claimed
}

note_before() {
  rm -rf $RECORD
  mkdir -p $BEFORE
  chmod 700 $RECORD
  packages "$PRESENT" > $BEFORE/packages
  packages '^config-files' > $BEFORE/configurations
  apt-mark showauto > $BEFORE/automatic
  for kind in passwd group; do cut -d : -f 1 /etc/$kind > $BEFORE/$kind; done
  for unit in "${UNITS[@]}"; do
    if [ "$(systemctl is-enabled "$unit" 2> /dev/null)" = enabled ]; then echo "$unit"; fi
  done > $BEFORE/enabled
  for unit in "${UNITS[@]}"; do if systemctl -q is-active "$unit"; then echo "$unit"; fi; done > $BEFORE/active
  for place in "${DATA_FOLDERS[@]}" "${LEFTOVERS[@]}" "${BRIDGES[@]/#//sys/class/net/}"; do
    if [ -e "$place" ]; then echo "$place"; fi
  done > $BEFORE/paths
  for tool in iptables ip6tables; do rules $tool > $BEFORE/$tool; done
  nft_tables > $BEFORE/nft
  if has nft; then nft_chains > $BEFORE/chains; fi
  cat /proc/sys/net/ipv4/ip_forward > $BEFORE/forwarding
  [ ! -e $DAEMON_JSON ] || cp -a $DAEMON_JSON $BEFORE/daemon.json
  sync -f $RECORD
}

# Arguments: a key of daemon.json, its value. A value that the user has set stays.
default_setting() {
  mkdir -p ${DAEMON_JSON%/*}
  { grep -s . $DAEMON_JSON || echo '{}'; } | KEY=$1 VALUE=$2 perl -0pe '
    my $entry = qq("$ENV{KEY}": $ENV{VALUE});
    /"$ENV{KEY}"/ or s/^\s*\{\s*\}/{ $entry }/ or s/\{/{ $entry,/' | save $DAEMON_JSON
}

# Docker takes its networks from 172.17.0.0 upwards, and avoids only those on the server's own links. Its bridge would swallow the
# replies to an admin, a jump host or a name server behind a router.
avoid_used_networks() {
  local used
  used=$(ss -Htn state connected; ip -4 route show table all | grep -v ' dev docker'; grep -hs ^nameserver /etc/resolv.conf /run/systemd/resolve/resolv.conf) || true
  grep -qE '(^|[^0-9.])172\.(1[6-9]|2[0-9]|3[01])\.' <<< "$used" || return 0
  default_setting default-address-pools "[{ \"base\": \"$SPARE_NETWORK\", \"size\": 22 }]"
}

# Docker gives containers 1500, whatever the server's cards carry.
fit_mtu() {
  local mtu
  mtu=$(for card in $(card_of "$1") $(ip -o -4 route show default | grep -oP ' dev \K\S+'); do
    cat "/sys/class/net/$card/mtu"
  done | sort -n | head -n 1)
  [ "${mtu:-1500}" -ge 1500 ] || default_setting mtu "$mtu"
}

# The unit would take the port whenever the user's program restarts, and that may be sshd.
spare_ports() {
  for entry in "${OPTIONAL[@]}"; do
    [ -n "$(ss -Hltn "sport = ${entry% *}")" ] || continue
    mkdir -p "/etc/systemd/system/${entry#* }.d"
    printf '[Unit]\n# Port %s is in use.\nConditionPathExists=!/\n' "${entry% *}" > "/etc/systemd/system/${entry#* }.d/spare.conf"
  done
}

install_packages() {
  lock
  need_claim "$1"
  [ "$(stage "$1")" != 'stage installed' ] || return 0
  local missing
  mapfile -t missing < <(printf '%s\n' "${PACKAGES[@]}" | except $BEFORE/packages)
  : > $RECORD/log
  logged bash -c "$SETUP" setup "${missing[@]}"
  touch $RECORD/installed
}

# Without a job that is under way, such as an update: dpkg must not be killed.
own_units() {
  systemctl list-units --plain --no-legend 'deis-*' |
    awk '$1 ~ /\.(service|socket|timer)$/ && $3 != "failed" && $4 != "start" { print $1 }'
}

# Arguments: units. As at a loss of power, nothing gets the time to say goodbye. Containers end with Docker.
kill_units() {
  local containers=
  if [[ " $* " = *' docker.service '* ]] && docker_runs; then
    containers=$(timeout 20 docker ps -q | xargs -r timeout 20 docker inspect -f '{{.State.Pid}}' | grep -vx 0) || true
  fi
  systemctl kill -s KILL "$@" 2> /dev/null || true
  systemctl stop "$@" 2> /dev/null || true
  [ -z "$containers" ] || kill -KILL $containers 2> /dev/null || true
  systemctl reset-failed "$@" 2> /dev/null || true
}

# The timer comes first: the services return even if this computer is never seen again.
pause() {
  lock
  need_claim "$1"
  local units lasting containers
  mapfile -t units < <(printf '%s\n' "${UNITS[@]}"; own_units | grep -vE '^deis-(drill|firewall)' || true)
  # A transient unit, such as the mount of a shared folder, is gone once it has stopped. The agent makes it again.
  lasting=$(for unit in "${units[@]}"; do [ "$(systemctl show -P Transient "$unit")" = yes ] || echo "$unit"; done | xargs)
  # Docker itself starts only those of the user's containers that have a restart policy.
  containers=$(user_containers | xargs -r grep -l '"Running":true' | xargs -r grep -L "$SWARM_TASK" | container_ids | xargs) || true
  systemctl -q is-active deis-drill.timer ||
    start_timer deis-drill "$2" sh -c "${containers:+trap 'docker start $containers' EXIT; }systemctl start $lasting"
  kill_units "${units[@]}"
}

resume() {
  lock
  if systemctl -q is-active deis-drill.timer; then systemctl start deis-drill.service; fi
  systemctl stop deis-drill.timer 2> /dev/null || true
}

main() {
  [ "$(id -u)" = 0 ] || fail 'Run this as root'
  trap '' HUP PIPE
  cd /
  case "${1:-}" in
    stage | claim | pause | resume | admit | kept | undo) "$@" ;;
    install) install_packages "${@:2}" ;;
    firewall) load_firewall; start_watch ;;
    firewall-state | try-firewall | keep-firewall | watch-firewall | end-trial) "${1//-/_}" "${@:2}" ;;
    *) fail 'Usage: deis-server kept, or deis-server undo' ;;
  esac
}
