#!/bin/bash
# Makes buildah ready on a Debian node, as root. Does little when it is.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive

install_packages() {
  # An earlier installation may have lost its power.
  dpkg --configure -a || true
  # Old lists may do, and the lock of the lists may be held by the daily update.
  apt-get -q -o Acquire::http::Timeout=20 update || true
  apt-get -qy -o Acquire::http::Timeout=20 -o DPkg::Lock::Timeout=60 --no-install-recommends install buildah crun netavark
}

if ! buildah --version > /dev/null 2>&1 || [ ! -x /usr/bin/crun ]; then
  echo 'Installing buildah'
  for pause in 10 20 0; do
    # Nothing is printed meanwhile: after a cancel, that would end dpkg halfway.
    if said=$(install_packages 2>&1); then break; fi
    if [ "$pause" = 0 ]; then
      echo "$said" >&2
      exit 1
    fi
    sleep "$pause"
  done
fi

# A short name is at Docker Hub, as it is for Docker. Debian's aliases send some elsewhere, such as hello-world.
names=/etc/containers/registries.conf.d
mkdir -p "$names"
rm -f "$names/shortnames.conf"
[ -s "$names/50-deis.conf" ] || echo 'unqualified-search-registries = ["docker.io"]' > "$names/50-deis.conf"
