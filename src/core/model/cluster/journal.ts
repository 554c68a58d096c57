import * as v from 'valibot';
import { accessKeySchema } from './access';
import { nodeNames } from './names';
import { PLATFORM_NAMES, type ClusterNode, type ClusterSpec } from './cluster';
import type { StepSnapshot } from './snapshot';
import { serverLoginSchema } from '../machines/serverLogin';
import { PROVIDER_NAMES } from '../machines/providers';

/**
 * The journal records what is about to be done, with which ids and in which account. It is written before each effect,
 * so that the effect can be found after an interruption. The actual state is read from the cloud, etcd and fleet.
 */
const spec = v.pipe(
  v.object({
    provider: v.picklist(PROVIDER_NAMES),
    platform: v.exactOptional(v.picklist(PLATFORM_NAMES)),
    prefix: v.string(),
    regionSlug: v.string(),
    sizeSlug: v.string(),
    image: v.union([v.string(), v.number()]),
    instances: v.pipe(v.number(), v.integer(), v.minValue(1)),
    domain: v.optional(v.string()),
    dnsZone: v.optional(v.string()),
    reservedIp: v.exactOptional(v.boolean()),
    bootstrap: v.picklist(['discovery', 'static']),
    routerMeshSize: v.number(),
    swapSizeMb: v.number(),
    release: v.optional(v.string(), '1.13.4'),
    installPlatform: v.boolean(),
    openPorts: v.boolean(),
    httpsDirectory: v.exactOptional(v.string()),
    stepByStep: v.exactOptional(v.boolean()),
  }),
  v.transform(({ domain, dnsZone, ...rest }): ClusterSpec => ({
    ...rest,
    ...(domain === undefined ? {} : { domain }),
    ...(dnsZone === undefined ? {} : { dnsZone }),
  })),
);

const node = v.object({
  name: v.string(),
  instanceId: v.optional(v.number()),
  publicAddress: v.optional(v.string()),
  privateAddress: v.optional(v.string()),
  /** OpenSSH public key lines. Empty until the node has generated its own key. */
  hostKeys: v.array(v.string()),
  /** Only for a server of the user. */
  login: v.optional(serverLoginSchema),
});

const leaving = v.object({
  instanceId: v.optional(v.number()),
  publicAddress: v.optional(v.string()),
  privateAddress: v.optional(v.string()),
  /** The id in etcd. A new machine may get the address of the old one, so the address does not identify the member. */
  memberId: v.optional(v.string()),
  /** Other machines with the node's name and the cluster's tag. They are deleted with it. */
  namesakeIds: v.optional(v.array(v.number())),
  /** Notes for the user about what remains on their server. Present once the server has been released. */
  left: v.optional(v.array(v.string())),
});

const nodeChange = v.object({
  verb: v.picklist(['replace', 'add', 'remove']),
  node: v.string(),
  /** The node's resources when the change began. Absent: it had none. */
  leaving: v.optional(leaving),
  /** The record that the node will have on its new server. Only for the user's own servers. */
  arriving: v.optional(node),
});

const dnsRecord = v.object({
  /** The domain in the account. */
  zone: v.string(),
  type: v.string(),
  name: v.string(),
  data: v.string(),
  /** Absent until the reply to the create call arrives. */
  id: v.optional(v.number()),
});

const step = v.object({
  id: v.string(),
  title: v.string(),
  state: v.picklist(['pending', 'running', 'done', 'failed']),
  detail: v.optional(v.string()),
});

