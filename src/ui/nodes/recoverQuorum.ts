import * as vscode from 'vscode';
import type { RecoveryForecast } from '../../core/nodes/recoverQuorum';
import { hasAbility } from '../../core/model/cluster/abilities';
import { ENOUGH_NODES } from '../../core/model/quorum';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { clusterCommand } from '../calls/frames';
import { confirm, showInfo } from '../dialogs';
import { withProgress } from '../progress';
import { Target } from '../target';
import { confirmByTyping } from '../confirmLoss';

const BUTTON = 'Recover Quorum';
const REPLACE = 'Replace Node';

/** It names no app, because the warnings about the apps may be outdated without quorum. */
const warnOfDisks = (cluster: ClusterSnapshot): { warning: string } | undefined =>
  hasAbility(cluster, 'checks')
    ? {
        warning:
          'A recovery restarts all processes, which erases the files on their own disks, such as an SQLite database or uploads.',
      }
    : undefined;

/** For clusters that have permanently lost most of their nodes. Only a user can give up nodes that may still have data. */
export const recoverQuorum = clusterCommand(
  {
    question: 'Which cluster do you want to recover?',
    cluster: ({ state }) => state === 'noQuorum',
    none: 'No cluster has lost quorum.',
    confirms: 'Recovering quorum',
  },
  async ({ core, cluster }, call) => {
    const { recovery } = core;
    let forecast: RecoveryForecast | undefined;
    if (call.by === 'user') {
      forecast = await withProgress(`Checking ${cluster.name}`, ({ signal }) => recovery.forecast(cluster.id, signal));
      if (!(await isConfirmed(cluster, forecast))) return undefined;
    }
    const force = forecast !== undefined && (forecast.canReturn || forecast.wouldSaveData);
    const recovered = await withProgress(`Recovering quorum of ${cluster.name}`, (context) =>
      recovery.recover(cluster.id, context, { force }),
    );
    if (call.by === 'apiCaller') return { ...recovered, ...warnOfDisks(cluster) };
    const hasLostNodes = forecast?.survivors.length !== cluster.nodes.length;
    const message = [
      `${cluster.name} has quorum again.`,
      hasLostNodes && 'Replace the lost nodes one by one.',
      forecast?.advice,
    ]
      .filter(Boolean)
      .join(' ');
    void showInfo(message, ...(hasLostNodes ? [REPLACE] : [])).then((chosen) => {
      if (chosen === REPLACE) void vscode.commands.executeCommand('deis.node.replace', new Target(cluster.id));
    });
    return undefined;
  },
);

async function isConfirmed(cluster: ClusterSnapshot, forecast: RecoveryForecast): Promise<boolean> {
  const { name, software } = cluster;
  const detail = [describe(forecast, software.consensus), warnOfDisks(cluster)?.warning ?? []].flat().join('\n\n');
  if (!(await confirm(`Recover the quorum of ${name}?`, detail, BUTTON))) return false;
  if (forecast.isUnderWay || !(forecast.canReturn || forecast.wouldSaveData)) {
    return true;
  }
  const prompt = `Data that is only on ${forecast.mayReturn.join(', ')} will be lost. Type ${name} to confirm.`;
  return await confirmByTyping(name, `Recover the Quorum of ${name} and Discard Data`, prompt);
}

function describe(forecast: RecoveryForecast, consensus: string): string {
  if (forecast.isUnderWay) {
    return 'A recovery was interrupted. It continues with the same data.';
  }
  const { survivors, gone, mayReturn, now } = forecast;
  const [newest] = survivors;
  const expired = survivors.filter(({ isExpired }) => isExpired === true).map(({ node }) => node);
  const minutes =
    newest?.writtenAt === undefined ? undefined : Math.max(0, Math.round((now - newest.writtenAt) / 60_000));
  const age = minutes === undefined ? '' : `, last written ${minutes} ${minutes === 1 ? 'minute' : 'minutes'} ago`;
  return [
    ...(gone.length === 0 ? [] : [`Permanently lost: ${gone.join(', ')}.`]),
    ...(mayReturn.length === 0 ? [] : [`Unreachable, but may still have data: ${mayReturn.join(', ')}.`]),
    ...(expired.length === 0 ? [] : [`The recovery renews the expired certificates of ${expired.join(', ')}.`]),
    ...adviceOnUnreachable(forecast, consensus),
    `${consensus} continues with the newest remaining data: ${newest?.node ?? ''}${age}.`,
    'The latest changes may be lost. That node keeps a backup of its own data.',
    ...(forecast.advice === undefined ? [] : [forecast.advice]),
    ...adviceOnCeph(forecast),
  ].join('\n\n');
}

function adviceOnUnreachable({ canReturn, wouldSaveData, mayReturn }: RecoveryForecast, consensus: string): string[] {
  if (canReturn && mayReturn.length === 0) return [ENOUGH_NODES];
  if (canReturn) {
    return [`Power these nodes on or reboot them first. ${consensus} then recovers by itself, without data loss.`];
  }
  return wouldSaveData
    ? ["Power these nodes on or reboot them first. They may have the only copy of some of the platform's data."]
    : [];
}

function adviceOnCeph({ hasStore, lostData }: RecoveryForecast): string[] {
  if (!hasStore) {
    return [];
  }
  if (lostData === 0) {
    return ["Ceph still has a copy of all of the platform's data."];
  }
  const percent = Math.max(1, Math.round(100 * lostData));
  return [
    `About ${percent}% of the platform's data is permanently lost, because all three copies in Ceph were on lost nodes. ` +
      'Images and database backups may be damaged. Restore your own backup afterwards, or deploy the apps again.',
  ];
}
