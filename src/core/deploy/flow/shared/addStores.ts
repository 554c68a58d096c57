/** Adds the stores of a deploy, when its builds have passed. Each step skips what exists, so it can run again after a failure. */
import { addWanted } from '../../../database/addWanted';
import type { OperationContext } from '../../../model/cluster/requests';
import type { Built } from '../../../ports/apps';
import type { NewStore } from '../../file/proposal';
import type { Rollout } from '../../release/rollout';
import type { AppInCluster } from './caller';
import type { Deployment } from './deployment';
import type { Flow } from './flow';

interface Owner extends AppInCluster {
  /** Runs the step that adds a store. For a running app, that makes a release of its own. */
  readonly change: <T>(title: string, work: (context: OperationContext) => Promise<T>) => Promise<T>;
}

/** It asks only about data that exists, and about a bucket. */
export async function addStores(
  flow: Flow,
  { request, stores = [] }: Deployment,
  { approver, report }: Rollout,
  images: readonly Built[],
): Promise<void> {
  if (request.isWholeFolder) report('Preparing the release');
  const { cluster } = request;
  for (const store of stores) {
    const change: Owner['change'] = async (title, work) => {
      await approver?.beforeChange?.(store.app);
      return await flow.display.step(title, (context) => work({ ...context, approver }));
    };
    const owner = { cluster, app: store.app, change };
    if (store.kind === 'database') await addDatabases(flow, owner, store);
    if (store.kind === 'redis') await addRedis(flow, owner);
    if (store.kind === 'folder') await addFolder(flow, owner, store.path, images);
  }
}

async function addDatabases(
  { display, questions, databases, ask }: Flow,
  owner: Owner,
  { names, hasVector }: NewStore & { kind: 'database' },
): Promise<void> {
  const { cluster, app, change } = owner;
  const plan = await display.step(`Checking ${cluster.name}`, ({ signal }) =>
    databases.plan(cluster.id, app, signal, names.length === 0 ? undefined : names),
  );
  const additional = plan.additional.filter(({ hasOwnVariable }) => !hasOwnVariable);
  const wanted = [plan, ...additional].filter(({ existing }) => existing !== 'attached');
  if (wanted.length > 0) {
    await questions.confirmDatabases(owner, plan, wanted);
    await change(`Adding a database to ${app}`, (context) => addWanted(databases, cluster.id, plan, wanted, context));
  }
  if (hasVector)
    await display.step(`Turning on pgvector for ${app}`, (context) =>
      ask(cluster.id, 'databases', 'enableVector', { app }, context),
    );
}

async function addRedis({ display, questions, redis }: Flow, owner: Owner): Promise<void> {
  const { cluster, app, change } = owner;
  const { existing, hasOwnVariable } = await display.step(`Checking ${cluster.name}`, ({ signal }) =>
    redis.plan(cluster.id, app, signal),
  );
  const inherit = existing === 'kept';
  if (inherit) await questions.confirmKeptRedis(owner);
  // The line says that it takes the place of the user's own variable, and only the user can have chosen it then.
  await change(`Adding Redis to ${app}`, (context) =>
    redis.add(cluster.id, app, context, { inherit, replace: hasOwnVariable }),
  );
}

async function addFolder(
  { display, questions, apps }: Flow,
  owner: Owner,
  path: string,
  images: readonly Built[],
): Promise<void> {
  const { cluster, app, change } = owner;
  const request = { app, path, storage: await questions.chooseStorage(owner) };
  const prepared = images.find((image) => image.app === app)?.id;
  const add = (inherit: boolean) =>
    change(`Adding a shared folder to ${app}`, (context) =>
      apps.folders.add(cluster.id, { ...request, inherit, prepared }, context),
    );
  let added = await add(false);
  if (added.existing !== undefined) {
    await questions.confirmExistingFiles(owner, added.existing);
    added = await add(true);
  }
  display.addedFolder?.(request, added);
}
