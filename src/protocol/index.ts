/**
 * The contract between the extension and the agent on a Swarm node. Limits and rules for names are in `rules.ts`.
 * `declaration.ts` explains what each request declares besides its schemas. There are four ways to reach the agent:
 *
 * - **Install or update:** run `UPLOAD_COMMAND` with dist/agent.cjs on stdin, then `installCommand`. It prints one `AgentEvent`, `done`
 *   or `error`. It can be repeated, restarts only what changed, starts what is stopped, and ends when the agent answers.
 *   It never restarts the running Docker or router of a member: see `BEFORE_REBOOT`.
 * - **Calls** (`CALLS`): POST `encodeRequest(…)` to `CALL_PATH` on `SOCKET_PATH`. The body of the reply is a `done` or `error` event.
 * - **Streams** (`STREAMS`): run `STREAM_COMMAND` with `encodeRequest(…)` on stdin, for `deployArchive` followed by the archive. Each line of
 *   stdout is an `AgentEvent`; the last is `done` or `error`. Closing the channel cancels the request, and the old release stays.
 * - **A command in a terminal:** run `terminalCommand` with a pty. It exits with the command's code.
 */
import * as v from 'valibot';
import { REDIS_CALLS, REDIS_STREAMS, RedisStatus } from './redis';
import { healthCheckProblem, internalNameProblem, memoryProblem, SETTING_LIMITS } from '../core/model/appSettings';
import { MEMBERSHIP_MS, type Calls, type Streams, type CallDeclaration, type StreamDeclaration } from './declaration';
import { DATABASE_SERVER_CALLS, DatabaseStatus } from './databaseServer';
import { Certificate, HTTPS_CALLS } from './https';
import {
  commandLineProblem,
  commandProblem,
  configKeyProblem,
  configValueProblem,
  domainProblem,
  imageNameProblem,
  LIMITS,
  networkProblem,
  processTypeProblem,
} from './rules';
import { Address, AppName, Nothing, OfApp, ruled, text, whole } from './schemas';
import { MoverStatus, UPKEEP_CALLS, UpkeepStatus } from './upkeep';
import { APP_DATABASE_CALLS, APP_DATABASE_STREAMS, AppDatabases } from './appDatabases';
import { BACKUP_CALLS, BACKUP_STREAMS, BackupStatus } from './backups';
import { RESTORE_STREAMS } from './restores';
import { ROSTER_CALLS } from './roster';
import { CLUSTER_RESTORE_STREAMS } from './clusterRestores';
import { ALERT_CALLS, AlertStatus } from './alerts';
import { PRODUCTION_CALLS, ProductionStatus } from './production';
import { JobStatus } from './jobs';
import { FOLDER_CALLS, FOLDER_STREAMS, FolderStatus } from './sharedFolders';

export * from './events';

/** Raise this number with every released change of the agent. */
export const VERSION = 3;
/** The first agent that knows app settings, health checks, build values, scheduled jobs and trusted proxies. */
export const SETTINGS_VERSION = 2;
/** The oldest extension that the agent serves. `status` is served to all. */
export const OLDEST_CLIENT = 1;
/** The oldest agent that the extension works with. */
export const OLDEST_AGENT = 1;

export const AGENT_PATH = '/usr/local/lib/deis/agent.cjs';
/** Only root and the login user may connect to this socket. */
export const SOCKET_PATH = '/run/deis/agent.sock';
export const CALL_PATH = '/call';
/** This path and `STREAM_COMMAND` keep the released name for a stream. */
export const STREAM_PATH = '/job';
/** Every router answers paths that begin with it with 200, for any host that is not an app's. */
export const HEALTH_PATH = '/health-check';

/** `router`, `https` and `git` are public. `registry` is on the loopback, the others are on the private address. */
export const PORTS = {
  router: 80,
  https: 443,
  git: 2222,
  swarm: 2377,
  gossip: 7946,
  registry: 5000,
  images: 5002,
  peers: 5003,
} as const;
/** The only user at `PORTS.git`. */
export const GIT_USER = 'deis-git';
export const GIT_UNIT = 'deis-git.service';

