#!/bin/bash
# One part of a build with buildah, as root: buildah.sh pull|build|clean ARGUMENT...
# It lies in the folder of its build, beside the Dockerfile and the uploaded folder "context".
set -euo pipefail
here=$(dirname "$0")
# On Debian 13, /tmp is in memory.
export TMPDIR=/var/lib/deis-build
mkdir -p "$TMPDIR"
# Images, layers of earlier builds and cache mounts are removed when they take more.
max_cache_mb=4096

# pull POLICY IMAGE
pull() {
  # Only this level tells that buildah is waiting out a pull limit, which takes minutes.
  buildah --log-level debug pull --retry 0 --policy "$1" -- "$2" 2>&1
}

# build NAME PORT [FILE...]: PORT may be empty. COPY leaves each FILE out.
build() {
  local name=$1 port=$2 files processes container
  shift 2
  # .dockerignore has been applied. buildah would read it by other rules, or prefer a .containerignore.
  printf '%s\n' "$@" > "$here/ignored"
  # buildah's own limits are higher than some machines allow.
  files=$(ulimit -Hn)
  processes=$(ulimit -Hu)
  if [ "${#files}" -gt 6 ]; then files=1048576; fi
  if [ "$processes" = unlimited ]; then processes=-1; fi
  # unshare: a build that is killed leaves no mounts. The host's network: Docker's firewall drops packets of other bridges.
  # No cgroup manager: the commands of RUN stay in the scope of the build.
  unshare --mount buildah build --layers --force-rm --format docker --retry 0 --network host \
    --runtime crun --runtime-flag cgroup-manager=disabled \
    --ulimit "nofile=$files:$files" --ulimit "nproc=$processes:$processes" \
    --ignorefile "$here/ignored" --file "$here/Dockerfile" --tag "$name" "$here/context" 2>&1
  echo 'Handing the image to Docker'
  local platform
  platform=$(buildah inspect --type image --format '{{.Docker.Architecture}}' "$name")
  if [ -n "$platform" ] && [ "$platform" != "$(buildah info --format '{{.host.arch}}')" ]; then
    echo "Error: the image is made for $platform processors, which the nodes do not have"
    exit 1
  fi
  if [ -n "$port" ]; then
    # Deis publishes the first of an image's ports, and the base image may bring some.
    container=$(buildah from --pull=never "$name")
    buildah config --port - --port "$port/tcp" "$container"
    buildah commit --quiet --rm --format docker "$container" "$name" > /dev/null
  fi
  buildah push --quiet "$name" "docker-archive:/dev/stdout:$name" | docker load
}

# clean all|surplus: after any build, while no other one runs.
clean() {
  buildah rm --all > /dev/null
  find "$TMPDIR" -mindepth 1 -maxdepth 1 ! -name 'buildah-cache-*' -exec rm -rf {} +
  local size
  size=$(du -smxc /var/lib/containers "$TMPDIR" | tail -n 1 | cut -f 1)
  if [ "$1" = all ] || [ "$size" -gt "$max_cache_mb" ]; then
    buildah rmi --all --force > /dev/null
    rm -rf "$TMPDIR"
  fi
}

case $1 in
  pull) pull "${@:2}" ;;
  build) build "${@:2}" ;;
  clean) clean "${@:2}" ;;
esac
