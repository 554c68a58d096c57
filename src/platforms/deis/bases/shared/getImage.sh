#!/bin/bash
# Prints the image of a Deis component, given its folder in etcd, such as /deis/router.
image=$(etcdctl get "$1/image" 2>/dev/null)
if [ -z "$image" ]; then
  release=$(etcdctl get /deis/platform/version 2>/dev/null)
  if [ -z "$release" ]; then
    source /etc/deis-release
    release=$DEIS_RELEASE
  fi
  image=$1:$release
fi
echo "${image#/}"
