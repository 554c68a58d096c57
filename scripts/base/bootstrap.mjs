/** The smallest Debian, from which the machines of test/base and test/cluster start. */
import path from 'node:path';
import { cached } from './cache.mjs';
import { runContained } from './contained.mjs';
import { debianMirror } from './mirror.mjs';

/** In memory, where dpkg's thousands of syncs cost nothing. Later installs are set up as in Docker's image of Debian. */
const scriptFor = (release) => `mkdir memory; mount -t tmpfs -o mode=755 tmpfs memory
debootstrap --variant=minbase ${release} memory "$@"
cd memory
rm -rf var/cache/apt/archives/*.deb var/cache/apt/*.bin var/lib/apt/lists/* usr/share/{doc,man,locale}/*
{ echo force-unsafe-io; printf 'path-exclude /usr/share/%s/*\\n' doc man locale; } > etc/dpkg/dpkg.cfg.d/fast
printf '#!/bin/sh\\nexit 101\\n' > usr/sbin/policy-rc.d; chmod +x usr/sbin/policy-rc.d
cp -ax . ../tree`;

export function minimalTree(release = 'trixie') {
  const script = scriptFor(release);
  const folder = cached('minimal', [script], (into) => {
    console.log(`Making a Debian ${release} with debootstrap (half a minute, once) …`);
    runContained(into, script, ...[debianMirror() ?? []].flat());
  });
  return path.join(folder, 'tree');
}
