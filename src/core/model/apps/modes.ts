/** A password, paused work and maintenance. They belong to the app, so they need no release, and no rollback changes them. */
import { MODE_LIMITS } from '../../defaults/modes';
import { joinNames } from '../format';
import { pathProblem } from './appPaths';
import { formatUtc } from './jobs';

/** What is shown of them. It has no secret. */
export interface AppModes {
  /** Visitors need the site's password, except below the `open` paths. */
  readonly password?: { readonly open: readonly string[] } | undefined;
  /** The user has paused the scheduled jobs and the workers. Maintenance leaves this as it is. */
  readonly areJobsOff?: boolean | undefined;
  /** The site is closed, and its work is paused. */
  readonly maintenance?: { readonly since: number } | undefined;
}

export type ModeName = 'password' | 'jobs' | 'maintenance';

/** What is not named stays as it is. */
export interface ModeChanges {
  /** `on` keeps the password that the site has, and `new` replaces it. */
  readonly password?: 'on' | 'new' | 'off' | undefined;
  readonly openPaths?: string[] | undefined;
  readonly areJobsOff?: boolean | undefined;
  readonly isClosed?: boolean | undefined;
  /** The HTML that visitors of the closed site see. */
  readonly page?: string | undefined;
  /** Records that the site is a staging copy of this app. Only a deploy sets it. */
  readonly copyOf?: string | undefined;
}

export interface ChangedModes {
  /** The apps of the site. */
  readonly apps: readonly string[];
  /** Present if it was generated now. */
  readonly password?: string | undefined;
  /** They let the owner into the closed site, one for each address. */
  readonly links: readonly { readonly app: string; readonly url: string }[];
  readonly warnings: readonly string[];
}

export const pausesWork = (modes: AppModes | undefined): boolean =>
  modes?.areJobsOff === true || modes?.maintenance !== undefined;

/** Whether the routers turn strangers away. */
export const hasGate = (modes: AppModes | undefined): boolean =>
  modes?.password !== undefined || modes?.maintenance !== undefined;

/** The processes that should run now. The stored numbers stay as they are, so the end of a pause brings back what ran. */
export function runningScale(
  scale: Readonly<Record<string, number>>,
  modes: AppModes | undefined,
): Readonly<Record<string, number>> {
  return pausesWork(modes) ? withoutWorkers(scale) : scale;
}

export const withoutWorkers = (scale: Readonly<Record<string, number>>): Record<string, number> =>
  Object.fromEntries(Object.entries(scale).map(([type, count]) => [type, type === 'web' ? count : 0]));

/** A few words for each mode that is on. */
export const nameModes = (modes: AppModes | undefined): string[] => [
  ...(modes?.maintenance === undefined ? [] : ['maintenance']),
  ...(modes?.password === undefined ? [] : ['password']),
  ...(modes?.areJobsOff === true ? ['jobs off'] : []),
];

export const exceptBelow = (open: readonly string[]): string =>
  open.length === 0 ? '' : `, except below ${joinNames(open, Infinity)}`;

export const describePassword = ({ password }: AppModes): string =>
  password === undefined ? 'off' : `on${exceptBelow(password.open)}`;

export function describeWork({ areJobsOff, maintenance }: AppModes): string {
  if (areJobsOff === true) return 'off';
  return maintenance === undefined ? 'on' : 'paused for maintenance';
}

export const describeMaintenance = ({ maintenance }: AppModes): string =>
  maintenance === undefined ? 'off' : `on since ${formatUtc(maintenance.since)}`;

/** As API callers and the terminal's JSON have them. */
export const modesForApiCallers = (modes: AppModes = {}) => ({
  password: modes.password !== undefined,
  openPaths: modes.password?.open ?? [],
  jobs: modes.areJobsOff !== true,
  maintenance: modes.maintenance !== undefined,
});

const OF_ROUTERS = ['/.well-known/acme-challenge', '/.well-known/deis-open', '/health-check'];

export function openPathsProblem(paths: readonly string[]): string | undefined {
  if (paths.length > MODE_LIMITS.openPaths)
    return `The list has ${paths.length} open paths, but the limit is ${MODE_LIMITS.openPaths}.`;
  return paths.map((path) => pathProblem(path, OF_ROUTERS)).find((problem) => problem !== undefined);
}

export const PAGE_TOO_LARGE = `The maintenance page is larger than ${MODE_LIMITS.pageBytes} bytes, which is the limit. Load its pictures and fonts from another site.`;

export function pageProblem(page: string): string | undefined {
  if (page.trim() === '') return 'The maintenance page is empty. Give an HTML file, or leave the page out.';
  if (new TextEncoder().encode(page).length > MODE_LIMITS.pageBytes) return PAGE_TOO_LARGE;
  return /[^\P{Cc}\t\n\f\r]|[\p{Cs}\uFFFD]/u.test(page)
    ? 'The maintenance page is not text. Give an HTML file in UTF-8.'
    : undefined;
}
