import type { UserDataInput } from '../shared/userDataInput';
import { INSTALL_DEISCTL_UNIT, installDeisctlText } from '../deisctl/installDeisctl';
import { SETTINGS_FILE } from '../shared/nodeFiles';
import { STATIC_MEMBERS_FILE } from '../shared/staticMembers';
import { OWN_HOST_KEYS_MARKER } from '../../../../core/ssh/keys/firstLogin';
import { hasSwapUnit, SWAP_AT_BOOT_UNIT, swapAtBootText } from '../shared/swapUnit';

/** Units of the cloud-config, in starting order. Based on contrib/coreos/user-data.example of Deis 1.13. */

export interface CoreosUnit {
  readonly name: string;
  readonly mask?: true;
  readonly enable?: boolean;
  readonly command?: 'start' | 'stop';
  readonly content?: string;
  readonly 'drop-ins'?: readonly { readonly name: string; readonly content: string }[];
}

export const BOOTSTRAP_KEY_FILE = '/var/lib/deis-bootstrap/ssh_host_ed25519_key';

/** Installs the host key of the user data until the node has its own. */
const hostKeyUnit: CoreosUnit = {
  name: 'bootstrap-host-key.service',
  command: 'start',
  content: `[Unit]
Description=Host key for the first login
ConditionPathExists=!${OWN_HOST_KEYS_MARKER}

[Service]
Type=oneshot
ExecStart=/bin/cp ${BOOTSTRAP_KEY_FILE} /etc/ssh/ssh_host_ed25519_key
ExecStart=/bin/cp ${BOOTSTRAP_KEY_FILE}.pub /etc/ssh/ssh_host_ed25519_key.pub
ExecStart=/bin/chmod 600 /etc/ssh/ssh_host_ed25519_key
`,
};

/** With static members, etcd and fleet must not start before the drop-in with the members exists. */
const waitForMembers = (isStatic: boolean): Pick<CoreosUnit, 'drop-ins'> =>
  isStatic
    ? {
        'drop-ins': [
          { name: '05-wait-for-members.conf', content: `[Unit]\nConditionPathExists=${STATIC_MEMBERS_FILE}\n` },
        ],
      }
    : {};

const FLANNEL_NETWORK =
  '{"Network":"10.244.0.0/16","SubnetLen":24,"SubnetMin":"10.244.0.0","Backend":{"Type":"vxlan"}}';

/** Gives each host a subnet for its containers. docker waits for it, and so for etcd's quorum. */
const flanneld: CoreosUnit = {
  name: 'flanneld.service',
  command: 'start',
  'drop-ins': [
    {
      name: '50-network-config.conf',
      // Every node tries to create the key, and one succeeds. flanneld is restarted until the key exists.
      content: `[Service]
ExecStartPre=-/usr/bin/etcdctl mk /coreos.com/network/config '${FLANNEL_NETWORK}'
ExecStartPre=/usr/bin/etcdctl get /coreos.com/network/config
`,
    },
  ],
};

const docker: CoreosUnit = {
  name: 'docker.service',
  'drop-ins': [
    // Newer CoreOS images set options that do not work with the builder's docker-in-docker.
    { name: '00-reset-environment.conf', content: '[Service]\nEnvironment=\n' },
    { name: '10-require-flannel.conf', content: '[Unit]\nRequires=flanneld.service\nAfter=flanneld.service\n' },
    {
      name: '50-insecure-registry.conf',
      // Apps are pulled from deis-registry over plain HTTP at a private address.
      content:
        '[Service]\nEnvironment="DOCKER_OPTS=--insecure-registry 10.0.0.0/8 --insecure-registry 172.16.0.0/12 ' +
        '--insecure-registry 192.168.0.0/16 --insecure-registry 100.64.0.0/10"\n',
    },
    {
      name: '60-cgroup-driver.conf',
      content: '[Service]\nEnvironment="DOCKER_CGROUPS=--exec-opt native.cgroupdriver=cgroupfs"\n',
    },
  ],
};

/** The kernel and journald read their settings before the user data is applied. */
const settings: CoreosUnit = {
  name: 'apply-settings.service',
  command: 'start',
  content: `[Unit]
Description=Apply the settings of the user data

[Service]
Type=oneshot
ExecStart=/usr/sbin/modprobe nf_conntrack
ExecStart=/usr/sbin/sysctl -p ${SETTINGS_FILE}
ExecStart=/usr/bin/systemctl restart systemd-journald.service
`,
};

/**
 * Two parts of Deis' own file are left out. docker-tcp.socket gives root access to every client that reaches port 2375,
 * and the platform does not need it. The graceful-shutdown units remove a node from etcd for good when it is powered
 * off.
 */
export function coreosUnits(input: UserDataInput): CoreosUnit[] {
  const isStatic = input.discoveryUrl === undefined;
  return [
    hostKeyUnit,
    ...(hasSwapUnit(input)
      ? [{ name: SWAP_AT_BOOT_UNIT, command: 'start' as const, content: swapAtBootText(input.swapSizeMb) }]
      : []),
    { name: 'etcd.service', mask: true },
    { name: 'etcd2.service', command: 'start', ...waitForMembers(isStatic) },
    flanneld,
    docker,
    { name: 'fleet.service', command: 'start', ...waitForMembers(isStatic) },
    { name: 'update-engine.service', command: 'stop', enable: false },
    settings,
    { name: INSTALL_DEISCTL_UNIT, command: 'start', content: installDeisctlText(input) },
  ];
}
