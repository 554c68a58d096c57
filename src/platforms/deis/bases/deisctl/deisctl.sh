#!/bin/bash
# deisctl of "Deis: Cheap Cluster": runs Deis' own units through fleetctl and keeps their settings in etcd.
# Unlike the original it ends with 1 when something failed, and it never waits without end.

version=1.13.4

# SHA-256 and address of each unit file of that version.
unit_files='@UNIT_FILES@'

usage='Usage: deisctl <command> [<target>...]

  config <target> get <key>...          print settings, such as: config platform get domain
  config <target> set <key>=<value>...  sshPrivateKey, sslCert, sslKey and sslDhparam take the path of a file
  config <target> rm <key>...           remove settings
  install <target>...                   make units known to fleet; --router-mesh-size=<n> routers, 3 by default
  start, stop, restart <target>...      run units, or end them
  uninstall <target>...                 end units and remove them from fleet; their settings stay
  scale <component>=<n>...              number of routers, registries or store-gateways
  list                                  state of all units on all nodes
  status, journal <target>...           one unit in detail, or its latest log lines
  machines                              the nodes of the cluster
  refresh-units [-p <folder>]           load the unit files again; with --mirror=<url> from there

A target is "platform", a component such as "registry", or one of several: "router@2".'

# What starts together. All components wait by themselves for what they need, except that a logger without the volume
# would write to the disk of its node, and the volume can only be mounted when the store works: these come second.
first='store-monitor store-daemon store-metadata store-gateway database registry controller builder logspout publisher router'
second='store-volume logger'
# What stops together. A volume whose store has gone can't be unmounted.
users='router publisher controller builder registry database logger logspout'
volumes='store-volume store-gateway'
stores='store-metadata store-daemon store-monitor'
# On every node; fleetctl has no status and no journal for these.
globals=' store-monitor store-daemon store-metadata store-volume store-admin logspout publisher '

export ETCDCTL_API=2
nl='
'

problem() {
  echo "Error: $*" >&2
}

fail() {
  problem "$@"
  exit 1
}

# From /, since fleetctl takes a file of that name in the current folder for the unit.
# Without --foreground, Ctrl+C would not reach it. With a terminal as input, a pager would wait for a key until the time is up.
fleet() {
  (cd / && SYSTEMD_PAGER=cat timeout --foreground 60 fleetctl "$@" </dev/null)
}

# order load|start UNIT...: does not wait until it is done.
order() {
  local verb=$1 said
  shift
  said=$(fleet "$verb" --no-block "$@" 2>&1) || fail "fleet did not $verb every unit: $said"
}

# "deis-router@2.service" and "router@2" are the same, and so are "router" and "router@*".
short_name() {
  local name=${1#deis-}
  name=${name%.service}
  echo "${name%@\*}"
}

# $units: a line "UNIT DESIRED" for each unit of Deis in fleet.
read_units() {
  units=$(fleet list-unit-files --no-legend --fields=unit,dstate) || fail 'fleet does not answer'
  units=$(echo "$units" | awk '/^deis-/ { print $1, $2 }')
}

# Those of the given components: "router" means all routers, "router@2" that one.
units_of() {
  echo "$units" | awk -v wanted="$*" '
    BEGIN { count = split(wanted, names, " ") }
    { for (i = 1; i <= count; i++) {
        one = "deis-" names[i] ".service"
        several = "deis-" names[i] "@"
        if ($1 == one || index($1, several) == 1) { print $1; break }
      } }'
}

find_units() {
  local target found
  for target in "$@"; do
    found=$(units_of "$(short_name "$target")")
    [ -n "$found" ] || fail "could not find unit: $target"
    echo "$found"
  done
}

running='^active/running$'
stopped='^(inactive|failed|no)/'

# await all|any STATE SECONDS UNIT...: until all rows of each unit are in that state, or any row of each. Gives up when no
# further unit has got there for so long, and after 3 minutes when all that are left have crashed.
await() {
  local which=$1 goal=$2 patience=$(($3 * 2)) left waited=0 crashed= rows sign unit state limit
  shift 3
  left=$*
  while [ -n "$left" ]; do
    if rows=$(fleet list-units --no-legend --fields=unit,active,sub 2>&1); then
      rows=$(echo "$rows" | awk -v goal="$goal" -v which="$which" -v wanted="$left" '
        {
          state = $2 "/" $3
          if (!($1 in seen)) seen[$1] = state
          else if (which == "any" && state ~ goal) seen[$1] = state
          else if (which == "all" && state !~ goal) seen[$1] = state
        }
        END {
          count = split(wanted, names, " ")
          for (i = 1; i <= count; i++) {
            unit = names[i]
            state = "no/node"
            if (unit in seen) state = seen[unit]
            sign = "-"
            if (state ~ goal) sign = "+"
            print sign, unit, state
          }
        }')
      left=
      limit=360
      while read -r sign unit state; do
        if [ "$sign" = + ]; then
          echo "$unit: $state"
          waited=0
          continue
        fi
        left="${left:+$left }$unit"
        case "$state" in failed/* | */auto-restart) crashed="$crashed $unit " ;; esac
        case "$crashed" in *" $unit "*) ;; *) limit=$patience ;; esac
      done <<EOF
