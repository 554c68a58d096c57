#!/bin/bash
# Writes /etc/environment as CoreOS did. A private address beside a public one is DigitalOcean's anchor, not the VPC's.
private_re='^(10\.|172\.(1[6-9]|2[0-9]|3[01])\.|192\.168\.|100\.(6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7])\.)'
public='' private='' anchor=''
for path in /sys/class/net/*; do
  device=${path##*/} here=''
  [[ ! $device =~ ^(lo|docker|veth|br-|flannel) ]] || continue
  for address in $(ip -4 -o addr show dev "$device" scope global | awk '{print $4}' | cut -d/ -f1); do
    if [[ $address =~ $private_re ]]; then here=${here:-$address}; else public=${public:-$address}; anchor=$device; fi
  done
  [ "$device" = "$anchor" ] || private=${private:-$here}
done
[ -n "$private" ] || { echo 'no private address' >&2; exit 1; }
printf 'COREOS_PRIVATE_IPV4=%s\nCOREOS_PUBLIC_IPV4=%s\n' "$private" "${public:-$private}" > /etc/environment
