/** Frames for commands on an app's database or Redis. These outlive their app, so they are not chosen among the apps. */
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { choose, showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { appTarget, resolveTarget, type TargetOptions } from '../target';
import { commandAmong } from './frames';

interface Kind {
  readonly noun: string;
  /** Begins the title of the quick pick. */
  readonly which: string;
  readonly clusters: Pick<TargetOptions, 'cluster'> & { readonly none: string };
  list(core: Operator, cluster: ClusterSnapshot): Promise<readonly { readonly app: string }[] | undefined>;
}

const commandOn = (kind: Kind) =>
  commandAmong(async ({ operator }, call, verb) => {
    const question = `Which cluster's ${kind.noun} do you want to ${verb}?`;
    const { cluster } = (await resolveTarget(operator, call, { question, ...kind.clusters })) ?? {};
    if (cluster === undefined) return undefined;
    const core = await operator.get();
    if (call.by === 'apiCaller') return { core, cluster, app: call.args.string('app') };
    if (call.target?.app !== undefined) return { core, cluster, app: call.target.app.name };
    const apps = (await kind.list(core, cluster))?.map(({ app }) => app) ?? [];
    if (apps.length === 0) void showInfo(kind.clusters.none);
    const app = apps.length < 2 ? apps[0] : await choose(apps, { title: `${kind.which} do you want to ${verb}?` });
    if (app === undefined) return undefined;
    call.target = appTarget(cluster, { name: app });
    return { core, cluster, app };
  });

export const WITH_DATABASES: Kind['clusters'] = {
  cluster: ({ database }) => database !== undefined,
  none: 'There is no database yet. Run Add Database on an app.',
};

export const databaseCommand = commandOn({
  noun: 'database',
  which: 'Which database',
  clusters: WITH_DATABASES,
  list: async (core, { id, name }) =>
    (await withProgress(`Reading the databases of ${name}`, ({ signal }) => core.databases.read(id, signal)))
      ?.databases,
});

export const redisCommand = commandOn({
  noun: 'Redis',
  which: 'Whose Redis',
  clusters: { cluster: ({ redis = [] }) => redis.length > 0, none: 'No app has a Redis yet. Run Add Redis on an app.' },
  list: (_core, { redis }) => Promise.resolve(redis),
});
