import type { Backup } from '../../core/model/data/backups';
import { invalidInput } from '../../core/model/errors';
import { formatAge, formatSize } from '../../core/model/format';
import { choose } from '../dialogs';

export const formatTime = (time: number): string =>
  new Date(time).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });

/** With `clusterId`, that cluster's own backups come first, and the others are flagged. */
export async function chooseBackup(
  backups: readonly Backup[],
  title: string,
  clusterId?: string,
): Promise<Backup | undefined> {
  if (backups.length === 0)
    throw invalidInput('The bucket has no backups of databases. Check its address, including the folder.');
  const isForeign = ({ cluster }: Backup): boolean => clusterId !== undefined && cluster !== clusterId;
  const items = backups
    .toSorted((a, b) => Number(isForeign(a)) - Number(isForeign(b)))
    .map((backup) => {
      const facts = `${formatAge(Date.now() - backup.takenAt)} ago · ${formatSize(backup.bytes)}`;
      const label = `${backup.app} · ${formatTime(backup.takenAt)}`;
      return isForeign(backup)
        ? { label: `$(warning) ${label} · other cluster ${backup.cluster}`, description: facts, backup }
        : { label, description: `${facts} · cluster ${backup.cluster}`, backup };
    });
  return (await choose(items, { title, matchOnDescription: true }))?.backup;
}
