import { imageIdOf } from '../../daemons/docker/images';
import type { NewImage } from '../../daemons/docker/imageTypes';
import { insideOf } from '../../node/inside';
import type { Program, ProgramContext } from '../program';
import { start } from '../start';
import { buildStages } from './build';
import { BuildahError, find, keep, pull, STORAGE } from './storage';
import { readUpload } from './upload';

const CONTAINER = 'working-container';

/** What Deploy App uses of buildah 1.39. Names come last, and options that change nothing here are not read. */
async function run(context: ProgramContext): Promise<void> {
  const args = context.args[0] === '--log-level' ? context.args.slice(2) : context.args;
  const [before = '', last = ''] = args.slice(-2);
  const option = (name: string): string => args[args.lastIndexOf(name) + 1] ?? '';
  const image = (name: string): NewImage => {
    const found = find(context, name);
    if (found === undefined) throw new BuildahError(`${name}: image not known`);
    return found;
  };
  switch (args[0] ?? '') {
    case '--version':
      context.stdout('buildah version 1.39.3 (image-spec 1.1.0, runtime-spec 1.2.0)\n');
      break;
    case 'pull':
      if (option('--policy') === 'always' || find(context, last) === undefined) await pull(context, last);
      break;
    case 'build': {
      const inside = insideOf(context.host);
      const files = readUpload(context, last);
      const request = {
        context: files,
        dockerfile: '',
        tags: [],
        buildArguments: {},
        usesCache: false,
        pullsAlways: false,
      };
      const built = await buildStages(context, inside.tree.text(option('--file')) ?? '', request);
      keep(context, option('--tag'), built);
      context.stdout(`Successfully tagged ${option('--tag')}\n${imageIdOf(built)}\n`);
      break;
    }
    case 'info':
    case 'inspect':
      context.stdout('amd64');
      break;
    case 'from':
      keep(context, CONTAINER, image(last));
      context.stdout(`${CONTAINER}\n`);
      break;
    case 'config': {
      const { config, layers } = image(last);
      keep(context, last, { config: { ...config, exposedPorts: [option('--port')] }, layers });
      break;
    }
    case 'commit':
      keep(context, last, image(before));
      break;
    case 'push':
      context.stdout(`${last.replace('docker-archive:/dev/stdout:', '')}\n${JSON.stringify(image(before))}\n`);
      break;
    case 'rm':
      break;
    case 'rmi':
      await start(context, ['rm', '-rf', STORAGE]);
      break;
    default:
      throw new BuildahError('the buildah of the practice cloud has only the commands that Deploy App uses');
  }
}

export const buildah: Program = {
  name: 'buildah',
  directory: '/usr/bin',
  onlyOn: 'debian',
  async run(context) {
    try {
      await run(context);
      return 0;
    } catch (error) {
      if (!(error instanceof BuildahError)) throw error;
      context.stderr(`Error: ${error.message}\n`);
      return 125;
    }
  },
};
