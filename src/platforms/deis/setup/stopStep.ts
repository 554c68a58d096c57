import { ClusterError } from '../../../core/model/errors';
import { joinNames } from '../../../core/model/format';
import { hasStopped } from '../../../core/model/cluster/units';
import { SILENCE_MS, waitForNone } from '../../../core/steps/poll';
import type { Step } from '../../../core/ports/step';
import { readPlatform, type PlatformState } from '../units/platformState';
import { deisctlState, startDeisctl } from './backgroundDeisctl';

/** deisctl stops the units in groups, and each container may use its full TimeoutStopSec. */
const TIMEOUT_MS = 30 * 60_000;
const ATTEMPTS = 3;

interface Ending {
  /** The step's id and the verb of deisctl. */
  readonly verb: 'stop' | 'uninstall';
  readonly title: string;
  readonly unitsLeft: (state: PlatformState) => readonly { readonly name: string }[];
  readonly words: Readonly<Record<'done' | 'left' | 'timedOut' | 'failed', string>>;
}

function endingStep({ verb, title, unitsLeft, words }: Ending): Step {
  const unit = `deis-${verb}-platform`;
  const namesLeft = (state: PlatformState): string[] => [...new Set(unitsLeft(state).map(({ name }) => name))].sort();
  return {
    id: verb,
    title,

    observe: async (run) => namesLeft(await readPlatform(run)).length === 0,

    async apply(run) {
      let attempts = 0;
      const push = async (): Promise<string[]> => {
        const state = await readPlatform(run);
        const left = namesLeft(state);
        run.report(left.length === 0 ? `all units are ${words.done}` : `${left.length} units are ${words.left}`);
        if (left.length > 0 && attempts < ATTEMPTS && (await deisctlState(run, unit, state.machines)) === 'ended') {
          attempts += 1;
          await startDeisctl(run, { unit, args: [verb, 'platform'] });
        }
        return left;
      };
      await waitForNone(run, push, {
        timeoutMs: TIMEOUT_MS,
        maxSilenceMs: SILENCE_MS,
        onTimeout: (left) => ({
          message: `${joinNames(left)} ${words.timedOut} within 30 minutes. Check the log, then try again.`,
          remedy: 'showLog',
        }),
      });
    },

    async verify(run) {
      const [name] = namesLeft(await readPlatform(run));
      if (name !== undefined) {
        throw new ClusterError(`${name} ${words.failed}. Check the log.`, {
          code: 'unitFailed',
        });
      }
    },
  };
}

/** `deisctl stop platform`: stops every unit of the platform. Apps are not among them and keep running. */
export const stopStep = endingStep({
  verb: 'stop',
  title: 'Stop the platform',
  // For a few seconds after a stop, fleet still lists the rows as `active running`.
  unitsLeft: ({ units, rows }) =>
    units.filter(
      ({ name, desiredState }) =>
        desiredState === 'launched' || rows.some((row) => row.name === name && !hasStopped(row)),
    ),
  words: { done: 'stopped', left: 'still running', timedOut: 'did not stop', failed: 'is still running' },
});

/** `deisctl uninstall platform`. The configuration stays in etcd for a later installation. */
export const uninstallStep = endingStep({
  verb: 'uninstall',
  title: 'Uninstall the platform',
  // fleet lists the rows of a destroyed unit for a few seconds more.
  unitsLeft: ({ units, rows }) => [...units, ...rows],
  words: { done: 'removed', left: 'left', timedOut: 'could not be uninstalled', failed: 'is still installed' },
});
