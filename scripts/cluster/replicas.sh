# shellcheck shell=bash
# Makes layer.tar.gz, the upper layer of a replica, from `download` and trusted.pem in the current folder. It also writes `registries`,
# the addresses from which the replica's own tools take packages.
# Arguments: node, python or golang, the minimal Debian, the image's variables.
set -o pipefail
language=$1; debian=$2; shift 2; variables=("$@")
mkdir memory root; mount -t tmpfs tmpfs memory; mkdir memory/{upper,work}
mount -t overlay overlay -o "lowerdir=$debian,upperdir=memory/upper,workdir=memory/work" root
mount -t proc proc root/proc; mount --rbind /dev root/dev
for folder in tmp var/lib/apt/lists var/cache/apt; do mount -t tmpfs tmpfs "root/$folder"; done
mv trusted.pem root/opt
local=root/usr/local

inImage() { chroot root env "${variables[@]}" "$@"; }
addPackages() { chroot root apt-get update; chroot root apt-get install -y --no-install-recommends "$@"; }

addNode() {
  addPackages libatomic1
  cp -a download/node/{bin,include} $local
  mkdir -p $local/lib/node_modules; cp -a download/npm $local/lib/node_modules
  for name in npm npx; do ln -s ../lib/node_modules/npm/bin/$name-cli.js $local/bin/$name; done
  if [ -d download/corepack ]; then
    cp -a download/corepack $local/lib/node_modules; ln -s ../lib/node_modules/corepack/dist/corepack.js $local/bin/corepack
    cp -a download/yarn root/opt/yarn-v1.22.22
    for name in yarn yarnpkg; do ln -s /opt/yarn-v1.22.22/bin/$name $local/bin/$name; done
  fi
  cat > $local/bin/docker-entrypoint.sh <<'END'
#!/bin/sh
if [ "${1#-}" != "$1" ] || [ -z "$(command -v "$1")" ] || { [ -f "$1" ] && [ ! -x "$1" ]; }; then set -- node "$@"; fi
exec "$@"
END
  chroot root sh -c 'chmod +x /usr/local/bin/*'
  chroot root useradd --uid 1000 --user-group --shell /bin/bash --create-home node
  # node-gyp would download these headers from Node's site.
  headers=root/root/.cache/node-gyp/$(inImage node --print process.versions.node)
  mkdir -p "$headers"; ln -s /usr/local/include "$headers/include"; echo 11 > "$headers/installVersion"
  inImage printenv NPM_CONFIG_REGISTRY > registries
}

addPython() {
  addPackages ca-certificates netbase tzdata
  # conda-forge's Python needs its own libraries. Their programs and headers stay out, because the official image has none.
  mkdir -p $local/{bin,include,lib,share}
  cp -a download/bin/{python,pip}* $local/bin; cp -a download/include/python3* $local/include
  cp -a download/lib/{python3*,lib*.so*} $local/lib; cp -a download/ssl $local
  # It looks for time zones only below its own prefix.
  ln -s /usr/share/zoneinfo $local/share/zoneinfo
  rm -rf $local/lib/{lib{tcl,tk,atomic,itm,quadmath,gomp}*,python3*/site-packages/{setuptools,pkg_resources,*distutils,wheel,packaging}*}
  find $local/bin $local/lib -type f \( -name 'python3.*[0-9]' -o -name '*.so.*' -o -name '*.cpython*.so' \) -exec strip --strip-debug {} +
  if inImage python -c 'import sys; sys.exit(sys.version_info >= (3, 12))'; then
    inImage pip install --no-cache-dir 'setuptools==79.*' wheel
  fi
  inImage python -c 'from pip._internal.models.index import PyPI; print(PyPI.url); print("https://" + PyPI.file_storage_domain)' > registries
  find $local -name __pycache__ -prune -exec rm -r {} +
}

addGo() {
  addPackages ca-certificates
  cp -aL download/go $local; rm -rf $local/go/{test,api}; mkdir -m 1777 root/go
  [ -e $local/go/bin/go ] || { mkdir -p $local/go/bin; cp -L download/bin/{go,gofmt} $local/go/bin; }
  { inImage go env GOPROXY | cut -d, -f1; echo "https://$(inImage go env GOSUMDB)"; } > registries
}

case $language in node) addNode ;; python) addPython ;; golang) addGo ;; esac
chroot root apt-get indextargets --format "\$(REPO_URI)" | sort -u >> registries
# As in Docker's image of Debian, apt keeps no downloads.
cat > root/etc/apt/apt.conf.d/docker-clean <<'END'
DPkg::Post-Invoke { "rm -f /var/cache/apt/archives/*.deb"; };
Dir::Cache::pkgcache ""; Dir::Cache::srcpkgcache ""; Acquire::Languages "none"; Acquire::GzipIndexes "true";
END
# The overlay marks a removed file with a device.
(cd memory/upper && find . ! -type c -print0 | tar --null --no-recursion -T - -cz) > layer.tar.gz
rm -rf download
