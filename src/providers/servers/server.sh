# Keeps this server's record of what was there before the cluster, and its host firewall.
# "sudo deis-server undo" takes the server out of its cluster, deletes the cluster's data and undoes all of its changes.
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
# On a folder, so that no file stays.
lock() { exec 9< "${TOOL%/*}"; flock -w 1200 9 || fail 'Another change of the cluster still runs on this server'; }
is_of() { [ "$(cat $RECORD/cluster 2> /dev/null)" = "$1" ]; }
need_claim() { is_of "$1" || fail "This server does not belong to the cluster $1"; }
card_of() { ip -o -4 address show to "$1" | awk '{ print $2; exit }'; }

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
  printf '%s\n' "$BASH_EXECUTION_STRING" | save "$TOOL"
  chmod 755 "$TOOL"
  [ -e $RECORD/cluster ] || { note_before; echo "$1" | save $RECORD/cluster; }
  fit_mtu "$2"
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
  cat /proc/sys/net/ipv4/ip_forward > $BEFORE/forwarding
  [ ! -e $DAEMON_JSON ] || cp -a $DAEMON_JSON $BEFORE/daemon.json
  sync -f $RECORD
}

# Docker gives containers 1500, whatever the server's cards carry.
fit_mtu() {
  local mtu
  mtu=$(for card in $(card_of "$1") $(ip -o -4 route show default | grep -oP ' dev \K\S+'); do
    cat "/sys/class/net/$card/mtu"
  done | sort -n | head -n 1)
  [ "${mtu:-1500}" -lt 1500 ] || return 0
  mkdir -p ${DAEMON_JSON%/*}
  { cat $BEFORE/daemon.json 2> /dev/null || echo '{}'; } |
    MTU=$mtu perl -0pe '/"mtu"/ or s/\{\s*\}/{ "mtu": $ENV{MTU} }/ if /^\s*\{\s*\}\s*$/; /"mtu"/ or s/\{/{ "mtu": $ENV{MTU},/' |
    save $DAEMON_JSON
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

# Arguments: who is admitted, as options of iptables. The mangle table comes before Docker's rules, and Docker leaves it alone.
firewall_rules() {
  echo '*mangle'
  for chain in DEIS-HOST DEIS-PUBLISHED; do echo ":$chain - [0:0]"; done
  for chain in DEIS-HOST DEIS-PUBLISHED; do
    for admitted in '-i lo' '-m conntrack --ctdir REPLY' '-m conntrack --ctstate RELATED' "$@"; do
      echo "-A $chain $admitted -j RETURN"
    done
  done
  for port in "${PRIVATE_TCP[@]}"; do echo "-A DEIS-HOST -p tcp --dport $port -j DROP"; done
  for port in "${PRIVATE_UDP[@]}"; do echo "-A DEIS-HOST -p udp --dport $port -j DROP"; done
  # A published port is forwarded to a container. So is a packet that a neighbour sends to the container's own address.
  for rule in '-i docker+ -j RETURN' '-o docker+ -j DROP' '-o br-+ -m conntrack --ctstate DNAT -j DROP'; do
    echo "-A DEIS-PUBLISHED $rule"
  done
  echo COMMIT
}

firewall_tools() { echo iptables; [ ! -e /proc/net/if_inet6 ] || echo ip6tables; }
live_firewall() { for tool in $(firewall_tools); do $tool -w -t mangle -S | grep -E 'DEIS-(HOST|PUBLISHED)' || true; done; }
# Arguments: this node's private address, those of all nodes.
describe_firewall() { echo "$(card_of "$1") ${*:2}"; echo "${PRIVATE_TCP[*]} / ${PRIVATE_UDP[*]}"; }

# Argument: a file of describe_firewall. Without the file there is no firewall.
load_firewall() {
  [ -e "$1" ] || { drop_rules 'DEIS-(HOST|PUBLISHED)'; return; }
  local words
  read -ra words < "$1"
  local members=("${words[@]:1}")
  for tool in $(firewall_tools); do
    # The nodes talk IPv4 only.
    if [ "$tool" = iptables ]; then firewall_rules "${members[@]/#/-i ${words[0]} -s }"; else firewall_rules; fi |
      "$tool-restore" -w --noflush
    for entry in 'INPUT -j DEIS-HOST' 'FORWARD -j DEIS-PUBLISHED'; do
      $tool -w -t mangle -C $entry 2> /dev/null || $tool -w -t mangle -I $entry
    done
  done
}

firewall_state() {
  if is_of "$1" && [ ! -e $RECORD/firewall.trial ] && systemctl -q is-enabled $FIREWALL_UNIT 2> /dev/null &&
    [ "$(describe_firewall "${@:2}"; live_firewall)" = "$(cat $RECORD/firewall 2> /dev/null)" ]; then
    echo firewall stands
  fi
}

stop_timer() { systemctl stop "$1.timer" "$1.service" 2> /dev/null || true; systemctl reset-failed "$1.service" 2> /dev/null || true; }
# Arguments: a name, seconds, a command.
start_timer() { systemd-run -q --collect --service-type=oneshot --unit="$1" --on-active="$2" --timer-property=AccuracySec=1s "${@:3}"; }

try_firewall() {
  lock
  need_claim "$1"
  [ -n "$(card_of "$3")" ] || fail "This server no longer has its private address $3"
  printf '%s\n' "$BASH_EXECUTION_STRING" | install -m 755 /dev/stdin "$TOOL.next"
  mv "$TOOL.next" "$TOOL"
  stop_timer deis-firewall-trial
  start_timer deis-firewall-trial "$2" "$TOOL" end-trial
  describe_firewall "${@:3}" | save $RECORD/firewall.trial
  load_firewall $RECORD/firewall.trial
}

end_trial() {
  lock
  rm -f $RECORD/firewall.trial
  load_firewall $RECORD/firewall
}

keep_firewall() {
  lock
  need_claim "$1"
  [ -e $RECORD/firewall.trial ] || fail 'The new login came too late, so the firewall was undone'
  load_firewall $RECORD/firewall.trial
  { cat $RECORD/firewall.trial; live_firewall; } | save $RECORD/firewall
  # Debian's nftables.service empties all tables when it starts.
  save /etc/systemd/system/$FIREWALL_UNIT <<END
[Unit]
Description=Host firewall of a Deis cluster
After=nftables.service netfilter-persistent.service
Before=docker.service deis-agent.service

[Service]
Type=oneshot
ExecStart=$TOOL firewall

[Install]
RequiredBy=docker.service deis-agent.service
WantedBy=multi-user.target nftables.service
END
  systemctl -q enable $FIREWALL_UNIT 2> /dev/null
  stop_timer deis-firewall-trial
  rm $RECORD/firewall.trial
}

# Argument: what names the rules and chains. Those that were there before stay.
drop_rules() {
  for tool in iptables ip6tables; do
    for table in $(rules $tool | sed -n 's/^\*//p'); do
      local found
      found=$($tool -w -t "$table" -S | grep -E -- "$1" | except $BEFORE/$tool) || true
      [ -n "$found" ] || continue
      { echo "*$table"; sed -n 's/^-A/-D/p' <<< "$found"
        for chain in $(sed -n 's/^-N //p' <<< "$found"); do grep -q "^:$chain " $BEFORE/$tool || echo "-X $chain"; done
        echo COMMIT; } | "$tool-restore" -w --noflush
    done
  done
}

# iptables makes its tables when it first needs them.
drop_empty_tables() {
  for tool in iptables ip6tables; do
    local family=${tool%tables}
    for table in $(rules $tool | sed -n 's/^\*//p' | sort -u); do
      if was $tool "*$table" || was nft "table $family $table"; then continue; fi
      [ -n "$($tool -w -t "$table" -S | grep -v '^-P .* ACCEPT$')" ] || printf '*%s\nCOMMIT\n' "$table" | "$tool-restore" -w
    done
  done
}

# Without a job that is under way, such as an update: dpkg must not be killed.
own_units() {
  systemctl list-units --plain --no-legend 'deis-*' |
    awk '$1 ~ /\.(service|socket|timer)$/ && $3 != "failed" && $4 != "start" { print $1 }'
}

# Arguments: units. As at a loss of power, nothing gets the time to say goodbye.
kill_units() {
  local containers=
  if systemctl -q is-active docker.service; then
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
  local units
  mapfile -t units < <(printf '%s\n' "${UNITS[@]}"; own_units | grep -vE '^deis-(drill|firewall)' || true)
  systemctl -q is-active deis-drill.timer || start_timer deis-drill "$2" systemctl start "${units[@]}"
  kill_units "${units[@]}"
}

resume() {
  lock
  if systemctl -q is-active deis-drill.timer; then systemctl start deis-drill.service; fi
  systemctl stop deis-drill.timer 2> /dev/null || true
}

undo() {
  lock
  if [ ! -e $RECORD/cluster ]; then rm -rf $RECORD "$TOOL" "$TOOL.next"; return; fi
  [ $# = 0 ] || is_of "$1" || return 0
  # The platform's own install may still run.
  for file in /run/lock/deis-*; do [ ! -f "$file" ] || { flock -w 600 0 < "$file" || true; rm -f "$file"; }; done
  rm -f $RECORD/claimed
  : > $RECORD/log
  # After an install that was cut off. It may start services, so it comes before they are stopped.
  dpkg --configure -a >> $RECORD/log 2>&1 < /dev/null || true
  if grep -qs deis-setup /usr/sbin/policy-rc.d; then rm /usr/sbin/policy-rc.d; fi
  for timer in deis-drill deis-firewall-trial; do stop_timer $timer; done
  kill_units "${UNITS[@]}" $(own_units)
  systemctl -q disable $FIREWALL_UNIT 2> /dev/null || true
  rm -f /etc/systemd/system/$FIREWALL_UNIT{,.next} /run/docker.{sock,pid}
  for entry in "${OPTIONAL[@]}"; do rm -rf "/etc/systemd/system/${entry#* }.d"; done
  for unit in "${UNITS[@]}"; do was enabled "$unit" || systemctl -q --no-reload disable "$unit" 2> /dev/null || true; done
  [ ! -e "$UNINSTALL_PROGRAM" ] || logged "${UNINSTALL[@]}"
  undo_network
  undo_data
  undo_packages
  for folder in "${DATA_FOLDERS[@]}" "${LEFTOVERS[@]}"; do
    if [ -e "$folder" ] && ! was paths "$folder"; then
      if [[ $folder = /run/* ]]; then rm -rf --one-file-system "$folder"; else find "$folder" -depth \( -empty -o -type s \) -delete || true; fi
    fi
  done
  systemctl daemon-reload
  xargs -r systemctl -q enable < $BEFORE/enabled 2> /dev/null || true
  xargs -r systemctl start < $BEFORE/active || true
  local notes
  notes=$(cat $RECORD/notes 2> /dev/null || true)
  rm -f $RECORD/cluster
  rm -rf $RECORD "$TOOL"
  echo "${notes:+$notes$'\n'}The cluster's changes are undone."
}

undo_network() {
  # The last pattern is Docker's rule for a container that calls its own published port.
  drop_rules 'DEIS-|DOCKER|docker0|docker_gwbridge|br-[0-9a-f]{12}\b|-s (\S+/32) -d \1 .*MASQUERADE'
  if was forwarding 0; then
    # Docker drops what it does not forward itself, if it was the one to turn forwarding on.
    if has iptables && ! grep -q '^:FORWARD DROP' $BEFORE/iptables && rules iptables | grep '^:FORWARD DROP' > /dev/null; then
      iptables -w -P FORWARD ACCEPT
    fi
    echo 0 > /proc/sys/net/ipv4/ip_forward
    /usr/lib/systemd/systemd-sysctl --prefix=net.ipv4.ip_forward 2> /dev/null || true
  fi
  drop_empty_tables
  for bridge in "${BRIDGES[@]}"; do was paths "/sys/class/net/$bridge" || ip link delete "$bridge" 2> /dev/null || true; done
}

undo_data() {
  for folder in "${DATA_FOLDERS[@]}" /run/docker /run/containerd; do
    findmnt -rno TARGET | { grep "^$folder/" || true; } | sort -r | xargs -r umount -l 2> /dev/null || true
  done
  # Apps have no named volumes, so these are the user's.
  local kept
  kept=/var/backups/docker-volumes-$(cat $RECORD/cluster)
  for volume in /var/lib/docker/volumes/*/; do
    if [ -d "$volume/_data" ] && [[ ! $volume =~ /[0-9a-f]{64}/$ ]]; then
      install -d -m 700 "$kept"
      echo "note Your own Docker volumes were moved to $kept." > $RECORD/notes
      mv --backup=numbered "$volume" "$kept"
    fi
  done
  for folder in "${DATA_FOLDERS[@]}"; do
    [ ! -d "$folder" ] || find "$folder/" -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -rf --one-file-system {} +
  done
  rm -rf "${OWN_FOLDERS[@]}" "$READY_FILE" $DAEMON_JSON{,.next}
  [ ! -e $BEFORE/daemon.json ] || cp -a $BEFORE/daemon.json $DAEMON_JSON
}

# Only what the cluster has brought and no package of the user needs by now. The user may have installed others meanwhile.
undo_packages() {
  local wanted present needless
  wanted=$(printf '%s\n' "${PACKAGES[@]}" | except $BEFORE/packages)
  [ -n "$wanted" ] || return 0
  apt-cache depends --recurse --important $wanted 2> /dev/null | grep '^\w' | except $BEFORE/packages >> $RECORD/brought || true
  present=$(packages "$PRESENT" | grep -xF "$wanted" || true)
  [ -z "$present" ] || logged apt-mark auto $present
  : > $RECORD/log
  logged apt-get -s -f -o APT::AutoRemove::RecommendsImportant=false -o APT::AutoRemove::SuggestsImportant=false autoremove
  needless=$(awk '$1 == "Remv" || $1 == "Purg" { print $2 }' $RECORD/log | grep -xFf $RECORD/brought || true)
  note_replaced $wanted
  # The substitute goes when the original returns.
  needless=$(except $RECORD/substitutes <<< "$needless")
  # dpkg, because apt refuses after an install that was cut off. sudo refuses to go while root has no password.
  export SUDO_FORCE_REMOVE=yes
  [ -z "$needless" ] || logged dpkg_waiting --remove --force-remove-reinstreq $needless
  [ ! -s $RECORD/replaced ] || undo_replacements
  needless=$(packages '^config-files' | grep -xFf $RECORD/brought | except $BEFORE/configurations || true)
  [ -z "$needless" ] || logged dpkg_waiting --purge $needless
  for entry in "${ACCOUNTS[@]}"; do
    if packages "$PRESENT" | grep -xF "${entry#* }" > /dev/null; then continue; fi
    was passwd "${entry% *}" || userdel "${entry% *}" 2> /dev/null || true
    was group "${entry% *}" || groupdel "${entry% *}" 2> /dev/null || true
  done
}

# Such as busybox, whose place busybox-static takes. Arguments: the packages of the cluster.
note_replaced() {
  packages "$PRESENT" > $RECORD/present
  except $RECORD/present < $BEFORE/packages > $RECORD/gone
  { apt-cache depends "$@" 2> /dev/null || true; } |
    awk 'FILENAME != "-" { gone[$1]; next } /^[a-z0-9]/ { name = $1 } $1 == "Conflicts:" && $2 in gone { print name, $2 }' $RECORD/gone - > $RECORD/pairs
  cut -d ' ' -f 1 $RECORD/pairs > $RECORD/substitutes
  cut -d ' ' -f 2 $RECORD/pairs > $RECORD/replaced
}

undo_replacements() {
  local replaced
  replaced=$(xargs < $RECORD/replaced)
  if "${APT[@]}" install $replaced >> $RECORD/log 2>&1 < /dev/null; then
    grep -xFf $BEFORE/automatic $RECORD/replaced | xargs -r apt-mark auto >> $RECORD/log || true
  else
    echo "note Install $replaced again with apt: the cluster had replaced it, and could not download it now." >> $RECORD/notes
  fi
}

# Debian's own updates may hold the lock.
dpkg_waiting() {
  for pause in 2 4 8 16 32 64 0; do dpkg "$@" && return; sleep $pause; done
  return 1
}

main() {
  [ "$(id -u)" = 0 ] || fail 'Run this as root'
  trap '' HUP PIPE
  cd /
  case "${1:-}" in
    stage | claim | pause | resume | undo) "$@" ;;
    install) install_packages "${@:2}" ;;
    firewall) load_firewall $RECORD/firewall ;;
    firewall-state | try-firewall | keep-firewall | end-trial) "${1//-/_}" "${@:2}" ;;
    *) fail 'Usage: deis-server undo' ;;
  esac
}
main "$@"
