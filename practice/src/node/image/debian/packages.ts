/** Programs that a fresh droplet lacks, by the package of Debian that brings them. */
export const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  buildah: ['buildah'],
  crun: ['crun'],
  iptables: ['iptables', 'iptables-restore', 'iptables-save'],
  jq: ['jq'],
  ncat: ['ncat'],
  netavark: ['netavark'],
  'netcat-openbsd': ['nc'],
};

/** Packages that are there already, as far as scripts ask for them. */
export const INSTALLED: ReadonlySet<string> = new Set(
  (
    'bash bind9-dnsutils ca-certificates cloud-init coreutils curl gzip iproute2 iputils-ping less openssh-client openssh-server ' +
    'procps sudo systemd tar util-linux vim wget xxd'
  ).split(' '),
);

/** Debian does not bring these at all: they come out of archives. */
export const FROM_ARCHIVES: readonly string[] = ['docker', 'etcd2', 'etcdctl', 'fleetctl', 'fleetd'];

/** What of the model's programs is not on the disk of a fresh droplet. */
export const ABSENT: ReadonlySet<string> = new Set([...FROM_ARCHIVES, ...Object.values(PACKAGES).flat()]);
