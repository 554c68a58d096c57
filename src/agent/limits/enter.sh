# shellcheck shell=sh
# Enters a container on Docker's bridge: it tells the router whose container it is, and cuts it off from those of apps and builds.
# limitFiles.ts puts the variables in capitals before this text, and router/callers.ts describes the arguments after the first.
#
# The first argument is the id of a process in the container. A hook of runc has "-" there, and gets the id on stdin.
set -e
umask 022
pid=$1 kind=$2 app=$3
[ "$pid" != - ] || pid=$(grep -oP '"pid":\K\d+')

# Arguments: the indexes of both ends of the container's cable, and its address.
enter() {
  for port in /sys/class/net/docker0/brif/*; do
    port=${port##*/}
    card=/sys/class/net/$port
    { read -r index < "$card/ifindex" && read -r peer < "$card/iflink"; } 2> /dev/null || continue
    [ "$peer $index" = "$1 $2" ] || continue
    # A container that joins the network of another one must not rename it.
    ! read -r _ < "$card/ifalias" || return 0
    # An isolated port reaches the node and the ports that are not isolated, with any protocol.
    [ "$kind" = owner ] || ip link set dev "$port" type bridge_slave isolated on
    mkdir -p "$CALLERS"
    ln -sfn "$card/ifalias" "$CALLERS/$3"
    ip link set dev "$port" alias "$kind $app"
  done
}

# A card has a line such as "7: eth0@if8: <UP>", and then one such as "inet 172.17.0.2/16".
cards=$(nsenter --target "$pid" --net ip -4 address show type veth)
echo "$cards" | while read -r first second _; do
  case $first in
    *:) inner=${first%:} outer=${second#*@if} ;;
    inet) enter "$inner" "${outer%:}" "${second%/*}" ;;
  esac
done
