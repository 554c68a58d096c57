import type { AppOperations } from '../../../apps/appOperations';
import type { DatabaseOperations } from '../../../database/databaseOperations';
import type { SendRequest } from '../../../operations/ask';
import type { OperatorParts } from '../../../operations/operatorParts';
import type { RedisOperations } from '../../../redis/redisOperations';
import type { PlanOperations } from '../../planOperations';
import type { Deployed } from '../../release/appDeploy';
import type { Rollout } from '../../release/rollout';
import type { DeployCaller } from './caller';
import type { Deployment } from './deployment';
import type { Planner } from '../../drafts/planner';

/** The other operations that a deploy calls. */
export interface DeployAreas {
  readonly ask: SendRequest;
  readonly apps: AppOperations;
  readonly plans: PlanOperations;
  readonly planner: Planner;
  readonly databases: DatabaseOperations;
  readonly redis: RedisOperations;
}

/** What each step of one deploy works with. */
export interface Flow extends DeployAreas, DeployCaller {
  readonly parts: OperatorParts;
  /** Locks the apps in this window while `work` runs, and explains its failure. */
  withRollout(deployment: Deployment, work: (rollout: Rollout) => Promise<Deployed[]>): Promise<Deployed[]>;
}
