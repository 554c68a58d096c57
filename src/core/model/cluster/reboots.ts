/** The weekly window in which a cluster reboots its nodes by itself. */
import { WINDOW_HOURS } from '../../defaults/reboots';
import { HOUR } from '../measures';

export const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'] as const;

export const WEEK_MS = 7 * 24 * HOUR;

/** When the window starts, in UTC. */
export interface RebootWindow {
  readonly day: (typeof WEEKDAYS)[number];
  readonly hour: number;
}

export interface RebootStatus {
  /** Absent: the nodes never reboot by themselves. */
  readonly window?: RebootWindow | undefined;
  /** The name of the node that has not returned from its reboot. */
  readonly lateNode?: string | undefined;
}

/** The last start of the window that is not after `time`. */
export function lastStart({ day, hour }: RebootWindow, time: number): number {
  const first = Date.UTC(1970, 0, 4 + WEEKDAYS.indexOf(day), hour); // January 4 was a Sunday.
  return time - ((time - first) % WEEK_MS);
}

export const isOpen = (window: RebootWindow, time: number): boolean =>
  time - lastStart(window, time) < WINDOW_HOURS * HOUR;

/** `Sunday 03:00 UTC`. */
export const describeWindow = ({ day, hour }: RebootWindow): string => `${day} ${`${hour}`.padStart(2, '0')}:00 UTC`;
