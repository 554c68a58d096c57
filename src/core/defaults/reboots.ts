/** When the weekly window starts, in UTC. */
export const USUAL_WINDOW = { day: 'Sunday', hour: 3 } as const;

/** No node begins its reboot later than this after the start of the window. */
export const WINDOW_HOURS = 4;
