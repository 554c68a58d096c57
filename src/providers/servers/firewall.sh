# The host firewall. It closes the cluster's ports to all but the nodes, and returns when a reload of other rules has removed it.
WATCH_UNIT=deis-firewall-watch.service
FIREWALL_CHAINS='DEIS-(HOST|PUBLISHED|OPEN)'
OTHER_FIREWALLS='nftables.service netfilter-persistent.service ufw.service'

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

# Argument: iptables or ip6tables. Its input is a file of describe_firewall. The nodes talk IPv4 only.
rules_for() {
  local words
  read -ra words
  local members=("${words[@]:1}")
  if [ "$1" = iptables ]; then firewall_rules "${members[@]/#/-i ${words[0]} -s }"; else firewall_rules; fi
}

# Arguments: iptables or ip6tables, a built-in chain, one of ours.
enter_chain() { $1 -w -t mangle -C "$2" -j "$3" 2> /dev/null || $1 -w -t mangle -I "$2" -j "$3"; }

# Loads the firewall that is on trial, else the one that was kept, else none. It has a lock of its own, because Docker's start waits for it.
load_firewall() {
  flock -w 60 8
  local wanted
  if ! wanted=$(cat $RECORD/firewall.trial 2> /dev/null || cat $RECORD/firewall 2> /dev/null); then
    place_exemptions remove
    drop_rules "$FIREWALL_CHAINS"
    return
  fi
  for tool in $(firewall_tools); do
    rules_for $tool <<< "$wanted" | "$tool-restore" -w --noflush
    enter_chain $tool INPUT DEIS-HOST
    enter_chain $tool FORWARD DEIS-PUBLISHED
  done
  marking_rules ${wanted%%$'\n'*} | iptables-restore -w --noflush
  for chain in INPUT FORWARD OUTPUT; do enter_chain iptables $chain DEIS-OPEN-$chain; done
  place_exemptions add
} 8< $RECORD

# The unit has no file, so the undo of an older extension leaves nothing of it.
start_watch() {
  systemctl -q is-active $WATCH_UNIT || systemd-run -q --no-block --collect --unit=$WATCH_UNIT -p Restart=always -p RestartSec=2 \
    -p "ReloadPropagatedFrom=$OTHER_FIREWALLS" -p "After=$OTHER_FIREWALLS" -p "ExecReload=$TOOL firewall" "$TOOL" watch-firewall || true
}

# All that load_firewall depends on, without counters and the rules of single containers.
describe_surroundings() {
  {
    if has nft; then nft -st list ruleset 2> /dev/null; else rules iptables; rules ip6tables; fi
    if uses_legacy; then rules iptables-legacy; fi
    for entry in "${OPTIONAL[@]}"; do ss -HltnQ "sport = ${entry% *}"; done
  } | sed -E '/^#|docker0|DNAT|dnat|MASQUERADE|masquerade/d; s/ \[[0-9:]+\]$//' || true
}

describe_sshd() { stat -c '%n %y' /etc/ssh/sshd_config{,.d/*} /etc/systemd/system/ssh.socket{,.d/*} 2> /dev/null || true; }

watch_firewall() {
  local now surroundings=unknown sshd
  sshd=$(describe_sshd)
  while sleep 2; do
    now=$(describe_sshd)
    [ "$now" = "$sshd" ] || yield_ports
    sshd=$now
    now=$(describe_surroundings)
    [ "$now" != "$surroundings" ] || continue
    load_firewall
    # Only a state that a load has left unchanged is known to be complete.
    if [ "$now" = "$(describe_surroundings)" ]; then surroundings=$now; fi
  done
}

# These units don't start on a port that the user's sshd is configured for. If sshd was reloaded first, it has failed to get the port.
yield_ports() {
  for entry in "${OPTIONAL[@]}"; do
    systemctl -q is-active "${entry#* }" || continue
    systemctl restart "${entry#* }" || true
    if systemctl -q is-active "${entry#* }"; then continue; fi
    for unit in ssh.socket ssh.service; do if systemctl -q is-failed $unit; then systemctl restart $unit || true; fi; done
    if is_taken $entry; then systemctl reload ssh.service || true; fi
  done
}

# Arguments: the addresses of all nodes, from the platform. A firewall that lacks one has missed a change while its server was down.
admit() {
  lock
  [ -e $RECORD/firewall ] && [ ! -e $RECORD/firewall.trial ] || return 0
  [[ "$* " =~ ^(([0-9]{1,3}\.){3}[0-9]{1,3}\ ){1,32}$ ]] || fail 'Give 1 to 32 IPv4 addresses'
  local card admitted
  read -r card admitted < $RECORD/firewall
  for address; do
    [[ " $admitted " != *" $address "* ]] || continue
    # The record lacks the live rules, so Repair Cluster still compares the list with its own.
    echo "$card $*" | save $RECORD/firewall
    load_firewall
    return
  done
}

firewall_state() {
  if is_of "$1" && [ ! -e $RECORD/firewall.trial ] && systemctl -q is-enabled $FIREWALL_UNIT 2> /dev/null &&
    [ "$(cat "$TOOL")" = "$BASH_EXECUTION_STRING" ] && systemctl -q is-active $WATCH_UNIT &&
    [ "$(describe_firewall "${@:2}"; live_firewall)" = "$(cat $RECORD/firewall 2> /dev/null)" ]; then
    echo firewall stands
  fi
}

try_firewall() {
  lock
  need_claim "$1"
  [ -n "$(card_of "$3")" ] || fail "This server no longer has its private address $3"
  store_tool
  stop_timer deis-firewall-trial
  start_timer deis-firewall-trial "$2" "$TOOL" end-trial
  describe_firewall "${@:3}" | save $RECORD/firewall.trial
  load_firewall
}

end_trial() {
  lock
  rm -f $RECORD/firewall.trial
  load_firewall
}

keep_firewall() {
  lock
  need_claim "$1"
  [ -e $RECORD/firewall.trial ] || fail 'The new login came too late, so the firewall was undone'
  load_firewall
  { cat $RECORD/firewall.trial; live_firewall; } | save $RECORD/firewall
  # Debian's nftables.service empties all tables when it starts.
  save /etc/systemd/system/$FIREWALL_UNIT <<END
[Unit]
Description=Host firewall of a Deis cluster
After=$OTHER_FIREWALLS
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
  # The watch may run an older version of this program.
  systemctl stop $WATCH_UNIT 2> /dev/null || true
  start_watch
  # If the server has been a node before, this would keep out the new nodes.
  if [ -e /etc/systemd/system/$KEPT_UNIT ]; then systemctl -q disable --now $KEPT_UNIT; rm /etc/systemd/system/$KEPT_UNIT; fi
}

# Argument: what names the rules and chains. Those that were there before stay.
drop_rules() {
  for tool in iptables ip6tables; do
    for table in $(rules $tool | sed -n 's/^\*//p'); do
      local found
      found=$($tool -w -t "$table" -S | grep -P -- "$1" | except $BEFORE/$tool) || true
      [ -n "$found" ] || continue
      { echo "*$table"; sed -n 's/^-A/-D/p' <<< "$found"
        for chain in $(sed -n 's/^-N //p' <<< "$found"); do grep -q "^:$chain " $BEFORE/$tool || echo "-X $chain"; done
        echo COMMIT; } | "$tool-restore" -w --noflush
    done
  done
}
