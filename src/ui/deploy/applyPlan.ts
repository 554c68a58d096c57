/** Gives the apps of a plan what it lists. Each step skips what exists, so a plan can be applied again after a failure. */
import { chosenLines, type Line, type Plan } from '../../core/deploy/plan/plan';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { AppChanges } from '../../core/ports/apps';
import type { Services } from '../calls/services';
import { addPlannedDatabases, resizeForDatabase } from '../database/addDatabase';
import { confirm } from '../dialogs';
import { addPlannedFolder } from '../folders/addFolder';
import { withProgress } from '../progress';
import type { Agreed } from './askForPlan';
import type { GuardedApp } from '../calls/keepData';
import type { AppSource } from './deployment';
import type { MayErase } from '../../core/model/diskLoss';

async function addRedis({ core, cluster, app, mayErase }: GuardedApp): Promise<boolean> {
  const { existing, hasOwnValue } = await withProgress(`Checking ${cluster.name}`, ({ signal }) =>
    core.redis.plan(cluster.id, app, signal),
  );
  const inherit = existing === 'kept';
  const kept =
    'The cluster kept its Redis when that app was destroyed. To start with an empty one, cancel and run Destroy Redis first.';
  if (
    inherit &&
    !(await confirm(
      `Give ${app} on ${cluster.name} the data of the earlier app with that name?`,
      kept,
      'Use Existing Data',
    ))
  )
    return false;
  // The line says that it takes the place of the user's own value, and only the user can have chosen it then.
  await withProgress(`Adding Redis to ${app}`, (context) =>
    core.redis.add(cluster.id, app, { ...context, mayErase }, { inherit, replace: hasOwnValue }),
  );
  return true;
}

/**
 * The part before the builds, which changes no running app. If the rest is cancelled, no private app is public, and no database is without
 * the keys of its app. Resolves with what the apps lacked. Undefined: the user has cancelled.
 */
export async function createApps(
  services: Services,
  cluster: ClusterSnapshot,
  { plan, edits }: Agreed,
): Promise<Map<string, AppChanges> | undefined> {
  const core = await services.operator.get();
  const { id } = cluster;
  for (const { app, exists } of chosenLines(plan, 'app'))
    if (!exists) await withProgress(`Creating ${app}`, (context) => core.apps.create(id, app, context));
  const lacking = await withProgress(`Configuring ${plan.app}`, (context) =>
    core.plans.configure(id, plan, edits, context, true),
  );
  // The build may need the memory of the larger nodes too.
  const database = chosenLines(plan, 'database').find(({ isDone }) => !isDone);
  return database === undefined || (await resizeForDatabase({ core, cluster, app: database.app }))
    ? lacking
    : undefined;
}

/** The part after the builds. It asks only about data that an earlier app has left, and about a bucket. False: the user has cancelled. */
export async function addStores(
  services: Services,
  cluster: ClusterSnapshot,
  { plan, edits }: Agreed,
  { canAsk, mayErase }: { readonly canAsk: boolean; readonly mayErase: MayErase },
): Promise<boolean> {
  const core = await services.operator.get();
  for (const line of chosenLines(plan, 'database', 'redis', 'folder')) {
    const { app, isDone } = line;
    const found = { core, cluster, app, mayErase };
    if (line.kind === 'database' && !(await addPlannedDatabases(found, line))) return false;
    if (line.kind === 'redis' && !isDone && !(await addRedis(found))) return false;
    if (line.kind === 'folder' && !isDone && !(await addPlannedFolder(found, line.path, canAsk))) return false;
  }
  await withProgress(`Configuring ${plan.app}`, (context) => core.plans.configure(cluster.id, plan, edits, context));
  return true;
}

/** The folder's own app is last: it may need the others to start, and its release shows that the plan is complete. */
export function sourcesOf(plan: Plan, isApplied: boolean): AppSource[] {
  const countsOf = (app: string) =>
    plan.lines.flatMap((line: Line) =>
      line.kind === 'process' && line.app === app && (line.isChosen || line.type !== 'web')
        ? [[line.type, line.isChosen ? line.count : 0] as const]
        : [],
    );
  // Its image may name a port all the same.
  const hasOnlyWorkers = (app: string): boolean =>
    app !== plan.app && !plan.lines.some((line) => line.app === app && line.kind === 'process' && line.type === 'web');
  return chosenLines(plan, 'app')
    .flatMap(({ app, deploys, isDone }) =>
      deploys === undefined || !(isApplied || isDone)
        ? []
        : {
            app,
            source: {
              ...deploys,
              ...(isApplied && {
                counts: { ...(hasOnlyWorkers(app) && { web: 0 }), ...Object.fromEntries(countsOf(app)) },
              }),
            },
          },
    )
    .reverse();
}
