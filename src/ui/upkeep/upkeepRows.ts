import type { ClusterSnapshot, NodeSnapshot, NodeUpkeep } from '../../core/model/cluster/snapshot';
import { Target } from '../target';
import { PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';

interface Notice {
  /** For the node's row. */
  readonly word: string;
  readonly sentence: string;
  /** A click runs Update Nodes. */
  readonly needsUpdate?: true;
}

const DRAINS: Record<NonNullable<NodeUpkeep['drainedFor']>, string> = {
  updates: 'The node is drained while it installs updates. It accepts processes again afterwards.',
  reboot:
    'The node is drained for Update Nodes or for its weekly reboot. If that was interrupted, the drain ends within 6 minutes.',
  leave:
    'The node was drained so that it can be removed. If the removal was interrupted, the drain ends within 3 minutes.',
  owner:
    'The node was drained or paused manually. To undo that, run docker node update --availability active on a node.',
};

function noticesOf({ upkeep = {} }: NodeSnapshot): Notice[] {
  const { drainedFor, isDiskFull, updateFailure, isRebootDue, isAgentOld, areSettingsDue, startFailure } = upkeep;
  const notices: (Notice | undefined)[] = [
    startFailure === undefined
      ? undefined
      : { word: 'start failed', sentence: `The node can't join the others: ${startFailure}. Run Repair Cluster.` },
    drainedFor && { word: 'drained', sentence: DRAINS[drainedFor] },
    isDiskFull && {
      word: 'disk full',
      sentence:
        'The disk is full, so the node gets no new images or processes. Free some space, or run Add Node and then remove this node.',
    },
    updateFailure && {
      word: 'updates failing',
      sentence: `Updates have failed since ${new Date(updateFailure.since).toLocaleDateString()}. ${updateFailure.reason}. Run Update Nodes to try again.`,
      needsUpdate: true,
    },
    upkeep.areUpdatesWaiting && {
      word: 'updates waiting',
      sentence:
        "Some updates wait, because they would erase the data on an app's own disk. Click the warning under that app's row.",
    },
    isRebootDue && {
      word: 'reboot due',
      sentence:
        'An update needs a reboot. Run Update Nodes, or leave it to the window of Schedule Reboots on the Nodes row.',
      needsUpdate: true,
    },
    isAgentOld && {
      word: 'old agent',
      sentence: "The agent is older than the extension's. Run Update Nodes.",
      needsUpdate: true,
    },
    areSettingsDue && {
      word: 'settings due',
      sentence:
        'New settings for Docker or the router need a restart. Run Update Nodes, which moves the apps away first.',
      needsUpdate: true,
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
  const update = { command: 'deis.cluster.updateNodes', title: 'Update Nodes', arguments: [new Target(cluster.id)] };
  return noticesOf(node).map(
    ({ word, sentence, needsUpdate }) =>
      new Row({
        id: `${parentId}/${word}`,
        label: sentence,
        tooltip: sentence,
        icon: PROBLEM_ICON,
        context: 'problem',
        command: needsUpdate && update,
      }),
  );
}
