import type { AppOperations } from '../../apps/appOperations';
import type { OperationContext } from '../../model/cluster/requests';
import type { PlatformRun } from '../../ports/platform';

export interface OpenCluster {
  readonly id: string;
  readonly run: PlatformRun;
  readonly apps: AppOperations;
  /** As far as the last snapshot knows it. */
  readonly domain: string | undefined;
  readonly context: OperationContext;
}
