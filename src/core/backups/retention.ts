/** How long backups are kept. The agent deletes the others, and the window tells the user. */

/**
 * For each database: the newest backups, and the last backup of each of so many hours, days and months. The current month counts too.
 * Agents before version 6 keep only `newest` and `days`, so lowering those would delete backups of theirs.
 */
export const KEPT_BACKUPS = { newest: 48, hours: 96, days: 30, months: 13 } as const;
export const BACKUP_SCHEDULE = `A backup is taken every hour, and kept for ${KEPT_BACKUPS.hours / 24} days. One a day is kept for ${KEPT_BACKUPS.days} days, and one a month for a year.`;
