/** Messages and the manual call the backups hourly. */
export const BACKUP_EVERY_HOURS = 1;

/**
 * For each database: the newest backups, and the last backup of each of so many hours, days and months. The current month counts too.
 * Agents before version 6 keep only `newest` and `days`, so lowering those would delete backups of theirs.
 */
export const KEPT_BACKUPS = { newest: 48, hours: 96, days: 30, months: 13 } as const;
