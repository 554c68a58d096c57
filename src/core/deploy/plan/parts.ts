/** Reads a folder, and divides it into the apps that it will be. This is all the I/O of a plan. */
import path from 'node:path';
import { ClusterError, invalidInput } from '../../model/errors';
import type { FolderReader } from '../../ports/programs';
import { baseImageOf, parseDockerfile } from '../dockerfile';
import { readFolder, readSubfolders } from '../facts/folder';
import { findStage, readStages, withStage } from '../stages';
import { draftsOf, explainNoDraft, type NewFiles } from '../templates/drafts';
import { isComposeFile, readCompose, type Service } from './compose';
import { NEEDS_OF_IMAGE, readNeeds, type Needs } from './needs';
import type { Note } from './plan';
import { roleOf, shortName, type Role } from './roles';
import { hostOf } from './valueRules';

export interface Build {
  readonly folder: string;
  /** The same from the top of the open folder: empty, or with a slash at its end. */
  readonly place: string;
  /** Absent: it has to be written. */
  readonly dockerfile: string | undefined;
  /** The stage that is built, if the Compose file names one. */
  readonly stage?: string;
  /** With that stage as its last. */
  readonly text: string;
  readonly drafts: readonly NewFiles[];
  /** Why there is neither a Dockerfile nor a draft. */
  readonly problem?: string;
}

/** One app: the services of one build or image. */
export interface Part {
  readonly services: readonly Service[];
  /** Absent: the image of its services is deployed. */
  readonly build: Build | undefined;
  readonly needs: Needs;
  /** The folder's own Dockerfile probably includes it. */
  readonly isDoubtful?: boolean;
}

export interface Facts {
  /** The first is the folder's own app. */
  readonly parts: readonly [Part, ...Part[]];
  /** The services that are no app. */
  readonly others: readonly (Service & { readonly role: Role })[];
  readonly leftOut: readonly Note[];
  readonly refusals: readonly Note[];
}

const MAX_APPS = 10;
const FOR_DEVELOPMENT = /(?:^|[./_-])(?:dev|development|local|devcontainer|sail|test)(?:$|[./_-])/i;
const FOR_PRODUCTION = [
  'Dockerfile.prod',
  'Dockerfile.production',
  'prod.Dockerfile',
  'Containerfile',
  'docker/Dockerfile',
];
/** Such an image runs the code that a Compose file mounts into it. */
const RUNTIME = /^(?:node|python|golang|ruby|php|bun|deno)$/;

/** Whether one of the services depends on `other`, or has a value that points to it. */
export const uses = (services: readonly Service[], other: Service): boolean =>
  services.some(
    ({ dependsOn, variables }) =>
      dependsOn.includes(other.name) || variables.some((each) => other.hosts.includes(hostOf(each) ?? '')),
  );

/** `named` is the Dockerfile that the user or the Compose file names. One for development is the last choice. */
async function readBuild(
  folders: FolderReader,
  top: string,
  context: string,
  named: string,
  isFixed = false,
): Promise<Build> {
  // This refuses a link that leads out of the folder.
  await folders.list(top, context);
  const where = { folder: path.join(top, context), place: context === '.' ? '' : `${context}/` };
  const take = async (...names: string[]): Promise<Build | undefined> => {
    for (const dockerfile of names) {
      const text = await folders.readText(where.folder, dockerfile);
      if (text !== undefined) return { ...where, dockerfile, text, drafts: [] };
    }
    return undefined;
  };
  const found = await take(
    ...(isFixed || !FOR_DEVELOPMENT.test(named) ? [named] : []),
    'Dockerfile',
    ...FOR_PRODUCTION,
  );
  if (found !== undefined) return found;
  const folder = await readFolder(folders, where.folder);
  const drafts = draftsOf(folder);
  const drafted = { ...where, dockerfile: undefined, text: drafts[0]?.dockerfile ?? '', drafts };
  if (drafts.length > 0) return drafted;
  const problem =
    explainNoDraft(folder, await readSubfolders(folders, where.folder, folder)) ?? 'No app was found in it.';
  return (await take(named)) ?? { ...drafted, problem };
}

/** A stage for development gives way to one for production, or to the last. */
function withTarget(build: Build, services: readonly Service[]): Build {
  const stages = readStages(parseDockerfile(build.text));
  const { build: given } = services.find(({ ports }) => ports.length > 0) ?? services[0] ?? {};
  const target = given?.dockerfile === build.dockerfile ? (given?.target ?? '') : '';
  const stage = (FOR_DEVELOPMENT.test(target) ? ['production', 'prod'] : [target]).find(
    (name) => /^[\w.-]+$/.test(name) && findStage(stages, name),
  );
  return stage === undefined ? build : { ...build, stage, text: withStage(build.text, stage) };
}

async function findRole(folders: FolderReader, top: string, service: Service): Promise<Role> {
  const { build } = service;
  const text = build && (await folders.readText(top, path.posix.join(build.context, build.dockerfile)));
  return roleOf(
    service,
    parseDockerfile(text ?? '').flatMap((instruction) => baseImageOf(instruction) ?? []),
  );
}

type Group = Omit<Part, 'needs'>;

