import type { Input, Requests, Result } from '../../protocol';
import type { FolderReport } from '../../protocol/folders';
import type { Outages } from '../cluster/outages';
import type { ClusterView } from '../cluster/clusterView';
import type { RedisReport } from '../cluster/redisRecord';
import type { CopyReport } from '../cluster/databaseServerRecord';
import type { Peers, Report } from '../cluster/peers';
import type { Builder } from '../deploy/builder';
import type { ImageStore } from '../deploy/imageStore';
import type { Incidents } from '../cluster/incidents';
import type { OwnContainers } from '../router/ownContainers';
import type { Router } from '../router/router';
import type { Stream } from '../stream';
import type { Changes } from '../system/timing';
import type { TrafficStore } from '../traffic/trafficStore';
import type { ApplySchema } from './sql/schemaOptions';
import type { RuleCode } from '../../core/model/gate';
import type { Finding, Proposal } from './proposal';

/** A rule of the gate. It changes nothing, and knows neither the entrance nor the consent. */
export type Rule = (agent: Agent, proposal: Proposal, signal: AbortSignal) => Promise<Finding[]> | Finding[];

/** The parts of the agent's daemon. `daemon/serve.ts` creates them and keeps them running. */
export interface Agent {
  /** The node's private address. */
  readonly address: string;
  /** The checksum of the running agent. */
  readonly sha256: string;
  readonly view: ClusterView;
  readonly peers: Peers;
  readonly containers: OwnContainers;
  readonly incidents: Incidents;
  readonly outages: Outages;
  readonly router: Router;
  readonly traffic: TrafficStore;
  readonly images: ImageStore;
  readonly builder: Builder;
  /** Applies a project's SQL files, whole or not at all. */
  readonly applySchema: ApplySchema;
  /** They look at files and databases, whose code depends on that for apps. So they are handed in. */
  readonly rules: Readonly<Record<RuleCode, Rule>>;
  /** What this node reports about its copy of the database. */
  readonly database: CopyReport;
  /** The same for Redis, once an app has one. */
  redis?: RedisReport;
  /** What this node reports about its alerts. */
  readonly alerts: { coversQuorum: boolean };
  /** What this node reports about the shared folders. */
  folders?: FolderReport[];
  /** The same for the memory of its processes. */
  memory?: Report['memory'];
  /** What this node reports while its isolation of sites is incomplete. */
  isolationGaps?: Report['isolationGaps'];
  /** The fingerprints of the access keys that this node has last given to its sshd. */
  appliedKeys?: string[];
  /** Since when this node has a reboot due. */
  rebootDueSince?: number | undefined;
  /** Since when its updates have failed. */
  updatesFailSince?: number | undefined;
  /** The ids of the changes of apps that this node is working on. */
  readonly changes: Set<string>;
  /** The pushes on this node that wait for another change. */
  readonly waitingPushes: Set<Stream>;
  /** Announce here when the report for other nodes has changed. */
  readonly news: Changes;
}

/** If the result has no fields, the handler need not return anything. */
type Outcome<Name extends keyof Requests> = keyof Result<Name> extends never ? unknown : Result<Name>;

/** What serves each request of the protocol. */
export type Handlers = {
  [Name in keyof Requests]: (agent: Agent, stream: Stream, input: Input<Name>) => Promise<Outcome<Name>>;
};
