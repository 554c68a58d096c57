import type { AppBeforeDatabase } from '../model/data/database';
import { additionalNameOf } from '../model/data/databaseNames';
import type { OperationContext } from '../model/cluster/requests';
import type { DatabaseOperations, DatabasePlan } from './databaseOperations';

/** Adds these databases of `plan`. The user has agreed to the data that they inherit, and to the variables that they replace. */
export async function addWanted(
  databases: DatabaseOperations,
  clusterId: string,
  plan: DatabasePlan,
  wanted: readonly AppBeforeDatabase[],
  context: OperationContext,
): Promise<void> {
  const inherit = wanted.some(({ existing }) => existing === 'kept');
  const replace = wanted.some(({ hasOwnVariable }) => hasOwnVariable);
  const names = wanted.filter((each) => each !== plan).map(({ app }) => additionalNameOf(app));
  if (wanted.includes(plan)) await databases.add(clusterId, plan.app, context, { inherit, replace });
  if (names.length > 0) await databases.add(clusterId, plan.app, context, { inherit, replace, names });
}
