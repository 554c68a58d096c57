import * as vscode from 'vscode';
import { GUIDE_STEPS, nextStepOf, type GuideStep } from '../../core/model/cluster/guideSteps';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { REMEDIES } from '../reportError';
import { groupIcon, STEP_ICONS } from '../rows/icons';
import { Row } from '../rows/row';
import { nodeTarget, Target } from '../target';
import { READING } from '../words';

const NEXT_ICON = new vscode.ThemeIcon('arrow-right');
const TERMINAL_ICON = new vscode.ThemeIcon('terminal');

/** The guide's steps, while the user takes them one by one. */
export function guideRow(cluster: ClusterSnapshot): Row | undefined {
  const { id, guideSteps, unitsSeenAt } = cluster;
  if (guideSteps === undefined) return undefined;
  const next = nextStepOf(cluster);
  const done = `${guideSteps.filter(({ isDone }) => isDone).length} of ${guideSteps.length} done`;
  return new Row({
    id: `${id}/guide`,
    label: 'Step by step',
    description: next === undefined ? READING : unitsSeenAt === undefined ? done : `last known ${done}`,
    icon: groupIcon('checklist', undefined),
    context: 'guideSteps',
    target: new Target(id),
    tooltip: 'Click each step, or type its command in an SSH terminal. Resume Setup does all remaining steps.',
    isExpanded: true,
    children: () =>
      guideSteps.flatMap((step) =>
        step === next ? [stepRow(id, step, true), commandRow(cluster, step)] : stepRow(id, step, false),
      ),
  });
}

function stepRow(clusterId: string, { id, command, explanation, isDone }: GuideStep, isNext: boolean): Row {
  const target = new Target(clusterId);
  const { title, remedy } = GUIDE_STEPS[id];
  return new Row({
    id: `${clusterId}/guide/${id}`,
    label: title,
    description: isNext ? 'next' : command,
    icon: isDone ? STEP_ICONS.done : isNext ? NEXT_ICON : STEP_ICONS.pending,
    context: 'guideStep',
    target,
    tooltip: [command, explanation, ...(isDone ? [] : [`Click to run ${title}.`])].join('\n'),
    screenReaderText: isDone ? 'done' : 'not done',
    command: isDone ? undefined : { command: REMEDIES[remedy].command, title, arguments: [target] },
  });
}

/** The command gets a row of its own, because a sidebar of the default width cuts it off beside the title. */
function commandRow(cluster: ClusterSnapshot, { command, explanation }: GuideStep): Row {
  const node = cluster.nodes.find(({ state }) => state === 'ready');
  const target = node === undefined ? new Target(cluster.id) : nodeTarget(cluster, node);
  return new Row({
    id: `${cluster.id}/guide/command`,
    label: command,
    icon: TERMINAL_ICON,
    context: 'guideCommand',
    target,
    tooltip: `${command}\n${explanation}\nClick to open an SSH terminal.`,
    command: { command: 'deis.node.openTerminal', title: 'Open SSH Terminal', arguments: [target] },
  });
}
