/** Notices that a database has lost most of its rows. Its dumps show that, while its files keep their size after a DELETE. */
import { SHRINKAGE_DAYS, type Backup, type Shrinkage } from '../../core/model/data/backups';
import { DAY } from '../system/timing';

type Dump = Pick<Backup, 'takenAt' | 'bytes'>;

/** A nearly empty database can halve when a few sessions expire. */
const MIN_LOST_BYTES = 50_000;
/** A database that has halved this often is emptied on purpose, like a queue. */
const ROUTINE_FALLS = 3;
/** A dump with this share of the largest one's size counts as complete. */
const COMPLETE_SHARE = 0.9;

const hasHalved = (before: number, after: number): boolean => after < before / 2 && before - after >= MIN_LOST_BYTES;

/** `dumps` are those of one database, newest first. */
export function findShrinkage(dumps: readonly Dump[]): Shrinkage | undefined {
  const [newest] = dumps;
  if (newest === undefined) return undefined;
  const recent = dumps.filter(({ takenAt }) => newest.takenAt - takenAt <= SHRINKAGE_DAYS * DAY);
  // One more has the size at the start of that period, even if backups have failed for long.
  const compared = dumps.slice(0, recent.length + 1);
  const largest = Math.max(...compared.map(({ bytes }) => bytes));
  const falls = compared.filter(({ bytes }, index) => hasHalved(compared[index + 1]?.bytes ?? 0, bytes));
  const complete = compared.find(({ bytes }) => bytes >= largest * COMPLETE_SHARE);
  if (complete === undefined || !hasHalved(largest, newest.bytes) || falls.length >= ROUTINE_FALLS) return undefined;
  return { percent: Math.floor(100 * (1 - newest.bytes / largest)), completeAt: complete.takenAt };
}
