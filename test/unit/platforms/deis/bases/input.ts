import type { UserDataInput } from '../../../../../src/platforms/deis/bases/shared/userDataInput';
import { DOCKER, ETCD, FLEET, UNIT_FILES } from '../../../../../src/platforms/deis/model/sources';

/** Of a cluster with static members. */
export const USER_DATA_INPUT: UserDataInput = {
  swapSizeMb: 4096,
  bootstrapHostKey: {
    privateFile: '-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n',
    publicLine: 'ssh-ed25519 AAAA',
  },
  release: '1.13.4',
  publicKey: 'ssh-rsa AAAA',
  sources: { archives: [DOCKER, ETCD, { ...FLEET, sha256: 'f1ee7'.padEnd(64, '0') }], units: UNIT_FILES },
};
