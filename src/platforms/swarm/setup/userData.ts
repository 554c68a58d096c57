import { cloudConfigText } from '../../../core/provision/cloudConfigText';
import { NODE_PACKAGES } from './nodePackages';
import setup from './setup.sh';
import type { FirstLogin } from '../../../core/ssh/keys/firstLogin';

export interface SwarmUserDataInput extends FirstLogin {
  /** 0: no swap. */
  readonly swapSizeMb: number;
}

/** A tenth of the disk, at most 2 GB: images need the rest. */
export const swapSizeMbFor = (diskGb: number): number => Math.min(2048, Math.floor((diskGb * 1024) / 10));

const SETUP_UNIT = 'deis-base.service';
const SWAP_FILE = '/swapfile';

/** A unit and not a command of cloud-init, so that a setup that failed or was cut off can run again. */
const setupUnit = (swapSizeMb: number): string => `[Unit]
Description=Packages of a Swarm node
ConditionPathExists=!/var/lib/deis-base-ready
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
Environment=SWAP_FILE=${SWAP_FILE} SWAP_MB=${swapSizeMb}
ExecStart=/opt/deis/setup ${NODE_PACKAGES.join(' ')}

[Install]
WantedBy=multi-user.target
`;

/** cloud-init applies it once, at the first boot of a Debian 13. */
export function renderSwarmUserData({
  bootstrapHostKey,
  publicKey,
  otherKeys = [],
  swapSizeMb,
}: SwarmUserDataInput): string {
  return cloudConfigText({
    disable_root: false,
    manage_etc_hosts: true,
    users: [
      'default',
      {
        name: 'core',
        shell: '/bin/bash',
        // cloud-init makes the group docker, which the package then finds.
        groups: ['docker', 'systemd-journal'],
        sudo: 'ALL=(ALL) NOPASSWD:ALL',
        lock_passwd: true,
        ssh_authorized_keys: [publicKey, ...otherKeys],
      },
    ],
    ssh_keys: { ed25519_private: bootstrapHostKey.privateFile, ed25519_public: bootstrapHostKey.publicLine },
    ...(swapSizeMb > 0 ? { swap: { filename: SWAP_FILE, size: swapSizeMb * 2 ** 20 } } : {}),
    write_files: [
      { path: '/opt/deis/setup', permissions: '0755', content: setup },
      { path: `/etc/systemd/system/${SETUP_UNIT}`, content: setupUnit(swapSizeMb) },
    ],
    runcmd: [['systemctl', 'enable', '--now', '--no-block', SETUP_UNIT]],
  });
}
