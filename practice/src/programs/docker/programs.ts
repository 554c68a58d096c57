import type { Program, ProgramContext } from '../program';
import { info, shortVersion, version } from '../../daemons/docker/about';
import { build } from './build';
import { reachDaemon } from './client';
import { kill, logs, port, ps, restart, rm, start, stop, wait } from './containers';
import { exec } from './exec';
import { history, images, load, pull, push, rmi, tag } from './imageCommands';
import { inspect } from './inspect';
import { run } from './run';

type Command = (context: ProgramContext, args: readonly string[]) => number | Promise<number>;

const COMMANDS: Readonly<Record<string, Command>> = {
  build,
  exec,
  history,
  images,
  info,
  inspect,
  kill,
  load,
  logs,
  port,
  ps,
  pull,
  push,
  restart,
  rm,
  rmi,
  run,
  start,
  stop,
  tag,
  version,
  wait,
};

const USAGE =
  'Usage: docker [OPTIONS] COMMAND [arg...]\n       docker daemon [ --help | ... ]\n       docker [ --help | -v | --version ]\n\n' +
  'A self-sufficient runtime for containers.\n';

/** The client of Docker 1.10, as far as Deis's units and an operator of them go. */
const docker: Program = {
  name: 'docker',
  directory: '/usr/bin',
  async run(context) {
    const [verb = '', ...args] = context.args;
    if (verb === '-v' || verb === '--version') return shortVersion(context);
    if (verb === '' || verb === '--help' || verb === 'help') {
      context.stdout(USAGE);
      return 0;
    }
    const command = COMMANDS[verb];
    if (command === undefined) {
      context.stderr(`docker: '${verb}' is not a docker command.\nSee 'docker --help'.\n`);
      return 1;
    }
    return (await reachDaemon(context)) ? await command(context, args) : 1;
  },
};

export const dockerPrograms: readonly Program[] = [docker];
