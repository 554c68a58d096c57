import type { AlertSettings } from '../model/cluster/alerts';
import type { Run } from './step';

/** The nodes report problems to a webhook, without the extension. */
export interface Alerts {
  /** Changes nothing unless a node can deliver a test message. Messages call the cluster by `name`. */
  setUp(run: Run, name: string, settings: AlertSettings): Promise<void>;
  /** For so many minutes, these nodes, the apps and the database raise no alarm. It replaces the last announcement. */
  announceMaintenance(run: Run, nodes: readonly string[], minutes: number): Promise<void>;
}
