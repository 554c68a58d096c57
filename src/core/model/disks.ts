const MIN_FREE_SHARE = 0.1;

/** Both amounts must have the same unit. A total of 0 means that the size is unknown. */
export const isDiskNearlyFull = (free: number, total: number): boolean => total > 0 && free < total * MIN_FREE_SHARE;
