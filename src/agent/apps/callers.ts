/** The setting Allowed callers. */
import { SETTING_LIMITS } from '../../core/defaults/apps';
import { acceptsOlderApps, isAllowedBy, ISOLATING_AGENT, mayCall } from '../../core/model/apps/sites';
import { joinNames } from '../../core/model/format';
import type { App, Input, Result } from '../../protocol';
import { noSuchApp, updateApp, type AppRecord } from '../cluster/appRecord';
import { readState, type State } from '../cluster/state';
import { findOlderAgents } from '../cluster/versions';
import { AgentError } from '../errors';
import { describeLateRouters, waitForRouters } from '../router/waitForRouters';
import type { Agent } from './agent';
import { withLock } from './changes/change';
import { appsOfSite } from './releases/keptPlans';

const MOST = SETTING_LIMITS.allowedCallers;

/** The right of a destroyed app stays in the record as long as there is room, so that a restore brings it back. */
function withCallers({ apps }: State, app: AppRecord, { callers: names, adds }: Input<'setCallers'>): AppRecord {
  if (names === null) return { ...app, callers: undefined };
  const allowed = apps.filter((each) => names.includes(each.name) || (adds === true && isAllowedBy(app, each)));
  if (allowed.length > MOST)
    throw new AgentError('invalidInput', `${app.name} can have at most ${MOST} allowed callers. Remove one first.`);
  const destroyed = app.callers?.filter((old) => !apps.some(({ name, id }) => name === old.app && id === old.id)) ?? [];
  return { ...app, callers: [...allowed.map(({ name, id }) => ({ app: name, id })), ...destroyed].slice(0, MOST) };
}

/** It does not wait for a deploy, whose release command may be the caller. */
export async function setCallers(
  agent: Agent,
  input: Input<'setCallers'>,
  signal: AbortSignal,
): Promise<Result<'setCallers'>> {
  const state = await readState();
  const missing = input.callers?.find((caller) => !state.apps.some(({ name }) => name === caller));
  if (missing !== undefined) throw noSuchApp(missing);
  const write = () => updateApp(input.app, (record) => withCallers(state, record, input));
  // At the end of its change, an older agent would write the old list back.
  const target = await (findOlderAgents(agent, ISOLATING_AGENT).length === 0
    ? write()
    : withLock(agent, { app: input.app, what: 'settings', signal }, write));
  const others = state.apps.filter(({ name }) => name !== target.name);
  const late = await waitForRouters(
    agent.peers,
    target.name,
    ({ callers }) =>
      callers === undefined ||
      others.every((each) => callers.includes(each.name) === mayCall(state.apps, each, target)),
  );
  return { warnings: describeLateRouters(late) };
}

/** Why other sites may still reach an app, in whole sentences. It is the same for all apps of the cluster. */
export function describeGaps(agent: Pick<Agent, 'view' | 'peers'>): string | undefined {
  const older = findOlderAgents(agent, ISOLATING_AGENT);
  const reported = agent.view.known.members.flatMap(({ hostname, address }) => {
    const gaps = agent.peers.lastReport(address)?.isolationGaps;
    return gaps === undefined ? [] : { hostname, ...gaps };
  });
  const apps = [...new Set(reported.flatMap(({ oldProcesses }) => oldProcesses))].sort();
  const sentences = [
    older.length > 0 && `An older agent on ${joinNames(older)} lets all calls through. Run Repair Cluster.`,
    apps.length > 0 &&
      `Processes of ${joinNames(apps)} have run since before the update, and could pose as another app. Deploy ${apps.length === 1 ? 'that app' : 'those apps'} again, or run "deis ps:restart -a APP".`,
    ...reported.map(
      ({ hostname, problem }) =>
        problem !== undefined && `${hostname} does not isolate its apps, because ${problem}. Run Repair Cluster.`,
    ),
  ];
  return sentences.filter((text) => text !== false).join(' ') || undefined;
}

export const describeCallers = (state: State, app: AppRecord, gaps: string | undefined): App['callers'] => ({
  allowed: state.apps.flatMap((each) => (isAllowedBy(app, each) ? each.name : [])).sort(),
  acceptsOlderApps: acceptsOlderApps(app),
  site: appsOfSite(state, app.name),
  gaps,
});
