import { SETTING_LIMITS } from '../../defaults/apps';
import { pathsProblem, type AppPath } from './appPaths';

/** What the owner has chosen for an app. Settings belong to the app, not to a release, so a rollback keeps them. */
export interface AppSettings {
  /** The memory limit of each process. Null: only the limit that all apps of a node share. */
  readonly memoryMb: number | null;
  /** `image` runs the image's HEALTHCHECK if it has one, `off` ignores it, and a path such as `/up` is requested instead. */
  readonly healthCheck: string;
  /** The names of the environment variables that a build may read, beside those that are public by design. */
  readonly buildValues: readonly string[];
  /** Every visitor stays with one process. */
  readonly stickySessions: boolean;
  /** A visitor does so once the app has set a cookie. An app is created with it, so those of earlier versions lack it. */
  readonly stickyOnCookie?: boolean;
  /** On this computer, its links and the addresses in its variables begin with `https://`. Only its first deploy sets it. */
  readonly prefersHttps?: boolean;
  /** Whether routers compress text. */
  readonly compression: boolean;
  /** The domain to which the app's other domains redirect. */
  readonly primaryDomain: string | null;
  /** Whether a git push that lacks the last pushed commit needs `-o force`. Otherwise it only gets a warning. */
  readonly refuseStalePushes: boolean;
  /** Only the apps that may call it reach it. */
  readonly isPrivate: boolean;
  /** Lines as in a Procfile, for the types that the app's Procfile lacks. They count from the next deploy. */
  readonly commands: readonly string[];
  /** A name without a dot, under which the other apps reach it too. */
  readonly internalName: string | null;
  /** The paths that other apps answer, on all domains of this one. */
  readonly paths: readonly AppPath[];
}

export const DEFAULT_SETTINGS: AppSettings = {
  memoryMb: null,
  healthCheck: 'image',
  buildValues: [],
  stickySessions: false,
  compression: false,
  primaryDomain: null,
  refuseStalePushes: true,
  isPrivate: false,
  commands: [],
  internalName: null,
  paths: [],
};

/** The settings as the user sees them. Sticky sessions are one setting, with three choices. */
export type SettingName = Exclude<keyof AppSettings, 'stickyOnCookie' | 'prefersHttps'>;

export type StickyMode = 'automatic' | 'on' | 'off';

export function stickyModeOf({ stickySessions, stickyOnCookie }: AppSettings): StickyMode {
  if (stickySessions) return 'on';
  return stickyOnCookie === true ? 'automatic' : 'off';
}

export const STICKY_CHANGES: Readonly<Record<StickyMode, Partial<AppSettings>>> = {
  automatic: { stickySessions: false, stickyOnCookie: true },
  on: { stickySessions: true },
  off: { stickySessions: false, stickyOnCookie: false },
};

/** In one of the `commands`, these words stand for those of the image. */
export const ENTRYPOINT = '$ENTRYPOINT';
export const CMD = '$CMD';

export function splitCommand(line: string): [type: string, command: string] {
  const [type = '', command = ''] = line.split(/:(.*)/s);
  return [type.trim(), command.trim()];
}

export const internalNameProblem = (name: string): string | undefined =>
  /^[a-z][a-z\d_-]{0,62}$/.test(name) && name !== 'localhost'
    ? undefined
    : 'An internal name has up to 63 lowercase letters, digits, dashes and underscores, begins with a letter, and is not localhost.';

export function memoryProblem(megabytes: number): string | undefined {
  const { least, most } = SETTING_LIMITS.memoryMb;
  return Number.isInteger(megabytes) && megabytes >= least && megabytes <= most
    ? undefined
    : `The memory limit must be a whole number of megabytes from ${least} to ${most}.`;
}

export function healthCheckProblem(check: string): string | undefined {
  if (check === 'image' || check === 'off') return undefined;
  if (!check.startsWith('/')) return 'A health path must begin with a slash, such as /up.';
  if (check.length > SETTING_LIMITS.healthPath)
    return `The health path has ${check.length} characters, but the limit is ${SETTING_LIMITS.healthPath}.`;
  const wrong = /[^\w./~%?=&:@+,-]/u.exec(check)?.[0];
  return wrong === undefined
    ? undefined
    : `${JSON.stringify(wrong)} is not allowed in a health path. Percent-encode it.`;
}

const countProblem = ({ length }: readonly string[], what: string, most: number): string | undefined =>
  length > most ? `The list has ${length} ${what}, but the limit is ${most}.` : undefined;

/** The platform checks names and domains by its own rules. */
export const settingsProblem = ({
  memoryMb,
  healthCheck = 'image',
  buildValues = [],
  commands = [],
  internalName,
  paths = [],
}: Partial<AppSettings>): string | undefined =>
  (typeof memoryMb === 'number' ? memoryProblem(memoryMb) : undefined) ??
  healthCheckProblem(healthCheck) ??
  (typeof internalName === 'string' ? internalNameProblem(internalName) : undefined) ??
  pathsProblem(paths) ??
  countProblem(commands, 'commands', SETTING_LIMITS.commands) ??
  countProblem(buildValues, 'build-time variables', SETTING_LIMITS.buildValues);

export const callerCountProblem = (apps: readonly string[]): string | undefined =>
  countProblem(apps, 'callers', SETTING_LIMITS.allowedCallers);

export const proxyCountProblem = (networks: readonly string[]): string | undefined =>
  countProblem(networks, 'networks', SETTING_LIMITS.trustedProxies);
