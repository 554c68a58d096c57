/** What the editor and git push say at the end of a deploy. */
import { BROWSER_WILL_ASK } from '../../model/apps/https';
import type { Rotation, Visit } from '../../ports/apps';

/** How long an app may answer with 5xx before the deploy reports it. Some apps listen before they are ready. */
export const STEADY_ERROR_MS = 8_000;

/** How long a node waits for an app's home page. */
export const VISIT_SECONDS = 20;

export const NO_CERTIFICATE =
  "The app has no certificate yet. The cluster orders one by itself, and the app's row says why if it does not come.";

/** Undefined stands for no answer. */
export const isGoodAnswer = (status: number | undefined): boolean => status !== undefined && status < 500;

/** Follows the app's name in a sentence. */
export const describeBadAnswer = (status: number | undefined): string =>
  status === undefined ? 'does not answer yet' : `answers with error ${status}`;

/** A slow app looks the same as one of another protocol, so this names both. */
export const warnOfSilence = ({ isSilent }: Visit): string[] =>
  isSilent === true
    ? [
        `The web process accepts connections at its port, but has sent no answer to a request within ${VISIT_SECONDS} s. Either the app hangs or is still starting, or that port does not speak HTTP/1.1, which is all that routers speak.`,
      ]
    : [];

/**
 * What a visitor gets in place of a public app's home page. It is no warning, because an API or a redirect may be meant so.
 * `httpsAddress` is the app's, if it has one on this computer.
 */
export function describeHomePage(visit: Visit, httpsAddress?: string): string | undefined {
  const { status, leadsTo, needsHttps, needsCertificate, isClosed, answersAt } = visit;
  if (leadsTo !== undefined) return `Its home page leads to ${leadsTo}, which this cluster does not serve.`;
  const notes = isClosed === true ? ['It stays closed to visitors until you turn maintenance off.'] : [];
  if (needsHttps === true)
    notes.push(
      httpsAddress === undefined
        ? 'Its home page leads to HTTPS, which this cluster does not serve yet. Run Enable HTTPS.'
        : `Its home page leads to ${httpsAddress}. ${BROWSER_WILL_ASK}`,
    );
  if (needsCertificate === true) notes.push(`Its home page leads to HTTPS. ${NO_CERTIFICATE}`);
  if (status === 404 && answersAt === undefined)
    notes.push(
      'Its home page is 404 (not found). That is normal for an API, but for a site it means that its pages are missing.',
    );
  return notes.join(' ') || undefined;
}

/** Undefined if each visitor stays with one process. */
export const rotationOf = (processes: number, isSticky: boolean, library: string | undefined): Rotation | undefined =>
  processes < 2 || isSticky ? undefined : { processes, ...(library !== undefined && { library }) };

/** Undefined unless the app has a library that fails when a visitor's requests reach different processes. */
export const warnOfRotation = (rotation: Rotation | undefined): string | undefined =>
  rotation?.library === undefined
    ? undefined
    : `The app runs in ${rotation.processes} processes and uses ${rotation.library}, which needs sticky sessions. Turn them on in App Settings.`;
