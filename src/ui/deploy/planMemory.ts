import type { Edits, Line, Plan } from '../../core/deploy/plan/plan';
import type { Services } from '../calls/services';
import type { KeptPlan } from '../../core/model/keptPlan';
import { withProgress } from '../progress';

/** The workspace has a copy of each plan, for a cluster with old agents, and for an app that was destroyed. */
const keyOf = (clusterId: string, app: string): string => `deploy.plan:${clusterId}/${app}`;

/** Version 0.4.0 stored only these fields. */
type Stored = Pick<KeptPlan, 'isPlanned' | 'usesCompose' | 'choices'>;

export const recallInWorkspace = ({ context }: Services, clusterId: string, app: string): Stored | undefined =>
  context.workspaceState.get(keyOf(clusterId, app));

export async function recallPlan(services: Services, clusterId: string, app: string): Promise<KeptPlan | undefined> {
  const { plans } = await services.operator.get();
  const kept = await withProgress(`Reading the plan of ${app}`, (progress) => plans.recall(clusterId, app, progress));
  const stored = recallInWorkspace(services, clusterId, app);
  return kept ?? (stored && { app, parts: {}, apps: {}, shown: [], ...stored });
}

/** The app must exist. */
export async function rememberPlan(services: Services, clusterId: string, kept: KeptPlan): Promise<void> {
  const { plans } = await services.operator.get();
  await services.context.workspaceState.update(keyOf(clusterId, kept.app), kept);
  await withProgress(`Storing the plan of ${kept.app}`, (context) => plans.keep(clusterId, kept, context));
}

/** A plan of version 0.4.0 has no parts. */
export function keptIdsOf(memory: KeptPlan | undefined): string[] {
  const { parts = {}, choices = {} } = memory ?? {};
  return Object.keys('/app' in parts ? parts : choices);
}

/** What the user has left out stays out, and so does what a released app has lost since. */
export function recallEdits({ lines, isReleased }: Plan, memory: KeptPlan | undefined): Edits {
  const unfinished = lines.flatMap((line) => (line.kind === 'app' && line.exists && !line.isDone ? line.app : []));
  const isOut = ({ id, isDone, kind, app }: Line): boolean =>
    !isDone &&
    kind !== 'dockerfile' &&
    (isReleased && !unfinished.includes(app) ? memory?.choices[id] !== undefined : memory?.choices[id] === false);
  return new Map(lines.filter(isOut).map(({ id }) => [id, { isChosen: false }]));
}

/** Notes about values are remembered only here, because the cluster must not learn of a value that was not sent. */
const toldKeyOf = (clusterId: string, app: string): string => `deploy.told:${clusterId}/${app}`;

export const recallTold = ({ context }: Services, clusterId: string, app: string): string[] =>
  context.workspaceState.get(toldKeyOf(clusterId, app)) ?? [];

export const rememberTold = ({ context }: Services, clusterId: string, app: string, told: string[]): Thenable<void> =>
  context.workspaceState.update(toldKeyOf(clusterId, app), told);
