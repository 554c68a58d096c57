/** For how many seconds a problem must last before it is reported, and be gone before it is over. */
export const DELAYS = {
  node: { begin: 75, end: 20 },
  quorum: { begin: 75, end: 20 },
  database: { begin: 120, end: 30 },
  redis: { begin: 120, end: 30 },
  redisMemory: { begin: 30, end: 120 },
  backup: { begin: 0, end: 0 },
  expiry: { begin: 0, end: 0 },
  restoreTest: { begin: 0, end: 0 },
  restoreGaps: { begin: 0, end: 0 },
  // Deploys and large writes take room for a while.
  restoreRoom: { begin: 120, end: 600 },
  shrinkage: { begin: 0, end: 0 },
  job: { begin: 0, end: 0 },
  app: { begin: 60, end: 120 },
  requests: { begin: 60, end: 60 },
  connections: { begin: 120, end: 120 },
  locks: { begin: 30, end: 0 },
  folder: { begin: 30, end: 30 },
  // A new leader needs a moment to look for the file.
  sqlite: { begin: 0, end: 120 },
  // After a release, the new processes may soon write the same files again.
  data: { begin: 0, end: 600 },
  disk: { begin: 60, end: 60 },
  // The error of an order is not known while the next one runs.
  certificate: { begin: 120, end: 240 },
  reservedIp: { begin: 30, end: 30 },
  reboot: { begin: 0, end: 0 },
  // An agent that has just started needs a moment to find out.
  rebootDue: { begin: 0, end: 120 },
  updates: { begin: 0, end: 120 },
  // After a release, the new processes may soon write the same files again.
  updatesWait: { begin: 0, end: 600 },
  oldSystem: { begin: 0, end: 0 },
} as const;
