/** Turns the Procfile and the services of one app into process types. */
import { STOP_SECONDS } from '../../../core/defaults/apps';
import { portInCommand, readPorts } from '../../../core/deploy/dockerfile/exposedPorts';
import type { Service } from '../read/service';
import { findWorker, type Offer } from './commands';
import type { Part } from './parts';
import { isNamedAsWorker } from './serviceNames';
import { commandOf, dropsCommand, roleVariablesOf, type Team } from './services';
import type { Caveat } from './caveats';
import type { Note } from '../../../core/deploy/project/frameworks/framework';

export interface ProcessType {
  readonly type: string;
  /** Absent: the Procfile or the image has it. */
  readonly command?: string | undefined;
  readonly count?: number | undefined;
  readonly source: string;
  readonly caveat?: Caveat | undefined;
  /** No file of the project declares it. */
  readonly isGuess?: boolean;
  /** Absent: the usual time. */
  readonly stopSeconds?: number | undefined;
}

export interface Processes {
  readonly types: readonly ProcessType[];
  /** What the services that run once offer as a release command. */
  readonly release: Offer | undefined;
  /** The port that the web service names, in place of the Dockerfile's. */
  readonly port: number | undefined;
  readonly leftOut: readonly Note[];
}

type Types = Pick<Processes, 'types' | 'leftOut'>;

const TYPE_LENGTH = 20;

export const toName = (text: string, length: number): string =>
  text
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-')
    .slice(0, length)
    .replaceAll(/^-|-$/g, '');

const typeOf = ({ name }: Service): string => toName(name, TYPE_LENGTH).replace(/^(?:web|release)?$/, 'worker');

const droppedCommand = ({ name, source }: Service): Note => ({
  source,
  text: `The command of ${name}, which is for development`,
});

const procfileOf = ({ build }: Part): string => `${build?.place ?? ''}Procfile`;

const listedWorkers = ({ needs }: Part): string[] =>
  [...needs.procfile.keys()].filter((type) => type !== 'release' && type !== 'web');

/** Without services, an app answers requests unless it lists only workers and exposes no port. */
function hasWebProcess(part: Part, { web }: Team): boolean {
  if (part.services.length > 0) return web !== undefined;
  const hasOnlyWorkers = listedWorkers(part).length > 0 && !part.needs.procfile.has('web');
  return !hasOnlyWorkers || readPorts(part.build?.text ?? '', true).exposed.length > 0;
}

/** The Procfile's command comes first, then the service's, and last the image's. */
function findWebType(part: Part, team: Team): Types {
  const { web } = team;
  const usual = { type: 'web', count: web?.replicas, source: web?.source ?? '' };
  if (!hasWebProcess(part, team)) return { types: [], leftOut: [] };
  if (part.needs.procfile.has('web')) return { types: [{ ...usual, source: procfileOf(part) }], leftOut: [] };
  if (web !== undefined && dropsCommand(web, team)) return { types: [usual], leftOut: [droppedCommand(web)] };
  const hasOwnCommand = web !== undefined && (web.command ?? web.entrypoint) !== undefined;
  return { types: [hasOwnCommand ? { ...usual, command: commandOf(web, team) } : usual], leftOut: [] };
}

function whyNoProcess(service: Service, part: Part, team: Team): string | undefined {
  const { web } = team;
  const { ports, build, command, entrypoint } = service;
  const isWorker = isNamedAsWorker(service);
  if (listedWorkers(part).length > 0) return 'the Procfile lists the workers';
  if (ports.length > 0 && !isWorker) return 'only one process type of an app gets requests';
  const isOfOtherStage = build !== undefined && web?.build !== undefined && build.target !== web.build.target;
  if (isOfOtherStage && !(isWorker && command !== undefined)) return 'it is built from another stage of the Dockerfile';
  const isCopyOfWeb = web !== undefined && (command ?? entrypoint ?? roleVariablesOf(service, team)[0]) === undefined;
  return isCopyOfWeb && !isWorker ? 'it has no command of its own' : undefined;
}

function findWorkerTypes(part: Part, team: Team): Types {
  const types: ProcessType[] = [];
  const leftOut: Note[] = [];
  for (const service of team.lasting.filter((each) => each !== team.web)) {
    const { name, source, replicas } = service;
    const why = whyNoProcess(service, part, team);
    if (why !== undefined) leftOut.push({ source, text: `The service ${name}, because ${why}` });
    else if (dropsCommand(service, team)) leftOut.push(droppedCommand(service));
    else types.push({ type: typeOf(service), command: commandOf(service, team), count: replicas, source });
  }
  return { types, leftOut };
}

