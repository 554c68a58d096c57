# Finds what the user has come to use since the server joined. It reads Docker's files, because Docker may be stopped or without quorum.
REGISTRY_DATA=/var/lib/docker-registry
REPOSITORIES=$REGISTRY_DATA/docker/registry/v2/repositories
SWARM_TASK='"com.docker.swarm.task.id":'

docker_root() { grep -soP '"data-root"\s*:\s*"\K[^"]+' $DAEMON_JSON || echo /var/lib/docker; }

# These two print the containers' files. Quotes inside JSON strings are escaped, so only a label matches.
app_containers() { grep -slE "\"($OWN_LABELS)\":" "$(docker_root)"/containers/*/config.v2.json || true; }
user_containers() { grep -sLE "\"($OWN_LABELS)\":" "$(docker_root)"/containers/*/config.v2.json || true; }
container_ids() { awk -F / '{ print $(NF - 1) }'; }
# Argument: a pattern for the files of the user's containers.
of_user_containers() { user_containers | xargs -rd '\n' grep -shoP "$1" || true; }

app_volumes() { app_containers | xargs -rd '\n' grep -shoP '"Name":"\K[0-9a-f]{64}' || true; }

# An anonymous volume outlives its container, so it counts unless it is an app's or empty.
user_volumes() {
  local of_apps name
  of_apps=$(app_volumes)
  for volume in "$(docker_root)"/volumes/*/_data; do
    [ -d "$volume" ] || continue
    name=$(basename "${volume%/*}")
    if [[ ! $name =~ ^[0-9a-f]{64}$ ]]; then echo "$name"
    elif [[ $of_apps != *$name* ]] && [ -n "$(ls -A "$volume")" ]; then echo "${name:0:12}"; fi
  done
}

image_names() { grep -shoP '"\K[^"]+(?=":"sha256:)' "$(docker_root)"/image/*/repositories.json || true; }
user_images() { image_names | grep -vE "$OWN_IMAGES" | sed -E 's/(@.*|:[^:/]*)$//' || true; }

user_networks() {
  { docker_runs && timeout 5 docker network ls -f type=custom -f scope=local --format '{{.Name}}' 2> /dev/null ||
    ls /sys/class/net | grep -xE 'br-[0-9a-f]{12}'; } | grep -vx docker_gwbridge || true
}

user_repositories() { ls $REPOSITORIES 2> /dev/null | grep -vxF "$OWN_REPOSITORY" || true; }

# Argument: what the lines of stdin are. Prints at most five of them, each with at most 60 characters.
name_some() {
  sort -u | awk -v kind="$1" 'NR <= 5 { list = list (NR > 1 ? ", " : "") substr($0, 1, 60) }
    END { if (NR) print kind (NR > 1 ? "s " : " ") list (NR > 5 ? " and " NR - 5 " more" : "") }'
}

describe_docker_use() {
  of_user_containers '"Name":"/\K[^"]+' | name_some container
  of_user_containers '"com.docker.compose.project":"\K[\w-]+' | name_some 'Compose project'
  user_volumes | name_some volume
  user_images | name_some image
  user_networks | name_some network
  [ "$(docker_root)" = /var/lib/docker ] || echo "data in $(docker_root)"
  # Docker keeps only manifests there. Unpacked layers are those of ctr or nerdctl.
  [ -z "$(find /var/lib/containerd/*/snapshots -type f -print -quit 2> /dev/null)" ] || echo 'images in containerd'
}

# Whether the host firewall closes a port of one of the user's containers.
publishes_ports() {
  [ -e $RECORD/firewall ] && [ -n "$(user_containers | sed 's/config.v2.json$/hostconfig.json/' |
    xargs -rd '\n' grep -slP '"HostIp":"(?!127\.|::1")|"PublishAllPorts":true')" ]
}

has_user_drop_in() { [ -n "$(ls "/etc/systemd/system/$1.service.d" 2> /dev/null | grep -v ^deis)" ]; }

# The programs that run outside the cluster's units and outside containers.
user_programs() {
  grep -sLE "/(deis|docker[-/][0-9a-f]{64}|$(IFS='|'; echo "${UNITS[*]}"))" /proc/[0-9]*/cgroup | sed 's/cgroup$/exe/' |
    xargs -r readlink | sed 's/ (deleted)$//' || true
}

