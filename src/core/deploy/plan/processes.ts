/** Turns the services of one build into process types. */
import { CMD, ENTRYPOINT } from '../../model/appSettings';
import { isSecretName } from '../../model/buildValues';
import { parseDockerfile } from '../dockerfile';
import { readPorts } from '../exposedPorts';
import { findWorker, type Offer } from './commands';
import type { Service } from './compose';
import type { Part } from './parts';
import type { Note } from './plan';
import { isForDevelopment } from './roles';
import type { Variable } from './variables';
import { STOP_SECONDS } from '../../model/keptPlan';

export interface ProcessType {
  readonly type: string;
  /** Absent: the Procfile or the image has it. */
  readonly command: string | undefined;
  readonly count: number | undefined;
  readonly source: string;
  readonly doubt?: string | undefined;
  /** Absent: the usual time. */
  readonly stopSeconds?: number | undefined;
}

export interface Processes {
  readonly types: readonly ProcessType[];
  readonly release: Offer | undefined;
  /** The service that answers requests. */
  readonly web: Service | undefined;
  readonly port: number | undefined;
  readonly variables: readonly Variable[];
  readonly leftOut: readonly Note[];
}

const TYPE_LENGTH = 20;
const ONE_SHOT = /(?:^|[-_])(?:migrat\w*|init|prestart|setup|release|prepare)(?:$|[-_])/;
const WORKER = /worker|celery|sidekiq|queue|beat|cron|schedul|jobs?$|consumer|horizon|clock|bot$/;

/** As in `./wait-for-it.sh db:5432 -- `, `dockerize -wait tcp://db:5432 ` or `until nc -z db 5432; do sleep 1; done; `. */
const WAITING = new RegExp(
  [
    String.raw`(?<![^\s"'])(?:(?:ba)?sh )?[\w./-]{0,100}wait[-_]?for[\w.-]{0,20} [^&;|]{1,100}?:\d[^&;|]{0,100}? (?:--|&&) `,
    String.raw`(?<![^\s"'])dockerize(?: -(?:wait|timeout) \S{1,100}){1,10} `,
    String.raw`\b(?:until|while !) (?:nc|pg_isready) [^;]{1,100}; do [^;]{1,100}(?:;[^;]{1,100})?; done(?:;| &&) `,
  ].join('|'),
  'g',
);

export const toName = (text: string, length: number): string =>
  text
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-')
    .slice(0, length)
    .replaceAll(/^-|-$/g, '');

const typeOf = ({ name }: Service): string => toName(name, TYPE_LENGTH).replace(/^(?:web|release)?$/, 'worker');

