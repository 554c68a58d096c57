/** Writes the site into an app's record. Only the owner's deploy of a folder moves an app to another site. */
import { olderSiteId, siteOf } from '../../core/model/apps/sites';
import { ignoreMissingApp, readApp, updateApp, type AppRecord } from '../cluster/appRecord';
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

/** It ends when the routers know of the move, because a release command may call at once. */
async function moveTo({ peers }: Agent, site: string, names: readonly string[]): Promise<void> {
  await Promise.all(names.map((name) => patiently(() => updateApp(name, (record) => ({ ...record, site })))));
  await Promise.all(names.map((name) => waitForRouters(peers, name, (routed) => (routed.site ?? site) === site)));
}

/** Moves these apps to the site of their folder's first app. Resolves with those that were elsewhere. */
export async function joinSite(agent: Agent, first: string | undefined, names: readonly string[]): Promise<string[]> {
  if (first === undefined || names.every((name) => name === first)) return [];
  const { apps } = await patiently(readState);
  const owner = apps.find(({ name }) => name === first);
  if (owner === undefined) return [];
  const site = siteOf(apps, owner);
  const joining = apps.flatMap((app) => (names.includes(app.name) && siteOf(apps, app) !== site ? app.name : []));
  await moveTo(agent, site, joining);
  return joining;
}

/** After a failed deploy, an app that still runs the code of another folder returns to its site. `old` is its record before the deploy. */
export async function undoTakeOver(agent: Agent, old: AppRecord): Promise<void> {
  const { releases } = await readApp(old.name);
  if (old.site !== undefined && releases[0]?.id === old.releases[0]?.id) await moveTo(agent, old.site, [old.name]);
}

/**
 * A folder may have taken over a member of another site as its `first` app. Its apps then become a site of their own, or both would share
 * one password. Call it after their release, because the earlier site needs the old code until then.
 */
export async function leaveEarlierSite(agent: Agent, first: AppRecord | undefined, names: readonly string[]) {
  if (first?.site === undefined) return;
  const own = first.id ?? olderSiteId(first.name);
  // A restore may have added an ending to the id.
  if (!`${first.site}.`.startsWith(`${own}.`)) await moveTo(agent, own, names);
}
