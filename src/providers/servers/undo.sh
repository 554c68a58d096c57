# Takes the server out of its cluster. What kept.sh finds stays.
KEPT_UNIT=docker-closed-ports.service

undo() {
  lock
  if [ ! -e $RECORD/cluster ]; then rm -rf $RECORD "$TOOL" "$TOOL.next"; return; fi
  [ $# = 0 ] || is_of "$1" || return 0
  # If this undo fails, the user is told to run the copy on the server.
  store_tool
  # The platform's own install may still run.
  for file in /run/lock/deis-*; do [ ! -f "$file" ] || { flock -w 600 0 < "$file" || true; rm -f "$file"; }; done
  rm -f $RECORD/claimed
  : > $RECORD/log
  # After an install that was cut off. It may start services, so it comes before they are stopped.
  dpkg --configure -a >> $RECORD/log 2>&1 < /dev/null || true
  if grep -qs deis-setup /usr/sbin/policy-rc.d; then rm /usr/sbin/policy-rc.d; fi
  for timer in deis-drill deis-firewall-trial; do stop_timer $timer; done
  find_kept
  local notes units=("${UNITS[@]}")
  notes=$(describe_kept)
  if keeps_docker; then mapfile -t units < <(printf '%s\n' "${UNITS[@]}" | grep -vE '^(docker|containerd)\.'); fi
  kill_units "${units[@]}" $(own_units)
  if publishes_ports; then keep_ports_closed; fi
  systemctl -q disable $FIREWALL_UNIT 2> /dev/null || true
  rm -f /etc/systemd/system/$FIREWALL_UNIT{,.next}
  for entry in "${OPTIONAL[@]}"; do rm -rf "/etc/systemd/system/${entry#* }.d"; done
  for unit in "${units[@]}"; do was enabled "$unit" || systemctl -q --no-reload disable "$unit" 2> /dev/null || true; done
  [ ! -e "$UNINSTALL_PROGRAM" ] || logged "${UNINSTALL[@]}"
  rm -rf "${OWN_FOLDERS[@]}" "$READY_FILE" $DAEMON_JSON.next
  if keeps_docker; then hand_over_docker; else undo_docker; fi
  if [ -n "$(user_repositories)" ]; then rm -rf "$REPOSITORIES/$OWN_REPOSITORY"; else empty_folder $REGISTRY_DATA; fi
  # Last, because the cluster's ports are open until Docker has left the swarm.
  place_exemptions remove
  drop_rules DEIS-
  drop_empty_tables
  drop_empty_chains
  undo_packages
  for folder in "${DATA_FOLDERS[@]}" "${LEFTOVERS[@]}"; do
    case $folder in
      *haproxy*) ! is_used haproxy || continue ;;
      *registry) ! is_used docker-registry || continue ;;
      *) ! keeps_docker || continue ;;
    esac
    if [ -e "$folder" ] && ! was paths "$folder"; then
      if [[ $folder = /run/* ]]; then rm -rf --one-file-system "$folder"; else find "$folder" -depth \( -empty -o -type s \) -delete || true; fi
    fi
  done
  systemctl daemon-reload
  xargs -r systemctl -q enable < $BEFORE/enabled 2> /dev/null || true
  xargs -r systemctl start < $BEFORE/active || true
  for unit in haproxy docker-registry; do
    if has_user_drop_in $unit; then systemctl -q enable --now $unit 2> /dev/null || note "$unit does not start with your own settings. See its journal."; fi
  done
  notes=$({ echo "$notes"; cat $RECORD/notes 2> /dev/null || true; } | awk 'NF && !seen[$0]++')
  rm -f $RECORD/cluster
  rm -rf $RECORD "$TOOL"
  echo "${notes:+$notes$'\n'}The cluster's changes are undone."
}

note() { echo "note $*" >> $RECORD/notes; }
unmount_below() { findmnt -rno TARGET | { grep "^$1/" || true; } | sort -r | xargs -r umount -l 2> /dev/null || true; }

empty_folder() {
  unmount_below "$1"
  [ ! -d "$1" ] || find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -rf --one-file-system {} +
}

# Removes the cluster from a Docker that goes on running. daemon.json stays: without its "ip", published ports would become public.
hand_over_docker() {
  if grep -qsF "\"$RUNTIME\"" $DAEMON_JSON; then
    # A container keeps the runtime that it was created with.
    mkdir -p "${RUNTIME%/*}"
    ln -sf "$(command -v runc)" "$RUNTIME"
    sed -Ei 's/("default-runtime": *)"deis"/\1"runc"/' $DAEMON_JSON
  fi
  systemctl daemon-reload
  if docker_runs; then
    systemctl kill -s HUP --kill-whom=main docker.service
  else
    rm -rf "$(docker_root)/swarm"
    logged timeout 300 systemctl start docker.service
  fi
  # Leaving the swarm removes its containers without their volumes.
  local volumes
  volumes=$(app_volumes)
  [ ! -e "$(docker_root)/swarm/docker-state.json" ] || logged timeout 300 docker swarm leave --force
  {
    app_containers | container_ids | xargs -r docker rm -fv || true
    xargs -r docker volume rm <<< "$volumes" || true
    image_names | grep -E "$OWN_IMAGES" | xargs -r docker rmi || true
    docker network rm docker_gwbridge || true
  } >> $RECORD/log 2>&1
  rm -rf "$(docker_root)"/swarm-*
}

# Docker's published ports get around ufw and most other rules, so only the host firewall has kept them closed.
keep_ports_closed() {
  local chain=CLOSED-PORTS
  {
    printf '%s\n' '[Unit]' "Description=Closes Docker's published ports to all but the listed addresses" "After=$OTHER_FIREWALLS" \
      Before=docker.service 'PartOf=nftables.service docker.service' '' '[Service]' Type=oneshot RemainAfterExit=yes
    for tool in $(firewall_tools); do
      local run="/usr/sbin/$tool -w -t mangle"
      echo "ExecStart=-$run -N $chain"
      rules_for $tool < $RECORD/firewall | sed -n "s|^-A DEIS-PUBLISHED|ExecStart=$run -A $chain|p"
      echo "ExecStart=$run -I FORWARD -j $chain"
      for words in '-D FORWARD -j' -F -X; do echo "ExecStop=-$run $words $chain"; done
    done
    printf '%s\n' '' '[Install]' WantedBy=docker.service
  } | save /etc/systemd/system/$KEPT_UNIT
  logged systemctl enable --now $KEPT_UNIT
}

undo_docker() {
  rm -f /run/docker.{sock,pid} $DAEMON_JSON
  [ ! -e $BEFORE/daemon.json ] || cp -a $BEFORE/daemon.json $DAEMON_JSON
  # The last pattern is Docker's rule for a container that calls its own published port.
  drop_rules '(-[ANj]) DOCKER(?!-USER)|^-A (FORWARD|POSTROUTING) .*(docker0|docker_gwbridge|br-[0-9a-f]{12}\b|-s (\S+/32) -d \4 .*MASQUERADE)'
  [ -n "$(rules iptables | grep -P '^-A DOCKER-USER (?!-j RETURN)')" ] || drop_rules DOCKER-USER
  for bridge in "${BRIDGES[@]}"; do was paths "/sys/class/net/$bridge" || ip link delete "$bridge" 2> /dev/null || true; done
  if was forwarding 0 && ! keeps_forwarding; then undo_forwarding; fi
  for folder in /run/docker /run/containerd; do unmount_below $folder; done
  # The volumes go first. Without their containers, a repeated undo would take them for the user's.
  for folder in /var/lib/docker/volumes "${DATA_FOLDERS[@]}"; do [ "$folder" = $REGISTRY_DATA ] || empty_folder "$folder"; done
}

undo_forwarding() {
  echo 0 > /proc/sys/net/ipv4/ip_forward
  /usr/lib/systemd/systemd-sysctl --prefix=net.ipv4.ip_forward 2> /dev/null || true
  # Docker has set this policy when it turned forwarding on. With new rules in the chain, it may be that of the user's firewall.
  if [ "$(iptables -w -S FORWARD 2> /dev/null | except $BEFORE/iptables)" = '-P FORWARD DROP' ] && ! grep -q '^:FORWARD DROP' $BEFORE/iptables; then
    # Without iptables, the record could not say which policy the user's chain had.
    if ! was packages iptables && was chains 'ip filter FORWARD' 2> /dev/null; then return 0; fi
    iptables -w -P FORWARD ACCEPT
  fi
}

# iptables makes its tables when it first needs them.
drop_empty_tables() {
  for tool in iptables ip6tables; do
    local family=${tool%tables}
    for table in $(rules $tool | sed -n 's/^\*//p' | sort -u); do
      if was $tool "*$table" || was nft "table $family $table"; then continue; fi
      # iptables does not list chains and sets that were made with nft.
      [ -z "$(nft list table $family $table 2> /dev/null | grep -P '^\t(?!chain (INPUT|FORWARD|OUTPUT|(PRE|POST)ROUTING) )\w')" ] || continue
      [ -n "$($tool -w -t "$table" -S 2>&1 | grep -v '^-P .* ACCEPT$')" ] || printf '*%s\nCOMMIT\n' "$table" | "$tool-restore" -w
    done
  done
}

# iptables also adds its built-in chains to a table of the user. An older record has no list of chains.
drop_empty_chains() {
  [ -e $BEFORE/chains ] || return 0
  nft_chains | except $BEFORE/chains | while read -r chain; do
    [[ $chain =~ ^ip6?\ (filter|nat|mangle)\ (INPUT|FORWARD|OUTPUT|(PRE|POST)ROUTING)$ ]] || continue
    [ -n "$(nft list chain $chain 2> /dev/null | grep -P '^\t\t(?!type .*policy accept;)')" ] || nft delete chain $chain || true
  done
}

# Only what the cluster has brought and no package of the user needs by now. The user may have installed others meanwhile.
undo_packages() {
  local wanted present needless
  wanted=$(printf '%s\n' "${PACKAGES[@]}" | except $BEFORE/packages)
  [ -n "$wanted" ] || return 0
  apt-cache depends --recurse --important $wanted 2> /dev/null | grep '^\w' | except $BEFORE/packages >> $RECORD/brought || true
  present=$(packages "$PRESENT" | grep -xF "$wanted" | grep -vxF "$(kept_packages)" || true)
  [ -z "$present" ] || logged apt-mark auto $present
  : > $RECORD/log
  logged apt-get -s -f -o APT::AutoRemove::RecommendsImportant=false -o APT::AutoRemove::SuggestsImportant=false autoremove
  needless=$(awk '$1 == "Remv" || $1 == "Purg" { print $2 }' $RECORD/log | grep -xFf $RECORD/brought || true)
  note_replaced $(grep -vxF "$(kept_packages)" <<< "$wanted")
  # The substitute goes when the original returns.
  needless=$(except $RECORD/substitutes <<< "$needless")
  # dpkg, because apt refuses after an install that was cut off.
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
    note "Install $replaced again with apt: the cluster had replaced it, and could not download it now."
  fi
}

# Debian's own updates may hold the lock.
dpkg_waiting() {
  for pause in 2 4 8 16 32 64 0; do dpkg "$@" && return; sleep $pause; done
  return 1
}
