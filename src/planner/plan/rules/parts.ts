/** Divides a folder into the apps that it will be, and finds its own among them. */
import path from 'node:path';
import { FILE_LIMITS } from '../../../core/defaults/deploy';
import type { AppFolders } from '../read/appFolders';
import type { ActiveService, Files } from '../read/files';
import { shortName } from '../read/roles';
import type { Service } from '../read/service';
import { chooseBuild, withTarget, type Build } from './builds';
import { findNeeds, type Needs } from './needs';
import { getsRequests, mayBeServer } from './serviceNames';
import { hostOf } from './variableSigns';
import type { Note } from '../../../core/deploy/project/frameworks/framework';
import { describeSkipped } from '../read/skipped';

/** The services of one build or image. */
interface Group {
  readonly services: readonly ActiveService[];
  /** Absent: the image of its services is deployed. */
  readonly build: Build | undefined;
  /** The folder's own Dockerfile probably includes it. */
  readonly isUncertain?: boolean;
}

/** One app. */
export interface Part extends Group {
  readonly needs: Needs;
  /** It has the front end of a site, which no server renders. */
  readonly isStatic?: boolean;
  /** It is the API of a site. */
  readonly isApi?: boolean;
  /** Browsers can't reach it through the address of its front end. */
  readonly hasOwnAddress?: boolean;
  /** A front end or a proxy sends requests to it, even if its service has no port. */
  readonly isCalled?: boolean;
  /** The name that another app's code or web server has for it. */
  readonly calledAs?: string | undefined;
}

export interface Layout {
  /** The first is the folder's own app. */
  readonly parts: readonly [Part, ...Part[]];
  /** The services that are no app. */
  readonly others: readonly ActiveService[];
  readonly folders: AppFolders;
  readonly refusals: readonly Note[];
  readonly warnings: readonly Note[];
  readonly leftOut: readonly Note[];
  /** It says why the apps in the subfolders have no Dockerfile, so advice for the open folder would mislead. */
  readonly explainsBuild?: boolean;
}

/** Such an image runs the code that a Compose file mounts into it. */
export const isRuntime = (image: string): boolean =>
  /^(?:node|python|golang|ruby|php|bun|deno)$/.test(shortName(image));

/** Whether one of the services depends on `other`, or has a variable that points to it. */
export const uses = (services: readonly Service[], other: Service): boolean =>
  services.some(
    ({ dependsOn, variables }) =>
      dependsOn.includes(other.name) || variables.some((each) => other.hosts.includes(hostOf(each) ?? '')),
  );

/** Its Compose file lets browsers reach it. */
export const isPublished = ({ services }: Group): boolean =>
  services.some(({ ports }) => ports.some(({ published }) => published !== ''));

/** The names by which others may call it: those of its services, or that of its folder. */
export const hostsOf = ({ services, build }: Group): string[] =>
  services.length > 0
    ? services.flatMap(({ hosts }) => hosts)
    : [path.posix.basename(build?.place ?? '').toLowerCase()].filter(Boolean);

