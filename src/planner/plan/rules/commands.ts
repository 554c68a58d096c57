/** A command that the project does not declare is chosen only if its image can run it. */
import path from 'node:path';
import { findPackage } from '../../../core/deploy/project/facts/code';
import { isPlain } from '../../../core/deploy/project/facts/project';
import type { Command } from '../../../core/deploy/project/frameworks/framework';
import type { Stage } from '../../../core/deploy/dockerfile/stages';
import type { Needs } from './needs';
import type { Caveat } from './caveats';

export interface Offer {
  readonly command: string;
  readonly source: string;
  readonly caveat?: Caveat | undefined;
  /** Only its name says that it migrates. */
  readonly isScript?: boolean;
}

const INSTALLS =
  /\b(?:npm|pnpm) (?:ci|i|install|prune)\b[^&;]*|\byarn(?: install| workspaces focus| -|\s*$|\s*&)[^&;]*/g;
const OMITS_TOOLS = /--omit[= ]dev|--prod\b|--production(?!=false)|--only=prod/;
const WITHOUT_NPM = /bun|distroless/;

function isOnPath({ image }: Needs): boolean {
  const hasOwnEnvironment = /\b(?:poetry|uv|pipenv|pdm|conda|venv|virtualenv)\b/i.test(image.text);
  const activates =
    /PATH[= ].{0,200}(?:env|VIRTUAL_ENV\}?)\/bin|virtualenvs.create[= ]"?false|--system|poetry export|UV_PROJECT_ENVIRONMENT/i;
  return !hasOwnEnvironment || activates.test(image.text);
}

/** Whether the image has npm, and the package in a `node_modules` that `folder` sees. */
function isInstalled({ code, image }: Needs, name: string, root: string, folder: string): boolean {
  const { isForDevelopment } = findPackage(code, name, true) ?? {};
  const installs = (command: string, { environment }: Stage): boolean | undefined => {
    const last = command.match(INSTALLS)?.findLast((each) => !/ -g\b|--global/.test(each));
    if (last === undefined) return undefined;
    const isPruned =
      OMITS_TOOLS.test(last) || (environment.get('NODE_ENV') === 'production' && !/include[= ]dev|=false/.test(last));
    return isForDevelopment === false || (isForDevelopment === true && !isPruned);
  };
  const places = [root, ''].flatMap((top) => image.placesOf(`${top}node_modules`, installs));
  const isSeen = places.some((place) => `${folder}/`.startsWith(place.replace(/node_modules$/, '')));
  return isSeen && !WITHOUT_NPM.test(image.base);
}

/** A command such as `npm install prisma@6` may bring the tool, but only the user decides that it runs. */
function caveatOfPackage({ code, image }: Needs, name: string, root: string): Caveat {
  const isNamed = (install: string): boolean => install.split(/\s+/).some((word) => `${word}@`.startsWith(`${name}@`));
  const runs = (fits: (install: string) => boolean): boolean =>
    image.placesOf('node_modules', (command) => command.match(INSTALLS)?.some(fits) === true || undefined).length > 0;
  if (!runs(isNamed) || WITHOUT_NPM.test(image.base)) return { kind: 'notInstalled', tool: name };
  const isSkipped =
    findPackage(code, name, true)?.isForDevelopment === true &&
    [root, ''].some((top) => image.placesOf(`${top}package.json`).length > 0) &&
    !runs((install) => isNamed(install) && / -[gP]\b|--global|--save-prod/.test(install));
  return { kind: isSkipped ? 'amongDevDependencies' : 'installedByName', tool: name };
}

function caveatOfTool(needs: Needs, { root = '', tool }: Command, folder: string): Caveat | undefined {
  if (tool === undefined) return undefined;
  if ('python' in tool) return isOnPath(needs) ? undefined : { kind: 'notOnPath', tool: tool.python };
  return isInstalled(needs, tool.npm, root, folder) ? undefined : caveatOfPackage(needs, tool.npm, root);
}

/** The folders in which the image has this file of the command's root. */
const foldersWith = ({ image }: Needs, { root = '' }: Command, file: string): string[] =>
  image
    .placesOf(root + file)
    .flatMap((place) => (place.endsWith(`/${file}`) ? path.posix.resolve('/', place.slice(0, -file.length)) : []));

function caveatOfFiles(needs: Needs, given: Command, folder: string): Caveat | undefined {
  const file = given.files.find((each) => !foldersWith(needs, given, each).includes(folder));
  return file === undefined || given.isBuilt === true ? undefined : { kind: 'notCopied', file };
}

function runIn(folder: string, command: string, { image }: Needs): string {
  const { workDir } = image;
  const isElsewhere = image.isKnown(folder) && !folder.startsWith(`${workDir}/`);
  const way = isElsewhere ? folder : path.posix.relative(workDir, folder);
  return folder === workDir || !isPlain(way.replace(/^\//, '')) ? command : `cd ${way} && ${command}`;
}

/** Finds the folder of the image in which a command runs, and what it would lack there. */
export function fitToImage(needs: Needs, given: Command): Offer {
  const text = given.caveat;
  const { workDir } = needs.image;
  const folders = foldersWith(needs, given, given.files[0]);
  const folder = folders.includes(workDir) ? workDir : (folders[0] ?? workDir);
  const ofFramework: Caveat | undefined = typeof text === 'string' ? { kind: 'ofFramework', text } : undefined;
  return {
    command: runIn(folder, given.command, needs),
    source: (given.root ?? '') + given.files[0],
    caveat: ofFramework ?? caveatOfFiles(needs, given, folder) ?? caveatOfTool(needs, given, folder),
  };
}

/** The command of the first framework that has one. */
export function offerOfFramework(needs: Needs, subject: 'worker' | 'migration'): Offer | undefined {
  const [found] = needs.ask(subject);
  return found && fitToImage(needs, { ...found.value, caveat: found.caveat ?? found.value.caveat ?? false });
}

export const findWorker = (needs: Needs): Offer | undefined => offerOfFramework(needs, 'worker');
