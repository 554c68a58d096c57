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
import { emptyRedis } from './restoreRedis';

function withoutPause(old: AppRecord): AppRecord {
  const { pause, ...rest } = old;
  if (pause === undefined) return old;
  // An app that has no image yet gets its workers with its first deploy.
  const app = { ...rest, scale: scaleWithoutPause(old), formerScale: formerScaleWithoutPause(old) };
  // Only a new process can write to the shared folder.
  return old.folder?.bucket === undefined ? app : withRestart(app, Object.keys(app.scale));
}

/** The leader starts the processes. Nothing waits for them, so a worker that crashes does not keep the rest paused. */
export async function endPause(agent: Agent, { signal }: Stream, input: Input<'endPause'>): Promise<void> {
  for (const { name: app, pause } of (await readState()).apps) {
    if (pause === undefined || app !== (input.app ?? app)) continue;
    // This leaves alerts that the user has set up in the meantime.
    if (pause.alerts !== undefined)
      await createRecord(ALERTS_NAME, {
        kind: 'alerts',
        cluster: input.cluster,
        settings: pause.alerts,
        ledger: EMPTY_LEDGER,
      });
    await withLock(agent, { app, what: 'restore', signal }, async (_, old) => {
      if (old.pause !== undefined && input.emptyRedis?.includes(app) === true) await emptyRedis(app, signal);
      return await updateApp(app, withoutPause);
    });
  }
}
