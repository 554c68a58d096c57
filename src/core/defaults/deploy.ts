export const DEPLOY_LIMITS = {
  archiveBytes: 2 ** 30,
  buildMinutes: 60,
  /** A deploy must leave this much free on most nodes. */
  diskReserveBytes: 500 * 2 ** 20,
  /** With less than this, a node takes no new image or process: the platform needs the rest for its own log. */
  fullDiskBytes: 250 * 2 ** 20,
} as const;

export const FILE_LIMITS = { bytes: 100_000, apps: 10, values: 500 } as const;

/** All SQL of an app has to fit into one request. */
export const TABLE_LIMITS = { sqlBytes: 2 ** 20, files: 1_000 } as const;
