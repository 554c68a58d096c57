/** Reads the deis.jsonc of a commit that is checked out. */
import path from 'node:path';
import { folderReader } from '../../adapters/folder/folderReader';
import { buildOf } from '../../core/deploy/file/appFile';
import { describeMissingFile } from '../../core/deploy/file/describe';
import { readAppFile } from '../../core/deploy/file/parse';
import { readTables } from '../../core/deploy/file/readTables';
import { nameAppsAround } from '../../core/deploy/file/site';
import { describeMisnamed, describeLikelyMistakes } from '../../core/deploy/file/likelyMistakes';
import { hasFolder } from '../../core/deploy/source/origin';
import { APP_FILE } from '../../core/model/apps/appFile';
import { ClusterError } from '../../core/model/errors';
import { describeOrigin, type Origin } from '../../core/model/deploys/origin';
import { AgentError } from '../errors';

interface Earlier {
  /** The first app of the folder whose plan has the pushed app. */
  readonly site: string | undefined;
  /** The app was last deployed with a deis.jsonc. */
  readonly hadFile: boolean;
}

const describeDropped = (app: string, site: string): string =>
  `${APP_FILE} no longer has ${app}, so only the code is deployed, from the same place as before. If the file should describe this app, give it the key "${app.slice(site.length + 1)}" again.`;

async function read(
  files: string,
  name: string,
  { site, hadFile }: Earlier,
  running: Origin | undefined,
  warn: (text: string) => void,
) {
  const top = running?.top ?? '';
  // With `git subtree push`, the commit has only that folder.
  const folder = (await hasFolder(folderReader, files, top)) ? path.join(files, top) : files;
  describeMisnamed(await folderReader.list(folder, '.')).forEach(warn);
  const file = await readAppFile(folderReader, folder);
  if (hadFile && file === undefined) warn(describeMissingFile(name));
  const app = file && nameAppsAround(file, name, site).find((each) => each.name === name);
  if (file === undefined || app === undefined) return undefined;
  const build = buildOf(app);
  const isSameBuild = describeOrigin(running) === describeOrigin(build && { ...build, top });
  const isDropped = site !== undefined && site !== name && app.key === file.apps[0]?.key;
  if (hadFile && isDropped) warn(describeDropped(name, site));
  // The repository may have other apps, such as one from Dockerfile.docs.
  if (isDropped || (running !== undefined && !isSameBuild && !hadFile)) return undefined;
  if (build === undefined)
    throw new AgentError(
      'invalidInput',
      `${APP_FILE} names an image for ${name}, so a push has nothing to build. Run Deploy This Folder in VS Code.`,
    );
  describeLikelyMistakes(file, [app]).forEach(warn);
  return {
    text: file.text,
    origin: isSameBuild && running !== undefined ? running : { ...build, top },
    port: app.port,
    tables: await readTables(folderReader, folder, file, app),
  };
}

export type PushedFile = Awaited<ReturnType<typeof read>>;

/** `running` is what the app is built from now. Undefined if the commit has no file for this app. @throws AgentError invalidInput */
export const readPushedFile = (
  files: string,
  name: string,
  app: Earlier,
  running: Origin | undefined,
  warn: (text: string) => void,
): Promise<PushedFile> =>
  read(files, name, app, running, warn).catch((error: unknown) => {
    throw ClusterError.is(error) ? new AgentError('invalidInput', error.message) : error;
  });
