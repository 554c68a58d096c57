import { updateApp, type AppRecord } from '../../cluster/appRecord';
import type { ModesRecord } from '../../cluster/modesRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { readState } from '../../cluster/state';
import { gateChangedAt } from '../../router/gates';
import { findPlan } from '../releases/keptPlans';

/** What the app has of its own stays. Only a new app also takes over the pause. */
function inherit(app: AppRecord, site: ModesRecord, isNew: boolean): AppRecord {
  const { password = site.password, maintenance = site.maintenance, areJobsOff } = app.modes ?? {};
  const modes = { password, maintenance, areJobsOff: areJobsOff ?? (isNew ? site.areJobsOff : undefined) };
  return { ...app, modes: { ...modes, gateChangedAt: Math.max(Date.now(), gateChangedAt(app) + 1) } };
}

/**
 * The modes with which the processes of a change start. They may have changed during the build. An app that joins a site gets those of the
 * site's first app here, so it is covered from its first second.
 */
export async function settleModes(
  { name, releases }: AppRecord,
  { before, data, isDeploy }: { before: ReleaseData; data: ReleaseData; isDeploy: boolean },
): Promise<ModesRecord | undefined> {
  const state = await readState();
  const modesOf = (app: string | undefined) => state.apps.find((each) => each.name === app)?.modes;
  const isNew = releases.every(({ tag }) => tag === undefined);
  const site = data.build?.record?.site ?? findPlan(state, name)?.app;
  const joins = isDeploy && site !== name && (isNew || data.build?.record?.site !== before.build?.record?.site);
  const ofSite = joins ? modesOf(site) : undefined;
  return ofSite === undefined ? modesOf(name) : (await updateApp(name, (app) => inherit(app, ofSite, isNew))).modes;
}
