import { boxImageOf, hasCommand, systemOf } from '../../daemons/deis/boxImages';
import { componentOf, entrypointOf } from '../../daemons/docker/images';
import type { ImageConfig } from '../../daemons/docker/imageTypes';
import type { RunSpec } from '../../daemons/docker/records';
import { COMPONENTS } from '../../node/memory/weights';
import type { OptionTable, ParsedOptions } from '../system/options';
import { ignoredOptions } from './ignoredOptions';

export const RUN_OPTIONS: OptionTable = {
  stopsAtWord: true,
  flags: {
    '--rm': 'rm',
    '-d': 'detach',
    '--detach': 'detach',
    '-P': 'publish-all',
    '--publish-all': 'publish-all',
    '--privileged': 'privileged',
    '--rm=true': 'rm',
    '-i': 'interactive',
    '--interactive': 'interactive',
    '-t': 'tty',
    '--tty': 'tty',
    ...ignoredOptions('--init', '--read-only', '--sig-proxy', '--sig-proxy=false'),
  },
  values: {
    '--name': 'name',
    '-e': 'env',
    '--env': 'env',
    '-p': 'publish',
    '--publish': 'publish',
    '--expose': 'expose',
    '-v': 'volume',
    '--volume': 'volume',
    '--volumes-from': 'volumes-from',
    '--net': 'net',
    '--network': 'net',
    '--entrypoint': 'entrypoint',
    '-h': 'hostname',
    '--hostname': 'hostname',
    '-w': 'workdir',
    '--workdir': 'workdir',
    ...ignoredOptions(
      '-a',
      '--attach',
      '--sysctl',
      '-c',
      '--cpu-shares',
      '-m',
      '--memory',
      '--memory-swap',
      '-u',
      '--user',
      '--link',
      '--log-driver',
      '--log-opt',
      '--restart',
      '--cap-add',
      '--dns',
      '--env-file',
      '--add-host',
      '--label',
      '-l',
      '--pid',
      '--ipc',
      '--ulimit',
      '--security-opt',
      '--device',
      '--cidfile',
    ),
  },
};

/** What is to be run, by the command line and what the image says itself. */
export function runSpecOf(
  { words: [image = '', ...words], values: given, flags }: ParsedOptions,
  config: ImageConfig,
  clientEnvironment: Readonly<Record<string, string>>,
): RunSpec {
  const values = (name: string): readonly string[] => given.get(name) ?? [];
  const published = values('publish');
  const exposed = flags.has('publish-all') ? [...config.exposedPorts, ...values('expose')] : [];
  const ports = [...published, ...exposed.map((port) => port.replace(/\/tcp$/, '')).filter(isNotIn(published))];
  return {
    name: values('name').at(-1),
    image,
    ...processOf(image, { entrypoint: values('entrypoint').at(-1), words, isService: ports.length > 0 }, config),
    environment: { ...config.environment, ...environmentOf(values('env'), clientEnvironment) },
    ports: [...new Set(ports)],
    volumes: [...values('volume'), ...values('volumes-from')],
    isHostNetwork: values('net').at(-1) === 'host',
    removesItself: flags.has('rm'),
    hostname: values('hostname').at(-1),
    workingDirectory: values('workdir').at(-1) ?? config.workingDirectory,
  };
}

const isNotIn =
  (published: readonly string[]) =>
  (port: string): boolean =>
    !published.some((mapping) => mapping.split(':').at(-1) === port);

/** `-e NAME` passes on what the client has. */
function environmentOf(
  assignments: readonly string[],
  client: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    assignments.flatMap((assignment): [string, string][] => {
      const equals = assignment.indexOf('=');
      if (equals >= 0) return [[assignment.slice(0, equals), assignment.slice(equals + 1)]];
      const value = client[assignment];
      return value === undefined ? [] : [[assignment, value]];
    }),
  );
}

interface Wanted {
  readonly entrypoint: string | undefined;
  readonly words: readonly string[];
  /** It publishes ports. */
  readonly isService: boolean;
}

/** What follows the image's name takes the place of its command; an image that has an entrypoint gets it as arguments. */
function processOf(
  image: string,
  { entrypoint, words, isService }: Wanted,
  config: ImageConfig,
): Pick<RunSpec, 'command' | 'shownAs' | 'isApp'> {
  // The start script of what a buildpack has built passes its arguments to bash.
  if (entrypoint === '/runner/init' && config.entrypoint[0] === entrypoint)
    return { command: ['bash', '-c', words.join(' ')] };
  if (entrypoint !== undefined && entrypoint !== '') return { command: [entrypoint, ...words] };
  const own = entrypointOf(image);
  if (own !== undefined) {
    return { command: [], shownAs: [own.program, ...(words.length === 0 ? own.command : words)].join(' ') };
  }
  const box = boxImageOf(image);
  if (box !== undefined || COMPONENTS[componentOf(image) ?? ''] !== undefined) {
    return { command: words.length === 0 ? (box?.command ?? []) : words };
  }
  const command = [...config.entrypoint, ...(words.length === 0 ? config.command : words)];
  const isTool = !isService && config.entrypoint.length === 0 && (words.length > 0 || command.length === 1);
  return isTool && isOfSystem(image, command[0] ?? '') ? { command } : { command, isApp: true };
}

/** `docker run IMAGE ls /` is a tool of the image's system, which practice nodes have; a user's program is not run. */
const isOfSystem = (image: string, word: string): boolean =>
  ['', '/bin/', '/sbin/', '/usr/bin/', '/usr/sbin/'].includes(word.replace(/[^/]+$/, '')) &&
  hasCommand(systemOf(image), word);
