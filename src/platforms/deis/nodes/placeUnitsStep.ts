import { nodeNamed } from '../../../core/ssh/nodes';
import { inScope, unverified, type Run, type Step } from '../../../core/ports/step';
import { isRouter, type PlatformUnit } from '../model/platformUnits';
import { preseedStep } from '../setup/preseedStep';
import { notInstalled, notLaunched, notRunning, readPlatform, type PlatformState } from '../units/platformState';
import { describeStuck, StartWatchdog } from '../units/startWatchdog';

const POLL_MS = 2_000;

/**
 * fleet starts the platform's global units, including Ceph's monitor and OSD, on a new machine by itself. If the platform is
 * stopped or not installed, there is nothing to wait for.
 */
export const placeUnitsStep = (name: string): Step => ({
  id: `${name}.units`,
  title: `Wait for the units on ${name}`,

  /** A single look does not show whether the units stay up. */
  observe: async (run) => (await readNode(run, name)).expected.length === 0,

  async apply(run) {
    const preseed = inScope([name], preseedStep);
    const isComplete = missing(await readNode(run, name)).length === 0;
    if (!isComplete && !(await preseed.observe(run))) await preseed.apply(run);
    const watchdog = new StartWatchdog(run.provider.clock);
    for (;;) {
      const state = await readNode(run, name);
      const left = missing(state).length;
      const stuck = watchdog.check(state);
      if (left === 0 && watchdog.isSteady(state.rows)) return;
      run.report(`${state.expected.length - left} of ${state.expected.length} units are running`);
      if (stuck !== undefined) throw await describeStuck(run, state, stuck);
      await run.provider.clock.sleep(POLL_MS, run.signal);
    }
  },

  verify: unverified, // `apply` ends when the units stay up.
});

/** The part of the platform that must run on this node: the global units, and the router if fleet has placed one there. */
async function readNode(run: Run, name: string): Promise<PlatformState> {
  const state = await readPlatform(run);
  const { privateAddress } = nodeNamed(run, name);
  const machines = state.machines.filter(({ primaryIp }) => primaryIp === privateAddress);
  const isWanted = notInstalled(state).length === 0 && notLaunched(state).length === 0;
  const rows = state.rows.filter((row) => machines.some(({ id }) => id === row.machineId));
  const isExpected = ({ name: unit, isGlobal }: PlatformUnit): boolean =>
    isGlobal || (isRouter(unit) && rows.some((row) => row.name === unit));
  const expected = isWanted ? state.expected.filter(isExpected) : [];
  const names = new Set(expected.map((unit) => unit.name));
  return { units: state.units, machines, expected, rows: rows.filter((row) => names.has(row.name)) };
}

const missing = (state: PlatformState): unknown[] =>
  state.expected.length > 0 && state.machines.length === 0 ? [...state.expected] : notRunning(state);
