import type { UserDataInput } from '../shared/userDataInput';
import { cloudConfigText } from '../../../../core/provision/cloudConfigText';
import { checkPlain } from '../shared/checkPlain';
import { deisctlFiles } from '../deisctl/installDeisctl';
import { platformFiles, platformPrograms, PROGRAMS_FOLDER, type NodeFile } from '../shared/nodeFiles';
import { BOOTSTRAP_KEY_FILE, coreosUnits, type CoreosUnit } from './units';

/** coreos-cloudinit replaces these variables anywhere in the file unless they follow a backslash. */
const escapeSubstitutions = (text: string): string => text.replaceAll(/\$(?=(?:public|private)_ipv[46])/g, '\\$');

/** The user data of a CoreOS node. coreos-cloudinit applies it again at each boot. */
export function renderCoreosUserData(input: UserDataInput): string {
  checkPlain(input);
  return cloudConfigText({
    coreos: {
      etcd2: etcd2(input.discoveryUrl),
      // fleetctl shows this address, and deisctl connects to it. The metadata are roles for units with placement
      // options.
      fleet: {
        'public-ip': '$private_ipv4',
        metadata: 'controlPlane=true,dataPlane=true,routerMesh=true',
        // How fast a dead node is detected depends on this.
        agent_ttl: '30s',
        // The default of 1 s is too short for etcd on a node that swaps: running units would be moved away. It must be
        // a number, because coreos-cloudinit ignores a string.
        etcd_request_timeout: 5,
      },
      // An automatic reboot would take down an etcd member and a copy of the data.
      update: { 'reboot-strategy': 'off' },
      units: coreosUnits(input).map(escapeContents),
    },
    write_files: files(input).map(({ path, permissions, content }) => ({
      path,
      permissions,
      owner: 'root',
      content: escapeSubstitutions(content),
    })),
  });
}

function etcd2(discoveryUrl: string | undefined): Record<string, string> {
  return {
    ...(discoveryUrl === undefined ? {} : { discovery: escapeSubstitutions(discoveryUrl) }),
    'advertise-client-urls': 'http://$private_ipv4:2379',
    'initial-advertise-peer-urls': 'http://$private_ipv4:2380',
    // Deis and deisctl connect to port 4001.
    'listen-client-urls': 'http://0.0.0.0:2379,http://0.0.0.0:4001',
    'listen-peer-urls': 'http://$private_ipv4:2380,http://$private_ipv4:7001',
    'data-dir': '/var/lib/etcd2',
  };
}

function escapeContents(unit: CoreosUnit): CoreosUnit {
  const dropIns = unit['drop-ins'];
  return {
    ...unit,
    ...(unit.content === undefined ? {} : { content: escapeSubstitutions(unit.content) }),
    ...(dropIns === undefined
      ? {}
      : { 'drop-ins': dropIns.map(({ name, content }) => ({ name, content: escapeSubstitutions(content) })) }),
  };
}

const files = (input: UserDataInput): NodeFile[] => [
  { path: BOOTSTRAP_KEY_FILE, permissions: '0600', content: input.bootstrapHostKey.privateFile },
  { path: `${BOOTSTRAP_KEY_FILE}.pub`, permissions: '0644', content: `${input.bootstrapHostKey.publicLine}\n` },
  ...platformPrograms(PROGRAMS_FOLDER),
  ...platformFiles(input.release),
  ...deisctlFiles(input),
];
