import { BACKUP_SCHEDULE, findBackupTrouble } from '../../core/model/backups';
import type { DatabaseSnapshot } from '../../core/model/databases';
import { formatAge } from '../../core/model/format';
import { Target } from '../target';
import { groupIcon, PROBLEM_ICON } from './icons';
import { Row } from './row';
import { tooltip } from './tooltip';

export function backupsRow(clusterId: string, { backups, isCurrent }: DatabaseSnapshot): Row {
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
  const { url, lastAt, problem } = backups;
  const age = Date.now() - lastAt;
  const trouble = findBackupTrouble(backups, Date.now());
  const state = isCurrent ? trouble : 'unknown';
  return new Row({
    ...facts,
    label: 'Backups',
    description: `${state === undefined ? '' : `${state} · `}${age < 90_000 ? 'just now' : `${formatAge(age)} ago`}`,
    icon: isCurrent && trouble !== undefined ? PROBLEM_ICON : groupIcon('archive', isCurrent ? 'running' : 'stale'),
    context: 'backups.on',
    tooltip: tooltip(
      'Backups',
      [
        ['Bucket', url],
        ['Last backup', new Date(lastAt).toLocaleString()],
      ],
      problem ?? BACKUP_SCHEDULE,
    ),
  });
}
