export const MAX_DRILL_NODES = 2;
