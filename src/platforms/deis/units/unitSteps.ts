import { noticeLostQuorum } from '../../../core/provision/explain';
import { ClusterError, notFound } from '../../../core/model/errors';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';
import { hasStopped, isRunning } from '../../../core/model/cluster/units';
import { runCommand } from '../../../core/ssh/command';
import { describeLog, lastJournalLines } from '../../../core/ssh/journalctl';
import { onAnyNode, withNode } from '../../../core/ssh/nodes';
import { parseProperties, systemctl } from '../../../core/ssh/systemctl';
import { SILENCE_MS, waitFor } from '../../../core/steps/poll';
import type { Clock } from '../../../core/ports/host';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import { unverified, type Run, type Step } from '../../../core/ports/step';
import type { UnitVerb } from '../../../core/ports/admin';
import { getUnit, listMachines, putUnit } from '../clients/anyNode';
import { clientsOf } from '../clients/clients';
import type { DesiredState } from '../model/units';
import { DeadStarts, refuseDead } from './deadStarts';
import { nodeOfMachine } from './platformState';
import { StartWatchdog } from './startWatchdog';

/** A platform unit may first have to pull its image. */
const START_MS = 20 * 60_000;
const STOP_MS = 5 * 60_000;
const ADVICE = 'Right-click the unit in the Clusters view and choose Show Journal.';

/** A unit and, for a restart, the nodes on which it runs. */
interface Subject {
  readonly unit: string;
  readonly nodes: readonly string[];
}

export function unitPlan(verb: UnitVerb, subject: Subject): Step[] {
  switch (verb) {
    case 'start':
      return [
        changeStep({ unit: subject.unit, verb: 'Start', desired: 'launched', createCheck: stayUp, limitMs: START_MS }),
      ];
    case 'stop':
      return [
        changeStep({
          unit: subject.unit,
          verb: 'Stop',
          desired: 'loaded',
          createCheck: () => areStopped,
          limitMs: STOP_MS,
        }),
      ];
    case 'restart':
      return subject.nodes.map((node) => restartStep(subject.unit, node));
  }
}

interface Change {
  readonly unit: string;
  readonly verb: 'Start' | 'Stop';
  readonly desired: DesiredState;
  readonly createCheck: (unit: string, clock: Clock) => Check;
  readonly limitMs: number;
}

/** Called again and again with the current rows of the unit, until it returns true. */
type Check = (rows: readonly UnitInstance[]) => boolean;

/** fleet has stopped a crashing unit only when systemd no longer restarts it. */
const areStopped: Check = (rows) => rows.every(hasStopped);

/** A crashing unit may be running at the moment, so that one check is no proof. */
function stayUp(name: string, clock: Clock): Check {
  const watchdog = new StartWatchdog(clock);
  return (rows) => {
    const stuck = watchdog.check({
      expected: [{ name, target: name, isGlobal: rows.length > 1 }],
      units: [{ name, desiredState: 'launched', currentState: 'launched', options: [] }],
      rows,
      machines: rows.map(({ machineId }) => ({ id: machineId, primaryIp: '', metadata: {} })),
    });
    if (stuck !== undefined) {
      throw new ClusterError(`${name} does not stay up. ${ADVICE}`, {
        code: 'unitFailed',
        remedy: 'refresh',
      });
    }
    return rows.length > 0 && rows.every(isRunning) && watchdog.isSteady(rows);
  };
}

const readRows = async (run: Run, name: string): Promise<UnitInstance[]> =>
  (await onAnyNode(run, (node) => clientsOf(run).fleet.listInstances(node, run.signal))).filter(
    (row) => row.name === name,
  );

/** The nodes on which the unit has stopped although fleet has launched it. */
async function findStopped(run: Run, name: string): Promise<StoppedUnit[]> {
  const machines = await listMachines(run);
  const rows = (await readRows(run, name)).filter(hasStopped);
  return rows.flatMap(({ machineId }) => {
    const node = nodeOfMachine(run, { machines }, machineId);
    return node === undefined ? [] : [{ unit: name, node }];
  });
}

