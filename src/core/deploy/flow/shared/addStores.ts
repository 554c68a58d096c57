/** Adds the stores of a deploy, when its builds have passed. Each step skips what exists, so it can run again after a failure. */
import { addWanted } from '../../../database/addWanted';
import type { Approver } from '../../../model/gate';
import type { Built } from '../../../ports/apps';
import type { NewStore } from '../../file/proposal';
import type { Rollout } from '../../release/rollout';
import type { AppInCluster } from './caller';
import type { Deployment } from './deployment';
import type { Flow } from './flow';

/** A store that is added to a running app makes a release of its own. */
interface Owner extends AppInCluster {
  readonly approver: Approver | undefined;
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
    const owner = { cluster, app: store.app, approver };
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
  const { cluster, app, approver } = owner;
  const plan = await display.step(`Checking ${cluster.name}`, ({ signal }) =>
    databases.plan(cluster.id, app, signal, names.length === 0 ? undefined : names),
  );
  const additional = plan.additional.filter(({ hasOwnVariable }) => !hasOwnVariable);
  const wanted = [plan, ...additional].filter(({ existing }) => existing !== 'attached');
  if (wanted.length > 0) {
    await questions.confirmDatabases(owner, plan, wanted);
    await display.step(`Adding a database to ${app}`, (context) =>
      addWanted(databases, cluster.id, plan, wanted, { ...context, approver }),
    );
  }
  if (hasVector)
    await display.step(`Turning on pgvector for ${app}`, (context) =>
      ask(cluster.id, 'databases', 'enableVector', { app }, context),
    );
}

async function addRedis({ display, questions, redis }: Flow, owner: Owner): Promise<void> {
  const { cluster, app, approver } = owner;
  const { existing, hasOwnVariable } = await display.step(`Checking ${cluster.name}`, ({ signal }) =>
    redis.plan(cluster.id, app, signal),
  );
  const inherit = existing === 'kept';
  if (inherit) await questions.confirmKeptRedis(owner);
  // The line says that it takes the place of the user's own variable, and only the user can have chosen it then.
  await display.step(`Adding Redis to ${app}`, (context) =>
    redis.add(cluster.id, app, { ...context, approver }, { inherit, replace: hasOwnVariable }),
  );
}

async function addFolder(
  { display, questions, apps }: Flow,
  owner: Owner,
  path: string,
  images: readonly Built[],
): Promise<void> {
  const { cluster, app, approver } = owner;
  const request = { app, path, storage: await questions.chooseStorage(owner) };
  const prepared = images.find((image) => image.app === app)?.id;
  const add = (inherit: boolean) =>
    display.step(`Adding a shared folder to ${app}`, (context) =>
      apps.folders.add(cluster.id, { ...request, inherit, prepared }, { ...context, approver }),
    );
  let added = await add(false);
  if (added.existing !== undefined) {
    await questions.confirmExistingFiles(owner, added.existing);
    added = await add(true);
  }
  display.addedFolder?.(request, added);
}
