/** What each Compose service of one app is for, and the command that it runs in the cluster. */
import { CMD, ENTRYPOINT } from '../../../core/model/apps/appSettings';
import { isSecretName } from '../../../core/model/apps/buildVariables';
import { parseDockerfile } from '../../../core/deploy/dockerfile/parse';
import type { Service } from '../read/service';
import type { Variable } from '../read/variables';
import type { Build } from './builds';
import type { Part } from './parts';
import { getsRequests, isNamedAsOneShot, isNamedAsWorker } from './serviceNames';

export interface Team {
  /** The service that answers requests. */
  readonly web: Service | undefined;
  /** The services that keep running, with `web`. */
  readonly lasting: readonly Service[];
  readonly oneShots: readonly Service[];
  /** The file names a Dockerfile for development, or mounts the code into a bare image, and another Dockerfile is deployed. */
  readonly isOtherBuild: boolean;
  /** What the image has, or may have. */
  readonly hasCmd: boolean;
  readonly hasEntrypoint: boolean;
}

const FOR_DEVELOPMENT = [
  // Servers for development.
  /runserver|artisan serve|\bng serve|bin\/dev\b/,
  /\b(?:run|yarn|pnpm|bun|next|nuxt|fastapi) (?:start:)?dev/,
  /(?:^| )(?:air|vite)(?: -|$)/,
  // Programs that reload or debug the code.
  /--reload|--watch|nodemon|watchfiles|watchmedo|\btsx watch/,
  /--debug\b|debugpy/,
  // Containers that install packages into a mount, or only wait.
  /(?:bundle|npm|yarn|pnpm|pip) install/,
  /sleep infinity|tail -f/,
];

/** As in `./wait-for-it.sh db:5432 -- `, `dockerize -wait tcp://db:5432 ` or `until nc -z db 5432; do sleep 1; done; `. */
const WAITING = new RegExp(
  [
    String.raw`(?<![^\s"'])(?:(?:ba)?sh )?[\w./-]{0,100}wait[-_]?for[\w.-]{0,20} [^&;|]{1,100}?:\d[^&;|]{0,100}? (?:--|&&) `,
    String.raw`(?<![^\s"'])dockerize(?: -(?:wait|timeout) \S{1,100}){1,10} `,
    String.raw`\b(?:until|while !) (?:nc|pg_isready) [^;]{1,100}; do [^;]{1,100}(?:;[^;]{1,100})?; done(?:;| &&) `,
  ].join('|'),
  'g',
);

function isBuiltOtherwise({ build: given }: Service, { dockerfile, stage }: Build): boolean {
  if (given === undefined) return dockerfile === undefined;
  return given.dockerfile !== dockerfile || (given.target !== '' && given.target !== stage);
}

/** `all` are the services of all apps. `isCalled`: browsers or another app need this one. */
export function findTeam({ services, build }: Part, all: readonly Service[], isCalled: boolean): Team {
  const isOneShot = (service: Service): boolean =>
    service.ports.length === 0 &&
    (isNamedAsOneShot(service) || all.some(({ waitsFor }) => waitsFor.includes(service.name)));
  const lasting = services.filter((service) => !isOneShot(service));
  const servers = lasting.filter((service) => !isNamedAsWorker(service));
  const web = [...servers, ...lasting].find(getsRequests) ?? (isCalled ? servers[0] : undefined);
  const instructions = parseDockerfile(build?.text ?? '').map(({ name }) => name);
  return {
    web,
    lasting,
    oneShots: services.filter(isOneShot),
    isOtherBuild: build !== undefined && web !== undefined && isBuiltOtherwise(web, build),
    hasCmd: build === undefined || instructions.includes('CMD'),
    hasEntrypoint: build === undefined || instructions.includes('ENTRYPOINT'),
  };
}

/** The variables that choose the role of a process, such as `MODE=worker`. */
export function roleVariablesOf(service: Service, { web }: Team): Variable[] {
  if (web === undefined || service === web) return [];
  return service.variables.filter(({ name, value, own }) => {
    const usual = web.variables.find((each) => each.name === name);
    const isPlain = /^\w+$/.test(name) && /^[\w.-]+$/.test(value ?? '') && own === undefined && !isSecretName(name);
    return isPlain && (usual === undefined ? /(?:MODE|ROLE|WORKER)\w{0,20}$/.test(name) : usual.value !== value);
  });
}

/** A command for development is dropped, unless the web process would have none without it. */
export function dropsCommand(service: Service, team: Team): boolean {
  const { entrypoint = '', command } = service;
  const isForDevelopment = FOR_DEVELOPMENT.some((pattern) => pattern.test(`${entrypoint} ${command ?? ''}`));
  if (service !== team.web) return isForDevelopment;
  const isOfOtherBuild = team.isOtherBuild && command !== undefined;
  return (isForDevelopment || isOfOtherBuild) && (team.hasCmd || team.hasEntrypoint);
}

export function commandOf(service: Service, team: Team): string {
  const { command, entrypoint } = service;
  const words = [
    entrypoint ?? (team.hasEntrypoint ? ENTRYPOINT : ''),
    command ?? (entrypoint === undefined ? CMD : ''),
  ];
  // The services that it waits for have other names here, and are ready before the release.
  const line = words.filter(Boolean).join(' ').replaceAll(WAITING, '');
  const exports = roleVariablesOf(service, team).map(({ name, value = '' }) => `export ${name}=${value};`);
  return [...exports, line].join(' ');
}

/** The variables that all processes of the app get. Those of `web` come first. */
export function sharedVariablesOf(services: readonly Service[], team: Team): Variable[] {
  const ofWeb = team.web?.variables ?? [];
  // The port and the paths are those of the other image.
  const ofOtherBuild = team.isOtherBuild
    ? ofWeb.filter(({ name, value }) => name === 'PORT' || value?.startsWith('/') === true)
    : [];
  const unshared = new Set([...services.flatMap((service) => roleVariablesOf(service, team)), ...ofOtherBuild]);
  return [...ofWeb, ...services.flatMap(({ variables }) => variables)].filter((each) => !unshared.has(each));
}
