export const GIT_LIMITS = {
  /** The size of one git push, packed and with its history. */
  pushBytes: 2 ** 29,
  /** Files and folders of a pushed commit, before .dockerignore. */
  commitFiles: 200_000,
  gitKeys: 50,
  appsOfKey: 50,
  /** How long a git push waits for other changes of its app. */
  pushWaitMinutes: 30,
} as const;
