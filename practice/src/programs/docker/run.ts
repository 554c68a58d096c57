import { dockerOf } from '../../daemons/docker/dockerOf';
import type { ProgramContext } from '../program';
import { boxImageOf, builtOn, hasCommand } from '../../daemons/deis/boxImages';
import type { Layer } from '../../daemons/docker/imageTypes';
import type { AttachedClient, RunningContainer, RunSpec } from '../../daemons/docker/records';
import { quoteAll } from '../shell/quote';
import { commandLine } from '../../node/exec/spawn';
import { insideOf } from '../../node/inside';
import { parseOptions } from '../system/options';
import { aborted, DAEMON_ERROR } from './client';
import { NO_SPACE } from '../../daemons/docker/imageStore';
import { splitReference } from '../../daemons/docker/images';
import { publishedPorts } from '../../daemons/docker/ports';
import { NO_CONFIG } from '../../daemons/docker/publicImages';
import { RUN_OPTIONS, runSpecOf } from './runSpec';

/** A command that is not there. */
const NOT_FOUND = 127;

export async function run(context: ProgramContext, args: readonly string[]): Promise<number> {
  const options = parseOptions(args, RUN_OPTIONS);
  const [name] = options.words;
  if (options.unknown !== undefined) {
    context.stderr(`docker: unknown option '${options.unknown}'.\nSee 'docker run --help'.\n`);
    return DAEMON_ERROR;
  }
  if (name === undefined) {
    context.stderr('docker: "run" requires a minimum of 1 argument.\nSee \'docker run --help\'.\n');
    return DAEMON_ERROR;
  }
  const docker = dockerOf(context.host);
  if (docker.image(name) === undefined && !(await pullMissing(context, name))) {
    return DAEMON_ERROR;
  }
  const spec = runSpecOf(options, docker.image(name)?.config ?? NO_CONFIG, context.environment);
  const refusal = refusalOf(context, spec);
  if (refusal !== undefined) {
    context.stderr(`docker: Error response from daemon: ${refusal}\n`);
    return DAEMON_ERROR;
  }
  if (spec.isApp === true && spec.command.length === 0) {
    context.stderr("docker: Error response from daemon: No command specified.\nSee 'docker run --help'.\n");
    return DAEMON_ERROR;
  }
  const missing = missingCommand(spec, docker.image(name)?.layers ?? []);
  if (missing !== undefined) {
    context.stderr(
      `docker: Error response from daemon: Container command '${missing}' not found or does not exist..\n`,
    );
    return NOT_FOUND;
  }
  const isDetached = options.flags.has('detach');
  const readsInput = options.flags.has('interactive');
  const wantsTerminal = options.flags.has('tty');
  const hasTerminal = wantsTerminal && context.session?.terminal !== undefined;
  if (!isDetached && readsInput && wantsTerminal && !hasTerminal) {
    context.stderr('cannot enable tty mode on non tty input\n');
    return 1;
  }
  const hasOwnOutput = isDetached || spec.isApp === true;
  const attached = hasOwnOutput ? undefined : clientOf(context, { readsInput, hasTerminal }, spec.command);
  const container = docker.run({ ...spec, ...(attached === undefined ? {} : { attached }) });
  if (container === undefined) {
    context.stderr(
      `docker: Error response from daemon: ${nameTaken(context, spec.name ?? '')}\nSee 'docker run --help'.\n`,
    );
    return DAEMON_ERROR;
  }
  if (isDetached) {
    context.stdout(`${container.record.id}\n`);
    return 0;
  }
  const process = showClient(context, args);
  try {
    return attached === undefined ? await attach(context, container) : await attend(context, container);
  } finally {
    process.remove();
  }
}

/** The client stays beside its container: a process of the unit or session that ran it. */
function showClient(context: ProgramContext, args: readonly string[]): { remove(): void } {
  const { manager, processTable } = insideOf(context.host);
  const unit = manager.unitOf(context.environment);
  return processTable.add({
    name: 'docker',
    user: context.user,
    command: `docker run ${commandLine(args)}`,
    memoryMb: 6,
    unit: unit?.name ?? '',
    parentPid: unit?.main?.pid ?? 1,
  });
}

/** A command of the container's system has the client's own streams. */
function clientOf(
  { session }: ProgramContext,
  how: { readonly readsInput: boolean; readonly hasTerminal: boolean },
  command: readonly string[],
): AttachedClient | undefined {
  if (session === undefined || command.length === 0 || /(?:^|\/)true$/.test(command[0] ?? '')) {
    return undefined;
  }
  return {
    start: (shell, { environment, ...options }, heard) => {
      const terminal = how.hasTerminal ? { TERM: 'xterm' } : {};
      const all = { ...options, environment: { ...environment, ...terminal }, ...how, heard };
      return session.startIn(shell, quoteAll(command), all);
    },
  };
}

async function attend(context: ProgramContext, container: RunningContainer): Promise<number> {
  void aborted(context.signal).then(() => container.stop('TERM'));
  return await container.exited;
}

/** The word that docker could not start. */
function missingCommand({ image, isApp, command: [word] }: RunSpec, layers: readonly Layer[]): string | undefined {
  const box = boxImageOf(image) ?? (isApp === true ? undefined : builtOn(layers));
  return word === undefined || box === undefined || hasCommand(box, word) ? undefined : word;
}

/** Its output until it ends; a signal to the client goes on to the container. */
export async function attach(context: ProgramContext, container: RunningContainer): Promise<number> {
  // What it said in the moment of its start comes first.
  context.stdout(container.logs.map((line) => `${line}\n`).join(''));
  const unfollow = container.follow(context);
  void aborted(context.signal).then(() => container.stop('TERM'));
  const code = await container.exited;
  unfollow();
  return code;
}

async function pullMissing(context: ProgramContext, image: string): Promise<boolean> {
  const { repository, tag } = splitReference(image);
  context.stderr(`Unable to find image '${repository}:${tag}' locally\n`);
  const say = (text: string): void => context.stderr(text);
  return await dockerOf(context.host).pull(image, { stdout: say, stderr: say }, context.signal);
}

/** The empty layer and the folder of a new container. */
const LAYER_BYTES = 64 * 1024;

/** Why the daemon would not start it. */
function refusalOf(context: ProgramContext, spec: RunSpec): string | undefined {
  const inside = insideOf(context.host);
  if (!inside.resources.hasRoom(LAYER_BYTES) && !dockerOf(inside.host).isResumable(spec.name)) {
    return `mkdir /var/lib/docker/overlay/${inside.simulation.random.hex(64)}-init: ${NO_SPACE}.\nSee 'docker run --help'`;
  }
  if (spec.isHostNetwork) {
    return undefined;
  }
  const taken = publishedPorts(spec.ports)
    .filter(({ containerPort }) => containerPort.endsWith('/tcp'))
    .map(({ hostPort }) => hostPort)
    .find((port) => inside.host.listeningPorts.includes(port));
  return taken === undefined || dockerOf(inside.host).isResumable(spec.name)
    ? undefined
    : `driver failed programming external connectivity on endpoint ${spec.name ?? ''}: Bind for 0.0.0.0:${taken} failed: port is already allocated.`;
}

function nameTaken(context: ProgramContext, name: string): string {
  const id = dockerOf(context.host).find(name)?.id ?? '';
  return `Conflict. The name "/${name}" is already in use by container ${id}. You have to remove (or rename) that container to be able to reuse that name..`;
}
