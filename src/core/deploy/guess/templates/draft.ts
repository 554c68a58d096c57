import type { Site } from '../frameworks/outputs';
import type { ImageVersion } from '../recipe/versions';
import type { Fallback } from './fallbacks';

/** What a template writes. */
export interface Draft {
  /** The kind of app, such as `Node` or `Python with Flask`. */
  readonly kind: string;
  /** The file by which the kind was recognized. */
  readonly source: string;
  readonly dockerfile: string;
  /** For a language with several kinds of list: the one that is installed, if any, and a package that the app lacks. */
  readonly packages?: { readonly list: string; readonly missing: string | undefined } | undefined;
  /** Lines for `.dockerignore`, beside those of every app. */
  readonly ignored: readonly string[];
  /** The first that fits a failed build is taken. */
  readonly fallbacks: readonly Fallback[];
  /** The file that is served or run as it is sent, without a build. */
  readonly entry?: string | undefined;
  /** What the user must see to, as markdown. False stands for none. */
  readonly notes: readonly (string | false)[];
}

export const listenNote = (port: number): string =>
  `The app must listen at \`0.0.0.0\` on port ${port}, which it can also read from the variable \`PORT\`.`;

export function versionNote(language: string, { version, isVersionMet, reason }: ImageVersion): string | false {
  const advice = 'Change its `FROM` line if the app needs another version.';
  if (!isVersionMet)
    return `No version of ${language} that the extension knows fits what the project asks for, so this Dockerfile uses ${version}. ${advice}`;
  if (reason === 'oldPackages')
    return `The project's packages are older than today's ${language}, so this Dockerfile uses ${version}. ${advice}`;
  return (
    reason !== undefined && `\`${reason.file}\` shows ${language} ${version}, so this Dockerfile uses it. ${advice}`
  );
}

export const routesNote = ({ isSinglePage }: Site): string =>
  isSinglePage
    ? 'It is served as a single-page app: a route such as `/users/7` gets the page, and a missing file gets 404.'
    : 'A path without a file gets 404, with `404.html` if the site has one.';