/** Heroku's `formation` has the last word on the number of processes. */
function withFormation(process: ProcessType, { needs }: Part): ProcessType {
  const count = needs.appJson?.counts.get(process.type);
  return count === undefined ? process : { ...process, count, source: 'app.json' };
}

/** A worker gets its `stop_grace_period`, up to a limit. The web process keeps the usual time. */
function grantStopTimes(given: readonly ProcessType[], team: Team): Types {
  const types = new Map(given.map((process) => [process.type, process]));
  const leftOut: Note[] = [];
  for (const service of team.lasting.filter(({ stopSeconds }) => stopSeconds > STOP_SECONDS.usual)) {
    const worker = service === team.web ? undefined : types.get(typeOf(service));
    const stopSeconds = worker === undefined ? STOP_SECONDS.usual : Math.min(service.stopSeconds, STOP_SECONDS.max);
    if (worker !== undefined) types.set(worker.type, { ...worker, stopSeconds });
    if (stopSeconds < service.stopSeconds)
      leftOut.push({
        source: service.source,
        text: `The full "stop_grace_period" of ${service.name}, because ${worker === undefined ? `without "stopSeconds" a process gets` : 'a process gets at most'} ${stopSeconds} seconds to shut down before it is killed`,
      });
  }
  return { types: [...types.values()], leftOut };
}

/** A framework's worker is added only to an app that declares none. */
function guessWorker(declared: readonly ProcessType[], { needs }: Part): ProcessType[] {
  const worker = declared.length === 1 && declared[0]?.type === 'web' ? findWorker(needs) : undefined;
  return worker === undefined ? [] : [{ ...worker, type: 'worker', isGuess: true }];
}

/** Another service may seed or reset data, which must not happen at every release. */
const onlyMigrates = (name: string, command: string): boolean =>
  /migrat|upgrade|db:prepare/.test(`${name} ${command}`) && !/seed|reset|fresh|drop/.test(command);

/** The services that only migrate become the release command. If there are none, all that run once are offered. */
function findReleaseOfServices(team: Team): Pick<Processes, 'release' | 'leftOut'> {
  const dropped = team.oneShots.filter((service) => dropsCommand(service, team));
  const all = team.oneShots
    .filter((service) => !dropped.includes(service))
    .map((service) => ({ name: service.name, source: service.source, command: commandOf(service, team) }));
  const migrations = all.filter(({ name, command }) => onlyMigrates(name, command));
  const steps = migrations.length > 0 ? migrations : all;
  const unused = all.filter((each) => !steps.includes(each));
  return {
    release: steps[0] && {
      command: steps.map(({ command }) => command).join(' && '),
      source: steps[0].source,
      caveat: migrations.length > 0 ? undefined : { kind: 'mayDoMore', service: steps[0].name },
    },
    leftOut: [
      ...dropped.map(droppedCommand),
      ...unused.map(({ name, source }) => ({
        source,
        text: `The service ${name}, which runs once. If the app needs it, use Run Command in App`,
      })),
    ],
  };
}

/** The Dockerfile's port holds for the image's own command, unless that names the service's port instead. Another command may listen elsewhere. */
function findPort({ build, needs }: Part, { web }: Team, webCommand: string | undefined): number | undefined {
  const { port } = readPorts(build?.text ?? '', true);
  const inCommand = portInCommand(needs.image.last('CMD').join(' '));
  const isOutdated = web?.ports.every(({ target }) => target !== port && target === inCommand) === true;
  if (webCommand === undefined && port !== undefined && !isOutdated) return undefined;
  return (web?.ports.find(({ target }) => target === port) ?? web?.ports[0])?.target;
}

export function findProcesses(part: Part, team: Team): Processes {
  const web = findWebType(part, team);
  const listed = [...part.needs.procfile.keys()]
    .filter((type) => type !== 'release')
    .map((type) => ({ type, source: procfileOf(part) }));
  const workers = findWorkerTypes(part, team);
  const all = [...web.types, ...listed, ...workers.types];
  const declared = all
    .filter((process) => all.find(({ type }) => type === process.type) === process)
    .map((process) => withFormation(process, part));
  const { types, leftOut: ofStops } = grantStopTimes(declared, team);
  const { release, leftOut: ofOneShots } = findReleaseOfServices(team);
  return {
    types: [...types, ...guessWorker(types, part)],
    release,
    port: findPort(part, team, web.types[0]?.command),
    leftOut: [...web.leftOut, ...workers.leftOut, ...ofStops, ...ofOneShots],
  };
}
