/** Finds the release command and the worker. One that the project does not declare is chosen only if its image can run it. */
import path from 'node:path';
import { findPackage } from '../facts/code';
import { expandScripts } from '../facts/manifest';
import { isPlain } from '../facts/project';
import type { Command } from '../frameworks/framework';
import type { Stage } from '../stages';
import type { Needs } from './needs';

export interface Offer {
  readonly command: string;
  readonly source: string;
  readonly note?: Command['note'];
  /** Why it is not chosen. */
  readonly doubt?: string | undefined;
}

export const MIGRATES =
  /\bmigrate\b|migration:(?:run|up)|db:(?:prepare|push)|\bdb (?:push|upgrade)|kit push|upgrade head/;
const INSTALLS =
  /\b(?:npm|pnpm) (?:ci|i|install|prune)\b[^&;]*|\byarn(?: install| workspaces focus| -|\s*$|\s*&)[^&;]*/g;
const OMITS_TOOLS = /--omit[= ]dev|--prod\b|--production(?!=false)|--only=prod/;

function findLack({ code, image }: Needs, folder: string, { root = '', tool }: Command): string | undefined {
  if (tool === undefined) return undefined;
  if ('python' in tool) {
    const hasOwnEnvironment = /\b(?:poetry|uv|pipenv|pdm|conda|venv|virtualenv)\b/i.test(image.text);
    const isOnPath =
      /PATH[= ].{0,200}(?:env|VIRTUAL_ENV\}?)\/bin|virtualenvs.create[= ]"?false|--system|poetry export|UV_PROJECT_ENVIRONMENT/i;
    return hasOwnEnvironment && !isOnPath.test(image.text)
      ? `${tool.python} is in an environment that may not be on the image's PATH`
      : undefined;
  }
  const { isForDevelopment } = findPackage(code, tool.npm, true) ?? {};
  const installs = (command: string, { environment }: Stage): boolean | undefined => {
    const last = command.match(INSTALLS)?.findLast((each) => !/ -g\b|--global/.test(each));
    const isPruned =
      OMITS_TOOLS.test(last ?? '') ||
      (environment.get('NODE_ENV') === 'production' && !/include[= ]dev|=false/.test(last ?? ''));
    return last === undefined ? undefined : isForDevelopment === false || (isForDevelopment === true && !isPruned);
  };
  const isInstalled = [root, ''].some((top) =>
    image
      .placesOf(`${top}node_modules`, installs)
      .some((place) => `${folder}/`.startsWith(place.replace(/node_modules$/, ''))),
  );
  return isInstalled && !/bun|distroless/.test(image.base)
    ? undefined
    : `the Dockerfile does not install ${tool.npm} and npm in the image`;
}

function check(needs: Needs, given: Command): Offer {
  const { root = '', files, isBuilt = false } = given;
  const { workDir, placesOf } = needs.image;
  const foldersWith = (file: string): string[] =>
    placesOf(root + file).flatMap((place) =>
      place.endsWith(`/${file}`) ? path.posix.join(place.slice(0, -file.length), '.') : [],
    );
  const found = foldersWith(files[0]).map((folder) => path.posix.resolve(folder));
  const folder = found.includes(workDir) ? workDir : (found[0] ?? workDir);
  const lacking = files.find(
    (file) => !isBuilt && !foldersWith(file).some((each) => path.posix.resolve(each) === folder),
  );
  const way =
    needs.image.isKnown(folder) && !folder.startsWith(`${workDir}/`) ? folder : path.posix.relative(workDir, folder);
  return {
    command: folder === workDir || !isPlain(way.replace(/^\//, '')) ? given.command : `cd ${way} && ${given.command}`,
    source: root + files[0],
    note: given.note,
    doubt: [
      given.doubt,
      lacking && `the Dockerfile does not copy ${lacking} into the image`,
      findLack(needs, folder, given),
    ].find((each) => typeof each === 'string'),
  };
}

export const findWorker = (needs: Needs): Offer | undefined =>
  needs.ask('worker').map(({ value, doubt }) => check(needs, { ...value, ...(doubt !== undefined && { doubt }) }))[0];

/** `start` is the command of the web process, if it is not the image's. */
export function findMigration(needs: Needs, start: string | undefined): Offer | undefined {
  const { code, image, ask } = needs;
  const script = ['db:migrate', 'migrate'].find((name) => name in code.scripts);
  const [known] = ask('migration').map(({ value, doubt }) =>
    check(needs, { ...value, ...(doubt !== undefined && { doubt }) }),
  );
  const offer =
    known ??
    (script === undefined
      ? undefined
      : { command: `npm run ${script}`, source: 'package.json', doubt: 'the script may be for development' });
  const line = expandScripts(start ?? [...image.last('ENTRYPOINT'), ...image.last('CMD')].join(' '), code);
  const scripts = [...code.texts].flatMap(([file, text]) =>
    /\.sh$|entrypoint$/.test(file) && line.includes(path.posix.basename(file)) ? text : [],
  );
  const run = [line, ...scripts].join('\n');
  if (!offer || !MIGRATES.test(run)) return offer;
  // A script may migrate only under a condition, and a second migration does no harm.
  return /\bif\b/.test(run) && offer.doubt === undefined
    ? offer
    : { ...offer, doubt: "the app's start command has a migration of its own" };
}
