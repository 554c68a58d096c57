#!/bin/sh
# Lets every user in an app's container listen on ports below 1024, as Docker does since 20.10. The Deis controller has no setting for
# that: its units run "docker run --name shop_v2.web.1 ...". The kernel setting holds for the container's own network only.
case "$1 $2 $3" in
  'run --name '*_v[0-9]*.*.[0-9]*)
    shift
    exec /usr/bin/docker run --sysctl net.ipv4.ip_unprivileged_port_start=0 "$@"
    ;;
esac
exec /usr/bin/docker "$@"
