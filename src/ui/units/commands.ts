import type * as vscode from 'vscode';
import { hasAbility, missingAbility } from '../../core/model/cluster/abilities';
import { notFound } from '../../core/model/errors';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { withoutSuffix } from '../../core/model/cluster/units';
import { followJournal } from '../../core/ssh/journalctl';
import type { UnitVerb } from '../../core/ports/admin';
import type { Command, Services } from '../calls/services';
import { choose, confirm, tell } from '../dialogs';
import { withProgress } from '../progress';
import { groupUnits, type UnitGroup } from '../rows/subsystems';
import { resolveTarget, Target, type Call } from '../target';
import { withLoginStep, openNodeTerminal } from '../terminals/openNodeTerminal';
import { describeKnownUnits } from './unitRows';

const JOURNAL_LINES = 200;

interface UnitTarget {
  readonly cluster: ClusterSnapshot;
  readonly unit: string;
  /** From the tree row or the argument. Absent: all nodes of the unit. */
  readonly node?: string;
}

/** Finds the unit that a command applies to. Undefined: the user cancelled. */
async function findUnit({ operator }: Services, call: Call, verb: string): Promise<UnitTarget | undefined> {
  const found = await resolveTarget(operator, call, {
    question: `Which cluster's unit do you want to ${verb}?`,
    cluster: ({ units }) => units.length > 0,
    needsState: true,
    needs: 'units',
    none: 'There are no units yet.',
  });
  if (found === undefined) return undefined;
  const { cluster } = found;
  if (!hasAbility(cluster, 'units')) throw missingAbility(cluster.software, 'units');
  if (call.by === 'apiCaller') {
    const unit = call.args.string('unit');
    if (!cluster.units.some(({ name }) => name === unit) && !cluster.missingUnits.includes(unit)) {
      throw notFound(`Cluster ${cluster.name} has no unit "${unit}".`, 'refresh');
    }
    return { cluster, unit, ...(call.args.has('node') ? { node: call.args.string('node') } : {}) };
  }
  const { unitName, nodeName } = call.target ?? {};
  const unit =
    unitName ?? (await choose(unitItems(cluster, verb), { title: `Which unit do you want to ${verb}?` }))?.label;
  if (unit === undefined) return undefined;
  call.target = new Target(cluster.id, nodeName, unit);
  return { cluster, unit, ...(nodeName === undefined ? {} : { node: nodeName }) };
}

/** The units that don't run come first for a start. */
function unitItems(cluster: ClusterSnapshot, verb: string): vscode.QuickPickItem[] {
  const groups = groupUnits(cluster, () => true).filter(({ instances }) => instances.length > 0);
  const rank = ({ healths }: UnitGroup): number => Number(verb === 'start' && !healths.includes('stopped'));
  return groups
    .sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name, 'en', { numeric: true }))
    .map((group) => ({ label: group.name, description: describeKnownUnits(cluster, [group]) }));
}

/** Asks for the node if the unit runs on several. */
async function findNode({ cluster, unit, node }: UnitTarget, question: string): Promise<string | undefined> {
  if (node !== undefined) return node;
  const nodes = cluster.units.filter(({ name }) => name === unit).flatMap((instance) => instance.node ?? []);
  if (nodes.length === 0) {
    throw notFound(`${unit} is not running on any node.`, 'refresh');
  }
  return nodes.length === 1 ? nodes[0] : await choose(nodes.sort(), { title: question });
}

const WORDS: Record<UnitVerb, { readonly doing: string; readonly done: string }> = {
  start: { doing: 'Starting', done: 'Started' },
  stop: { doing: 'Stopping', done: 'Stopped' },
  restart: { doing: 'Restarting', done: 'Restarted' },
};

export const unitCommand =
  (verb: UnitVerb): Command =>
  async (services, call) => {
    if (call.by === 'apiCaller') {
      // fleet starts and stops a unit on all its nodes.
      call.args.allow('cluster', 'unit', ...(verb === 'restart' ? ['node'] : []), 'confirmed');
      if (verb === 'stop') call.args.confirmed('Stopping a unit');
    }
    const found = await findUnit(services, call, verb);
    if (found === undefined) return;
    const { cluster, unit, node } = found;
    const core = await services.operator.get();
    if (call.by === 'user' && verb !== 'restart') {
      await withProgress(`Checking ${unit}`, () => core.refresh(cluster.id));
      if (isNeedless(services.operator.find(cluster.id) ?? cluster, unit, verb)) {
        tell(call, `${unit} is already ${verb === 'start' ? 'running' : 'stopped'}.`);
        return;
      }
      if (verb === 'stop' && !(await isStopConfirmed(unit))) return;
    }
    const { doing, done } = WORDS[verb];
    await withProgress(
      `${doing} ${unit}`,
      (context) => core.units.run(cluster.id, unit, verb, context, node),
      verb === 'restart' ? undefined : `unit.${verb}`,
    );
    tell(call, `${done} ${unit}.`);
  };

/** A unit that fleet still wants to run is not stopped, even if none of its instances runs. */
function isNeedless(cluster: ClusterSnapshot, unit: string, verb: 'start' | 'stop'): boolean {
  const healths = groupUnits(cluster, (name) => name === unit).flatMap((group) => group.healths);
  const isWanted = cluster.platform?.stopped.includes(unit) !== true && cluster.stoppedUnit !== unit;
  const goal = verb === 'start' ? 'running' : 'stopped';
  return isWanted === (verb === 'start') && healths.length > 0 && healths.every((health) => health === goal);
}

async function isStopConfirmed(unit: string): Promise<boolean> {
  const detail = 'The unit stops on all nodes until you start it again.';
  return await confirm(`Stop ${unit}?`, detail, 'Stop Unit');
}

export const showJournal: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow('cluster', 'unit', 'node');
  const found = await findUnit(services, call, 'show the journal of');
  const node = found && (await findNode(found, `Which node's journal of ${found.unit} do you want to show?`));
  if (found === undefined || node === undefined) return;
  const operator = await services.operator.get();
  openNodeTerminal(
    {
      operator: { ...operator, connect: (...request) => operator.nodes.connect(...request) },
      clusterId: found.cluster.id,
      nodeName: node,
      log: services.log,
      command: followJournal(found.unit, JOURNAL_LINES),
    },
    `${withoutSuffix(found.unit)} on ${node}`,
  );
};

export const showUnitFile: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow('cluster', 'unit');
  const found = await findUnit(services, call, 'show the file of');
  if (found === undefined) return undefined;
  const { cluster, unit } = found;
  const core = await services.operator.get();
  const text = await withProgress(`Reading ${unit}`, ({ signal }) => core.units.readFile(cluster.id, unit, signal));
  if (call.by === 'apiCaller') return text;
  await services.unitFiles.show(cluster.id, unit, text);
  return undefined;
};

export const openUnitTerminal: Command = async (services, call) => {
  if (call.by === 'apiCaller') call.args.allow('cluster', 'unit', 'node');
  const found = await findUnit(services, call, 'open a terminal for');
  const node = found && (await findNode(found, `Which node of ${found.unit} do you want to open a terminal on?`));
  if (found === undefined || node === undefined) return;
  const operator = withLoginStep(await services.operator.get());
  openNodeTerminal({ operator, clusterId: found.cluster.id, nodeName: node, log: services.log });
};
