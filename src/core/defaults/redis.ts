export const REDIS_MEMORY_MB = { least: 16, usual: 32, most: 4096 } as const;

/** Each has ports of its own, and three processes on every node. */
export const MAX_REDIS = 10;
