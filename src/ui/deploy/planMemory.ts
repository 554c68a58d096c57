import type { Edits, Line, Plan } from '../../core/deploy/plan/plan';
import type { Services } from '../calls/services';

/** What the workspace keeps of an app's plan. It has no values. */
export interface PlanMemory {
  /** False: the app was released without a plan, so it is deployed from the folder's Dockerfile alone. */
  readonly isPlanned: boolean;
  readonly usesCompose: boolean;
  /** Whether each line was chosen, by its id. */
  readonly choices: Readonly<Record<string, boolean>>;
}

interface Where {
  readonly clusterId: string;
  readonly app: string;
}

type State = Pick<Services, 'context'>;

const keyOf = ({ clusterId, app }: Where): string => `deploy.plan:${clusterId}/${app}`;

export const recallPlan = ({ context }: State, where: Where): PlanMemory | undefined =>
  context.workspaceState.get<PlanMemory>(keyOf(where));

export async function rememberPlan(
  services: State,
  clusterId: string,
  plan: Plan,
  facts: Omit<PlanMemory, 'choices'>,
): Promise<void> {
  const where = { clusterId, app: plan.app };
  const choices = {
    ...recallPlan(services, where)?.choices,
    ...Object.fromEntries(plan.lines.map(({ id, isChosen }) => [id, isChosen])),
  };
  await services.context.workspaceState.update(keyOf(where), { ...facts, choices });
}

/** What the user has left out stays out, and so does what a released app has lost since. */
export function recallEdits({ lines, isReleased }: Plan, memory: PlanMemory | undefined): Edits {
  const unfinished = lines.flatMap((line) => (line.kind === 'app' && line.exists && !line.isDone ? line.app : []));
  const isOut = ({ id, isDone, kind, app }: Line): boolean =>
    !isDone &&
    kind !== 'dockerfile' &&
    (isReleased && !unfinished.includes(app) ? memory?.choices[id] !== undefined : memory?.choices[id] === false);
  return new Map(lines.filter(isOut).map(({ id }) => [id, { isChosen: false }]));
}
