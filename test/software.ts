import { describeSoftware } from '../src/core/watch/describe';
import { createDeisPlatform } from '../src/platforms/deis/platform';
import { findProcesses } from '../src/platforms/deis/model/processUnits';
import type { ObservedUnit } from '../src/core/model/cluster/snapshot';

/** `software` of a snapshot that a test writes by hand. */
export const DEIS = describeSoftware(createDeisPlatform());

/** Units of fleet, and the processes among them, for a snapshot that a test writes by hand. */
export const inFleet = (units: readonly ObservedUnit[], missingUnits: readonly string[] = []) => ({
  units,
  missingUnits,
  processes: findProcesses(units, missingUnits),
});
