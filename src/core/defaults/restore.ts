/** How long the data that a restore has replaced stays on the nodes. */
export const UNDO_HOURS = 24;
