/** A quorum needs three nodes to survive a failure. More than nine would slow down consensus. */
export const MIN_NODES = 3;

export const MAX_NODES = 9;

/** Two of them may fail. */
export const GUIDE_NODES = 5;
