/**
 * The list of etcd's members when there is no discovery URL. It is a drop-in, which the next cloud-config does not
 * overwrite.
 */
export const STATIC_MEMBERS_FILE = '/etc/systemd/system/etcd2.service.d/40-members.conf';

export interface StaticMember {
  /** The member's name in etcd. CoreOS uses the machine ID (ETCD_NAME=%m), and Deis relies on that. */
  readonly machineId: string;
  readonly privateAddress: string;
}

/** The same text for every node. `existing`: for a node that joins a cluster that has already formed. */
export function renderStaticMembers(
  token: string,
  members: readonly StaticMember[],
  state: 'new' | 'existing' = 'new',
): string {
  const cluster = members
    .map(({ machineId, privateAddress }) => `${machineId}=http://${privateAddress}:2380`)
    .join(',');
  // etcd refuses members together with a discovery URL, which the node's user data may contain.
  const discovery = state === 'existing' ? 'Environment=ETCD_DISCOVERY=\n' : '';
  return `[Service]
Environment=ETCD_NAME=%m
${discovery}Environment=ETCD_INITIAL_CLUSTER=${cluster}
Environment=ETCD_INITIAL_CLUSTER_STATE=${state}
Environment=ETCD_INITIAL_CLUSTER_TOKEN=${token}
`;
}

/** Exists when etcd has run before. It then has its members in there and ignores the drop-in. */
export const MEMBER_DATA = '/var/lib/etcd2/member';
