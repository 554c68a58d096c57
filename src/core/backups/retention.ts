/** How long backups are kept. The agent deletes the others, and the editor tells the user. */
import { KEPT_BACKUPS } from '../defaults/backups';

export const BACKUP_SCHEDULE = `A backup is taken every hour, and kept for ${KEPT_BACKUPS.hours / 24} days. One a day is kept for ${KEPT_BACKUPS.days} days, and one a month for a year.`;
