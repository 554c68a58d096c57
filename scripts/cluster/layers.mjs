/** The Debian 13 of the rig, as layers of an overlay file system: minimal, with a node's packages, with cloud-init. */
import { once } from 'node:events';
import path from 'node:path';
import { isMainThread, Worker, workerData } from 'node:worker_threads';
import { minimalTree } from '../base/bootstrap.mjs';
import { cached, source } from '../base/cache.mjs';
import { runContained } from '../base/contained.mjs';

const STAND_INS = new URL('../../test/base/stand-ins/', import.meta.url);

/** Arguments: the lower layers, the folder of stand-ins, packages. */
const INSTALL = `mkdir layer work root; mount -t overlay overlay -o "lowerdir=$1,upperdir=layer,workdir=work" root
standIns=$2; shift 2; cd root
mount -t proc proc proc; mount -t tmpfs tmpfs var/lib/apt/lists; mount -t tmpfs tmpfs var/cache/apt
chroot . apt-get update
chroot . apt-get install -y --no-install-recommends "$@"`;

/** As if the packages were about to be installed: none of their services starts, and each copy is a machine of its own. */
const FOR_NODES = `cp "$standIns/apt-get" usr/local/sbin
chroot . systemctl disable docker.service docker.socket containerd haproxy docker-registry
rm -f etc/ssh/ssh_host_* var/lib/dbus/machine-id; : > etc/machine-id`;

/** A droplet of the rig has no kernel of its own, and no way to Debian's mirrors. */
const FOR_DROPLETS = `cp "$standIns"/{swapon,modprobe} usr/local/sbin; rm usr/sbin/policy-rc.d
chroot . systemctl enable systemd-networkd
chroot . systemctl mask systemd-modules-load.service apt-daily.timer apt-daily-upgrade.timer fstrim.timer console-getty.service
echo 'datasource_list: [NoCloud]' > etc/cloud/cloud.cfg.d/90-source.cfg; : > etc/hostname`;

/** For the base images of the Dockerfiles that Deploy App writes. No index of packages can be reached, so frameworks come with pip. */
const PYTHON = ['python3-pip', 'python3-flask', 'python3-django', 'python3-fastapi', 'gunicorn', 'uvicorn'];
const FOR_PYTHON = 'rm usr/lib/python3*/EXTERNALLY-MANAGED';

/** Go's library is compiled here. Otherwise each build of an app would compile it, for half a minute. */
const FOR_GO = `ln -s "$(basename usr/lib/go-1.*)" usr/lib/golang
chroot . env HOME=/root CGO_ENABLED=0 GOROOT=/usr/lib/golang go build -tags timetzdata net/http`;

/** Real clients of the database. Without dbconfig-no-thanks, Miniflux would ask for a database while it is installed. */
const PROGRAMS = [
  'miniflux',
  'dbconfig-no-thanks',
  'python3-flask-sqlalchemy',
  'python3-psycopg2',
  'gunicorn',
  'celery',
  'python3-redis',
  'rails',
  'ruby-pg',
  'puma',
  'php-cli',
  'php-pgsql',
  'php-illuminate-database',
];
/** Java's package fails without the folder for its manual. */
const FOR_PROGRAMS = `mkdir -p usr/share/man/man1
chroot . apt-get install -y --no-install-recommends default-jre-headless libpostgresql-jdbc-java`;

/** A vendor's Debian, without sudo and with the busybox that busybox-static conflicts with. */
const OF_SERVERS = 'systemd systemd-sysv dbus openssh-server iproute2 procps busybox nftables cloud-init'.split(' ');

/** Its apt has a repository on its own disk. The packages are Debian's, but not compressed, which saves 20 s of each install. */
const forServers = (nodePackages) => `${FOR_DROPLETS}
rm -f etc/ssh/ssh_host_* var/lib/dbus/machine-id; : > etc/machine-id
chroot . apt-get clean
chroot . apt-get install -y --download-only --no-install-recommends ${nodePackages.join(' ')}
chroot . sh -euc 'cd /var/cache/apt/archives; apt-get download busybox; mkdir /srv/debs
  for deb in *.deb; do
    name=$(dpkg-deb -f "$deb" Package).deb; dpkg-deb -R "$deb" /srv/unpacked; dpkg-deb -b -Znone /srv/unpacked /srv/debs/$name; rm -r /srv/unpacked
    dpkg-deb -f "$deb" >> /srv/debs/Packages
    printf "Filename: $name\\nSize: %s\\nSHA256: %.64s\\n\\n" $(stat -c %s /srv/debs/$name) "$(sha256sum < /srv/debs/$name)" >> /srv/debs/Packages
  done'
echo 'deb [trusted=yes] file:/srv/debs ./' > etc/apt/sources.list`;

/** Gives the layers of each kind of machine, the top one first. `server`, `firewalls`, `go` and `programs` exist only if `needs` asks for them. */
export async function prepareLayers(nodePackages, needs) {
  const minimal = [minimalTree()];
  // Another thread makes the layers of the languages meanwhile.
  const worker = new Worker(new URL(import.meta.url), { workerData: needs });
  const node = addLayer('node', minimal, nodePackages, FOR_NODES);
  const droplet = addLayer('droplet', node, ['cloud-init'], FOR_DROPLETS);
  // The rig's own computer also has a certificate authority.
  const [pebble] = addLayer('pebble', minimal, ['pebble'], '');
  const ofServers = needs.includes('servers') && {
    server: addLayer('server', minimal, OF_SERVERS, forServers(nodePackages)),
    firewalls: addLayer('firewalls', droplet, ['nftables', 'ufw'], ''),
  };
  await once(worker, 'exit');
  const computer = [...node.slice(0, -1), pebble, ...minimal];
  return { minimal, node, droplet, computer, ...ofServers, ...addLanguages(needs) };
}

const addLanguages = (needs) => ({
  python: addLayer('python', [minimalTree()], PYTHON, FOR_PYTHON),
  go: needs.includes('go') ? addLayer('go', [minimalTree()], ['golang-go'], FOR_GO) : undefined,
  programs: needs.includes('programs') ? addLayer('programs', [minimalTree()], PROGRAMS, FOR_PROGRAMS) : undefined,
});

if (!isMainThread) addLanguages(workerData);

function addLayer(name, lower, packages, finish) {
  const script = `${INSTALL}\n${finish}`;
  const standIns = ['apt-get', 'modprobe', 'swapon'].map((file) => source(new URL(file, STAND_INS)));
  const folder = cached(name, [...lower, ...packages.toSorted(), script, ...standIns], (into) => {
    console.log(`Installing the packages of the layer "${name}" (once) …`);
    runContained(into, script, lower.join(':'), decodeURIComponent(STAND_INS.pathname), ...packages);
  });
  return [path.join(folder, 'layer'), ...lower];
}
