/** What a node reports about itself. */
import * as v from 'valibot';
import { BackupStatus } from '../core/model/data/backupShapes';
import { AppDatabases } from './database/apps';
import { DatabaseStatus } from './database/server';
import { RedisStatus } from './redis';
import { AppName, integer } from './schemas';
import { MoverStatus, UpkeepStatus } from './upkeep';
import { MAX_PORT } from '../core/model/network';

/** A running container of an app, as its own node sees it. */
export const Container = v.object({
  id: v.pipe(v.string(), v.hexadecimal()),
  app: AppName,
  type: v.string(),
  /** Swarm's slot. Numbers may have gaps. */
  number: v.number(),
  version: v.number(),
  /** It also differs after a restart. Absent at an agent before version 10. */
  generation: v.optional(v.string()),
  /** `up`: a web process listens; any other has run for some seconds. */
  state: v.picklist(['starting', 'up', 'stopping']),
  /** The port on the node's private address. Present only while routers may use it. */
  port: v.optional(integer(1, MAX_PORT)),
  /** `missed`: it has failed its last health check. `failing`: it has failed so many that routers prefer any other process. */
  health: v.optional(v.picklist(['missed', 'failing'])),
});
export type Container = v.InferOutput<typeof Container>;

export const Member = v.object({
  id: v.string(),
  hostname: v.string(),
  /** The private address. Empty while the node joins. */
  address: v.string(),
  isManager: v.boolean(),
  isLeader: v.boolean(),
  /** What the leader says of this manager. It lags some seconds behind a fault. */
  isReachable: v.boolean(),
  /** The state that Swarm reports: `ready`, `down`, `unknown` or `disconnected`. It lags up to 30 s. */
  state: v.string(),
  /** Whether Swarm places processes on it: `active`, `pause` or `drain`. `isHeld`: the leader has set it, not the owner. */
  availability: v.optional(v.string()),
  isHeld: v.optional(v.boolean()),
  /** As its agent last stored it in Swarm. Absent for version 1. */
  agentVersion: v.optional(v.number()),
  /** Its agent has answered this node in the last seconds. */
  answers: v.boolean(),
});
export type Member = v.InferOutput<typeof Member>;

export const NodeStatus = v.object({
  /** `sha256` is that of the running agent.cjs, in hex. */
  agent: v.object({ version: v.number(), oldestClient: v.number(), sha256: v.string() }),
  address: v.string(),
  /** Absent: the node is in no swarm. */
  nodeId: v.optional(v.string()),
  /** A leader has just answered this node, and reaches most managers. */
  hasQuorum: v.boolean(),
  /** Without quorum these are the last known members: none is leader or reachable, and only `answers` is current. */
  members: v.array(Member),
  /** Apps answer at APP.domain. */
  domain: v.optional(v.string()),
  /** When the node last learned of a change of members or apps, in milliseconds since the epoch. */
  changedAt: v.optional(v.number()),
  /** `at` of the last recovery that the node knows of. */
  recoveredAt: v.optional(v.number()),
  /** Whether each part answers now. */
  parts: v.object({ docker: v.boolean(), router: v.boolean(), registry: v.boolean(), agent: v.boolean() }),
  containers: v.array(Container),
  /** Images of kept releases that this node has yet to copy. */
  missingImages: v.number(),
  disk: v.object({ freeBytes: v.number(), totalBytes: v.number() }),
  /** Absent: the agent is too old to drain and update its node. */
  upkeep: v.optional(UpkeepStatus),
  /** Present if the cluster has a token to move its reserved IP. */
  mover: v.optional(MoverStatus),
  /** The names of the Swarm configs that this agent can't read. While there is one, its clean-up removes nothing. */
  unreadableRecords: v.optional(v.array(v.string())),
  trustedProxies: v.optional(v.array(v.string())),
  /** Present once the setup of the database server has begun. */
  database: v.optional(DatabaseStatus),
  appDatabases: v.optional(AppDatabases),
  backups: v.optional(BackupStatus),
  redis: v.optional(v.array(RedisStatus)),
});
export type NodeStatus = v.InferOutput<typeof NodeStatus>;
