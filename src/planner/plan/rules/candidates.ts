/** The apps that can be the front end or the API of a site: those of the Compose file, the open folder, and its subfolders. */
import path from 'node:path';
import { isAppInOtherLanguage } from '../../recipe/recipes';
import { TOP, type AppFolder } from '../read/appFolders';
import { placeOf } from '../read/contents';
import { rendersPages, sideByName, type Side } from '../read/sides';
import { buildOfTop, partOfSubfolder } from './folderParts';
import { isRuntime, toPart, uses, type Layout, type Part } from './parts';
import { mayBeServer } from './serviceNames';
import { findUnbuiltSide, hasTemplates, isBuiltInto, isIncluded, onlyLeadsToSubfolders } from './topFolder';

export interface Candidate {
  /** Its folder, or its service. */
  readonly name: string;
  readonly side: Side;
  readonly part: Part;
  /** Undefined: its code was not read. */
  readonly folder: AppFolder | undefined;
  /** The folders of the front ends that its own image builds and serves. */
  readonly frontEnds?: readonly string[];
}

/** A build of the open folder may have its code beside its Dockerfile, or in a folder that is named like its service or its Dockerfile. */
export function folderOfPart({ build, services }: Part, folders: readonly AppFolder[]): AppFolder | undefined {
  if (build === undefined) return undefined;
  const at = (place: string) => folders.find(({ name }) => `${name}/` === place);
  const beside = at(build.place + placeOf(build.dockerfile)) ?? at(build.place);
  if (beside !== undefined || build.place !== '') return beside;
  if ((build.dockerfile ?? 'Dockerfile') === 'Dockerfile') return folders[0];
  const named = folders.find(({ name }) => services.some((each) => each.name === path.posix.basename(name)));
  const side = sideByName(build.dockerfile?.replace(/[./]Dockerfile$/i, '') ?? '');
  return named ?? folders.find((each) => side !== undefined && each.side === side) ?? folders[0];
}

function listServices({ parts, folders }: Layout): Candidate[] {
  return parts.flatMap((part) => {
    const service = part.services.find(mayBeServer);
    if (service === undefined || part.build === undefined) return [];
    const folder = folderOfPart(part, folders.read);
    // Any server may be named `web`.
    const side = folder?.side ?? (service.name === 'web' ? undefined : sideByName(service.name));
    return side === undefined ? [] : { name: service.name, side, part, folder };
  });
}

const toCandidate = (folder: AppFolder, top: AppFolder, isAlone = false): Candidate => ({
  name: folder.name,
  side: folder.side ?? 'server',
  part: partOfSubfolder(folder, top, isAlone),
  folder,
});

/** Beside an app that can be deployed as it is, only a telling name shows its other half. */
function isOtherHalf({ name, side, folder }: Candidate, app: Candidate): boolean {
  const isNamed = [name, folder?.name ?? ''].map(sideByName).includes(side);
  const isBesideServer = folder?.isStatic === true && sideByName(app.folder?.name ?? '') === 'server';
  if (side === app.side || !(isNamed || isBesideServer)) return false;
  return side === 'server' || app.folder === undefined || !hasTemplates(app.folder);
}

/** The subfolders that have the half which the app lacks. */
function listOtherHalves(app: Candidate, top: AppFolder, subfolders: readonly AppFolder[]): Candidate[] {
  const { build } = app.part;
  const isInImage = (each: AppFolder) => build?.place === '' && isIncluded(each, top, build, [top, ...subfolders]);
  if (app.folder?.side === undefined || subfolders.some((each) => each.side !== app.side && isInImage(each))) return [];
  return subfolders
    .filter((each) => each.side === 'server' || each.isStatic || rendersPages(each.outline))
    .map((each) => toCandidate(each, top))
    .filter((each) => isOtherHalf(each, app) && (each.side === 'server' || each.part.build?.problem === undefined));
}

/** A Compose file deploys all its apps, so the likeliest pair is taken without a question. */
function listWithCompose(
  main: Candidate,
  services: readonly Candidate[],
  top: AppFolder,
  subfolders: readonly AppFolder[],
) {
  const opposite = services.filter(({ side }) => side !== main.side);
  if (opposite.length === 0) return [main, ...listOtherHalves(main, top, subfolders)];
  const isCalled = ({ side, part }: Candidate) =>
    side === 'server' && part.services.some((each) => uses(main.part.services, each));
  const other = opposite.find((each) => isOtherHalf(each, main)) ?? opposite.find(isCalled);
  return other === undefined ? [main] : [main, other];
}

/** The open folder is an app. Its Dockerfile may build one of its subfolders. */
function listWithTop(own: Part, top: AppFolder, subfolders: readonly AppFolder[]): Candidate[] {
  const { build } = own;
  const inside = subfolders.find((each) => build?.dockerfile !== undefined && isIncluded(each, top, build, []));
  const folder = top.side === undefined ? inside : top;
  if (folder?.side === undefined) return [];
  const app = { name: TOP, side: folder.side, part: own, folder };
  const halves = listOtherHalves(app, top, subfolders);
  if (halves.length === 0) return [];
  const others = halves.flatMap((each) => each.folder ?? []);
  const part = toPart({ ...own, build: buildOfTop(top, others) });
  return [{ ...app, part }, ...halves];
}

function listSubfolders(top: AppFolder, subfolders: readonly AppFolder[]): Candidate[] {
  const all = subfolders.map((folder) => {
    const candidate = toCandidate(folder, top, subfolders.length === 1);
    const { build } = candidate.part;
    const frontEnds = subfolders.filter((each) => build !== undefined && isBuiltInto(each, folder, build));
    return { ...candidate, frontEnds: frontEnds.map(({ name }) => name) };
  });
  return all.filter(({ name }) => !all.some(({ frontEnds }) => frontEnds.includes(name)));
}

/** Such a service runs the code of a mount, which nodes don't have. */
export const isMountedCode = ({ build, services }: Part): boolean =>
  build === undefined && services.every(({ image }) => isRuntime(image));

/** Empty: the folder is deployed as its Dockerfile and its Compose file say. */
export function listCandidates(layout: Layout): Candidate[] {
  const [main] = layout.parts;
  const [top, ...subfolders] = layout.folders.read;
  if (top === undefined) return [];
  const services = listServices(layout);
  const ofMain = services.find(({ part }) => part === main);
  if (ofMain !== undefined) return listWithCompose(ofMain, services, top, subfolders);
  const isOfCompose = main.services.some(({ build, image }) => build !== undefined || !isRuntime(image));
  if (isOfCompose || subfolders.length === 0) return [];

  const build = buildOfTop(top, []);
  const isApp =
    build.dockerfile !== undefined || (build.problem === undefined && !onlyLeadsToSubfolders(top, subfolders));
  if (isApp) return listWithTop({ ...main, build }, top, subfolders);
  // There, a package.json only builds a part of the front end.
  if (isAppInOtherLanguage(top.outline) && !subfolders.some(({ name }) => sideByName(name) === 'server')) return [];
  const below = listSubfolders(top, subfolders);
  const side = build.problem && findUnbuiltSide(top);
  if (side === undefined || below.some((each) => each.side === side)) return below;
  return [...below, { name: TOP, side, part: main, folder: top }];
}
