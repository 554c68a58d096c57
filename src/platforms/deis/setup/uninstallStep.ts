import { SILENCE_MS, waitUntil } from '../../../core/plan/poll';
import type { Step } from '../../../core/ports/step';
import { readPlatform, type PlatformState } from '../units/platformState';
import { jobState, startJob } from './remoteJob';
import { throwIfAny } from './stopStep';

const UNIT = 'deis-uninstall-platform';
const TIMEOUT_MS = 30 * 60_000;
const ATTEMPTS = 3;

/** `deisctl uninstall platform`. The configuration stays in etcd for a later installation. */
export const uninstallStep: Step = {
  id: 'uninstall',
  title: 'Uninstall the platform',

  observe: async (run) => remainingUnits(await readPlatform(run)).length === 0,

  async apply(run) {
    let attempts = 0;
    let names: readonly string[] = [];
    await waitUntil(
      async () => {
        const state = await readPlatform(run);
        names = remainingUnits(state);
        run.report(names.length === 0 ? 'all units are removed' : `${names.length} units are left`);
        if (names.length > 0 && attempts < ATTEMPTS && (await jobState(run, UNIT, state.machines)) === 'ended') {
          attempts += 1;
          await startJob(run, { unit: UNIT, args: ['uninstall', 'platform'] });
        }
        return names.length === 0 ? true : undefined;
      },
      {
        clock: run.provider.clock,
        signal: run.signal,
        timeoutMs: TIMEOUT_MS,
        maxSilenceMs: SILENCE_MS,
        onTimeout: () => ({
          message: `${names.join(', ')} could not be uninstalled within 30 minutes. Check the log, then try again.`,
          remedy: 'showLog',
        }),
      },
    );
  },

  async verify(run) {
    await throwIfAny(run, remainingUnits(await readPlatform(run)), 'is still installed');
  },
};

/** Names of units and of rows: fleet lists the rows of a destroyed unit for a few seconds more. */
const remainingUnits = (state: PlatformState): string[] =>
  [...new Set([...state.units, ...state.rows].map(({ name }) => name))].sort();
