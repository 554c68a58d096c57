/** The setting Paths, with which an app sends a part of its address to another app. */
import { PATH_LIMITS } from '../../defaults/router';
import { joinNames } from '../format';
import { lengthProblem, quoted } from '../nameRules';

export interface AppPath {
  /** Whole segments, such as `/api`. */
  readonly prefix: string;
  readonly app: string;
  /** The router removes the prefix, so that a request for `/api/notes` reaches the app as `/notes`. */
  readonly strip?: true;
}

/** Certificate authorities and health checks ask the routers for these. */
const RESERVED = ['/.well-known', '/health-check'];

export const prefixProblem = (prefix: string): string | undefined => pathProblem(prefix, RESERVED);

/** A path is written into HAProxy's files, so it has no character with a meaning there. It must not overlap one of `reserved`. */
export function pathProblem(prefix: string, reserved: readonly string[]): string | undefined {
  if (!prefix.startsWith('/')) return 'A path must begin with a slash, such as /api.';
  const wrong = /[^\w./~-]/u.exec(prefix)?.[0];
  if (wrong !== undefined) return `${quoted(wrong)} is not allowed in a path. Use letters, digits and - _ . ~ /.`;
  const segments = prefix.split('/').slice(1);
  if (segments.some((segment) => ['', '.', '..'].includes(segment)))
    return 'A path needs a name after each slash, such as /api or /api/v1.';
  const needed = reserved.find((each) => `${prefix}/`.startsWith(`${each}/`) || each.startsWith(`${prefix}/`));
  if (needed !== undefined) return `The routers need ${needed} themselves. Choose another path.`;
  return lengthProblem('The path', prefix, PATH_LIMITS.prefix);
}

export function pathsProblem(paths: readonly AppPath[]): string | undefined {
  if (paths.length > PATH_LIMITS.count)
    return `The list has ${paths.length} paths, but the limit is ${PATH_LIMITS.count}.`;
  const prefixes = paths.map(({ prefix }) => prefix);
  const repeated = prefixes.find((prefix, index) => prefixes.indexOf(prefix) < index);
  if (repeated !== undefined) return `${quoted(repeated)} is listed twice, but a path can lead to only one app.`;
  return prefixes.map(prefixProblem).find((problem) => problem !== undefined);
}

export const describePaths = (paths: readonly AppPath[]): string =>
  paths.map(({ prefix, app, strip }) => `${prefix} to ${app}${strip ? ' without the prefix' : ''}`).join(', ');

interface AppWithPaths {
  readonly name: string;
  readonly settings?: { readonly isPrivate?: boolean; readonly paths?: readonly AppPath[] } | undefined;
}

/** The paths through which every visitor reaches `target`, even if it is set to be private. Each names the app that has the path. */
export const publicPathsTo = (target: string, apps: readonly AppWithPaths[]): AppPath[] =>
  apps.flatMap(({ name, settings: { isPrivate = false, paths = [] } = {} }) =>
    isPrivate ? [] : paths.filter(({ app }) => app === target).map(({ prefix }) => ({ prefix, app: name })),
  );

/** Such as `/api of shop`. */
export const describePublicPaths = (paths: readonly AppPath[]): string =>
  joinNames(paths.map(({ prefix, app }) => `${prefix} of ${app}`));
