/** Applies the deis.jsonc of a pushed commit. The hook only passes its text on, because it must not see the app's values. */
import { decidePush } from '../../core/deploy/file/forPush';
import { parseAppFile } from '../../core/deploy/file/parse';
import { fillIn } from '../../core/deploy/file/references';
import { findOwnerOfName, nameAppsAround, refuseNewOrder } from '../../core/deploy/file/site';
import { publicPathsTo } from '../../core/model/appPaths';
import { ClusterError } from '../../core/model/errors';
import { plannedApp } from '../../core/model/keptPlan';
import type { AppChanges } from '../../core/ports/apps';
import { checkNewValues } from '../apps/appStreams';
import type { Change } from '../apps/change';
import { findPlan } from '../apps/keptPlans';
import { stoppedTypesOf } from '../apps/releases';
import { urlsOf } from '../cluster/databaseLinks';
import { settingsOf, type State } from '../cluster/records';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { mainAddressOf } from './addresses';

function decide(state: State, { old, data }: Change, text: string) {
  const file = parseAppFile(text);
  const plan = findPlan(state, old.name);
  const apps = nameAppsAround(file, old.name, plan?.app);
  const app = apps.find(({ name }) => name === old.name);
  if (app === undefined) throw new Error(`The file has no app for ${old.name}.`);
  const record = data.build?.record;
  const live = {
    isReleased: data.build !== undefined,
    config: data.config,
    settings: settingsOf(old),
    isBehindPath: publicPathsTo(old.name, state.apps).length > 0,
    scale: old.scale,
    stopped: stoppedTypesOf(old, record),
    databases: [...urlsOf(old).keys()],
    hasRedis: old.redis?.url !== undefined,
    uploads: old.folder?.path,
    record,
  };
  refuseNewOrder(file, app, live, plan);
  const internalNames = state.apps.map((each) => [each.name, settingsOf(each).internalName] as const);
  const own = findOwnerOfName(app, internalNames) === undefined ? app : { ...app, internalName: undefined };
  // An app that the user has destroyed is still in the plan, and a push does not ask for it again.
  const newApps = apps.flatMap(({ name }) =>
    name === old.name || plannedApp(plan, name) !== undefined
      ? []
      : { name, exists: state.apps.some((each) => each.name === name) },
  );
  const addresses = apps.map((each) => ({ ...each, url: mainAddressOf(state, each) }));
  return decidePush({ declared: own, named: apps, live, newApps, fillIn: (value) => fillIn(value, addresses) });
}

/** Call it with the app's lock, before the build. @throws AgentError invalidInput */
export function changesOfPush(stream: Stream, state: State, change: Change, text: string): AppChanges {
  try {
    const { changes, applied, warnings } = decide(state, change, text);
    checkNewValues(stream, change.old, change.data, changes.values);
    for (const line of applied) stream.send({ event: 'output', text: `From deis.jsonc: ${line}.` });
    for (const line of warnings) stream.send({ event: 'warning', text: line });
    return changes;
  } catch (error) {
    throw ClusterError.is(error) ? new AgentError('invalidInput', error.message) : error;
  }
}
