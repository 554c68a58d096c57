/** Finds the release command and the worker. One that the project does not declare is chosen only if its image can run it. */
import path from 'node:path';
import { findPackage } from '../../facts/code';
import { expandScripts } from '../../facts/manifest';
import { isPlain } from '../../facts/project';
import type { Command } from '../../frameworks/framework';
import type { Stage } from '../../dockerfile/stages';
import type { Doubt } from './findings';
import type { Needs } from './needs';

export interface Offer {
  readonly command: string;
  readonly source: string;
  readonly note?: Command['note'];
  readonly doubt?: Doubt | undefined;
}

export const MIGRATES =
  /\bmigrate\b|migration:(?:run|up)|db:(?:prepare|push)|\bdb (?:push|upgrade)|kit push|upgrade head/;
const INSTALLS =
  /\b(?:npm|pnpm) (?:ci|i|install|prune)\b[^&;]*|\byarn(?: install| workspaces focus| -|\s*$|\s*&)[^&;]*/g;
const OMITS_TOOLS = /--omit[= ]dev|--prod\b|--production(?!=false)|--only=prod/;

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
  return isSeen && !/bun|distroless/.test(image.base);
}

function doubtTool(needs: Needs, { root = '', tool }: Command, folder: string): Doubt | undefined {
  if (tool === undefined) return undefined;
  if ('python' in tool) return isOnPath(needs) ? undefined : { kind: 'notOnPath', tool: tool.python };
  return isInstalled(needs, tool.npm, root, folder) ? undefined : { kind: 'notInstalled', tool: tool.npm };
}

/** The folders in which the image has this file of the command's root. */
const foldersWith = ({ image }: Needs, { root = '' }: Command, file: string): string[] =>
  image
    .placesOf(root + file)
    .flatMap((place) => (place.endsWith(`/${file}`) ? path.posix.resolve('/', place.slice(0, -file.length)) : []));

function doubtFiles(needs: Needs, given: Command, folder: string): Doubt | undefined {
  const file = given.files.find((each) => !foldersWith(needs, given, each).includes(folder));
  return file === undefined || given.isBuilt === true ? undefined : { kind: 'notCopied', file };
}

function runIn(folder: string, command: string, { image }: Needs): string {
  const { workDir } = image;
  const isElsewhere = image.isKnown(folder) && !folder.startsWith(`${workDir}/`);
  const way = isElsewhere ? folder : path.posix.relative(workDir, folder);
  return folder === workDir || !isPlain(way.replace(/^\//, '')) ? command : `cd ${way} && ${command}`;
}

/** The command of the first framework that has one, checked against the image. */
function offerOfFramework(needs: Needs, subject: 'worker' | 'migration'): Offer | undefined {
  const [found] = needs.ask(subject);
  if (found === undefined) return undefined;
  const { value: given, doubt: text = given.doubt } = found;
  const { workDir } = needs.image;
  const folders = foldersWith(needs, given, given.files[0]);
  const folder = folders.includes(workDir) ? workDir : (folders[0] ?? workDir);
  const ofFramework: Doubt | undefined = typeof text === 'string' ? { kind: 'ofFramework', text } : undefined;
  return {
    command: runIn(folder, given.command, needs),
    source: (given.root ?? '') + given.files[0],
    note: given.note,
    doubt: ofFramework ?? doubtFiles(needs, given, folder) ?? doubtTool(needs, given, folder),
  };
}

export const findWorker = (needs: Needs): Offer | undefined => offerOfFramework(needs, 'worker');

function offerOfScript({ code }: Needs): Offer | undefined {
  const script = ['db:migrate', 'migrate'].find((name) => name in code.scripts);
  if (script === undefined) return undefined;
  return { command: `npm run ${script}`, source: 'package.json', doubt: { kind: 'mayBeForDevelopment' } };
}

/** The start command, with the text of the scripts that it calls. */
function expandStart({ code, image }: Needs, start: string | undefined): string {
  const line = expandScripts(start ?? [...image.last('ENTRYPOINT'), ...image.last('CMD')].join(' '), code);
  const scripts = [...code.texts].flatMap(([file, text]) =>
    /\.sh$|entrypoint$/.test(file) && line.includes(path.posix.basename(file)) ? text : [],
  );
  return [line, ...scripts].join('\n');
}

/** `start` is the command of the web process, if it is not the image's. */
export function findMigration(needs: Needs, start: string | undefined): Offer | undefined {
  const offer = offerOfFramework(needs, 'migration') ?? offerOfScript(needs);
  const atStart = expandStart(needs, start);
  if (offer === undefined || !MIGRATES.test(atStart)) return offer;
  // A script may migrate only under a condition, and a second migration does no harm.
  const isHarmless = /\bif\b/.test(atStart) && offer.doubt === undefined;
  return isHarmless ? offer : { ...offer, doubt: { kind: 'migratesAtStart' } };
}
