import type { Input } from '../../../protocol';
import type { Agent } from '../../apps/agent';
import { withLock } from '../../apps/changes/change';
import { formerScaleWithoutPause, scaleWithoutPause } from '../../apps/releases/pause';
import { withRestart } from '../../apps/releases/releases';
import { ALERTS_NAME, EMPTY_LEDGER } from '../../cluster/alertsRecord';
import { updateApp, type AppRecord } from '../../cluster/appRecord';
import { readState } from '../../cluster/state';
import { createRecord } from '../../cluster/recordStore';
import type { Stream } from '../../stream';
import { gate, refuseAhead } from '../../apps/changes/gate';
import type { Proposal } from '../../apps/proposal';
import { emptyRedis } from './restoreRedis';

function withoutPause(old: AppRecord): AppRecord {
  const { pause, ...rest } = old;
  if (pause === undefined) return old;
  // An app that has no image yet gets its workers with its first deploy.
  const app = { ...rest, scale: scaleWithoutPause(old), formerScale: formerScaleWithoutPause(old) };
  // Only a new process can write to the shared folder.
  return old.folder?.bucket === undefined ? app : withRestart(app, Object.keys(app.scale));
}

const propose = (old: AppRecord): Proposal => ({ what: 'restore', old, app: withoutPause(old) });

/** The leader starts the processes. Nothing waits for them, so a worker that crashes does not keep the rest paused. */
export async function endPause(agent: Agent, stream: Stream, input: Input<'endPause'>): Promise<void> {
  const paused = (await readState()).apps.filter(
    ({ name, pause }) => pause !== undefined && name === (input.app ?? name),
  );
  await refuseAhead(agent, stream, paused.map(propose));
  for (const { name: app, pause } of paused) {
    // This leaves alerts that the user has set up in the meantime.
    if (pause?.alerts !== undefined)
      await createRecord(ALERTS_NAME, {
        kind: 'alerts',
        cluster: input.cluster,
        settings: pause.alerts,
        ledger: EMPTY_LEDGER,
      });
    await withLock(agent, { app, what: 'restore', signal: stream.signal }, async (_, old) => {
      await gate(agent, stream, [propose(old)]);
      if (old.pause !== undefined && input.emptyRedis?.includes(app) === true) await emptyRedis(app, stream.signal);
      await updateApp(app, withoutPause);
    });
  }
}