/** The systemd unit of each part of a node. */
export const UNITS = {
  docker: 'docker.service',
  router: 'haproxy.service',
  registry: 'docker-registry.service',
  agent: 'deis-agent.service',
} as const;
export type Part = keyof typeof UNITS;

export const UPLOAD_PATH = '/usr/local/lib/deis/upload.cjs';
export const UPLOAD_COMMAND: readonly string[] = ['sudo', 'install', '-D', '-m', '644', '/dev/stdin', UPLOAD_PATH];
/** Settings in /etc/docker/daemon.json that the agent does not set are kept. */
export const installCommand = (privateAddress: string, user = 'core'): string[] => [
  ...['sudo', 'node', UPLOAD_PATH],
  ...['install', privateAddress, user],
];
export const STREAM_COMMAND: readonly string[] = ['node', AGENT_PATH, 'job'];
/** Runs `command` in a shell, in a new container of the current release. */
export const terminalCommand = (app: string, command: string): string[] => [
  ...['sudo', 'node', AGENT_PATH],
  ...['terminal', app, command],
];
/** Runs psql as the app's role, on the primary. Without a pty, it reads a script from stdin. */
export const psqlCommand = (app: string): string[] => ['node', AGENT_PATH, 'psql', app];

export const Domain = ruled(domainProblem);
export const Command = ruled(commandProblem);
const ProcessType = ruled(processTypeProblem);

const ConfigChanges = v.pipe(
  v.record(ruled(configKeyProblem), v.nullable(v.string())),
  v.rawCheck(({ dataset, addIssue }) => {
    for (const [key, value] of dataset.typed ? Object.entries(dataset.value) : []) {
      const message = configValueProblem(value ?? '1', key);
      if (message !== undefined) addIssue({ message });
    }
  }),
);

/** Only the settings that the owner has chosen. `AppSettings` in core describes them. */
export const Settings = v.object({
  memoryMb: v.exactOptional(
    v.nullable(
      v.pipe(
        v.number(),
        v.check(
          (megabytes) => memoryProblem(megabytes) === undefined,
          ({ input }) => memoryProblem(input) ?? '',
        ),
      ),
    ),
  ),
  healthCheck: v.exactOptional(ruled(healthCheckProblem)),
  buildValues: v.exactOptional(v.pipe(v.array(ruled(configKeyProblem)), v.maxLength(SETTING_LIMITS.buildValues))),
  stickySessions: v.exactOptional(v.boolean()),
  compression: v.exactOptional(v.boolean()),
  primaryDomain: v.exactOptional(v.nullable(Domain)),
  refuseStalePushes: v.exactOptional(v.boolean()),
  isPrivate: v.exactOptional(v.boolean()),
  commands: v.exactOptional(v.pipe(v.array(ruled(commandLineProblem)), v.maxLength(SETTING_LIMITS.commands))),
  internalName: v.exactOptional(v.nullable(ruled(internalNameProblem))),
});

export const Networks = v.pipe(v.array(ruled(networkProblem)), v.maxLength(SETTING_LIMITS.trustedProxies));

/** Something that went wrong with one process. */
export const Incident = v.object({
  /** The id of the process's container. */
  id: v.string(),
  app: v.string(),
  type: v.string(),
  number: v.number(),
  version: v.number(),
  /** An `IncidentKind`, or a kind that only a newer agent knows. */
  kind: v.string(),
  /** When it was last seen, in milliseconds since the epoch. */
  at: v.number(),
  /** Sentences for the user. Other nodes read them without a login, so they never quote the app's output. */
  detail: v.string(),
});
export type Incident = v.InferOutput<typeof Incident>;

