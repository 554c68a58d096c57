import { LOCAL_FILES } from '../../../protocol/deploy/localFiles';
import { DATABASE_PACKAGES } from '../../../protocol/packages';
import boot from './boot.sh';
import { NODE_PACKAGES } from './nodePackages';
import setup from './setup.sh';

/** They would act on the kernel, the consoles or the disks of the computer, or make host keys that no client asks for. */
const MASKED = [
  'getty.target',
  'getty@.service',
  'autovt@.service',
  'systemd-logind.service',
  'console-getty.service',
  'systemd-sysctl.service',
  'systemd-binfmt.service',
  'systemd-modules-load.service',
  'systemd-pstore.service',
  'systemd-random-seed.service',
  'proc-sys-fs-binfmt_misc.automount',
  'fstrim.timer',
  'sshd-keygen.service',
];

/** Docker's usual 172.17.0.0/16 would hide a company's hosts from builds and apps. This range lies above the subnets of clusters. */
const DOCKER_SETTINGS = { 'default-address-pools': [{ base: '10.213.128.0/17', size: 20 }] };

const FILES = [...LOCAL_FILES, { path: '/etc/docker/daemon.json', text: JSON.stringify(DOCKER_SETTINGS) }];

const NO_MAIN_CLUSTER = '/etc/postgresql-common/createcluster.d/deis.conf';

/** All nodes share one processor, so they would take long to install these side by side. None of Debian's own servers starts. */
export const DATABASE_LAYER = `RUN echo 'create_main_cluster = false' | install -D -m 644 /dev/stdin ${NO_MAIN_CLUSTER} \\
 && bash /opt/deis/setup ${DATABASE_PACKAGES.join(' ')} \\
 && systemctl disable etcd.service patroni.service postgresql.service \\
 && rm -rf /var/lib/apt/lists/* ${NO_MAIN_CLUSTER}`;

/** The password `*` matches nothing. Each container makes a machine id of its own. */
const DOCKERFILE = `FROM debian:13
COPY setup boot /opt/deis/
RUN bash /opt/deis/setup ${NODE_PACKAGES.join(' ')} \\
 && useradd --create-home --shell /bin/bash --groups docker,systemd-journal --password '*' core \\
 && echo 'core ALL=(ALL) NOPASSWD:ALL' > /etc/sudoers.d/core \\
 && systemctl mask ${MASKED.join(' ')} \\
 && rm -rf /var/lib/apt/lists/* /etc/ssh/ssh_host_* /var/lib/dbus/machine-id /usr/sbin/policy-rc.d \\
 && : > /etc/machine-id
${DATABASE_LAYER}
COPY etc /etc
ENV container=docker SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1
STOPSIGNAL SIGRTMIN+3
CMD ["bash", "/opt/deis/boot"]
`;

/** The build context of the nodes on this computer, by file name. A container takes HOST_KEY and AUTHORIZED_KEYS. */
export const NODE_IMAGE: Readonly<Record<string, string>> = {
  Dockerfile: DOCKERFILE,
  setup,
  boot,
  ...Object.fromEntries(FILES.map(({ path, text }) => [path.slice(1), text])),
};
