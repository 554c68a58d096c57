import { hasGate, nameModes } from '../../../core/model/apps/modes';
import { updateApp, type AppRecord } from '../../cluster/appRecord';
import type { ModesRecord } from '../../cluster/modesRecord';
import { readRelease, type ReleaseData } from '../../cluster/releaseRecord';
import { readState, type State } from '../../cluster/state';
import { gateChangedAt } from '../../router/gates';
import type { ChangeKind } from '../releases/changeKind';
import { appsOfSite, findPlan } from '../releases/keptPlans';

/** What the app has of its own stays, unless it is from a backup and so may be outdated. Only a new app also takes over the pause. */
function inherit(app: AppRecord, site: ModesRecord, origin: 'new' | 'running' | 'backup'): AppRecord {
  const first = origin === 'backup' ? site : app.modes;
  const second = origin === 'backup' ? app.modes : site;
  const modes = {
    password: first?.password ?? second?.password,
    maintenance: first?.maintenance ?? second?.maintenance,
    areJobsOff: app.modes?.areJobsOff ?? (origin === 'new' ? site.areJobsOff : undefined),
  };
  return { ...app, modes: { ...modes, gateChangedAt: Math.max(Date.now(), gateChangedAt(app) + 1) } };
}

/** The site's first app. If that is the new one, it was destroyed together with the plan, and the releases of the others still name it. */
async function findHolderOfModes({ apps }: State, site: string, joining: string): Promise<AppRecord | undefined> {
  const withModes = apps.filter(({ name, modes }) => name !== joining && nameModes(modes).length > 0);
  if (site !== joining) return withModes.find(({ name }) => name === site);
  for (const app of withModes)
    if (hasGate(app.modes) && (await readRelease(app.releases[0])).build?.record?.site === site) return app;
  return undefined;
}

/**
 * The modes with which the processes of a change start. They may have changed during the build. An app that joins a site gets that
 * site's here, so it is covered from its first second.
 */
export async function settleModes(
  { name, releases }: AppRecord,
  { before, data, what }: { before: ReleaseData; data: ReleaseData; what: ChangeKind },
): Promise<ModesRecord | undefined> {
  const state = await readState();
  const isNew = releases.every(({ tag }) => tag === undefined);
  const members = appsOfSite(state, name);
  // A plan still has the name of a destroyed app.
  const site = data.build?.record?.site ?? members.find((each) => each === findPlan(state, name)?.app);
  const hasMoved = site !== name && data.build?.record?.site !== before.build?.record?.site;
  const joins = what === 'restore' || (what === 'deploy' && (isNew || hasMoved));
  const holder = joins && site !== undefined ? await findHolderOfModes(state, site, name) : undefined;
  const ofSite = holder && members.includes(holder.name) ? holder.modes : undefined;
  if (ofSite === undefined) return state.apps.find((each) => each.name === name)?.modes;
  const origin = what === 'restore' ? 'backup' : isNew ? 'new' : 'running';
  return (await updateApp(name, (app) => inherit(app, ofSite, origin))).modes;
}