$rows
EOF
      [ -n "$left" ] || return 0
      # Its own start builds an image from parts that may not exist any more.
      [ "$left" != deis-builder.service ] || limit=360
    fi
    if [ "$waited" -ge "${limit:-$patience}" ]; then
      echo "$rows" | while read -r sign unit state; do
        [ "$sign" = + ] || problem "$unit is $state; 'deisctl journal $(short_name "$unit")' may say why"
      done
      return 1
    fi
    # Often at first; images are pulled for minutes.
    if [ "$waited" -lt 20 ]; then
      waited=$((waited + 1))
      sleep 0.5
    else
      waited=$((waited + 10))
      sleep 5
    fi
  done
}

# Tells the extension that routers with higher numbers are not missing.
store_router_count() {
  etcdctl set /deis/platform/routerMeshSize "$1" >/dev/null || fail 'etcd did not store the number of routers'
}

# --- The verbs

install_units() {
  local target name component names= file placement mesh=
  if [ "$*" = platform ]; then
    etcdctl get /deis/platform/domain >/dev/null ||
      fail 'Missing platform domain, use: deisctl config platform set domain=<your-domain>'
    etcdctl get /deis/platform/sshPrivateKey >/dev/null 2>&1 ||
      echo 'Warning: Missing sshPrivateKey, "deis run" will be unavailable. Use: deisctl config platform set sshPrivateKey=<path-to-key>'
    set -- store-monitor store-daemon store-metadata store-volume store-gateway@1 logger logspout \
      database registry@1 controller builder publisher $(seq -f 'router@%g' "$routers")
    mesh=$routers
  fi
  read_units
  [ -z "$mesh" ] || [ -n "$(units_of router)" ] || store_router_count "$mesh"
  placement=$(etcdctl get /deis/platform/enablePlacementOptions 2>/dev/null)
  work=$(mktemp -d) || exit 1
  trap 'rm -rf "$work"' EXIT
  for target in "$@"; do
    name=$(short_name "$target")
    case $name in router | registry | store-gateway) name=$name@1 ;; esac
    # Loading a unit that runs would stop it.
    case "$nl$units$nl" in *"${nl}deis-$name.service l"*) continue ;; esac
    component=${name%@*}
    file=$(unit_file "$component") || exit 1
    cp "$file" "$work/deis-$name.service" || exit 1
    [ "$placement" != true ] || place "$component" >>"$work/deis-$name.service"
    names="$names $work/deis-$name.service"
  done
  if [ -n "$names" ]; then
    # All at once. Which node each gets is seen when it starts.
    order load $names
    for name in $names; do
      echo "${name##*/}: loaded"
    done
  fi
}

unit_file() {
  local folder
  for folder in "${DEISCTL_UNITS:-}" "${HOME:-/root}/.deis/units" /var/lib/deis/units; do
    if [ -f "$folder/deis-$1.service" ]; then
      echo "$folder/deis-$1.service"
      return 0
    fi
  done
  fail "could not find unit template for $1; load the unit files with: sudo deisctl refresh-units"
}

# Which role a node must have for a component, when enablePlacementOptions is set.
place() {
  local role=controlPlane
  case $1 in
    publisher) role=dataPlane ;;
    router) role=routerMesh ;;
    logspout | store-volume) return 0 ;;
  esac
  printf '\n[X-Fleet]\nMachineMetadata="%s=true"\n' "$role"
}

