/** What the window and git push say at the end of a deploy. */
import type { Rotation } from '../../ports/apps';

/** How long an app may answer with 5xx before the deploy reports it. Some apps listen before they are ready. */
export const STEADY_ERROR_MS = 8_000;

/** Undefined stands for no answer. */
export const isGoodAnswer = (status: number | undefined): boolean => status !== undefined && status < 500;

/** Follows the app's name in a sentence. */
export const describeBadAnswer = (status: number | undefined): string =>
  status === undefined ? 'does not answer yet' : `answers with error ${status}`;

/** Undefined if each visitor stays with one process. */
export const rotationOf = (processes: number, isSticky: boolean, library: string | undefined): Rotation | undefined =>
  processes < 2 || isSticky ? undefined : { processes, ...(library !== undefined && { library }) };

export const describeRotation = ({ processes, library }: Rotation): string =>
  `Requests rotate between ${processes} processes, which share no memory, and files only through a shared folder.` +
  (library === undefined ? '' : ` The app uses ${library}, which needs sticky sessions. Turn them on in App Settings.`);
