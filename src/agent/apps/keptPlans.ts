/** A folder's plan is in the record of its own app, and also covers the folder's other apps. */
import { type KeptPlan, plannedApp } from '../../core/model/keptPlan';
import type { Result } from '../../protocol';
import { PLAN_VERSION } from '../../protocol/deploy/keptPlan';
import { type State, readState, updateApp } from '../cluster/records';
import { requireAgents } from '../cluster/versions';
import type { Agent } from './agent';

export function findPlan({ apps }: Pick<State, 'apps'>, app: string): KeptPlan | undefined {
  const own = apps.find(({ name }) => name === app);
  return own && (own.plan ?? apps.find(({ plan }) => plannedApp(plan, app) !== undefined)?.plan);
}

export async function readPlan(app: string): Promise<Result<'readPlan'>> {
  const state = await readState();
  return { plan: findPlan(state, app), builtOn: state.apps.find(({ name }) => name === app)?.builtOn };
}

/** An older leader would not know the workers' time to stop, and would restart them without it. */
export async function keepPlan(agent: Agent, plan: KeptPlan): Promise<void> {
  requireAgents(agent, PLAN_VERSION, 'Keeping a plan');
  await updateApp(plan.app, (record) => ({ ...record, plan }));
}
