/** Finds what an app was built from in a folder, which may be another clone, or another part of the repository. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import type { PlannedApp } from '../../model/deploys/keptPlan';
import { describeOrigin, MAX_ROOT_NAMES, seenFrom, type Origin, type RootSigns } from '../../model/deploys/origin';
import type { FolderSource } from '../../ports/apps';
import type { FolderReader } from '../../ports/programs';
import { hasStage } from '../dockerfile/stages';

/** A clone on Windows has other line endings. */
export const hashDockerfile = (text: string): string =>
  createHash('sha256').update(text.replaceAll('\r', '')).digest('base64url').slice(0, 16);

/** The paths come from the cluster. The reader refuses those that lead out of `top`. */
export const hasFolder = async (folders: FolderReader, top: string, place: string): Promise<boolean> =>
  (await folders.list(top, place || '.').catch(() => [])).length > 0;

/** Undefined if `top` lacks the folder or the Dockerfile. */
export async function readDockerfile(folders: FolderReader, top: string, { place, dockerfile }: Origin) {
  return (await hasFolder(folders, top, place)) ? await folders.readText(path.join(top, place), dockerfile) : undefined;
}

export async function canBuild(folders: FolderReader, top: string, origin: Origin | undefined): Promise<boolean> {
  const text = origin && (await readDockerfile(folders, top, origin));
  return text !== undefined && (origin?.stage === undefined || hasStage(text, origin.stage));
}

export const folderSource = ({
  folder,
  dockerfile,
}: {
  folder: string;
  dockerfile?: string | undefined;
}): FolderSource => (dockerfile === undefined ? { kind: 'docker', folder } : { kind: 'docker', folder, dockerfile });

export const sourceOf = (top: string, { place, dockerfile, stage }: Origin): FolderSource => ({
  kind: 'docker',
  folder: path.resolve(top, place),
  ...(dockerfile !== 'Dockerfile' && { dockerfile }),
  ...(stage !== undefined && { stage }),
});

/** For a source that no plan has made. */
export const originOf = async (
  folders: FolderReader,
  { folder, dockerfile, stage }: FolderSource,
): Promise<Origin> => ({
  top: await folders.placeInRepository(folder),
  place: '',
  dockerfile: dockerfile ?? 'Dockerfile',
  stage,
  isChosen: dockerfile !== undefined && dockerfile !== 'Dockerfile',
});

/** Undefined unless `folder` is below the root of a repository. */
async function readRootSigns(
  folders: FolderReader,
  folder: string,
  dockerfile: string,
): Promise<RootSigns | undefined> {
  const place = await folders.placeInRepository(folder);
  if (place === undefined || place === '') return undefined;
  const root = path.resolve(folder, path.posix.relative(`/${place}`, '/'));
  const own = await folders.list(folder, '.');
  const isSign = (name: string): boolean =>
    !name.startsWith('.') && !own.includes(name) && !place.startsWith(`${name}/`);
  const names = (await folders.list(root, '.')).filter(isSign).slice(0, MAX_ROOT_NAMES);
  const text = await folders.readText(root, dockerfile);
  return { hash: text && hashDockerfile(text), names };
}

/** For a folder with these names and this hash of its Dockerfile. Git ignores some names of the root, so half of them are enough. */
export function isRoot(signs: RootSigns, hash: string, names: readonly string[]): boolean {
  const found = signs.names.filter((name) => names.includes(name));
  return signs.hash === hash || (found.length > 0 && 2 * found.length >= signs.names.length);
}

/** Adds what a push needs to build `source` in the same way. `before` is the origin of the release that runs. */
export async function completeOrigin(
  folders: FolderReader,
  origin: Origin,
  { folder, dockerfile = 'Dockerfile', context }: FolderSource,
  before: Origin | undefined,
): Promise<Origin> {
  const hash = hashDockerfile((await folders.readText(folder, dockerfile)) ?? '');
  return {
    ...origin,
    context: context === undefined ? undefined : await folders.placeInRepository(context),
    hash,
    // The deploy itself needs nothing of the root.
    root: await readRootSigns(folders, folder, dockerfile).catch(() => undefined),
    isWritten:
      origin.hash === undefined && origin.isWritten === true ? true : before?.hash === hash && before.isWritten,
  };
}

export interface FollowedOrigin {
  readonly source: FolderSource;
  readonly origin: Origin;
  /** Present if the app would be built from something else. `isLost`: the caller has not asked for that. */
  readonly change?: { readonly from: string; readonly to: string; readonly isLost: boolean };
}

/** Unless the places in the repository tell, a folder that lacks the app's subfolder is taken for that subfolder itself. */
async function findKept(folders: FolderReader, folder: string, old: Origin, top: string | undefined): Promise<Origin> {
  const kept = seenFrom(old, top);
  const areKnown = top !== undefined && old.top !== undefined;
  return areKnown || (await hasFolder(folders, folder, kept.place)) ? kept : { ...kept, place: '' };
}

/**
 * For a deploy of one app of a plan, without that plan. It builds what the app was built from, if `given` names no Dockerfile and has that.
 * `old` is undefined for an image.
 */
export async function followOrigin(
  folders: FolderReader,
  given: FolderSource,
  old: PlannedApp['build'],
): Promise<FollowedOrigin> {
  const asGiven = await originOf(folders, given);
  const kept = old && (await findKept(folders, given.folder, old, asGiven.top));
  const isNamed = given.dockerfile !== undefined;
  const isMeant = !isNamed || (kept?.place === '' && kept.dockerfile === given.dockerfile);
  if (old !== undefined && kept !== undefined && isMeant && (await canBuild(folders, given.folder, kept))) {
    const { port, counts } = given;
    const context = given.context ?? contextOf(given.folder, asGiven.top, old);
    const source = { ...sourceOf(given.folder, kept), ...(port && { port }), ...(counts && { counts }) };
    return { source: context === undefined ? source : { ...source, context }, origin: old };
  }
  const from = describeOrigin(kept);
  const to = describeOrigin(asGiven);
  const isLost = !isNamed && kept?.place.startsWith('../') !== true;
  return { source: given, origin: asGiven, ...(from !== to && { change: { from, to, isLost } }) };
}

/** Only a folder between the app's own and the top of the repository can be sent. */
export function contextOf(folder: string, top: string | undefined, { top: oldTop = '', place, context }: Origin) {
  const isAbove = context !== undefined && !context.includes('..') && (oldTop + place).startsWith(context);
  return top === undefined || !isAbove
    ? undefined
    : path.resolve(folder, path.posix.relative(`/${top}`, `/${context}`));
}

/** The folder above that has `folder` at `place`. Undefined if `place` is the top, or if the path of `folder` does not end with it. */
export function folderAbove(folder: string, place: string): string | undefined {
  const top = path.resolve(folder, path.posix.relative(`/${place}`, '/'));
  return place !== '' && path.resolve(top, place) === path.resolve(folder) ? top : undefined;
}
