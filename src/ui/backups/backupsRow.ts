import { BACKUP_SCHEDULE } from '../../core/backups/retention';
import {
  describeRestoreTest,
  describeShrinkage,
  findBackupTrouble,
  listTested,
  warnOfRoom,
  type BackupStatus,
  type DatabaseBackups,
  type RestoreTest,
} from '../../core/model/data/backups';
import { PAUSE_RULES } from '../../core/model/data/restoreCluster';
import type { DatabaseSnapshot } from '../../core/model/data/database';
import { capitalize, joinNames } from '../../core/model/format';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { Target } from '../target';
import { groupIcon, PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';
import { ago } from '../words';

/** The worst outcome, or else the age of the oldest test. */
function summarizeTests(tests: readonly RestoreTest[]): string {
  if (tests.length === 0) return 'restore not tested yet';
  const worst = ['failed', 'incomplete', 'skipped'].find((each) => tests.some(({ outcome }) => outcome === each));
  return worst === undefined
    ? `restore tested ${ago(Math.min(...tests.map(({ testedAt }) => testedAt)))}`
    : `restore test ${worst}`;
}

/** While the backups as a whole are not failing, the problem of one database has only postponed its backup. */
function describeDatabase({ app, problem, restoreTest }: DatabaseBackups, isPostponed: boolean): string {
  const test =
    restoreTest === undefined
      ? `The backup of ${app} has not been tested yet.`
      : `${capitalize(ago(restoreTest.testedAt))}: ${describeRestoreTest({ app, ...restoreTest })}`;
  return problem !== undefined && isPostponed
    ? `${test} Its next backup is postponed by a few minutes. ${problem}`
    : test;
}

/** Each has a few words for the row, and sentences for its tooltip. */
function listWarnings({
  databases = [],
  outgrowing = [],
}: BackupStatus): { brief: string; cause: string; advice: string }[] {
  return [
    ...databases.flatMap(({ app, shrinkage }) =>
      shrinkage === undefined ? [] : { brief: `${app} has shrunk`, ...describeShrinkage(app, shrinkage) },
    ),
    ...(outgrowing.length > 0 ? [{ brief: 'little room for a restore', ...warnOfRoom(outgrowing) }] : []),
  ];
}

export function backupsRow(
  clusterId: string,
  { backups, isCurrent }: Pick<DatabaseSnapshot, 'isCurrent'> & { readonly backups?: BackupStatus | undefined },
): Row {
  const target = new Target(clusterId);
  const facts = { id: `${clusterId}/databases/backups`, target };
  if (backups === undefined)
    return new Row({
      ...facts,
      label: 'No backups',
      description: "copies don't count",
      icon: PROBLEM_ICON,
      context: 'backups',
      tooltip:
        'Copies are not a backup: a row that is deleted by mistake is deleted on every node. Click to set up hourly backups to a bucket.',
      command: { command: 'deis.database.setUpBackups', title: 'Set Up Backups', arguments: [target] },
    });
  const { url, lastAt, problem, expiryProblem } = backups;
  const databases = listTested(backups);
  const warnings = listWarnings(backups);
  const trouble =
    findBackupTrouble(backups, Date.now()) ??
    warnings[0]?.brief ??
    (expiryProblem === undefined ? undefined : 'not expiring');
  const state = isCurrent ? trouble : 'unknown';
  const tests = databases.flatMap(({ app, restoreTest }) => (restoreTest ? { app, ...restoreTest } : []));
  const havePassed = tests.every(({ outcome }) => outcome === 'passed');
  const isWell = trouble === undefined && havePassed;
  const tested = databases.length > 0 ? summarizeTests(tests) : undefined;
  // A problem comes first, because a narrow sidebar cuts off the end.
  const parts = [state, ...(havePassed ? [ago(lastAt), tested] : [tested, ago(lastAt)])];
  return new Row({
    ...facts,
    label: 'Backups',
    description: parts.filter((part) => part !== undefined).join(' · '),
    icon: isCurrent && !isWell ? PROBLEM_ICON : groupIcon('archive', isCurrent ? 'running' : 'stale'),
    context: 'backups.on',
    tooltip: tooltip(
      'Backups',
      [
        ['Bucket', url],
        ['Contents', backups.includesApps === true ? 'apps and databases' : 'databases only'],
        ['Last backup', new Date(lastAt).toLocaleString()],
      ],
      problem ?? BACKUP_SCHEDULE,
      expiryProblem,
      ...warnings.map(({ cause, advice }) => `${cause} ${advice}`),
      ...databases.map((database) => describeDatabase(database, problem === undefined)),
    ),
  });
}

/** The rows of a cluster about its backups. With a database, the Backups row is below Databases instead. */
export function clusterBackupRows({ id, backups, database, state }: ClusterSnapshot): Row[] {
  if (backups === undefined) return [];
  const isCurrent = ['healthy', 'degraded', 'atRisk'].includes(state);
  const rows = database?.isSetUp === true ? [] : [backupsRow(id, { backups, isCurrent })];
  if (backups.includesApps === true) return rows;
  const target = new Target(id);
  const offer = new Row({
    id: `${id}/includeApps`,
    label: 'Include apps in backups…',
    icon: groupIcon('archive', 'stale'),
    target,
    tooltip: "The backups hold only databases, so Restore Cluster can't bring the apps back. Click to add them.",
    command: { command: 'deis.database.includeApps', title: 'Include Apps in Backups', arguments: [target] },
  });
  return [...rows, offer];
}

export function pauseRow({ id }: ClusterSnapshot, { apps }: Operator): Row | undefined {
  const paused = apps.appsOf(id)?.apps.flatMap((app) => (app.isPaused ? app.id : [])) ?? [];
  if (paused.length === 0) return undefined;
  const target = new Target(id);
  return new Row({
    id: `${id}/pause`,
    label: 'Paused after a restore',
    description: joinNames(paused, 3),
    icon: PROBLEM_ICON,
    target,
    tooltip: `${PAUSE_RULES} No backups expire. Click when the old cluster is gone.`,
    command: { command: 'deis.cluster.endPause', title: 'End Pause After Restore', arguments: [target] },
  });
}
