# Lets the cluster through the user's own firewall. A packet must pass every table, so a table of ours could not open a port. Instead the
# cluster's connections get a mark, and one rule accepts that mark wherever the user's rules drop "everything else". These rules are
# only in the kernel: no file of ufw or nftables changes. The cluster listens on IPv4 only, so nothing is opened for IPv6.
# Docker picks them from the kernel's range for outgoing connections.
PUBLISHED_PORTS=$(tr -s '\t' : < /proc/sys/net/ipv4/ip_local_port_range)

# Without this check, the legacy tool would load its kernel modules.
uses_legacy() { grep -qsx filter /proc/net/ip_tables_names; }

# Arguments: a port, its unit. Whether another program listens there.
is_taken() { [ -n "$(ss -Hltnp "sport = $1" | grep -v "pid=$(main_pid "$2"),")" ]; }

public_ports() {
  for port in "${PUBLIC_TCP[@]}"; do
    for entry in "${OPTIONAL[@]}"; do
      if [ "${entry% *}" = "$port" ] && { [ -e "/etc/systemd/system/${entry#* }.d/spare.conf" ] || is_taken $entry; }; then continue 2; fi
    done
    echo "$port"
  done
}

# A port that the user allows only for some senders stays so. The web ports count as one, because they lead to the same apps.
visitor_ports() {
  # The plan of an older version did not say that ports are opened.
  [ -e $RECORD/opens-ports ] || return 0
  local limited optional
  limited=$(PORTS="${PUBLIC_TCP[*]}" place_exemptions list-limited)
  optional=$(printf '%s\n' "${OPTIONAL[@]% *}")
  [ -z "$(grep -vxF "$optional" <<< "$limited")" ] || limited+=$'\n'$(public_ports | grep -vxF "$optional")
  public_ports | grep -vxF "$limited" || true
}

# Arguments: the private card, the addresses of the nodes.
marking_rules() {
  local public visitors
  visitors=$(visitor_ports | paste -sd ,)
  public=$(public_ports | paste -sd ,)
  local IFS=,
  local nodes="${*:2}"
  echo '*mangle'
  printf ':DEIS-OPEN-%s - [0:0]\n' INPUT FORWARD OUTPUT
  printf -- "-A DEIS-OPEN-%s -m conntrack --ctdir ORIGINAL -m conntrack ! --ctstate INVALID -j CONNMARK --or-mark $OPEN_MARK\n" \
    ${visitors:+"INPUT -p tcp -m multiport --dports $visitors"} \
    "INPUT -i docker0 -p tcp -m multiport --dports $public" \
    "INPUT -i $1 -s $nodes -p tcp -m multiport --dports $public,${PRIVATE_TCP[*]}" \
    "INPUT -i $1 -s $nodes -p udp -m multiport --dports ${PRIVATE_UDP[*]}" \
    "FORWARD -i $1 -s $nodes -o docker0 -m conntrack --ctstate DNAT" \
    'FORWARD -i docker0' \
    "OUTPUT -d $nodes -p tcp -m multiport --dports $public,${PRIVATE_TCP[*]},$PUBLISHED_PORTS" \
    "OUTPUT -d $nodes -p udp -m multiport --dports ${PRIVATE_UDP[*]}" \
    "OUTPUT -o lo -p tcp -m multiport --dports $public,${LOOPBACK_TCP[*]}"
  echo COMMIT
}
