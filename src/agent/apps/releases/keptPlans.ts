/** A folder's plan is in the record of its own app, and also covers the folder's other apps. */
import { isSqlName } from '../../../core/deploy/sql/migrations';
import { hasGate } from '../../../core/model/apps/modes';
import { siteOf } from '../../../core/model/apps/sites';
import { type PlannedApp, plannedApp } from '../../../core/model/deploys/keptPlan';
import type { StoredPlan } from '../../../core/model/deploys/storedPlan';
import type { Result } from '../../../protocol';
import { type AppRecord, updateApp } from '../../cluster/appRecord';
import { readRelease } from '../../cluster/releaseRecord';
import { type State, readState } from '../../cluster/state';
import { patiently } from '../../docker/api';
import { AgentError } from '../../errors';
import type { Agent } from '../agent';
import { joinSite } from '../sites';
import { keptCommits, runningCommit } from './pushedCommits';
import { hasImage, stoppedTypesOf } from './releases';

/** A plan keeps the name of a destroyed app. Another project that runs under that name is left out, so no deploy takes it over unasked. */
function planOf(apps: readonly AppRecord[], first: AppRecord): StoredPlan | undefined {
  const { plan } = first;
  const isNamesake = (name: string): boolean =>
    apps.some(
      (app) => app.name === name && app.id !== undefined && hasImage(app) && siteOf(apps, app) !== siteOf(apps, first),
    );
  return plan && { ...plan, apps: Object.fromEntries(Object.entries(plan.apps).filter(([name]) => !isNamesake(name))) };
}

export function findPlan({ apps }: Pick<State, 'apps'>, app: string): StoredPlan | undefined {
  const own = apps.find(({ name }) => name === app);
  if (own === undefined) return undefined;
  const naming = apps.filter(({ plan }) => plannedApp(plan, app) !== undefined).map((first) => planOf(apps, first));
  return planOf(apps, own) ?? naming.find((plan) => plannedApp(plan, app) !== undefined);
}

/**
 * For a push, which moves no app to a site. So the site's code would run in a new app of a destroyed one's name without the site's password,
 * and could not call the others. `declared` is the first app by the pushed deis.jsonc. @throws AgentError invalidInput
 */
export async function refuseOutsider(app: AppRecord, declared: string | undefined, isSubtree = false): Promise<void> {
  if (hasImage(app)) return;
  const state = await patiently(readState);
  const first = declared ?? findPlan(state, app.name)?.app ?? app.name;
  // A commit without the site's folders may be another project.
  const mayBeOther = isSubtree && !state.apps.some(({ name, modes }) => name === first && hasGate(modes));
  if (!mayBeOther && !appsOfSite(state, app.name).includes(first))
    throw new AgentError(
      'invalidInput',
      `Nothing was built, because ${app.name} is a new app and not a part of ${first}, which a push can't change. Run Deploy This Folder in VS Code once as ${app.name}. After that, pushes work again.`,
    );
}

export const readPlannedApp = async (app: string): Promise<PlannedApp | undefined> =>
  plannedApp(findPlan(await patiently(readState), app), app);

/** Those that exist. */
export const otherAppsOf = (state: Pick<State, 'apps'>, app: string): string[] =>
  Object.keys(findPlan(state, app)?.apps ?? {}).filter(
    (other) => other !== app && state.apps.some(({ name }) => name === other),
  );

/** The apps that a password and maintenance cover, with `app` as the first. */
export function appsOfSite({ apps }: Pick<State, 'apps'>, app: string): string[] {
  const own = apps.find(({ name }) => name === app);
  const site = own && siteOf(apps, own);
  return [app, ...apps.flatMap((other) => (other !== own && siteOf(apps, other) === site ? other.name : []))];
}

export const hasSqlFiles = ({ tableHashes = {} }: AppRecord): boolean => Object.keys(tableHashes).some(isSqlName);

export async function readPlan(_agent: Agent, app: string): Promise<Result<'readPlan'>> {
  const state = await readState();
  const record = state.apps.find(({ name }) => name === app);
  const { build } = await readRelease(record?.releases[0]);
  return {
    plan: findPlan(state, app),
    builtOn: record?.builtOn,
    origin: build?.origin,
    commit: record && runningCommit(record),
    keptCommits: record && keptCommits(record),
    image: record?.releases[0]?.tag ?? '',
    port: build?.port,
    pulled: build?.pulled,
    record: build?.record,
    hasSqlFiles: record && hasSqlFiles(record),
    stopped: record && stoppedTypesOf(record, build?.record),
  };
}

/** The apps that the deploy has created join the site now, because a push may give them their first release. */
export async function keepPlan(agent: Agent, plan: StoredPlan): Promise<void> {
  const { apps } = await readState();
  const old = apps.find(({ name }) => name === plan.app)?.plan;
  const added = apps.filter(
    (app) => plannedApp(plan, app.name) !== undefined && plannedApp(old, app.name) === undefined && !hasImage(app),
  );
  await joinSite(
    agent,
    plan.app,
    added.map(({ name }) => name),
  );
  await updateApp(plan.app, (record) => ({ ...record, plan }));
}
