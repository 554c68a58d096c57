/** Which agents and extensions work together. A feature is implemented once, and an agent that is too old for it must be updated. */

/** Raise this number with every released change of the agent. */
export const VERSION = 11;
/** The floor: every member needs this version, except for `FROZEN`. It stays below `VERSION`, so that a node that is down during an update blocks nothing. */
export const OLDEST_AGENT = 10;
/** The oldest extension that the agent serves in full. `status` is served to all. */
export const OLDEST_CLIENT = 11;
/** The oldest extension that may send `FROZEN`. Earlier ones would change nodes without regard for the database, Redis or the roster. */
export const OLDEST_FROZEN_CLIENT = 3;

/** The requests that are sent to agents of every version, so their form never changes. */
export const FROZEN_REQUESTS = [
  // The Clusters view.
  ...(['status', 'apps', 'appDatabases', 'listRedis', 'gitAccess'] as const),
  // The list of nodes, the lease, and who may log in.
  ...(['readRoster', 'storeRoster', 'takeLease', 'renewLease', 'endLease'] as const),
  ...(['addAccessKey', 'revokeAccessKey', 'removeGitKey'] as const),
  // Powering, updating, replacing, recovering and destroying nodes.
  ...(['init', 'invite', 'join', 'removeMember', 'leave', 'recover', 'setClusterDomain'] as const),
  ...(['takeTurn', 'endTurn', 'announceMaintenance', 'stopReleaseCommand', 'checkApp', 'folderStorage'] as const),
  ...(['giveAddressToken', 'withdrawAddressToken', 'setDroplets'] as const),
  ...([
    'checkDatabaseNode',
    'installDatabase',
    'dropDatabaseMember',
    'inspectDatabaseCopy',
    'recoverDatabase',
  ] as const),
  // Reading logs and saving data.
  ...([
    'logs',
    'searchLogs',
    'traffic',
    'config',
    'copyData',
    'listFiles',
    'readFile',
    'databaseLogin',
    'redisLogin',
  ] as const),
  ...(['dumpDatabase', 'backUpNow', 'listBackups', 'downloadBackup', 'backupPassphrase'] as const),
];

/** `feature` is the subject of the sentence. */
export const oldAgentsMessage = (feature: string, nodes: string): string =>
  `${feature} needs a newer agent on ${nodes}. Run Repair Cluster, which updates the agents without a reboot.`;
