import path from 'node:path';

/** What an image is built from. Each release records it, so that every computer and `git push` build the same again. */
export interface Origin {
  /** Where the deployed folder is in its repository. Absent: that is not known. Such paths are empty, or have a slash at their end. */
  readonly top?: string | undefined;
  /** The app's own folder, from the deployed one. */
  readonly place: string;
  readonly dockerfile: string;
  /** Absent: the last one. */
  readonly stage?: string | undefined;
  /** The user has chosen the Dockerfile among those of the folder. Absent in the plans of version 0.5.0. */
  readonly isChosen?: boolean | undefined;
  /** The place in the repository of a folder above, which is sent instead. */
  readonly context?: string | undefined;
  /** Of the Dockerfile's text. */
  readonly hash?: string | undefined;
  /** A plan has written that text. */
  readonly isWritten?: boolean | undefined;
  /** The build got no .env file that git ignores. Absent in the releases of version 0.9.0 and before. */
  readonly isWithoutEnvFiles?: boolean | undefined;
  /** For an app in a subfolder. Absent in the releases of version 0.6.0. */
  readonly root?: RootSigns | undefined;
}

/** What tells the root of a repository from an app's folder, when a push has only one of them. */
export interface RootSigns {
  /** The hash of the root's own Dockerfile. */
  readonly hash?: string | undefined;
  /** Some names that only the root has. */
  readonly names: string[];
}

export const MAX_ROOT_NAMES = 20;

export function asPlace(relative: string): string {
  const place = path.posix.join(relative, './');
  return place === './' ? '' : place;
}

/** The same build, from the folder at `top` of the repository. Unless both places are known, it is taken for the same folder. */
export const seenFrom = <T extends Origin>(origin: T, top: string | undefined): T =>
  top === undefined || origin.top === undefined
    ? { ...origin, top: top ?? origin.top }
    : { ...origin, top, place: asPlace(path.posix.relative(`/${top}`, `/${origin.top}${origin.place}`)) };

/** Undefined stands for an image that is deployed by its name. */
export function describeOrigin(origin: Origin | undefined): string {
  if (origin === undefined) return 'an image';
  const { top = '', place, dockerfile, stage } = origin;
  return `${asPlace(top + place)}${dockerfile}, ${stage === undefined ? 'last stage' : `stage ${stage}`}`;
}
