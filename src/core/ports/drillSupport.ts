import type { NodeConnection } from './nodeConnection';
import type { Run } from './step';
import type { UnitInstance } from '../model/snapshot';

/** A part of the platform that is asked once a second, through a node that stays on. */
export interface DrillProbe {
  /** `part` in the result of a drill. */
  readonly id: string;
  readonly title: string;
  /** Requests at once. An SSH connection has eight channels. */
  readonly maxWaiting: number;
  isUp(run: Run, node: NodeConnection): Promise<boolean>;
}

export interface StoredDataState {
  /** Why another failure may lose data. */
  readonly weakness?: string;
  /** Whether the drill must set `noout`. Not if the user has set it. */
  readonly needsNoout: boolean;
}

/** Where a platform keeps data in several copies. Its flag `noout` keeps it from giving up nodes that are off. */
export interface DrillStorage {
  readonly name: string;
  check(run: Run): Promise<StoredDataState>;
  setNoout(run: Run): Promise<void>;
  /** Resolves with whether the flag is gone. */
  unsetNoout(run: Run): Promise<boolean>;
  /** How much of the data has all its copies. Null: no answer. Undefined: this cluster has no storage. */
  readPercent(run: Run): Promise<number | null | undefined>;
}

/** What a fault drill measures besides the visitor and the routers. */
export interface DrillSupport {
  /** How long a drill takes, at least and at most. */
  readonly minutes: readonly [number, number];
  readonly probes: readonly DrillProbe[];
  /** The report's sentence on how the probes and the moves were measured. */
  readonly method: string;
  /** What runs now, as one node sees it. The names are those of the snapshot. */
  listUnits(run: Run, node: NodeConnection): Promise<readonly UnitInstance[]>;
  /** For a part of the platform that runs on one node: "database", and how much its loss interrupts. An app's process counts 3. */
  readonly describeUnit?: (unit: string) => { readonly role: string; readonly weight: number } | undefined;
  readonly storage?: DrillStorage;
}