# Prints something if the user has configured the package, runs one of its programs, or names one in a unit or a cron job.
signs_of_use() {
  local files programs
  files=$(dpkg-query -L "$1") || return 0
  dpkg-query -Wf '${Conffiles}\n' "$1" | awk 'NF == 2 { print $2 "  " $1 }' | md5sum -c | grep 'FAILED$'
  find "/etc/$1" -type f ! -name '*.dpkg-*' | grep -vxF "$files"
  if has_user_drop_in "$1"; then echo drop-in; fi
  programs=$(grep -E '^/usr/s?bin/.' <<< "$files") || return 0
  # The cluster's own commands run Docker's client.
  user_programs | grep -xF "$programs" | grep -vx /usr/bin/docker
  grep -rhE '^(Exec|\s*[0-9*@])' --exclude='deis*' /etc/systemd/system /etc/cron{tab,.d} /var/spool/cron |
    grep -E "[ =/]($(sed 's|.*/||' <<< "$programs" | paste -sd '|'))( |$)"
} 2> /dev/null

# Prints something if a VPN or a virtual machine may need forwarding.
signs_of_forwarding() {
  for kind in wireguard tun bridge; do ip -o link show type $kind; done | grep -v ': docker'
  { rules iptables | except $BEFORE/iptables | grep -E '^-A (FORWARD|DOCKER-USER|ufw-user-forward) .*ACCEPT|-j (MASQUERADE|[SD]NAT)'
    nft list ruleset | sed '/^\tchain [A-Z]/,/^\t}/d' | grep -wE 'masquerade|[sd]nat'
  } | grep -vE 'DEIS-|^-A DOCKER |docker0|docker_gwbridge|-s (\S+/32) -d \1 '
  grep -E '^net.ipv4.ip_forward *= *1' /etc/ufw/sysctl.conf
} 2> /dev/null

find_kept() {
  DOCKER_USE=$(describe_docker_use)
  USED=$(printf '%s\n' "${GENERAL_PACKAGES[@]}")
  for package in "${PACKAGES[@]}"; do is_used "$package" || [ -z "$(signs_of_use "$package")" ] || USED+=$'\n'$package; done
  [ -z "$(user_repositories)" ] || USED+=$'\n'docker-registry
  if is_used docker.io || is_used docker-cli; then DOCKER_USE=${DOCKER_USE:-settings and jobs}; fi
  if keeps_docker; then USED+=$(printf '\n%s' docker.io docker-cli docker-buildx); fi
}

is_used() { grep -qxF "$1" <<< "$USED"; }
keeps_docker() { [ -n "$DOCKER_USE" ]; }
keeps_forwarding() { [ "$(cat /proc/sys/net/ipv4/ip_forward)" = 1 ] && [ -n "$(signs_of_forwarding)" ]; }
# A package that is only half installed has not been used.
kept_packages() { packages '^(installed|triggers)' | grep -xF "$USED" | except $BEFORE/packages || true; }

describe_kept() {
  local list
  if keeps_docker; then
    echo "note Docker stays and keeps running, with your ${DOCKER_USE//$'\n'/; }."
    list=$(of_user_containers '"com.docker.swarm.service.name":"\K[\w.-]+' | name_some 'Swarm service')
    [ -z "$list" ] || echo "note Leaving the swarm removes the containers of your $list from this server. Their volumes stay."
    if publishes_ports; then echo "note $KEPT_UNIT keeps Docker's published ports closed to all but the former nodes."; fi
  elif was forwarding 0 && keeps_forwarding; then
    echo 'note IP forwarding stays on, because your VPN, bridge or firewall rules may need it.'
  fi
  list=$(user_repositories | name_some image)
  [ -z "$list" ] || echo "note $REGISTRY_DATA stays, with your $list."
  [ ! -d "$DATABASE_FOLDER" ] ||
    echo "note This server's copy of the databases stays in $DATABASE_FOLDER, and PostgreSQL's packages stay installed. Delete the folder when you no longer need it."
  [ ! -d "$REDIS_FOLDER" ] ||
    echo "note This server's copy of Redis stays in $REDIS_FOLDER, and valkey-tools stays installed. Delete the folder when you no longer need it."
  list=$(kept_packages)
  [ -z "$list" ] || echo "note These packages stay, because you may be using them: ${list//$'\n'/, }."
}

kept() {
  [ -e $RECORD/cluster ] && { [ $# = 0 ] || is_of "$1"; } || return 0
  find_kept
  describe_kept
}
