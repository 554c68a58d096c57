#!/bin/bash
# Pulls the images of all components that may have to start here.
pull() {
  for component in "$@"; do
    image=$(/run/deis/bin/get_image /deis/$component)
    docker inspect "$image" >/dev/null 2>&1 || docker pull "$image"
  done
}

# The first brings the layers that all have in common. Then two at a time: more would keep the disk from etcd.
pull store-monitor
pull store-daemon store-metadata database controller logspout router &
pull store-gateway registry publisher logger builder
wait
