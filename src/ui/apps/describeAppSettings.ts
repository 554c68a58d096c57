import { isDeepStrictEqual } from 'node:util';
import { describePaths, describePublicPaths, type AppPath } from '../../core/model/apps/appPaths';
import {
  DEFAULT_SETTINGS,
  splitCommand,
  stickyModeOf,
  type AppSettings,
  type SettingName,
} from '../../core/model/apps/appSettings';

export interface DescribedSetting {
  readonly name: SettingName;
  readonly label: string;
  /** The current value. */
  readonly description: string;
  readonly detail: string;
  readonly isDefault: boolean;
}

const onOrOff = (isOn: boolean): string => (isOn ? 'on' : 'off');

function isDefault(settings: AppSettings, name: SettingName): boolean {
  if (name === 'stickySessions' && settings.stickyOnCookie === false) return false;
  return isDeepStrictEqual(settings[name], DEFAULT_SETTINGS[name]);
}

function describeVisibility({ isPrivate }: AppSettings, publicPaths: readonly AppPath[]) {
  if (isPrivate && publicPaths.length > 0)
    return {
      description: `public at ${describePublicPaths(publicPaths)}`,
      detail: 'It has no address of its own, but every visitor reaches it through a path of another app.',
    };
  return {
    description: isPrivate ? 'private' : 'public',
    detail: 'A private app answers only its own site, its allowed callers, and the paths that lead to it.',
  };
}

/** The words for an app's settings, in the tree and in App Settings. `publicPaths` lead to the app from others. */
export function describeAppSettings(settings: AppSettings, publicPaths: readonly AppPath[] = []): DescribedSetting[] {
  const { memoryMb, healthCheck, buildValues, compression, primaryDomain } = settings;
  const all: Omit<DescribedSetting, 'isDefault'>[] = [
    {
      name: 'memoryMb',
      label: 'Memory limit',
      description: memoryMb === null ? 'shared' : `${memoryMb} MB`,
      detail: 'A process that needs more memory is killed and restarted.',
    },
    {
      name: 'healthCheck',
      label: 'Health check',
      description: healthCheck === 'image' ? 'from the image' : healthCheck,
      detail: 'A web process gets requests once it passes, and is replaced if it fails later.',
    },
    {
      name: 'buildValues',
      label: 'Build-time variables',
      description: buildValues.length === 0 ? 'public names only' : buildValues.join(', '),
      detail: 'The environment variables that a build may read, besides public ones such as VITE_*.',
    },
    {
      name: 'stickySessions',
      label: 'Sticky sessions',
      description: stickyModeOf(settings),
      detail: 'Keeps a visitor on one process, as logins in memory and Socket.IO require.',
    },
    {
      name: 'compression',
      label: 'Compression',
      description: onOrOff(compression),
      detail: 'The routers compress text, but never event streams.',
    },
    {
      name: 'primaryDomain',
      label: 'Primary domain',
      description: primaryDomain ?? 'none',
      detail: "The app's other domains redirect to this one.",
    },
    {
      name: 'paths',
      label: 'Paths',
      description: describePaths(settings.paths) || 'none',
      detail: 'Another app answers a path such as /api, on all domains of this one.',
    },
    {
      name: 'refuseStalePushes',
      label: 'Refuse stale pushes',
      description: onOrOff(settings.refuseStalePushes),
      detail: 'A git push that lacks the last pushed commit needs -o force.',
    },
    {
      name: 'isPrivate',
      label: 'Visibility',
      ...describeVisibility(settings, publicPaths),
    },
    {
      name: 'commands',
      label: 'Commands',
      description: settings.commands.map((line) => splitCommand(line)[0]).join(', ') || 'from the Procfile',
      detail: 'The release command and the process types that the Procfile does not have.',
    },
    {
      name: 'internalName',
      label: 'Internal name',
      description: settings.internalName ?? 'none',
      detail: 'The other apps also reach it under this name, as in a Compose file.',
    },
  ];
  return all.map((each) => ({
    ...each,
    isDefault: isDefault(settings, each.name),
  }));
}
