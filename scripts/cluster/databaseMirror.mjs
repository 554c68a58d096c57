/** A mirror with the packages of the database. No machine of the rig has them until the product installs them. */
import fs from 'node:fs';
import path from 'node:path';
import { cached, source } from '../base/cache.mjs';
import { runContained } from '../base/contained.mjs';

/**
 * Arguments: the layers of a node, packages. To shorten each install, the packages are not compressed, and lack their manuals, their
 * translations and the JIT compiler, which the product turns off. The copyright files stay, because dpkg forgets a package without files.
 * Python's modules are compiled here, because compiling them on each node would take a third of its install.
 */
const DOWNLOAD = `mkdir debs memory root; mount -t tmpfs tmpfs memory; mkdir memory/{upper,work}
mount -t overlay overlay -o "lowerdir=$1,upperdir=memory/upper,workdir=memory/work" root; mount --bind debs root/mnt; shift
chroot root bash -euc 'apt-get clean; /usr/bin/apt-get update; /usr/bin/apt-get install -y --download-only --no-install-recommends "$@"
  for deb in /var/cache/apt/archives/*python3.*.deb; do dpkg-deb -x "$deb" /srv/python; done
  for deb in /var/cache/apt/archives/*.deb; do
    name=$(dpkg-deb -f "$deb" Package).deb; dpkg-deb -R "$deb" /srv/files
    rm -rf /srv/files/usr/{share/{doc/*/[!c]*,locale},lib/postgresql/*/lib/bitcode,lib/*/lib{LLVM,z3}*,share/postgresql/*/man/man7/[B-Z]*}
    if compgen -G "/srv/files/usr/lib/python3*" > /dev/null; then
      /srv/python/usr/bin/python3.?? -m compileall -q --invalidation-mode=unchecked-hash -s /srv/files -p / /srv/files/usr/lib/python3*
    fi
    [ ! -f /srv/files/DEBIAN/postinst ] || sed -i "s/command -v py3compile/false/; s|/usr/lib/[^ ]*/py_compile.py|-c pass|" /srv/files/DEBIAN/postinst
    dpkg-deb -b -Znone /srv/files /mnt/$name; rm -r /srv/files
    dpkg-deb -f "$deb" >> /mnt/Packages
    printf "Filename: $name\\nSize: %s\\nSHA256: %.64s\\n\\n" $(stat -c %s /mnt/$name) "$(sha256sum < /mnt/$name)" >> /mnt/Packages
  done' bash "$@"`;

/** Gives the folder that rig.sh serves. */
export const prepareDatabaseMirror = (node, packages) =>
  path.join(
    cached('database', [...node, ...packages, DOWNLOAD], (folder) => {
      console.log('Downloading the packages of the database (once) …');
      runContained(folder, DOWNLOAD, node.join(':'), ...packages);
    }),
    'debs',
  );

/** Gives a layer whose apt-get asks that mirror for the database. For all else it is the usual stand-in. */
export function prepareMirrorClient(address) {
  const script = `#!/bin/sh
case " $* " in *' install '*' python3-etcd '* | *' install '*' tzdata-legacy '* | *' install '*' s3fs '* | *' install '*' valkey-tools '* | *' install '*' restic '*)
  mkdir -p /run/mirror/lists/partial; echo 'deb [trusted=yes] http://${address}:8099 ./' > /run/mirror/sources.list
  apt='/usr/bin/apt-get -o Dir::Etc::SourceList=/run/mirror/sources.list -o Dir::Etc::SourceParts=- -o Dir::State::Lists=/run/mirror/lists
    -o Acquire::http::Proxy=DIRECT -o DPkg::Options::=--force-unsafe-io'
  $apt -qq update; exec $apt "$@"
esac
${source(new URL('../../test/base/stand-ins/apt-get', import.meta.url))}`;
  return cached('mirror', [script], (folder) => {
    fs.mkdirSync(path.join(folder, 'usr/local/sbin'), { recursive: true });
    fs.writeFileSync(path.join(folder, 'usr/local/sbin/apt-get'), script, { mode: 0o755 });
  });
}
