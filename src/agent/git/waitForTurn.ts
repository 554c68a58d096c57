/** A push waits for the other changes of its app, because CI can't try again as a user does. */
import { totalmem } from 'node:os';
import { LIMITS } from '../../protocol/rules';
import type { Agent } from '../apps/agent';
import { describeBusy } from '../apps/changes/change';
import { otherAppsOf } from '../apps/releases/keptPlans';
import { noSuchApp, type AppRecord } from '../cluster/appRecord';
import { readState, type State } from '../cluster/state';
import { patiently } from '../docker/api';
import { AgentError } from '../errors';
import type { Stream } from '../stream';
import { MINUTE, SECOND, sleep } from '../system/timing';

/** A deploy from the editor has no lock between its builds and its release. After this time, it counts as abandoned. */
const PAUSE_MS = 2 * MINUTE;

/** Each takes 60 MB. All pushes share half of the node's memory, and beyond that the kernel may end the one that is being deployed. */
export const MAX_WAITING = Math.min(10, Math.floor(totalmem() / (200 * 2 ** 20)));

export const awaitsRelease = ({ prepared }: AppRecord): boolean =>
  prepared !== undefined && Date.now() - prepared.at < PAUSE_MS;

function isBusy(state: State, app: AppRecord): boolean {
  if (app.change !== undefined) return true;
  if (app.prepared === undefined) return false;
  const ofFolder = [app.name, ...otherAppsOf(state, app.name)];
  return state.apps.some((each) => ofFolder.includes(each.name) && (each.change !== undefined || awaitsRelease(each)));
}

function joinWaiting(agent: Agent, stream: Stream, app: AppRecord): void {
  if (!agent.waitingPushes.has(stream) && agent.waitingPushes.size >= MAX_WAITING)
    throw new AgentError('busy', `Too many pushes are already waiting on this node. ${describeBusy(agent, app)}`);
  agent.waitingPushes.add(stream);
}

async function waitUntilFree(agent: Agent, stream: Stream, name: string, arrivedAt: number) {
  for (;;) {
    const state = await patiently(readState, stream.signal);
    const app = state.apps.find((each) => each.name === name);
    if (app === undefined) throw noSuchApp(name);
    if (!isBusy(state, app)) return { state, app };
    joinWaiting(agent, stream, app);
    const minutes = Math.ceil(LIMITS.pushWaitMinutes - (Date.now() - arrivedAt) / MINUTE);
    if (minutes <= 0)
      throw new AgentError(
        'busy',
        `This push has waited ${LIMITS.pushWaitMinutes} minutes. ${describeBusy(agent, app)}`,
      );
    // The hook prints each new text, which also keeps CI from ending a silent job.
    const left = minutes === 1 ? 'a minute' : `${minutes} minutes`;
    const text = `Waiting for another change to ${name} (${app.change?.job ?? 'deploy'}), for at most ${left}`;
    stream.send({ event: 'step', step: 'upload', text });
    await sleep(2 * SECOND, stream.signal);
  }
}

/** Resolves when the app is free. It takes no lock, so another push may still come first. @throws AgentError busy */
export const waitForTurn = (agent: Agent, stream: Stream, name: string, arrivedAt: number) =>
  waitUntilFree(agent, stream, name, arrivedAt).finally(() => agent.waitingPushes.delete(stream));