/** A running container of an app, as its own node sees it. */
export const Container = v.object({
  id: v.pipe(v.string(), v.hexadecimal()),
  app: AppName,
  type: v.string(),
  /** Swarm's slot. Numbers may have gaps. */
  number: v.number(),
  version: v.number(),
  /** `up`: a web process listens; any other has run for some seconds. */
  state: v.picklist(['starting', 'up', 'stopping']),
  /** The port on the node's private address. Present only while routers may use it. */
  port: v.optional(whole(1, 65_535)),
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

export const Release = v.object({
  version: v.number(),
  /** `Deploy 4e3d2f1`, `Set A, B`, `Roll back to v3`. */
  summary: v.string(),
  /** Milliseconds since the epoch. */
  createdAt: v.number(),
  /** The computer or git key that has made it, if that is known. */
  by: v.optional(v.string()),
  /** False: it was made before the first deploy, or its image has been removed. */
  canRollBack: v.boolean(),
});
export type Release = v.InferOutput<typeof Release>;

export const Process = v.object({
  type: v.string(),
  number: v.number(),
  version: v.number(),
  /** `down`: wanted, but on no node that answers. */
  state: v.picklist(['starting', 'up', 'stopping', 'down']),
  /** The private address of its node. */
  node: v.optional(v.string()),
});
export type Process = v.InferOutput<typeof Process>;

export const App = v.object({
  name: v.string(),
  /** The wanted number for every type of the current release. Empty before the first deploy. */
  scale: v.record(v.string(), v.number()),
  processes: v.array(Process),
  /** The domains that were added to the app, which excludes APP.domain. */
  domains: v.array(v.string()),
  /** One for APP.domain and for each of its own. Absent at an agent without HTTPS. */
  certificates: v.optional(v.array(Certificate)),
  /** Newest first. The first is the current one. */
  releases: v.array(Release),
  configNames: v.array(v.string()),
  /** The kind of change that is under way, such as `deploy`. */
  busyWith: v.optional(v.string()),
  /** Absent at an agent without settings. */
  settings: v.optional(Settings),
  /** The newest of each kind that the current release has had lately, newest first. */
  incidents: v.optional(v.array(Incident)),
  /** All processes of a type fail their health check or keep ending. */
  isFailing: v.optional(v.boolean()),
  jobs: v.optional(v.array(JobStatus)),
  folder: v.optional(FolderStatus),
  /** It was restored, and the user has yet to say that the old cluster is gone. */
  isPaused: v.optional(v.boolean()),
});
export type App = v.InferOutput<typeof App>;

/** `hostKey` is the public line that all nodes show at `PORTS.git`. */
const GitAccess = v.object({
  hostKey: v.pipe(v.string(), v.regex(/^ssh-ed25519 [\w+/]+$/)),
  keys: v.array(v.object({ line: v.string(), comment: v.string(), fingerprint: v.string(), addedAt: v.number() })),
});

const Invitation = v.object({ swarmId: text(100), token: text(200), address: Address });

/** Every call can be repeated, except that a repeated `createApp` fails with `taken`. */
export const CALLS = {
  /** From the agent's memory, about 5 s behind a fault. It never waits for Swarm, and the short timeout lets the client ask another node soon. */
  status: { to: 'anyNode', timeoutMs: 10_000, input: Nothing, result: NodeStatus },
  /** One call to Swarm. Without quorum `isCurrent` is false: the apps are the last known, their processes are current. */
  apps: {
    to: 'anyNode',
    timeoutMs: 15_000,
    input: Nothing,
    result: v.object({
      apps: v.array(App),
      isCurrent: v.boolean(),
      alerts: v.optional(AlertStatus),
      production: v.optional(ProductionStatus),
    }),
  },
  createApp: { to: 'anyNode', waitsForQuorum: true, input: OfApp, result: Nothing },
  destroyApp: { to: 'anyNode', waitsForQuorum: true, input: OfApp, result: Nothing },
  config: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: OfApp,
    result: v.object({ values: v.record(v.string(), v.string()) }),
  },
  /** Every value that the app's output may hold, so that the client can hide them. The result is secret. */
  environments: {
    to: 'anyNode',
    waitsForQuorum: true,
    feature: 'A coding agent',
    ability: 'appSettings',
    input: OfApp,
    result: v.object({
      /** What each stored release would run with now, newest first. */
      releases: v.array(v.object({ version: v.number(), values: v.record(v.string(), v.string()) })),
      /** Further names and values: those of processes that Swarm still lists, also of failed releases, and the databases' spare logins. */
      others: v.array(v.tuple([v.string(), v.string()])),
      /** The releases whose values are among these. */
      versions: v.array(v.number()),
    }),
  },
  /** Requests the app's first page through a router. `Visit` in core describes the result. */
  visitApp: {
    to: 'anyNode',
    input: OfApp,
    result: v.object({ status: v.optional(v.number()), refusal: v.optional(v.string()) }),
  },
  /** These three end when the reachable routers have the change. */
  addDomain: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ app: AppName, domain: Domain }),
    result: Nothing,
  },
  removeDomain: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ app: AppName, domain: Domain }),
    result: Nothing,
  },
  setClusterDomain: { to: 'anyNode', input: v.object({ domain: Domain }), result: Nothing },
  /** Routers trust the X-Forwarded-* headers of requests from these networks. Replaces the list. */
  setTrustedProxies: {
    to: 'anyNode',
    waitsForQuorum: true,
    feature: 'Trusting a proxy',
    input: v.object({ networks: Networks }),
    result: Nothing,
  },
  /** Asks for one run of a scheduled job outside its schedule. A repeated `requestId` is ignored. */
  requestRun: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ app: AppName, name: text(100), requestId: text(100) }),
    result: Nothing,
  },
  ...HTTPS_CALLS,
  ...ALERT_CALLS,
  ...PRODUCTION_CALLS,
  ...APP_DATABASE_CALLS,
  ...BACKUP_CALLS,
  ...FOLDER_CALLS,
  ...REDIS_CALLS,

  gitAccess: { to: 'anyNode', input: Nothing, result: GitAccess },
  /** `appPort` is the port in the addresses of apps, if that is not the routers' own. */
  addGitKey: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ key: v.string(), comment: text(100), appPort: v.optional(whole(1, 65_535)) }),
    result: GitAccess,
  },
  removeGitKey: { to: 'anyNode', waitsForQuorum: true, input: v.object({ fingerprint: text(100) }), result: GitAccess },
  ...ROSTER_CALLS,
  ...UPKEEP_CALLS,
  ...DATABASE_SERVER_CALLS,

  /** Makes this node the first manager. */
  init: { to: 'chosenNode', timeoutMs: MEMBERSHIP_MS, input: Nothing, result: Nothing },
  /** The token is a secret. With `after`, the answer waits until the node at that address has its vote. */
  invite: { to: 'anyNode', changesNodes: true, input: v.object({ after: v.optional(Address) }), result: Invitation },
  /** Joins as a manager. The next node may begin when this one has its vote. */
  join: { to: 'chosenNode', timeoutMs: MEMBERSHIP_MS, input: Invitation, result: Nothing },
  /** Demotes and removes another node, dead or alive. Needs quorum. */
  removeMember: {
    to: 'anyNode',
    timeoutMs: MEMBERSHIP_MS,
    changesNodes: true,
    input: v.object({ nodeId: v.pipe(v.string(), v.regex(/^[a-z0-9]{1,64}$/)) }),
    result: Nothing,
  },
  /** Forgets the swarm and stops this node's processes, without telling the others. Then the node can join again. */
  leave: { to: 'chosenNode', timeoutMs: MEMBERSHIP_MS, changesNodes: true, input: Nothing, result: Nothing },
  /** After a lost quorum: makes this node the only manager, keeps the apps, and removes all other members. They join again by themselves. */
  recover: {
    to: 'chosenNode',
    timeoutMs: MEMBERSHIP_MS,
    changesNodes: true,
    input: v.object({ at: v.number() }),
    result: Nothing,
  },
} as const satisfies Calls;

