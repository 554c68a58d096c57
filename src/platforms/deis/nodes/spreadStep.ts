import { ClusterError } from '../../../core/model/errors';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';
import { hasStopped, isRunning, withoutSuffix } from '../../../core/model/cluster/units';
import { SILENCE_MS, waitForValue } from '../../../core/steps/poll';
import { record, unverified, type Run, type Step } from '../../../core/ports/step';
import { getUnit, putUnit } from '../clients/anyNode';
import { listMembers, memberAt } from '../clients/etcdMembers';
import { BUILDER, platformUnits } from '../model/platformUnits';
import type { DesiredState, FleetMachine, Unit } from '../model/units';
import { DeadStarts, refuseDead } from '../units/deadStarts';
import { isUnavailable, nodeOfMachine, readFleet, type Fleet } from '../units/platformState';
import { StartWatchdog } from '../units/startWatchdog';

const SETTLE_MS = 5 * 60_000;
/** A component may first have to pull its image. */
const MOVE_MS = 10 * 60_000;
const UNDO_MS = 30_000;

/**
 * After a forced start of etcd, fleet puts every single component on the first node and leaves it there. This step moves them, one at a
 * time: at the end of Recover Quorum, and again after each change of nodes until no lost node is left.
 */
export const spreadStep: Step = {
  id: 'spread',
  title: "Spread the platform's components over the nodes",

  observe: ({ journal: { data } }) => Promise.resolve(data.recovery === undefined && data.spreading === undefined),

  async apply(run) {
    await launchMoving(run);
    const controller = await getUnit(run, CONTROLLER);
    try {
      if (controller?.desiredState === 'launched') await spread(run);
    } catch (error) {
      // The recovery must be able to end. The tree reports a component that does not run.
      if (!ClusterError.is(error, 'timedOut', 'unitFailed')) throw error;
      run.log.warn(`${run.clusterId}: no more components will be moved. ${error.message}`);
    }
    await launchMoving(run);
    const members = await listMembers(run);
    await run.journal.change((journal) => {
      const removed = journal.nodeChange?.verb === 'remove' ? journal.nodeChange.node : undefined;
      const isWhole = journal.nodes.every(
        ({ name, privateAddress }) => name === removed || memberAt(members, privateAddress) !== undefined,
      );
      if (isWhole) delete journal.spreading;
    });
  },

  verify: unverified, // The step is due again until no lost node is left.
};

async function spread(run: Run): Promise<void> {
  const moved = new Set<string>();
  for (;;) {
    const fleet = await waitForMachines(run);
    const isMovable = (name: string): boolean => !moved.has(name) && !isUnavailable(run, name);
    const unit = nextToMove(fleet, isMovable);
    if (unit === undefined) return;
    if (moved.size === 0) await waitForComponents(run, SETTLE_MS);
    moved.add(unit);
    // The builder takes minutes to start.
    if (unit === BUILDER && !fleet.rows.some((row) => row.name === unit && isRunning(row))) continue;
    await move(run, unit);
    await waitForComponents(run, MOVE_MS, unit);
  }
}

function waitForFleet(
  run: Run,
  what: string,
  timeoutMs: number,
  holds: (fleet: Fleet) => boolean | Promise<boolean>,
): Promise<Fleet> {
  const probe = async (): Promise<Fleet | undefined> => {
    const fleet = await readFleet(run);
    return (await holds(fleet)) ? fleet : undefined;
  };
  return waitForValue(run, probe, {
    timeoutMs,
    maxSilenceMs: SILENCE_MS,
    frequentForMs: timeoutMs, // A crash is visible for five seconds.
    message: `${what} within ${timeoutMs / 60_000} minutes.`,
  });
}

/** fleet lists a node some time after etcd, and a deleted one for up to 30 s. */
const waitForMachines = (run: Run): Promise<Fleet> =>
  waitForFleet(run, 'Not every node was back in fleet', SETTLE_MS, async ({ machines }) => {
    const members = await listMembers(run);
    return (
      machines.length === members.length &&
      machines.every(({ primaryIp }) => memberAt(members, primaryIp) !== undefined)
    );
  });

