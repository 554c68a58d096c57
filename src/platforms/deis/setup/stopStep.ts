import { ClusterError } from '../../../core/model/errors';
import { SILENCE_MS, waitUntil } from '../../../core/plan/poll';
import type { Run, Step } from '../../../core/ports/step';
import { hasStopped } from '../../../core/model/unitHealth';
import { readPlatform, type PlatformState } from '../units/platformState';
import { jobState, startJob } from './remoteJob';

const UNIT = 'deis-stop-platform';
/** deisctl stops the units in groups, and each container may use its full TimeoutStopSec. */
const TIMEOUT_MS = 30 * 60_000;
const ATTEMPTS = 3;

/** `deisctl stop platform`: stops every unit of the platform. Apps are not among them and keep running. */
export const stopStep: Step = {
  id: 'stop',
  title: 'Stop the platform',

  observe: async (run) => activeUnits(await readPlatform(run)).length === 0,

  async apply(run) {
    let attempts = 0;
    let up: readonly string[] = [];
    await waitUntil(
      async () => {
        const state = await readPlatform(run);
        up = activeUnits(state);
        run.report(up.length === 0 ? 'all units are stopped' : `${up.length} units are still running`);
        if (up.length > 0 && attempts < ATTEMPTS && (await jobState(run, UNIT, state.machines)) === 'ended') {
          attempts += 1;
          await startJob(run, { unit: UNIT, args: ['stop', 'platform'] });
        }
        return up.length === 0 ? true : undefined;
      },
      {
        clock: run.provider.clock,
        signal: run.signal,
        timeoutMs: TIMEOUT_MS,
        maxSilenceMs: SILENCE_MS,
        onTimeout: () => ({
          message: `${up.join(', ')} did not stop within 30 minutes. Check the log, then try again.`,
          remedy: 'showLog',
        }),
      },
    );
  },

  async verify(run) {
    await throwIfAny(run, activeUnits(await readPlatform(run)), 'is still running');
  },
};

/** Names of units that are launched or still have an active row. */
export const activeUnits = (state: PlatformState): string[] => {
  const launched = state.units.filter(({ desiredState }) => desiredState === 'launched').map(({ name }) => name);
  // For a few seconds after a stop, fleet still lists the rows as `active running`.
  const known = new Set(state.units.map(({ name }) => name));
  const busy = state.rows.filter((row) => known.has(row.name) && !hasStopped(row));
  return [...new Set([...launched, ...busy.map(({ name }) => name)])].sort();
};

export function throwIfAny(run: Run, names: readonly string[], state: string): Promise<void> {
  if (names.length > 0) {
    throw new ClusterError(`On cluster ${run.clusterId}, ${names[0] ?? ''} ${state}. Check the log.`, {
      code: 'unitFailed',
      remedy: 'showLog',
    });
  }
  return Promise.resolve();
}