launch_units() {
  [ $# -eq 0 ] || order start "$@"
}

start_units() {
  local found
  read_units
  if [ "$*" != platform ]; then
    found=$(find_units "$@") || exit 1
    launch_units $found
    await all "$running" 1800 $found
    return
  fi
  [ -n "$(units_of store-monitor)" ] || fail 'the platform is not installed; use: deisctl install platform'
  launch_units $(units_of $first)
  await any "$running" 1800 $(units_of store-metadata store-gateway) || return 1
  launch_units $(units_of $second)
  await all "$running" 1800 $(units_of $first $second)
}

# fleet knows no "stopped": a unit that is only loaded does not run.
rest_units() {
  [ $# -gt 0 ] || return 0
  order load "$@"
  await all "$stopped" 300 "$@"
}

stop_units() {
  local found status=0
  read_units
  if [ "$*" = platform ]; then
    rest_units $(units_of $users) || status=1
    rest_units $(units_of $volumes) || status=1
    rest_units $(units_of $stores) || status=1
    return $status
  fi
  found=$(find_units "$@") || exit 1
  rest_units $found
}

uninstall_units() {
  local found
  read_units
  if [ "$*" = platform ]; then
    found=$(units_of $users $volumes $stores)
  else
    found=$(find_units "$@") || exit 1
  fi
  # What does not stop is removed all the same.
  (stop_units "$@")
  destroy_units $found
}

destroy_units() {
  local unit status=0
  [ $# -gt 0 ] || return 0
  fleet destroy "$@" >/dev/null
  read_units
  for unit in "$@"; do
    case "$nl$units" in
      *"$nl$unit "*) problem "$unit is still there"; status=1 ;;
      *) echo "$unit: destroyed" ;;
    esac
  done
  return $status
}

scale_units() {
  local target component count nodes unit number surplus= wanted=
  for target in "$@"; do
    component=${target%%=*}
    count=${target#*=}
    case "$component=$count" in *=*[^0-9]* | *=) fail "Could not parse: $target" ;; esac
    case $component in router | registry | store-gateway) ;; *) fail "cannot scale $component component" ;; esac
    nodes=$(fleet list-machines --no-legend --fields=machine) || exit 1
    nodes=$(echo "$nodes" | awk 'END { print NR }')
    [ "$count" -le "$nodes" ] || fail "$target is too many for $nodes nodes: two of them never share one"
    read_units
    for unit in $(units_of "$component"); do
      number=${unit##*@}
      [ "${number%.service}" -le "$count" ] || surplus="$surplus $unit"
    done
    [ "$component" != router ] || store_router_count "$count"
    destroy_units $surplus || return 1
    [ "$count" -gt 0 ] || continue
    wanted=$(seq -f "$component@%g" "$count")
    install_units $wanted && start_units $wanted || return 1
  done
}

config_keys() {
  local folder=/deis/$1 action=$2 item
  [ $# -gt 2 ] || fail 'use: deisctl config <target> get|set|rm <key>...'
  shift 2
  for item in "$@"; do
    case $action in
      get) get_setting "$folder/$item" ;;
      set) set_setting "$folder" "$item" ;;
      rm | unset) etcdctl rm "$folder/$item" >/dev/null && echo "$item" ;;
      *) fail "config knows get, set and rm, not $action" ;;
    esac || exit 1
  done
}

get_setting() {
  case $1 in
    */sshPrivateKey | */sslKey) etcdctl get "$1" >/dev/null && echo '(a private key, not shown)' ;;
    *) etcdctl get "$1" ;;
  esac
}

# Values go through stdin: arguments can be seen by every user, and a certificate begins with dashes.
set_setting() {
  local key=$1/${2%%=*} value=${2#*=}
  if [ "$key" = "$1/$2" ] || [ "$key" = "$1/" ] || [ -z "$value" ]; then
    fail "'${2%%=*}' does not match the pattern 'key=var', ex: foo=bar"
  fi
  case $key in
    /deis/platform/sshPrivateKey | /deis/router/sslCert | /deis/router/sslKey | /deis/router/sslDhparam)
      case $value in
        '~/'*) value=$HOME${value#?} ;;
        '$HOME/'*) value=$HOME${value#?????} ;;
      esac
      [ -f "$value" ] && [ -r "$value" ] || fail "can't read the file $value"
      if [ "$key" = /deis/platform/sshPrivateKey ]; then
        base64 -w 0 "$value" | etcdctl set "$key" >/dev/null
      else
        etcdctl set "$key" <"$value" >/dev/null
      fi && echo "stored $value" ;;
    *) printf '%s' "$value" | etcdctl set "$key" ;;
  esac
}