/** It may be a data store that the plan does not know. A Dockerfile without a command of its own only configures another's program. */
export const isForeignWithVolume = ({ build, services }: Group): boolean =>
  !/^[ \t]*(?:CMD|ENTRYPOINT|WORKDIR)\b/im.test(build?.text ?? '') &&
  services.some(({ volumes }) =>
    volumes.some(({ from, target }) => !/^[./]/.test(from) || /data|\/var\/lib\//.test(from + target)),
  );

/** A proxy with its configuration in its image is an app too, if it divides the requests between several. */
function selectApps(services: readonly ActiveService[]): ActiveService[] {
  const origins = services.flatMap(({ role, build, image }) => (role === 'app' ? (build?.context ?? image) : []));
  const hasSeveral = new Set(origins).size > 1;
  return services.filter(
    ({ role, build }) => role === 'app' || (role === 'proxy' && build !== undefined && hasSeveral),
  );
}

function groupByBuild(services: readonly ActiveService[]): Group[] {
  const groups = new Map<string, Group>();
  for (const service of services) {
    // A service may run the image that another one builds.
    const context = service.context ?? services.find((other) => other.image === service.image && other.build)?.context;
    const build = context && chooseBuild(context);
    const key = build === undefined ? service.image : `${build.place} ${build.dockerfile ?? ''}`;
    groups.set(key, { build, services: [...(groups.get(key)?.services ?? []), service] });
  }
  return [...groups.values()];
}

const hasBuild = ({ build }: Group): boolean => build !== undefined;

/** The likeliest to be the public app first: it is no store, it has a port, and no other app calls it. */
function rankGroups(groups: readonly Group[]): Group[] {
  const rank = (group: Group): number => {
    const isUsed = groups.some((other) => other !== group && group.services.some((each) => uses(other.services, each)));
    const mayBeStore = isForeignWithVolume(group) && (isUsed || groups.some(hasBuild));
    return 4 * Number(!mayBeStore) + 2 * Number(group.services.some(getsRequests)) + Number(!isUsed);
  };
  const ranks = new Map(groups.map((group) => [group, rank(group)]));
  return groups.toSorted((a, b) => (ranks.get(b) ?? 0) - (ranks.get(a) ?? 0));
}

/** The folder's own code comes before another's image, unless that image is in front of it. A build of only workers is no public app. */
function findBuildBefore(image: Group, ranked: readonly Group[]): Group | undefined {
  const mayBePublic = (group: Group): boolean =>
    hasBuild(group) && !isForeignWithVolume(group) && group.services.some(mayBeServer);
  const isBehindImage = ({ services }: Group): boolean => services.some((service) => uses(image.services, service));
  return hasBuild(image) || ranked.some((group) => mayBePublic(group) && isBehindImage(group))
    ? undefined
    : ranked.find(mayBePublic);
}

/** Without an app at the top of the folder, the likeliest becomes its own. */
function withLikeliestFirst(groups: readonly Group[], best: Group, ranked: readonly Group[]): [Group, ...Group[]] {
  const main = findBuildBefore(best, ranked) ?? best;
  return [main, ...groups.filter((group) => group !== main)];
}

/** A project's Compose file often runs the published image of the project itself, or mounts its code into a bare one. */
const runsOwnCode = ({ build, services }: Group, own: Build, others: readonly Service[]): boolean =>
  build === undefined &&
  (others.some((other) => uses(services, other)) ||
    services.some(
      ({ name, image }) =>
        /^(?:app|web)$/.test(name) || shortName(image) === path.basename(own.folder) || isRuntime(image),
    ));

/** Puts the folder's own app first. `own` is what the folder is without its Compose file. */
function withMainFirst(
  groups: readonly Group[],
  own: Build,
  others: readonly Service[],
  isDockerfileChosen: boolean,
): [Group, ...Group[]] {
  const first = (main: Group, build = main.build): [Group, ...Group[]] => [
    { ...main, build },
    ...groups.filter((group) => group !== main),
  ];
  const ranked = rankGroups(groups);
  const atTop = ranked.filter(({ build }) => build?.place === '');
  const same = atTop.find(({ build }) => build?.dockerfile === own.dockerfile);
  const builtAtTop = same ?? (isDockerfileChosen ? undefined : atTop[0]);
  if (builtAtTop !== undefined) return first(builtAtTop);

  const isOwnAnApp = own.problem === undefined && (own.dockerfile !== undefined || !groups.some(hasBuild));
  if (!isOwnAnApp && ranked[0] !== undefined) return withLikeliestFirst(groups, ranked[0], ranked);

  const itself = ranked.find((group) => runsOwnCode(group, own, others));
  if (itself === undefined)
    return [{ build: own, services: [] }, ...groups.map((group) => ({ ...group, isUncertain: hasBuild(group) }))];
  const isPublished = own.dockerfile === undefined && itself.services.some(({ image }) => !isRuntime(image));
  return isPublished ? first(itself) : first(itself, own);
}

export function toPart(group: Group): Part {
  const build = group.build && withTarget(group.build, group.services);
  return { ...group, build, needs: findNeeds(build) };
}

export function divideIntoParts({ own, appFolders: folders, isDockerfileChosen, composeFile, compose }: Files): Layout {
  const build = chooseBuild(own);
  const withoutCompose = (problem: string): Layout => ({
    parts: [toPart({ build, services: [] })],
    others: [],
    folders,
    leftOut: [],
    warnings: [],
    refusals: [{ source: composeFile, text: `The Compose file is not used. ${problem}` }],
  });
  if ('problem' in compose) return withoutCompose(compose.problem);

  const apps = selectApps(compose.services);
  const groups = groupByBuild(apps);
  const surplus = groups[FILE_LIMITS.apps]?.services[0];
  if (surplus !== undefined) return withoutCompose(`${surplus.source} has more than ${FILE_LIMITS.apps} apps.`);

  const others = compose.services.filter((service) => !apps.includes(service));
  const [main, ...rest] = withMainFirst(groups, build, others, isDockerfileChosen);
  const inactive = compose.inactive.map(({ name, source }) => ({
    source,
    text: `The service ${name}, whose profile is not turned on`,
  }));
  return {
    parts: [toPart(main), ...rest.map(toPart)],
    others,
    folders,
    leftOut: [...compose.skipped.flatMap(describeSkipped), ...inactive],
    warnings: [],
    refusals: [],
  };
}