/** Waits until the component that has moved stays up. Without one: all launched components but the builder. */
async function waitForComponents(run: Run, timeoutMs: number, moved?: string): Promise<void> {
  const watchdog = new StartWatchdog(run.provider.clock);
  const deadStarts = new DeadStarts(run);
  const wanted = moved === undefined ? COMPONENTS.filter((name) => name !== BUILDER) : [moved];
  await waitForFleet(run, `${moved ?? 'The components'} did not start`, timeoutMs, async (fleet) => {
    const units = fleet.units.filter(({ name, desiredState }) => wanted.includes(name) && desiredState === 'launched');
    const rows = fleet.rows.filter((row) => units.some(({ name }) => name === row.name));
    const state = { ...fleet, units, rows, expected: [] };
    watchdog.check(state);
    refuseDead(
      await deadStarts.find(state),
      'Right-click the unit in the Clusters view and choose Show Journal.',
      'refresh',
    );
    const node = moved === undefined ? undefined : nodeOfMachine(run, state, rows[0]?.machineId);
    const what = moved === undefined ? 'the components' : withoutSuffix(moved);
    run.report(`waiting for ${what}${node === undefined ? '' : ` on ${node}`}`);
    return (
      units.every(({ name }) => rows.some((row) => row.name === name && isRunning(row))) && watchdog.isSteady(rows)
    );
  });
}

/** fleet has no move. A unit that is inactive has no machine, and gets the one with the fewest units when it is launched. */
async function move(run: Run, name: string): Promise<void> {
  const rowsOf = ({ rows }: Fleet): UnitInstance[] => rows.filter((row) => row.name === name);
  run.report(`moving ${withoutSuffix(name)}`);
  await noteMoving(run, name);
  try {
    // Stopped first: without its unit file, systemd would leave the container running.
    await setState(run, name, 'loaded');
    await waitForFleet(run, `${name} did not stop`, SETTLE_MS, (fleet) => rowsOf(fleet).every(hasStopped));
    await setState(run, name, 'inactive');
    await waitForFleet(
      run,
      `${name} did not leave its node`,
      SETTLE_MS,
      (fleet) => rowsOf(fleet).length === 0 && fleet.units.find((unit) => unit.name === name)?.machineId === undefined,
    );
    await launchMoving(run);
  } catch (error) {
    // Also after a cancel. If this fails too, the journal has the unit for the next run.
    const deadline = run.provider.clock.deadline(UNDO_MS, run.destroyed);
    await launchMoving({ ...run, signal: deadline.signal }).catch(() => undefined);
    deadline.dispose();
    throw error;
  }
}

/** Launches the unit of an unfinished move, and notes that the components are being spread. */
async function launchMoving(run: Run): Promise<void> {
  const name = run.journal.data.spreading?.moving;
  const unit = name === undefined ? undefined : await getUnit(run, name);
  if (unit !== undefined) await setState(run, unit.name, 'launched');
  await noteMoving(run);
}

const noteMoving = (run: Run, moving?: string): Promise<void> =>
  record(run, { spreading: moving === undefined ? {} : { moving } });

const setState = (run: Run, name: string, desiredState: DesiredState): Promise<void> =>
  putUnit(run, { name, desiredState });

export const CONTROLLER = 'deis-controller.service';

/** The units of the platform that run on one node only. Routers exclude each other, so they are spread anyway. */
export const COMPONENTS = platformUnits(0).flatMap(({ name, isGlobal }) => (isGlobal ? [] : [name]));

/**
 * In this order. The database stays: elsewhere it would start from its backup in Ceph, which may be damaged after a recovery. So does
 * the gateway, through which that backup is read and written.
 */
const MOVABLE = [CONTROLLER, 'deis-registry@1.service', 'deis-logger.service', BUILDER];

/** A component that fleet would put on a node with at least two components fewer. fleet chooses the node with the fewest units. */
export function nextToMove(
  { units, machines }: { readonly units: readonly Unit[]; readonly machines: readonly FleetMachine[] },
  isMovable: (name: string) => boolean,
): string | undefined {
  return MOVABLE.filter(isMovable).find((name) => {
    const unit = units.find((each) => each.name === name);
    if (unit?.desiredState !== 'launched') return false;
    const loads = machines.map(({ id }) => {
      const others = units.filter((other) => other !== unit && other.machineId === id);
      return { id, all: others.length, components: others.filter((other) => COMPONENTS.includes(other.name)).length };
    });
    const own = loads.find(({ id }) => id === unit.machineId);
    const fewest = Math.min(...loads.map(({ all }) => all));
    return own !== undefined && loads.every(({ all, components }) => all > fewest || components < own.components);
  });
}