list_units() {
  local rows
  rows=$(fleet list-units --fields=unit,machine,load,active,sub) || exit 1
  echo "$rows" | grep -E '^(UNIT|deis-)'
}

# show_units status|journal TARGET...
show_units() {
  local verb=$1 found unit status=0
  shift
  read_units
  found=$(find_units "$@") || exit 1
  for unit in $found; do
    case "$verb$globals" in
      status*" $(short_name "$unit") "*) systemctl status --no-pager "$unit" ;;
      journal*" $(short_name "$unit") "*) journalctl --no-pager -n 40 -u "$unit" ;;
      # fleetctl would ask whether to trust another node, and can't read the answer here. The original deisctl never checks.
      status*) fleet --strict-host-key-checking=false status "$unit" ;;
      *) fleet --strict-host-key-checking=false journal --lines=40 "$unit" ;;
    esac || status=1
  done
  return $status
}

refresh_units() {
  local folder=${DEISCTL_UNITS:-} mirror= sum url file actual
  while [ $# -gt 0 ]; do
    case $1 in
      -p) folder=$2; shift ;;
      --path=*) folder=${1#*=} ;;
      --mirror=*) mirror=${1#*=} ;;
      *) fail "refresh-units does not know $1" ;;
    esac
    shift
  done
  if [ -z "$folder" ]; then
    folder=/var/lib/deis/units
    [ "$(id -u)" = 0 ] || folder=$HOME/.deis/units
  fi
  # Beside its place, so that it gets there whole or not at all.
  work=$folder.new
  trap 'rm -rf "$work"' EXIT
  rm -rf "$work"
  mkdir -p "$work" || exit 1
  while read -r sum url; do
    file=${url##*/}
    [ -z "$mirror" ] || url=${mirror%/}/$file
    curl -fsSL --retry 3 --max-time 60 -o "$work/$file" "$url" || fail "could not load $url"
    actual=$(sha256sum "$work/$file")
    [ "${actual%% *}" = "$sum" ] || fail "$url is not the file of Deis v$version: its SHA-256 is ${actual%% *}"
  done <<EOF
$unit_files
EOF
  if [ -d "$folder" ]; then
    mv "$work"/* "$folder/" || exit 1
  else
    mv "$work" "$folder" || exit 1
  fi
  echo "The unit files of Deis v$version are in $folder"
}

routers=3
command=
arguments=()
for argument in "$@"; do
  case $argument in
    --router-mesh-size=*) routers=${argument#*=} ;;
    --version) echo "$version"; exit 0 ;;
    -h | --help) command=help ;;
    *) if [ -z "$command" ]; then command=$argument; else arguments+=("$argument"); fi ;;
  esac
done
set -- "${arguments[@]}"
case $routers in '' | 0 | *[^0-9]*) fail "--router-mesh-size must be a number, not '$routers'" ;; esac

case $command in
  install | uninstall | start | stop | restart | scale | status | journal)
    [ $# -gt 0 ] || fail "$command needs a target, such as: deisctl $command platform" ;;
esac

case $command in
  config) config_keys "$@" ;;
  install) install_units "$@" ;;
  uninstall) uninstall_units "$@" ;;
  start) start_units "$@" ;;
  stop) stop_units "$@" ;;
  restart) stop_units "$@" && start_units "$@" ;;
  scale) scale_units "$@" ;;
  list) list_units ;;
  status | journal) show_units "$command" "$@" ;;
  machines) fleet list-machines ;;
  refresh-units) refresh_units "$@" ;;
  help) echo "$usage" ;;
  '') echo "$usage" >&2; exit 2 ;;
  *) fail "no such command: $command; see: deisctl help" ;;
esac || exit 1
[ "${1:-}" != platform ] || [ "$command" = config ] || echo 'Done.'
