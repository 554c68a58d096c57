import type { UserDataInput } from '../shared/userDataInput';
import { cloudConfigText } from '../../../../core/provision/cloudConfigText';
import { checkPlain } from '../shared/checkPlain';
import { deisctlFiles } from '../deisctl/installDeisctl';
import { file, platformFiles, platformPrograms, program, PROGRAMS_FOLDER, type NodeFile } from '../shared/nodeFiles';
import { hasSwapUnit, SWAP_AT_BOOT_UNIT } from '../shared/swapUnit';
import type { SourceFile } from '../../model/sources';
import addresses from './addresses.sh';
import { DOCKER_WRAPPER } from './lowPorts';
import setup from './setup.sh';
import { debianUnits } from './units';

const PROGRAMS = '/opt/deis/bin';

const MODULES = ['overlay', 'ceph', 'br_netfilter', 'nf_conntrack', 'ip_tables', 'iptable_filter', 'iptable_nat'];

/**
 * Gives Debian the users, paths and units that Deis expects from CoreOS. cloud-init applies it once, at the first boot.
 * Longer work is done by /opt/deis/setup.
 */
export function renderDebianUserData(input: UserDataInput): string {
  checkPlain(input);
  return cloudConfigText({
    disable_root: false,
    manage_etc_hosts: true,
    groups: ['docker'],
    users: [
      'default',
      { name: 'etcd', system: true, no_create_home: true, shell: '/bin/false' },
      {
        name: 'core',
        shell: '/bin/bash',
        groups: ['docker', 'systemd-journal'],
        sudo: 'ALL=(ALL) NOPASSWD:ALL',
        lock_passwd: true,
        ssh_authorized_keys: [input.publicKey],
      },
    ],
    // Lets the first login verify the node.
    ssh_keys: {
      ed25519_private: input.bootstrapHostKey.privateFile,
      ed25519_public: input.bootstrapHostKey.publicLine,
    },
    write_files: files(input),
    runcmd: [
      ['systemctl', 'daemon-reload'],
      ['systemctl', 'enable', ...unitsToStart(input)],
      ['systemctl', 'start', '--no-block', ...unitsToStart(input)],
    ],
  });
}

/** deis-base.service, the setup, starts the other units. */
const unitsToStart = (input: UserDataInput): string[] => [
  ...(hasSwapUnit(input) ? [SWAP_AT_BOOT_UNIT] : []),
  'deis-base.service',
];

const files = (input: UserDataInput): NodeFile[] => [
  file('/etc/deis/sources', input.sources.archives.map(sourceLine).join('')),
  program('/opt/deis/setup', setup),
  program('/opt/deis/addresses', addresses),
  DOCKER_WRAPPER,
  ...platformPrograms(PROGRAMS),
  file('/etc/tmpfiles.d/deis.conf', `d /run/deis 0755 root root -\nL+ ${PROGRAMS_FOLDER} - - - - ${PROGRAMS}\n`),
  ...platformFiles(input.release),
  file('/etc/modules-load.d/deis.conf', `${MODULES.join('\n')}\n`),
  // deisctl, fleetctl and `deis run` use SHA-1 signatures, which OpenSSH refuses by default since 8.8.
  file('/etc/ssh/sshd_config.d/90-deis.conf', 'PubkeyAcceptedAlgorithms +ssh-rsa\nHostKeyAlgorithms +ssh-rsa\n'),
  // Docker 17.03 answers system calls that it does not know with EPERM, which programs of today's images take for a failure.
  file('/etc/deis/seccomp.json', '{"defaultAction":"SCMP_ACT_ALLOW"}\n'),
  ...deisctlFiles(input),
  ...debianUnits(input),
];

/** One line of /etc/deis/sources: name, checksum, URL. */
function sourceLine({ name, sha256, url }: SourceFile): string {
  if (sha256 === undefined) {
    throw new TypeError(`The checksum of ${name} is not known yet.`);
  }
  return `${name} ${sha256} ${url}\n`;
}