const change = { app: AppName, startSeconds: v.optional(whole(1, LIMITS.startSeconds.most)) };
/** `source` names what is deployed in the release's summary, such as a commit. `port` takes the place of the image's own. */
const deploy = {
  ...change,
  source: v.optional(text(100)),
  port: v.optional(whole(1, 65_535)),
  /** The numbers of processes for types that the app has never had. */
  counts: v.optional(v.record(ruled(processTypeProblem), whole(0, LIMITS.processes))),
};
/** Used for one deploy, and not stored. */
const login = { username: text(1_000), password: text(16_384) };
/** The current release after the change. */
const Released = v.object({ version: v.number() });

/** A stream that changes an app ends when all reachable routers serve the change. The app must exist. */
export const STREAMS = {
  /** The archive is a plain, complete tar with `Dockerfile`, and perhaps `Procfile`, at its top. */
  deployArchive: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({
      ...deploy,
      logins: v.optional(v.array(v.object({ ...login, registry: text(300) }))),
      /** From the folder's .env files, with their references to other values. */
      publicValues: v.optional(v.record(v.string(), text(LIMITS.configBytes))),
      /** The text of app.json, or an empty text if the app has none. Absent: it is read from the archive. */
      appJson: v.optional(text(LIMITS.textFileBytes)),
      /** What shows that the app stores uploads, such as `multer`. */
      uploads: v.optional(text(100)),
    }),
    result: Released,
  },
  deployImage: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({
      ...deploy,
      image: ruled(imageNameProblem),
      login: v.optional(v.object(login)),
      procfile: v.optional(text(LIMITS.textFileBytes)),
    }),
    result: Released,
  },
  ...APP_DATABASE_STREAMS,
  ...BACKUP_STREAMS,
  ...REDIS_STREAMS,
  ...RESTORE_STREAMS,
  ...CLUSTER_RESTORE_STREAMS,
  ...FOLDER_STREAMS,
  /** A null removes the value. If nothing changes, no release is made. */
  setConfig: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ ...change, values: ConfigChanges }),
    result: Released,
  },
  /** Settings that are not named keep their value. No release is made. */
  setSettings: {
    to: 'anyNode',
    waitsForQuorum: true,
    feature: 'App Settings',
    input: v.object({ ...change, settings: Settings }),
    result: Nothing,
  },
  /** Makes a new release with the image and the config of an old one. */
  rollBack: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ ...change, version: whole(1, 1e9) }),
    result: Released,
  },
  /** Types that are not named keep their number. */
  scale: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ ...change, counts: v.record(ProcessType, whole(0, LIMITS.processes)) }),
    result: Nothing,
  },
  /** Replaces the processes one by one, without a new release. */
  restart: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ ...change, type: v.optional(ProcessType) }),
    result: Nothing,
  },
  /** Sends `log` events: the last lines of all processes by time, then new ones if `follow` is set. Needs no quorum. */
  logs: {
    to: 'anyNode',
    input: v.object({ app: AppName, lines: whole(0, LIMITS.logLines), follow: v.boolean() }),
    result: Nothing,
  },
  /** Runs a command without a terminal, and sends `output` events. */
  run: {
    to: 'anyNode',
    waitsForQuorum: true,
    input: v.object({ app: AppName, command: Command }),
    result: v.object({ exitCode: v.number() }),
  },
} as const satisfies Streams;

export type Requests = typeof CALLS & typeof STREAMS;
export type CallName = keyof typeof CALLS;
export type StreamName = keyof typeof STREAMS;
export type Input<Name extends keyof Requests> = v.InferOutput<Requests[Name]['input']>;
export type Result<Name extends keyof Requests> = v.InferOutput<Requests[Name]['result']>;

export const isCall = (name: string): name is CallName => Object.hasOwn(CALLS, name);

export const declarationOf = (name: keyof Requests): CallDeclaration | StreamDeclaration =>
  isCall(name) ? CALLS[name] : STREAMS[name];

/** A request is one line of JSON. `by` is the name of the sender's computer, for the releases that the request makes. */
export const encodeRequest = <Name extends keyof Requests>(name: Name, input: Input<Name>, by?: string): string =>
  `${JSON.stringify({ version: VERSION, oldestAgent: OLDEST_AGENT, knowsDatabases: true, by, name, input })}\n`;

/** Stored with the release. Extensions of every version recognize a completed rollback by it, so it must not be reworded. */
export const rollBackSummary = (version: number): string => `Roll back to v${version}`;