export const journalSchema = v.object({
  version: v.literal(1),
  id: v.string(),
  /** Absent for clusters of earlier versions, which users and API callers know by their id. */
  name: v.optional(v.string()),
  spec,
  /** Milliseconds since the epoch, by the provider's clock. */
  createdAt: v.number(),
  /** The user whose token created the cluster. */
  accountUuid: v.string(),
  /**
   * The team that owns the machines. Absent in journals of earlier versions until a token has shown a resource of the
   * cluster.
   */
  teamUuid: v.optional(v.string()),
  /** SHA-256 of fleet's archive, computed before the first machine is created, since none is published. */
  fleetSha256: v.optional(v.string()),
  /** For each component whose image is not on Docker Hub, the image at another registry. */
  images: v.optional(v.record(v.string(), v.string())),
  domain: v.optional(v.string()),
  /** The DNS records that were created for this cluster. Records of the user are never in the list. */
  dnsRecords: v.optional(v.array(dnsRecord)),
  /** The reserved IP that was created for this cluster, never one of the user. Only the provider knows which node has it. */
  reservedIp: v.optional(
    v.object({
      address: v.string(),
      movesByItself: v.optional(v.boolean()),
      /** The cluster has a token, but can't move the address with it. */
      tokenProblem: v.optional(v.string()),
      /** Earlier addresses that were deleted, until the domain and the DNS records have the new one. */
      replaces: v.optional(v.array(v.string())),
    }),
  ),
  /** Reserved IPs that may be the user's, and that are billed once the cluster is gone. They are named, never deleted. */
  otherReservedIps: v.optional(v.array(v.string())),
  /** A creation request for this machine has no reply yet. `others`: the account's reserved IPs before the call. */
  reservedIpRequest: v.optional(v.object({ instanceId: v.number(), at: v.number(), others: v.array(v.string()) })),
  /** What went wrong with the reserved IP without failing the setup. Configure Platform clears it. */
  reservedIpProblem: v.optional(v.string()),
  /** The public host key that the first login accepts. */
  bootstrapHostKey: v.optional(v.string()),
  sshKey: v.optional(
    v.object({
      fingerprint: v.string(),
      isOurs: v.boolean(),
      id: v.optional(v.number()),
      /** The provider has accepted the key, but has not shown it yet. */
      isPending: v.optional(v.boolean()),
    }),
  ),
  firewallId: v.optional(v.string()),
  /** The setup has opened the public ports and will not do so again: the user may close them. */
  arePortsOpened: v.optional(v.boolean()),
  /**
   * `registering`: the setup registers the administrator and closes registration. `settled`: both are done, or were not needed. The
   * setup will not do so again.
   */
  admin: v.optional(v.picklist(['registering', 'settled'])),
  /** When machines were requested. Present until the reply arrives and the machines are visible. */
  machinesRequestedAt: v.optional(v.number()),
  /** The platform's domain if the owner has set it with deisctl: its DNS records are the owner's, too. */
  ownersDomain: v.optional(v.string()),
  nodes: v.array(node),
  /** The last revision of the cluster's roster that this journal has agreed with, and the checksum of the shared fields then. */
  agreed: v.optional(v.object({ revision: v.number(), sha256: v.string() })),
  /** The id under which this computer holds the cluster's lease. Present until the lease is given back. */
  leaseId: v.optional(v.string()),
  /** The keys that may log in to the nodes, as last read from the cluster. */
  accessKeys: v.optional(v.array(v.object({ ...accessKeySchema.entries, isOwn: v.boolean() }))),
  /** etcd has formed its cluster: new machines don't become members by themselves. */
  isFormed: v.optional(v.boolean()),
  /** The latest transient unit that was started on a node. It may still run when the window is closed. The field keeps its released name. */
  job: v.optional(v.object({ unit: v.string(), node: v.string() })),
  /** The change of the nodes that is in progress. Written before its first effect and removed after its last. */
  nodeChange: v.optional(nodeChange),
  /** Update Nodes has not ended. `current` may be rebooting. */
  nodeUpdate: v.optional(
    v.object({ startedAt: v.number(), done: v.array(v.string()), current: v.optional(v.string()) }),
  ),
  /** Resize Nodes has shut this node down, and has yet to see it return. */
  resizingNode: v.optional(v.string()),
  /** Add Node adds no router beyond this number: before Remove Node there were fewer routers than nodes. */
  maxRouters: v.optional(v.number()),
  /** Recover Quorum is in progress, with the data of the node `newest` and the other nodes that are still alive. */
  recovery: v.optional(
    v.object({
      startedAt: v.number(),
      newest: v.string(),
      others: v.array(v.string()),
      /** Nodes that are given up. */
      lost: v.optional(v.array(v.string())),
      /** etcd runs with the data of `newest`, without the other members. */
      isForced: v.optional(v.boolean()),
    }),
  ),
  /** Since Recover Quorum, the components are spread over each new node. `moving` is stopped for that and must be launched again. */
  spreading: v.optional(v.object({ moving: v.optional(v.string()) })),
  /** A delete call was made: the rest of the cluster can only be deleted. */
  isDestroying: v.boolean(),
  /** `steps` and `problem` before an unfinished destroy, to restore them if it deletes nothing. */
  beforeDestroy: v.optional(v.object({ steps: v.array(step), problem: v.optional(v.string()) })),
  steps: v.array(step),
  /** The setup has been completed at least once. */
  wasSetUp: v.optional(v.boolean()),
  /** Add Database has set up the nodes. It is absent if another computer has done that. */
  hasDatabaseServer: v.optional(v.boolean()),
  /** Why deis-builder does not run. The setup continues without it. */
  builderProblem: v.optional(v.string()),
  /** A problem that did not fail the setup, such as an open port that does not answer. */
  problem: v.optional(v.string()),
});

export type Journal = v.InferOutput<typeof journalSchema>;
export type JournalNode = Journal['nodes'][number];
export type JournalRecord = v.InferOutput<typeof dnsRecord>;
export type NodeChange = v.InferOutput<typeof nodeChange>;
export type LeavingNode = v.InferOutput<typeof leaving>;

/** The journal of a new cluster, which has no resources yet. */
export function newJournal(
  id: string,
  wanted: ClusterSpec,
  facts: { accountUuid: string; teamUuid?: string; createdAt: number },
): Journal {
  return {
    version: 1,
    id,
    spec: wanted,
    ...facts,
    nodes: nodeNames(wanted).map((name) => ({ name, hostKeys: [] })),
    isDestroying: false,
    steps: [],
  };
}

/** The nodes that have a machine. */
export function clusterNodes(journal: Journal): ClusterNode[] {
  return journal.nodes.flatMap(({ name, instanceId, publicAddress, privateAddress }) =>
    instanceId === undefined
      ? []
      : [
          {
            name,
            instanceId,
            ...(publicAddress === undefined ? {} : { publicAddress }),
            ...(privateAddress === undefined ? {} : { privateAddress }),
          },
        ],
  );
}

export const stepSnapshots = ({ steps }: Pick<Journal, 'steps'>): StepSnapshot[] =>
  steps.map(({ detail, ...rest }) => ({ ...rest, ...(detail === undefined ? {} : { detail }) }));
