/** On each server of the user. It keeps the firewall, and undoes the cluster's changes without the extension. */
export const SERVER_TOOL = '/usr/local/sbin/deis-server';
export const UNDO_COMMAND = 'sudo deis-server undo';
/** The copy on a server is renewed only when the extension reaches that server. */
export const OLD_UNDO_WARNING =
  'First run "sudo deis-server kept" there. If that prints "Usage", the server has an older undo script, which also deletes your own Docker data and may remove sudo, git and nodejs.';

/** After this time a timer on the node starts the services that a drill has stopped. */
export const DRILL_TIMER_MINUTES = 5;

/** A cluster on servers has no address that could move to another node. */
export const WHEN_A_NODE_DIES =
  "No address moves when a node dies. With one record, such as the sslip.io name, visitors get no answer until that node is back. With a record for each node, a visitor who is sent to the dead one waits until the browser tries another, for up to three minutes. Delete the dead node's record to avoid that wait.";

/** A server's own firewall lets connections with this mark through. */
export const SERVER_OPEN_MARK = '0x08000000';

/** `vendor` is any private network that is not WireGuard. */
export type NetworkKind = 'wireGuard' | 'vendor';

/** Both kinds connect all servers of a new cluster. Each text lists the servers' addresses in it. */
export type NetworkChoice = Readonly<Record<NetworkKind, string>>;
