import type * as vscode from 'vscode';
import type { ClusterSnapshot, NodeSnapshot, NodeUpkeep } from '../../core/model/snapshot';
import { Target } from '../target';
import { PROBLEM_ICON } from './icons';
import { Row } from './row';

interface Notice {
  /** For the node's row. */
  readonly word: string;
  readonly sentence: string;
  readonly command?: 'update' | 'repair';
}

const DRAINS: Record<NonNullable<NodeUpkeep['drainedFor']>, string> = {
  updates: 'Drained while it installs updates. It takes processes again afterwards.',
  reboot: 'Drained by Update Nodes. If that has stopped, the drain ends within 3 minutes.',
  leave: 'Drained for its removal. If that has stopped, the drain ends within 3 minutes.',
  owner: 'Drained or paused by hand. To end that, run docker node update --availability active on a node.',
};

function noticesOf({ upkeep = {} }: NodeSnapshot): Notice[] {
  const { drainedFor, isDiskFull, updateFailure, isRebootDue, isAgentOld } = upkeep;
  const notices: (Notice | undefined)[] = [
    drainedFor && { word: 'drained', sentence: DRAINS[drainedFor] },
    isDiskFull && {
      word: 'disk full',
      sentence: 'The disk is full, so the node gets no new images or processes. Free some space, or run Replace Node.',
    },
    updateFailure && {
      word: 'updates failing',
      sentence: `Updates have failed since ${new Date(updateFailure.since).toLocaleDateString()}. ${updateFailure.reason}. Run Update Nodes to try again.`,
      command: 'update',
    },
    isRebootDue && { word: 'reboot due', sentence: 'An update needs a reboot. Run Update Nodes.', command: 'update' },
    isAgentOld && {
      word: 'old agent',
      sentence: "The agent is older than the extension's. Run Repair Cluster to update it.",
      command: 'repair',
    },
  ];
  return notices.filter((notice) => notice !== undefined);
}

/** `reboot due`, `disk full`. */
export const upkeepWords = (node: NodeSnapshot): string[] => noticesOf(node).map(({ word }) => word);

/** `reboot due on 3`. */
export function summarizeUpkeep({ nodes }: ClusterSnapshot): string[] {
  const words = nodes.flatMap(upkeepWords);
  return [...new Set(words)].map((word) => `${word} on ${words.filter((each) => each === word).length}`);
}

export function upkeepRows(cluster: ClusterSnapshot, node: NodeSnapshot, parentId: string): Row[] {
  const onCluster = { arguments: [new Target(cluster.id)] };
  const commands: Record<NonNullable<Notice['command']>, vscode.Command> = {
    update: { command: 'deis.cluster.updateNodes', title: 'Update Nodes', ...onCluster },
    repair: { command: 'deis.cluster.repair', title: 'Repair Cluster', ...onCluster },
  };
  return noticesOf(node).map(
    ({ word, sentence, command }) =>
      new Row({
        ...{ id: `${parentId}/${word}`, label: sentence, tooltip: sentence, icon: PROBLEM_ICON, context: 'problem' },
        command: command && commands[command],
      }),
  );
}
