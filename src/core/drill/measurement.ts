import type { ReservedIpReport, DataReport } from './drillReport';
import type { MovedUnit } from './monitor';
import type { PreparedDrill } from './prepareDrill';
import type { MeasuredWrites } from './rowWriter';
import type { Sample } from './samples';
import type { NameChange } from './visitor';
import type { DrillSupport } from '../ports/platform';

/** Everything that a drill has measured. Times are the provider's milliseconds since the epoch. */
export interface DrillMeasurement extends Pick<PreparedDrill, 'plan' | 'placement' | 'target' | 'visited'> {
  readonly cluster: Pick<PreparedDrill['cluster'], 'name' | 'software'>;
  readonly support: DrillSupport;
  readonly startedAt: number;
  /** When the first node was off. */
  readonly offAt: number;
  /** When the nodes were powered on again. */
  readonly onAt: number;
  readonly endedAt: number;
  /** By the id of the part. */
  readonly samples: Readonly<Record<string, readonly Sample[]>>;
  readonly nameChanges: readonly NameChange[];
  readonly moved: readonly MovedUnit[];
  /** Units that could move but had not when the nodes were powered on. */
  readonly notMoved: readonly string[];
  /** What ran before and did not run at the end. */
  readonly notBack: readonly string[];
  readonly data?: DataReport;
  readonly database?: MeasuredWrites;
  readonly redis?: MeasuredWrites;
  readonly reservedIp?: ReservedIpReport;
}