/** Changes the state in fleet: when fleet itself restarts, it would start a unit that only systemd has stopped. */
const changeStep = ({ unit: name, verb, desired, createCheck, limitMs }: Change): Step => ({
  id: `unit.${verb.toLowerCase()}`,
  title: `${verb} ${name}`,
  async observe(run) {
    const unit = await getUnit(run, name);
    if (unit === undefined) throw unknownUnit(name);
    return false;
  },
  async apply(run) {
    const before = (await getUnit(run, name))?.desiredState;
    await putUnit(run, { name, desiredState: desired });
    if (desired === 'launched' && before === 'launched') await startStopped(run, await findStopped(run, name));
    const isDone = createCheck(name, run.provider.clock);
    const deadStarts = new DeadStarts(run);
    let rows: readonly UnitInstance[] = [];
    const hasChanged = async (): Promise<boolean> => {
      rows = await readRows(run, name);
      run.report(rows.map(({ active, sub }) => `${active} ${sub}`).join(', ') || 'waiting for a node');
      if (desired === 'launched' && rows.some(({ sub }) => sub === 'start-post')) {
        const machines = await listMachines(run);
        refuseDead(await deadStarts.find({ rows, machines }), ADVICE, 'refresh');
      }
      return isDone(rows);
    };
    await waitFor(run, hasChanged, {
      timeoutMs: limitMs,
      maxSilenceMs: SILENCE_MS,
      frequentForMs: limitMs, // A crash is visible for five seconds.
      message: () =>
        `${name} is still ${rows.map(({ active, sub }) => `${active} ${sub}`).join(', ') || 'not scheduled on a node'}. ${ADVICE}`,
      remedy: 'refresh',
    });
  },
  verify: unverified, // `apply` ends when the unit has the state.
});

const PROPERTIES = ['LoadState', 'ActiveState', 'SubState', 'ActiveEnterTimestampMonotonic'];

/** Restarts the unit with systemctl on its node: fleet might move it to another node. */
function restartStep(unit: string, nodeName: string): Step {
  const read = async (node: NodeConnection, run: Run): Promise<{ since: string; row: UnitInstance }> => {
    const shown = parseProperties(await runCommand(node, systemctl.show([unit], PROPERTIES), { signal: run.signal }));
    const [load = '', active = '', sub = '', since = ''] = PROPERTIES.map((property) => shown[property]);
    return { since, row: { name: unit, machineId: nodeName, load, active, sub, hash: '' } };
  };
  /** When the unit had started before the restart. */
  let before: string | undefined;
  return {
    id: `unit.restart.${nodeName}`,
    title: `Restart ${unit} on ${nodeName}`,
    observe: () => Promise.resolve(false),
    async apply(run) {
      await withNode(run, nodeName, async (node) => {
        const { since } = await read(node, run);
        before ??= since;
        // Otherwise it has restarted, although the connection broke during an earlier attempt.
        if (since === before) {
          await runCommand(node, systemctl.restart(unit), { signal: run.signal });
        }
      });
      const isUp = stayUp(unit, run.provider.clock);
      const deadStarts = new DeadStarts(run);
      const hasRestarted = (): Promise<boolean> =>
        withNode(run, nodeName, async (node) => {
          const { since, row } = await read(node, run);
          run.report(`${row.active} ${row.sub}`);
          refuseDead(await deadStarts.findOnNodes([{ ...row, node: nodeName }]), ADVICE, 'refresh');
          const isOld = since === before && row.active === 'active';
          return !isOld && isUp([row]);
        });
      await waitFor(run, noticeLostQuorum(run, hasRestarted), {
        timeoutMs: START_MS,
        maxSilenceMs: SILENCE_MS,
        frequentForMs: START_MS,
        async message() {
          const lines = await withNode(run, nodeName, (node) => lastJournalLines(node, unit)).catch(() => []);
          return `${unit} did not restart on ${nodeName}.${describeLog(lines)}`;
        },
        remedy: 'refresh',
      });
    },
    verify: unverified, // `apply` ends when the unit stays up.
  };
}

export const unknownUnit = (name: string): ClusterError =>
  notFound(`fleet has no unit ${name}. It was destroyed or never submitted.`, 'refresh');

/** A unit that does not run on a node although fleet has launched it. */
export interface StoppedUnit {
  readonly unit: string;
  readonly node: string;
}

/** fleet does not start a unit again that was stopped on its node with systemctl. So systemctl starts it. */
export async function startStopped(run: Run, stopped: readonly StoppedUnit[]): Promise<void> {
  for (const { unit, node } of stopped) {
    await withNode(run, node, (connection) => connection.exec(systemctl.start(unit), { signal: run.signal }));
  }
}
