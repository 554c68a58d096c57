/** The request goes through the app's record, so any node can take it. The node that runs the command watches that record. */
import { readApp, updateApp, type AppRecord } from '../../cluster/appRecord';
import { AgentError } from '../../errors';
import { every, SECOND } from '../../system/timing';
import type { Agent } from '../agent';

const STOP_MS = 25 * SECOND;

type Change = NonNullable<AppRecord['change']>;

/** For a user without the editor, and for a node whose agent is too old. */
export function describeKill({ view }: Agent, { node, container = '' }: Change): string {
  const hostname = view.known.members.find(({ address }) => address === node)?.hostname ?? node;
  return `"sudo docker kill ${container}" on ${hostname}`;
}

export const isStopRequested = ({ view }: Agent, id: string): boolean =>
  view.known.state.apps.some(({ change }) => change?.id === id && change.isStopRequested === true);

/** Resolves when the app can be changed again. */
export async function stopReleaseCommand(agent: Agent, app: string): Promise<{ wasRunning: boolean }> {
  const { change } = await updateApp(app, (record) =>
    record.change?.container === undefined
      ? record
      : { ...record, change: { ...record.change, isStopRequested: true } },
  );
  if (change?.container === undefined) return { wasRunning: false };
  for await (const ms of every(SECOND / 2)) {
    const current = (await readApp(app)).change;
    if (current?.id !== change.id) break;
    // It has succeeded just now, and the release goes on.
    if (current.container === undefined) return { wasRunning: false };
    if (ms > STOP_MS)
      throw new AgentError(
        'failed',
        `The release command of ${app} has not stopped. Run ${describeKill(agent, change)}.`,
      );
  }
  return { wasRunning: true };
}
