import { joinNames } from '../../../core/model/format';
import { conditionOf } from '../../../core/model/cluster/units';
import { SILENCE_MS, waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Part, Repairs } from '../../../core/ports/nodes';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import { putUnit } from '../clients/anyNode';
import { highestRouter, isStateful, platformUnits } from '../model/platformUnits';
import { wantedRouters } from '../model/routerCount';
import { installUnits } from '../setup/installStep';
import { DeadStarts, refuseDead } from '../units/deadStarts';
import {
  isUnavailable,
  nodeOfMachine,
  notInstalled,
  notLaunched,
  notRunning,
  readPlatform,
  routersWithoutNode,
  type PlatformState,
} from '../units/platformState';
import { describeStuck, StartWatchdog } from '../units/startWatchdog';
import { readRouterCount, storeRouterCount } from '../units/storedRouterCount';
import { startStopped, type StoppedUnit } from '../units/unitSteps';
import { isStatelessPlatform } from '../watch/describePlatform';
import { swapPart } from './swapPart';
import { fleetPart } from './fleetPart';

/** A unit may first have to pull its image. */
const TIMEOUT_MS = 30 * 60_000;

/** Finds platform units that were destroyed or stopped while others run. If all are stopped, that was intended. */
export const unitsPart: Part = {
  id: 'units',
  title: "Restore the platform's units",
  needsQuorum: true,

  async find(run) {
    const state = await readWanted(run);
    const lost = findLost(run, state);
    const routers = highestRouter(namesOf(state));
    const mayBeScaledDown = routers > 0 && highestRouter(lost) > routers;
    return {
      missing: [
        ...lost.map((name) => `${name}, which was ${isInFleet(state, name) ? 'stopped' : 'destroyed'}`),
        ...findStopped(run, state).map(({ unit, node }) => `${unit} on ${node}, which was stopped there`),
      ],
      left: describeDestroyed(run, state),
      ...(mayBeScaledDown ? { routersToKeep: routers } : {}),
    };
  },

  async restore(run) {
    const state = await readWanted(run);
    const lost = findLost(run, state);
    if (!isStateless(run, state) && notInstalled(state).some(({ name }) => lost.includes(name))) {
      await installUnits(run, state.expected);
    }
    for (const name of lost) {
      await putUnit(run, { name, desiredState: 'launched' });
    }
    const stopped = findStopped(run, state);
    await startStopped(run, stopped);
    await waitForUnits(run, new Set([...lost, ...stopped.map(({ unit }) => unit)]));
  },
};

/** Accepts a scale-down that did not store its number. */
const keepRoutersStep: Step = {
  id: 'repair.keepRouters',
  title: 'Store the number of routers',
  observe: () => Promise.resolve(false),
  async apply(run) {
    const routers = highestRouter(namesOf(await readPlatform(run)));
    if (routers > 0) await storeRouterCount(run, routers);
  },
  verify: unverified, // It always runs.
};

export const repairs: Repairs = {
  parts: [fleetPart, swapPart, unitsPart],
  subject: "swap and the platform's units",
  asks: 'fleet',
  keepRouters: keepRoutersStep,
};

/** Also expects missing routers with the highest numbers, as the tree does. */
async function readWanted(run: Run): Promise<PlatformState> {
  const state = await readPlatform(run);
  const routers = wantedRouters(run.journal.data.spec, namesOf(state), await readRouterCount(run));
  return { ...state, expected: platformUnits(routers) };
}

const namesOf = ({ units }: PlatformState): string[] => units.map(({ name }) => name);

const isPlatformStarted = (state: PlatformState): boolean => notLaunched(state).length < state.expected.length;

const isInFleet = ({ units }: PlatformState, name: string): boolean => units.some((unit) => unit.name === name);

const isStateless = ({ journal }: Run, state: PlatformState): boolean =>
  isStatelessPlatform(journal.data.spec, namesOf(state));

/** Units that are missing in fleet or not launched. */
const findLost = (run: Run, state: PlatformState): string[] =>
  isPlatformStarted(state)
    ? notLaunched(state)
        .map(({ name }) => name)
        .filter((name) => !isUnavailable(run, name))
        .filter((name) => !isStateless(run, state) || isInFleet(state, name))
    : [];

/** On a stateless platform, the step that installs missing units would also install the database and the store. */
function describeDestroyed(run: Run, state: PlatformState): string[] {
  if (!isPlatformStarted(state) || !isStateless(run, state)) return [];
  return state.expected
    .filter(({ name }) => !isInFleet(state, name) && !isStateful(name) && !isUnavailable(run, name))
    .map(
      ({ name, target }) =>
        `${name} was destroyed. Run "deisctl install ${target}", then "deisctl start ${target}" on a node.`,
    );
}

/** Units that were stopped with systemctl on their node. */
const findStopped = (run: Run, state: PlatformState): StoppedUnit[] => {
  const launched = new Set(
    state.units.filter(({ desiredState }) => desiredState === 'launched').map(({ name }) => name),
  );
  return state.rows
    .filter((row) => launched.has(row.name) && conditionOf(row) === 'stopped' && !isUnavailable(run, row.name))
    .flatMap(({ name, machineId }) => {
      const node = nodeOfMachine(run, state, machineId);
      return node === undefined ? [] : [{ unit: name, node }];
    });
};

/** A crashing unit may be running at the moment, so that one check is no proof. */
async function waitForUnits(run: Run, names: ReadonlySet<string>): Promise<void> {
  const watchdog = new StartWatchdog(run.provider.clock);
  const deadStarts = new DeadStarts(run);
  let waiting: readonly string[] = [];
  const areRunning = async (): Promise<boolean> => {
    const platform = await readPlatform(run);
    const withoutNode = routersWithoutNode(platform);
    const expected = platform.expected.filter((unit) => names.has(unit.name) && !withoutNode.includes(unit));
    const state = { ...platform, expected, rows: platform.rows.filter(({ name }) => names.has(name)) };
    const stuck = watchdog.check(state);
    if (stuck !== undefined) throw await describeStuck(run, state, stuck);
    refuseDead(await deadStarts.find(state), tryAgain(run), 'tryAgain');
    const rows = notRunning(state);
    waiting = [...new Set(rows.map(({ unit }) => unit))];
    run.report(waiting.length === 0 ? 'all units are running' : `waiting for ${joinNames(waiting)}`);
    return waiting.length === 0 && watchdog.isSteady(state.rows);
  };
  await waitFor(run, areRunning, {
    timeoutMs: TIMEOUT_MS,
    maxSilenceMs: SILENCE_MS,
    frequentForMs: TIMEOUT_MS, // A crash is visible for five seconds.
    message: () => `${joinNames(waiting)} did not start within 30 minutes. Check the journal of the unit.`,
    remedy: 'showLog',
  });
}
