/** The agent's part of a push: it builds and releases what the hook has packed, and says how the app is doing. */
import { describeBadAnswer, isGoodAnswer, rotationOf, warnOfRotation } from '../../core/deploy/release/deployNotes';
import { withoutDismissed } from '../../core/model/apps/checks';
import type { Agent } from '../apps/agent';
import type { Change } from '../apps/changes/change';
import { deployPush } from '../apps/deploys/deploy';
import { waitForVisit } from '../apps/visit';
import { checkApp } from '../checks/checkApps';
import { settingsOf, type AppRecord } from '../cluster/appRecord';
import { readState, type State } from '../cluster/state';
import { hasCode } from '../errors';
import type { Stream } from '../stream';
import { fallBackTo } from '../system/unexpected';
import { describeAddresses } from './addresses';
import { refuseOvertaken } from './overtakenPush';
import { adviseOnRelease, withAdvice } from './pushAdvice';
import { changesOfPush } from './pushedFile';
import type { DeployRequest, PushResult } from './requests';
import { awaitsRelease } from './waitForTurn';

/** The cluster and the app, as the request has found them. */
interface Before {
  readonly state: State;
  readonly old: AppRecord;
}

export const versionOf = ({ releases }: AppRecord): number => releases[0]?.version ?? 0;

export async function releasePush(
  agent: Agent,
  stream: Stream,
  before: Before,
  request: DeployRequest,
): Promise<PushResult<'deploy'>> {
  const version = await buildAndRelease(agent, stream, before, request);
  if (version === undefined) return { lines: [], isOvertaken: true };

  // The app is released: nothing may reject the push now.
  const { old } = before;
  const current = await readState().catch(fallBackTo(agent.view.known.state));
  const processes = current.apps.find(({ name }) => name === old.name)?.scale['web'] ?? 0;
  if (!('web' in old.scale)) noteRotation(stream, old, processes, request.stickyLibrary);
  const lines =
    processes === 0
      ? describeRelease(current, old.name, version)
      : await describeFirstAnswer(agent, stream, current, { old, version });
  return { lines: [...lines, ...(await readWarnings(agent, old.name))] };
}

/** Resolves with the new version. Undefined: another change has come first. */
async function buildAndRelease(
  agent: Agent,
  stream: Stream,
  { state, old }: Before,
  { app, deploy, appFile, history, arrival, packedFor }: DeployRequest,
): Promise<number | undefined> {
  const progress = { hasBegun: false };
  const mayBegin = (locked: AppRecord): boolean => {
    if (versionOf(locked) !== packedFor || awaitsRelease(locked)) return false;
    refuseOvertaken(locked, history, arrival.version);
    progress.hasBegun = true;
    return true;
  };
  const input = { app, ...deploy, commit: history.head };
  const findChanges = (change: Change) =>
    appFile === undefined ? undefined : changesOfPush(stream, state, change, appFile);
  const push = { mayBegin, findChanges, history };
  const released = await deployPush(agent, stream, input, push).catch((error: unknown) => {
    if (progress.hasBegun || !hasCode(error, 'busy')) throw withAdvice(error, state, old);
    return undefined;
  });
  return progress.hasBegun ? released?.version : undefined;
}

/** For an app's first web processes. */
function noteRotation(stream: Stream, old: AppRecord, processes: number, stickyLibrary: string | undefined): void {
  const text = warnOfRotation(rotationOf(processes, settingsOf(old).stickySessions, stickyLibrary));
  if (text !== undefined) stream.send({ event: 'output', text });
}

async function describeFirstAnswer(
  agent: Agent,
  stream: Stream,
  current: State,
  { old, version }: { old: AppRecord; version: number },
): Promise<string[]> {
  stream.send({ event: 'step', step: 'route', text: 'Waiting for the first answer' });
  const visit = await waitForVisit(agent, old.name);
  const advice = await adviseOnRelease(agent, current, old, { ...visit, version });
  return [...describeRelease(current, old.name, version, visit.status), ...advice];
}

async function readWarnings(agent: Agent, app: string): Promise<string[]> {
  const found = await checkApp(agent, { app, moment: 'afterDeploy' }).catch(fallBackTo([]));
  return withoutDismissed(found).map(({ text }) => `Warning: ${text}`);
}

/** `status` is that of the app's home page. */
export function describeRelease(state: State, app: string, version: number, status?: number): string[] {
  const { scale = {} } = state.apps.find(({ name }) => name === app) ?? {};
  const released = `Released v${version} of ${app}`;
  if (scale['web'] === undefined) return [`${released}. It has no web process, so it has no address.`];
  const answer = isGoodAnswer(status) ? '.' : `, but it ${describeBadAnswer(status)}. Run Show App Logs.`;
  return [
    scale['web'] === 0 ? `${released}. It is scaled to 0: run Scale App to start it.` : released + answer,
    ...describeAddresses(state, app),
  ];
}
