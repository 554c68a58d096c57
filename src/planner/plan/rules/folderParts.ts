/** Makes an app of a folder that no Compose file names. */
import path from 'node:path';
import { isPublicName } from '../../../core/model/apps/buildVariables';
import { withoutOtherServers, type AppFolder } from '../read/appFolders';
import type { Contents } from '../read/contents';
import type { Variable } from '../read/variables';
import { recipeOf } from '../read/sides';
import { chooseBuild, type Build } from './builds';
import { toPart, type Part } from './parts';

type OtherHosts = NonNullable<Contents['otherHosts']>;

const contentsOf = ({ context }: AppFolder): Contents => (context.dockerfile ?? context).contents;

/** The subfolder's own files come first. The front end gets only the variables that it can use, and the server all others. */
function withFilesOfTop(own: Contents, folder: AppFolder, top: AppFolder, isAlone: boolean): Contents {
  const above = contentsOf(top);
  const moved = <T extends { readonly source: string }>(each: T): T => ({
    ...each,
    source: path.posix.relative(`/${folder.name}`, `/${each.source}`),
  });
  const isFrontEnd = folder.side === 'frontEnd' && !isAlone;
  const isWanted = ({ name }: Variable): boolean =>
    isAlone || isPublicName(name) === isFrontEnd || own.reads.some((read) => read.name === name);
  const taken = (variables: readonly Variable[]): Variable[] =>
    variables.filter(isWanted).map((each) => ({ ...moved(each), own: each.own && moved(each.own) }));
  const values = {
    ownVariables: [...own.ownVariables, ...taken(above.ownVariables)],
    examples: [...own.examples, ...taken(above.examples)],
  };
  if (isFrontEnd || own.otherHosts === undefined || above.otherHosts === undefined) return { ...own, ...values };

  const ofTop = above.otherHosts;
  // A command that names the subfolder is meant to run above it.
  const commands = ofTop.release.filter(({ sign }) => !sign.includes(folder.name));
  const otherHosts: OtherHosts = {
    ...own.otherHosts,
    release: [...own.otherHosts.release, ...commands.map(moved)],
    webCounts: [...own.otherHosts.webCounts, ...ofTop.webCounts.map(moved)],
    askedNames: [...own.otherHosts.askedNames, ...ofTop.askedNames],
    health: [...own.otherHosts.health, ...ofTop.health.map(moved)],
    volumes: [...own.otherHosts.volumes, ...ofTop.volumes.map(moved)],
    processes: [...own.otherHosts.processes, ...ofTop.processes.map(moved)],
  };
  const appJson = own.appJson ?? (above.appJson && { ...above.appJson, variables: taken(above.appJson.variables) });
  const notes = above.skipped.filter(({ kind }) => kind === 'note' || kind === 'unreadableFile');
  return { ...own, ...values, otherHosts, appJson, skipped: [...own.skipped, ...notes.map(moved)] };
}

export function partOfSubfolder(folder: AppFolder, top: AppFolder, isAlone: boolean): Part {
  const build = chooseBuild(folder.context);
  return toPart({ build: { ...build, contents: withFilesOfTop(build.contents, folder, top, isAlone) }, services: [] });
}

/** The build of the open folder, without the code of the other apps below it. */
export function buildOfTop(top: AppFolder, others: readonly AppFolder[]): Build {
  const isOwn = (file: string): boolean => !others.some(({ name }) => file.startsWith(`${name}/`));
  const whole = contentsOf(top);
  const code = {
    ...whole.code,
    files: whole.code.files.filter(isOwn),
    texts: new Map([...whole.code.texts].filter(([file]) => isOwn(file))),
    packages: whole.code.packages.filter(({ source }) => isOwn(source)),
  };
  const pageTexts = new Map([...whole.pageTexts].filter(([file]) => isOwn(file)));
  const contents = { ...whole, code, pageTexts, reads: whole.reads.filter(({ source }) => isOwn(source)) };
  const { context } = top;
  if (context.dockerfile !== undefined) return { ...chooseBuild(context), contents };
  // Plain pages are served with all files beside them, which would publish the server's code.
  const hidden = recipeOf(top.outline)?.kind === 'site' ? others.map(({ name }) => name) : [];
  const git = { ...context.project.git, lines: [...context.project.git.lines, ...hidden] };
  return chooseBuild({ ...context, contents, project: { ...withoutOtherServers(context.project), code, git } });
}
