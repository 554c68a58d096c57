import getImage from './getImage.sh';
import preseed from './preseed.sh';

/** Files that the platform's units expect on every node. Based on contrib/coreos/user-data.example of Deis 1.13. */

export interface NodeFile {
  readonly path: string;
  readonly permissions: string;
  readonly content: string;
}

export const file = (path: string, content: string): NodeFile => ({ path, permissions: '0644', content });
export const program = (path: string, content: string): NodeFile => ({ path, permissions: '0755', content });

/** Where Deis' units look for the two programs. It is on a tmpfs, so each base restores them after a reboot. */
export const PROGRAMS_FOLDER = '/run/deis/bin';

export const platformPrograms = (folder: string): NodeFile[] => [
  // Deis' units call it to get the name of their image: the one set in etcd, or else the one of the platform's release.
  program(`${folder}/get_image`, getImage),
  // Pulls the images in starting order, so that units move over from a dead node within seconds.
  program(`${folder}/preseed`, preseed),
];

/** Kernel settings. Each base applies them again, because the kernel reads its settings before this file is written. */
export const SETTINGS_FILE = '/etc/sysctl.d/90-deis.conf';
/** Low, so that etcd and Ceph are not swapped out in favour of the file cache. */
export const SWAPPINESS = '10';

export const platformFiles = (release: string): NodeFile[] => [
  file('/etc/deis-release', `DEIS_RELEASE=v${release}\n`),
  // deis-builder mounts this file into its container. Docker would create a folder if it were missing.
  file('/etc/environment_proxy', 'HTTP_PROXY=\nHTTPS_PROXY=\nALL_PROXY=\nNO_PROXY=\n'),
  // A core dump of Ceph or Postgres would fill a small disk.
  file('/etc/systemd/coredump.conf', '[Coredump]\nStorage=none\n'),
  file('/etc/systemd/journald.conf.d/10-size.conf', '[Journal]\nSystemMaxUse=200M\n'),
  file(SETTINGS_FILE, `vm.swappiness = ${SWAPPINESS}\nnet.netfilter.nf_conntrack_max = 262144\n`),
];
