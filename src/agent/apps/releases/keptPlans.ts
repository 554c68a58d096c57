/** A folder's plan is in the record of its own app, and also covers the folder's other apps. */
import { isSqlName } from '../../../core/deploy/sql/migrations';
import { siteOf } from '../../../core/model/apps/sites';
import { type PlannedApp, plannedApp } from '../../../core/model/deploys/keptPlan';
import type { StoredPlan } from '../../../core/model/deploys/storedPlan';
import type { Result } from '../../../protocol';
import { type AppRecord, updateApp } from '../../cluster/appRecord';
import { readRelease } from '../../cluster/releaseRecord';
import { type State, readState } from '../../cluster/state';
import { patiently } from '../../docker/api';
import type { Agent } from '../agent';
import { joinSite } from '../sites';
import { keptCommits, runningCommit } from './pushedCommits';
import { hasImage, stoppedTypesOf } from './releases';

export function findPlan({ apps }: Pick<State, 'apps'>, app: string): StoredPlan | undefined {
  const own = apps.find(({ name }) => name === app);
  return own && (own.plan ?? apps.find(({ plan }) => plannedApp(plan, app) !== undefined)?.plan);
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
