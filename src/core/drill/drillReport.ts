/** The result of a drill, as plain JSON. Part of the public automation API. All times are in the cluster's time. */
export interface DrillReport {
  readonly cluster: string;
  /** The nodes that were powered off. */
  readonly nodes: readonly string[];
  /** Absent: no app is deployed, so the health check of the routers was requested. */
  readonly app?: string;
  /** Whether a visitor got an answer to every request from the power-off on, without waiting for a dead address. */
  readonly keptAnswering: boolean;
  /** The verdict, in one sentence: how many seconds visitors got no answer. */
  readonly summary: string;
  readonly offSeconds: number;
  /** How long this computer was asleep or offline after the power-off. Absent: not at all. */
  readonly notMeasuredSeconds?: number;
  /** `web` first, which is what a visitor got. If there is an app, `routers` has the health checks of the routers. */
  readonly parts: readonly PartReport[];
  /** The same page as `web`, requested without DNS from the routers that stayed on. */
  readonly livingRouters: PartReport;
  /** Units that moved, in the order in which they ran again. */
  readonly moved: readonly MoveReport[];
  /** Units that did not run on another node before the nodes were powered on. */
  readonly notMoved: readonly string[];
  /** What ran before the drill and did not run at its end. */
  readonly notBack: readonly string[];
  /** The platform's data after the nodes were on again. Absent: the platform has no storage of its own. */
  readonly data?: DataReport;
  /** Absent: the cluster has no reserved IP, or its node stayed on. */
  readonly reservedIp?: ReservedIpReport;
  /** Absent: the cluster has no database that takes writes. */
  readonly database?: DatabaseReport;
  /** The same for the Redis of one app. */
  readonly redis?: DatabaseReport;
  readonly markdown: string;
}

export interface DatabaseReport {
  readonly rowsAcknowledged: number;
  /** Acknowledged rows that were missing at the end. Null: the rows could not be read. */
  readonly rowsLost: number | null;
  readonly secondsWithoutWrites: number;
  /** The primary and the number of current copies at the end. */
  readonly primary: string | null;
  readonly copies: number;
}

export interface ReservedIpReport {
  readonly address: string;
  /** The extension moves it before the power-off, the cluster after it. */
  readonly by: 'extension' | 'cluster';
  readonly from: string;
  /** Null: it did not move. */
  readonly to: string | null;
  /** How long the move took. If the cluster moved the address, the time counts from the power-off. */
  readonly seconds: number | null;
}

export interface DataReport {
  /** The share of the data that is fully replicated. Null: the storage did not answer. */
  readonly replicatedPercent: number | null;
  /** The time from the power-on to this reading. */
  readonly afterSeconds: number;
}

export interface PartReport {
  /** `web`, `livingRouters`, `routers`, or a part of the platform. */
  readonly part: string;
  /** From the power-off on. */
  readonly requests: number;
  readonly failed: number;
  /** Answered, but not by the router that was tried first. A visitor tries another only after a refusal. */
  readonly answeredByAnother: number;
  /** Zero only if no request failed. */
  readonly longestGapSeconds: number;
  /** When it did not answer, in seconds after the power-off. `to` is null if it never answered again. */
  readonly gaps: readonly { readonly from: number; readonly to: number | null }[];
  /** After the power-off. 0: it did not stop. Null: it did not recover until the nodes were powered on. */
  readonly recoveredAfterSeconds: number | null;
  /** The precision of the gaps and of the recovery time: the time between two requests. */
  readonly precisionSeconds: number;
}

export interface MoveReport {
  readonly unit: string;
  readonly from: string;
  readonly to: string;
  readonly afterSeconds: number;
}
