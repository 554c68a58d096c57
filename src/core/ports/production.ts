import type { ProductionChange } from '../model/cluster/production';
import type { Run } from './step';

export interface Production {
  /** Stores the change in the cluster. What it does not name stays as it is. */
  change(run: Run, change: ProductionChange): Promise<void>;
}