/** It may be a data store that the plan does not know. A Dockerfile without a command of its own only configures another's program. */
export const isForeignWithVolume = ({ build, services }: Group): boolean =>
  !/^[ \t]*(?:CMD|ENTRYPOINT|WORKDIR)\b/im.test(build?.text ?? '') &&
  services.some(({ volumes }) =>
    volumes.some(({ from, target }) => !/^[./]/.test(from) || /data|\/var\/lib\//.test(from + target)),
  );

async function groupServices(folders: FolderReader, top: string, services: readonly Service[]): Promise<Group[]> {
  const groups = new Map<string, Group>();
  for (const service of services) {
    const { build: given } =
      service.build === undefined
        ? (services.find((other) => other.image === service.image && other.build) ?? service)
        : service;
    const build = given && (await readBuild(folders, top, given.context, given.dockerfile));
    const key = build === undefined ? service.image : `${build.place} ${build.dockerfile ?? ''}`;
    groups.set(key, { build, services: [...(groups.get(key)?.services ?? []), service] });
    if (groups.size > MAX_APPS) throw invalidInput(`${service.source} has more than ${MAX_APPS} apps.`);
  }
  return [...groups.values()];
}

/** Puts the folder's own app first. `own` is what the folder is without its Compose file. */
function withMainFirst(groups: Group[], own: Build, others: Facts['others'], isFixed: boolean): [Group, ...Group[]] {
  const first = (main: Group, build = main.build): [Group, ...Group[]] => [
    { ...main, build },
    ...groups.filter((group) => group !== main),
  ];
  const hasBuilds = groups.some(({ build }) => build !== undefined);
  const isUsed = (group: Group): boolean =>
    groups.some((other) => other !== group && group.services.some((service) => uses(other.services, service)));
  const hasPort = ({ services }: Group): boolean =>
    services.some(({ ports, isRouted }) => ports.length > 0 || isRouted);
  const mayBeStore = (group: Group): boolean => isForeignWithVolume(group) && (isUsed(group) || hasBuilds);
  const rank = (group: Group): number =>
    4 * Number(!mayBeStore(group)) + 2 * Number(hasPort(group)) + Number(!isUsed(group));
  const ranked = groups.toSorted((a, b) => rank(b) - rank(a));
  const atTop = ranked.filter(({ build }) => build?.place === '');
  const same = atTop.find(({ build }) => build?.dockerfile === own.dockerfile);
  if (same !== undefined) return first(same);
  if (atTop[0] !== undefined && !isFixed) return first(atTop[0]);
  if (own.problem === undefined && (own.dockerfile !== undefined || !hasBuilds)) {
    // A project's Compose file often runs the published image of the project itself.
    const isItself = ({ build, services }: Group): boolean =>
      build === undefined &&
      (others.some((other) => uses(services, other)) ||
        services.some(
          ({ name, image }) =>
            /^(?:app|web)$/.test(name) ||
            shortName(image) === path.basename(own.folder) ||
            RUNTIME.test(shortName(image)),
        ));
    const itself = ranked.find(isItself);
    const isPublished =
      own.dockerfile === undefined && itself?.services.some(({ image }) => !RUNTIME.test(shortName(image)));
    if (itself !== undefined) return isPublished === true ? first(itself) : first(itself, own);
    return [
      { build: own, services: [] },
      ...groups.map((group) => ({ ...group, isDoubtful: group.build !== undefined })),
    ];
  }
  return ranked[0] === undefined ? [{ build: own, services: [] }] : first(ranked[0]);
}

/** `dockerfile` is one that the user has chosen. @throws ClusterError invalidInput */
export async function readFacts(folders: FolderReader, folder: string, dockerfile?: string): Promise<Facts> {
  const own = await readBuild(folders, folder, '.', dockerfile ?? 'Dockerfile', dockerfile !== undefined);
  const names = await folders.list(folder, '.');
  let groups: Group[] = [];
  let others: Facts['others'] = [];
  let leftOut: Note[] = [];
  const refusals: Note[] = [];
  try {
    const compose = await readCompose((file) => folders.readText(folder, file), names);
    const all = [];
    for (const service of compose.services.filter(({ isActive }) => isActive))
      all.push({ ...service, role: await findRole(folders, folder, service) });
    const apps = all.filter(({ role }) => role === 'app');
    // A proxy with its configuration in its image still divides the requests between several apps.
    const isKept = ({ role, build }: Facts['others'][number]): boolean =>
      role === 'app' ||
      (role === 'proxy' && build !== undefined && new Set(apps.map((app) => app.build?.context ?? app.image)).size > 1);
    groups = await groupServices(folders, folder, all.filter(isKept));
    others = all.filter((service) => !isKept(service));
    leftOut = compose.leftOut;
    for (const { name, source } of compose.services.filter(({ isActive }) => !isActive))
      leftOut.push({ text: `The service ${name}, whose profile is not turned on`, source });
  } catch (error) {
    if (!ClusterError.is(error)) throw error;
    refusals.push({ text: `The Compose file is not used. ${error.message}`, source: names.find(isComposeFile) ?? '' });
  }
  const withNeeds = async (group: Group): Promise<Part> => {
    const build = group.build && withTarget(group.build, group.services);
    const needs = build && (await readNeeds(folders, build.folder, { name: build.dockerfile, text: build.text }));
    return { ...group, build, needs: needs ?? NEEDS_OF_IMAGE };
  };
  const [main, ...rest] = withMainFirst(groups, own, others, dockerfile !== undefined);
  return { parts: [await withNeeds(main), ...(await Promise.all(rest.map(withNeeds)))], others, leftOut, refusals };
}
