import { createHash } from 'node:crypto';
import { baseOf, DEBIAN_IMAGE } from '../../../src/platforms/deis/bases/base';
import { DOCKER, ETCD, FLEET, UNIT_FILES } from '../../../src/platforms/deis/model/sources';
import { standInAt } from '../../../practice/src/network/internet/standIns';
import { makeEd25519Pair } from '../../../practice/src/daemons/sshd/ed25519';

/** What the extension gives to a Debian node, with swap that fits on the smallest disk. */
export function debianUserData(publicKey: string): string {
  const hostKey = makeEd25519Pair();
  const sha256 = createHash('sha256')
    .update(standInAt(FLEET.url) ?? '')
    .digest('hex');
  return baseOf(DEBIAN_IMAGE).renderUserData({
    bootstrapHostKey: { privateFile: hostKey.private, publicLine: hostKey.public },
    publicKey,
    swapSizeMb: 2048,
    release: '1.13.4',
    sources: { archives: [DOCKER, ETCD, { ...FLEET, sha256 }], units: UNIT_FILES },
  });
}
