import type { FoundApp } from './findApp';
import type { Services } from './services';
import { choose, showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget, resolveTarget, type Call, type TargetOptions } from '../target';

const NONE = 'There is no database yet. Run Add Database on an app.';

export const WITH_DATABASES: Partial<TargetOptions> = { cluster: ({ database }) => database !== undefined, none: NONE };

/** Like `findApp`, but it chooses among the databases, including those of destroyed apps. */
export async function findDatabase(
  { operator }: Services,
  call: Call,
  verb: string,
  ...allowed: string[]
): Promise<FoundApp | undefined> {
  if (call.by === 'program') call.args.allow('cluster', 'app', ...allowed);
  const found = await resolveTarget(operator, call, {
    question: `Which cluster's database do you want to ${verb}?`,
    ...WITH_DATABASES,
  });
  if (found === undefined) return undefined;
  const { cluster } = found;
  const core = await operator.get();
  if (call.by === 'program') return { core, cluster, app: call.args.string('app') };
  if (call.target?.app !== undefined) return { core, cluster, app: call.target.app.name };
  const server = await withProgress(`Reading the databases of ${cluster.name}`, ({ signal }) =>
    core.databases.read(cluster.id, signal),
  );
  const apps = server?.databases.map(({ app }) => app) ?? [];
  if (apps.length === 0) void showInfo(NONE);
  const app = apps.length < 2 ? apps[0] : await choose(apps, { title: `Which database do you want to ${verb}?` });
  if (app === undefined) return undefined;
  call.target = appTarget(cluster, { name: app });
  return { core, cluster, app };
}
