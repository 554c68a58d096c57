/** Writes the site into an app's record. Only the owner's deploy of a folder moves an app to another site. */
import { siteOf } from '../../core/model/apps/sites';
import { ignoreMissingApp, updateApp, type AppRecord } from '../cluster/appRecord';
import { newId } from '../cluster/recordStore';
import { readRelease } from '../cluster/releaseRecord';
import { isUnderstood, readState, type State } from '../cluster/state';
import { patiently } from '../docker/api';
import { waitForRouters } from '../router/waitForRouters';
import { reportIfUnexpected } from '../system/unexpected';
import type { Agent } from './agent';

/** A new app is a site of its own, whichever plan has its name. */
export function newIdentity(): Pick<AppRecord, 'id' | 'site'> {
  const id = newId();
  return { id, site: id };
}

/** Stores the sites that older apps have by today's plans. If an older agent writes a record back without its site, this is repeated. */
export async function storeSites(state: State): Promise<void> {
  // An unreadable record may have the plan.
  const lacking = isUnderstood(state) ? state.apps.filter(({ site }) => site === undefined) : [];
  for (const app of lacking) {
    const release = await readRelease(app.releases[0]).catch(reportIfUnexpected);
    const site = siteOf(state.apps, app, release?.build?.record?.site);
    await updateApp(app.name, (record) => (record.site === undefined ? { ...record, site } : record)).catch(
      ignoreMissingApp,
    );
  }
}

/** Moves these apps to the site of their folder's first app. It ends when the routers know that, because a release command may call at once. */
export async function joinSite({ peers }: Agent, first: string | undefined, names: readonly string[]): Promise<void> {
  if (first === undefined || names.every((name) => name === first)) return;
  const { apps } = await patiently(readState);
  const owner = apps.find(({ name }) => name === first);
  if (owner === undefined) return;
  const site = siteOf(apps, owner);
  const joining = apps.filter((app) => names.includes(app.name) && siteOf(apps, app) !== site);
  for (const { name } of joining) await patiently(() => updateApp(name, (record) => ({ ...record, site })));
  await Promise.all(joining.map(({ name }) => waitForRouters(peers, name, (routed) => (routed.site ?? site) === site)));
}
