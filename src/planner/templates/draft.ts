import type { Site } from '../../core/deploy/project/frameworks/outputs';
import type { ImageVersion } from '../../core/deploy/project/facts/versions';
import type { NewFiles } from '../../core/deploy/drafts/writeDraft';

/** What a template writes. */
export interface Draft extends Pick<NewFiles, 'kind' | 'source' | 'dockerfile' | 'packages' | 'fallbacks'> {
  /** Lines for `.dockerignore`, beside those of every app. */
  readonly ignored: readonly string[];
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