/** `isCalled`: another app needs one of its services. `all` are the services of all apps. */
export function findProcesses({ services, build, needs }: Part, all: readonly Service[], isCalled: boolean): Processes {
  const leftOut: Note[] = [];
  const instructions = parseDockerfile(build?.text ?? '');
  const has = (wanted: string): boolean => build === undefined || instructions.some(({ name }) => name === wanted);
  const isOneShot = ({ name, ports }: Service): boolean =>
    ports.length === 0 && (ONE_SHOT.test(name) || all.some(({ waitsFor }) => waitsFor.includes(name)));
  const lasting = services.filter((service) => !isOneShot(service));
  const servers = lasting.filter(({ name }) => !WORKER.test(name));
  const web =
    [...servers, ...lasting].find(({ ports, isRouted }) => ports.length > 0 || isRouted) ??
    (isCalled ? servers[0] : undefined);

  // The file names a Dockerfile for development, or mounts the code into a bare image, and another Dockerfile is deployed.
  const isOtherBuild =
    build !== undefined &&
    web !== undefined &&
    (web.build === undefined
      ? build.dockerfile === undefined
      : web.build.dockerfile !== build.dockerfile || (web.build.target !== '' && web.build.target !== build.stage));

  /** The values that choose the role of a process, such as `MODE=worker`. */
  const ownValues = (service: Service): Variable[] =>
    service.variables.filter(({ name, value, own }) => {
      const usual = web?.variables.find((each) => each.name === name);
      const isPlain = /^\w+$/.test(name) && /^[\w.-]+$/.test(value ?? '') && own === undefined && !isSecretName(name);
      const differs = usual === undefined ? /(?:MODE|ROLE|WORKER)\w{0,20}$/.test(name) : usual.value !== value;
      return web !== undefined && service !== web && isPlain && differs;
    });

  function commandOf(service: Service): string | undefined {
    const { name, source, command, entrypoint } = service;
    const isLocal =
      isForDevelopment(`${entrypoint ?? ''} ${command ?? ''}`) ||
      (service === web && isOtherBuild && command !== undefined);
    if (isLocal && (service !== web || has('CMD') || has('ENTRYPOINT'))) {
      leftOut.push({ text: `The command of ${name}, which is for development`, source });
      return undefined;
    }
    if (service === web && command === undefined && entrypoint === undefined) return undefined;
    const words = [
      entrypoint ?? (has('ENTRYPOINT') ? ENTRYPOINT : ''),
      command ?? (entrypoint === undefined ? CMD : ''),
    ];
    // The services that it waits for have other names here, and are ready before the release.
    const line = words.filter(Boolean).join(' ').replaceAll(WAITING, '');
    const exports = ownValues(service).map((each) => `export ${each.name}=${each.value ?? ''};`);
    return [...exports, line].join(' ');
  }

  const { procfile } = needs;
  const source = `${build?.place ?? ''}Procfile`;
  const listed = [...procfile.keys()].filter((type) => type !== 'release');
  const types = new Map<string, ProcessType>();
  const add = (type: string, command: string | undefined, from: string, count?: number): void => {
    const formation = needs.appJson?.counts.get(type);
    if (!types.has(type))
      types.set(type, {
        type,
        command,
        count: formation ?? count,
        source: formation === undefined ? from : 'app.json',
      });
  };
  const webCommand = web === undefined || procfile.has('web') ? undefined : commandOf(web);
  const ports = readPorts(build?.text ?? '', true);
  const hasOnlyWorkers =
    services.length === 0 && listed.length > 0 && !procfile.has('web') && ports.exposed.length === 0;
  if ((web !== undefined || services.length === 0) && !hasOnlyWorkers)
    add('web', webCommand, procfile.has('web') ? source : (web?.source ?? ''), web?.replicas);
  for (const type of listed) add(type, undefined, source);
  const isOfOtherStage = ({ build: own }: Service): boolean =>
    own !== undefined && web?.build !== undefined && own.target !== web.build.target;
  const hasWorkers = listed.some((type) => type !== 'web');
  for (const service of lasting.filter((each) => each !== web)) {
    const { name, source: file, ports: own, replicas } = service;
    const isCopy = web !== undefined && (service.command ?? service.entrypoint ?? ownValues(service)[0]) === undefined;
    const reason = [
      hasWorkers && 'the Procfile lists the workers',
      own.length > 0 && !WORKER.test(name) && 'only one process type of an app gets requests',
      isOfOtherStage(service) &&
        !(WORKER.test(name) && service.command !== undefined) &&
        'it runs in another stage of the Dockerfile',
      isCopy && !WORKER.test(name) && 'it has no command of its own',
    ].find((each) => each !== false);
    const command = reason === undefined ? commandOf(service) : undefined;
    if (reason !== undefined) leftOut.push({ text: `The service ${name}, because ${reason}`, source: file });
    if (command !== undefined) add(typeOf(service), command, file, replicas);
  }
  for (const service of lasting.filter(({ stopSeconds }) => stopSeconds > STOP_SECONDS.usual)) {
    const own = service === web ? undefined : types.get(typeOf(service));
    const stopSeconds = own === undefined ? STOP_SECONDS.usual : Math.min(service.stopSeconds, STOP_SECONDS.max);
    if (own !== undefined) types.set(own.type, { ...own, stopSeconds });
    if (stopSeconds < service.stopSeconds)
      leftOut.push({
        text: `The "stop_grace_period" of ${service.name} beyond ${stopSeconds} seconds, after which it is killed`,
        source: service.source,
      });
  }
  const worker = [...types.keys()].join() === 'web' ? findWorker(needs) : undefined;
  if (worker !== undefined) types.set('worker', { ...worker, type: 'worker', count: undefined });

  const once = services.filter(isOneShot).flatMap((service) => {
    const command = commandOf(service);
    // Another service may seed or reset data, which must not happen at every release.
    const isMigration =
      /migrat|upgrade|db:prepare/.test(`${service.name} ${command ?? ''}`) &&
      !/seed|reset|fresh|drop/.test(command ?? '');
    return command === undefined ? [] : { ...service, command, isMigration };
  });
  const steps = once.some(({ isMigration }) => isMigration) ? once.filter(({ isMigration }) => isMigration) : once;
  for (const { name, source: file } of once.filter((each) => !steps.includes(each)))
    leftOut.push({
      text: `The service ${name}, which runs once. If the app needs it, use Run Command in App`,
      source: file,
    });
  const ownPort = webCommand === undefined ? ports.port : undefined;
  // The port and the paths are those of the other image.
  const ofOtherBuild = isOtherBuild
    ? web.variables.filter(({ name, value }) => name === 'PORT' || value?.startsWith('/') === true)
    : [];
  const ofRoles = new Set([...services.flatMap(ownValues), ...ofOtherBuild]);
  return {
    types: [...types.values()],
    release: steps[0] && {
      command: steps.map(({ command }) => command).join(' && '),
      source: steps[0].source,
      doubt: steps[0].isMigration
        ? undefined
        : `the service ${steps[0].name} may do more than migrate, and would run at every release`,
    },
    web,
    port:
      ownPort === undefined
        ? (web?.ports.find(({ target }) => target === ports.port) ?? web?.ports[0])?.target
        : undefined,
    variables: [web ?? [], services]
      .flat()
      .flatMap((service) => service.variables.filter((each) => !ofRoles.has(each))),
    leftOut,
  };
}
