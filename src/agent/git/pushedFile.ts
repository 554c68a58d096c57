/** Applies the deis.jsonc of a pushed commit. The hook only passes its text on, because it must not see the app's variables. */
import type { NamedApp } from '../../core/deploy/file/appFile';
import { isInFrontOf } from '../../core/deploy/file/accessRestrictions';
import type { LiveApp } from '../../core/deploy/file/fields';
import { decidePush } from '../../core/deploy/file/forPush';
import { parseAppFile } from '../../core/deploy/file/parse';
import { fillIn } from '../../core/deploy/file/references';
import { nameAppsAround, refuseNewOrder, withFreeName } from '../../core/deploy/file/site';
import { publicPathsTo } from '../../core/model/apps/appPaths';
import { ClusterError } from '../../core/model/errors';
import { plannedApp } from '../../core/model/deploys/keptPlan';
import type { AppChanges } from '../../core/ports/apps';
import { checkNewVariables } from '../apps/appStreams';
import type { Change } from '../apps/changes/change';
import { findPlan } from '../apps/releases/keptPlans';
import { stoppedTypesOf } from '../apps/releases/releases';
import { urlsOf } from '../cluster/databaseLinks';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import { readRelease, type ReleaseData } from '../cluster/releaseRecord';
import type { State } from '../cluster/state';
import { patiently } from '../docker/api';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { mainAddressOf } from './addresses';

function liveOf(state: State, app: AppRecord, { build, config }: ReleaseData): LiveApp {
  return {
    isReleased: build !== undefined,
    config,
    settings: settingsOf(app),
    isBehindPath: publicPathsTo(app.name, state.apps).length > 0,
    scale: app.scale,
    stopped: stoppedTypesOf(app, build?.record),
    databases: [...urlsOf(app).keys()],
    hasRedis: app.redis?.url !== undefined,
    uploads: app.folder?.path,
    record: build?.record,
  };
}

async function readFronts(state: State, target: string, apps: readonly NamedApp[]) {
  const fronts = [];
  for (const app of state.apps) {
    const declared = apps.find(({ name }) => name === app.name);
    if (declared !== undefined && isInFrontOf(settingsOf(app), target))
      fronts.push({ declared, live: liveOf(state, app, await patiently(() => readRelease(app.releases[0]))) });
  }
  return fronts;
}

async function decide(state: State, { old, data }: Change, text: string) {
  const file = parseAppFile(text);
  const plan = findPlan(state, old.name);
  const apps = nameAppsAround(file, old.name, plan?.app);
  const app = apps.find(({ name }) => name === old.name);
  if (app === undefined) throw new Error(`The file has no app for ${old.name}.`);
  const live = liveOf(state, old, data);
  refuseNewOrder(file, app, live, plan);
  const internalNames = state.apps.map((each) => [each.name, settingsOf(each).internalName] as const);
  // The pushed app may call any of the others.
  for (const each of apps) withFreeName(file, each, { kept: plan, internalNames });
  const own = withFreeName(file, app, { kept: plan, internalNames });
  // An app that the user has destroyed is still in the plan, and a push does not ask for it again.
  const newApps = apps.flatMap(({ name }) =>
    name === old.name || plannedApp(plan, name) !== undefined
      ? []
      : { name, exists: state.apps.some((each) => each.name === name) },
  );
  const addresses = apps.map((each) => ({ ...each, url: mainAddressOf(state, each) }));
  const fronts = await readFronts(state, old.name, apps);
  const decided = decidePush({
    fronts,
    declared: own.app,
    named: apps,
    live,
    newApps,
    fillIn: (value) => fillIn(value, addresses),
  });
  return { ...decided, warnings: [...own.warnings, ...decided.warnings] };
}

/** Call it with the app's lock, before the build. @throws AgentError invalidInput */
export async function changesOfPush(stream: Stream, state: State, change: Change, text: string): Promise<AppChanges> {
  try {
    const { changes, applied, warnings } = await decide(state, change, text);
    checkNewVariables(stream, change.old, change.data, changes.values);
    for (const line of applied) stream.send({ event: 'output', text: `From deis.jsonc: ${line}.` });
    for (const line of warnings) stream.send({ event: 'warning', text: line });
    return changes;
  } catch (error) {
    throw ClusterError.is(error) ? new AgentError('invalidInput', error.message) : error;
  }
}
