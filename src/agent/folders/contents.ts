/** What is in a folder, and who owns it. */
import { readdir } from 'node:fs/promises';
import { isSqliteName, LOCAL_VOLUME } from '../../core/model/data/folders';
import type { FolderRecord } from '../../protocol/folders';
import { inspectImageAt } from '../apps/containers/imageFolder';
import { readApp } from '../cluster/appRecord';
import { readRelease } from '../cluster/releaseRecord';
import { BUSYBOX, LABEL, listContainers } from '../docker/containers';
import { runProgram } from '../system/program';
import { SECOND } from '../system/timing';
import { readMounts } from './mounts';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

export const MAX_NAMES = 1000;
const ROOT = '0:0';

export const hasVolume = async (): Promise<boolean> => (await readMounts()).some(({ point }) => point === LOCAL_VOLUME);

/** The apps that have files in the volume on this computer. */
export async function listLocalApps(): Promise<string[]> {
  const apps = [];
  for (const app of await readdir(LOCAL_VOLUME).catch(fallBackTo([])))
    if (await hasLocalFiles(`${LOCAL_VOLUME}/${app}`)) apps.push(app);
  return apps;
}

export async function hasLocalFiles(folder: string): Promise<boolean> {
  let isFound = false;
  await runProgram(['sh', '-c', 'find "$0" ! -type d -print -quit 2> /dev/null', folder], {
    onLine: () => void (isFound = true),
  });
  return isFound;
}

/** Whether a process on this node has made an SQLite file at the path that the folder is about to take. */
export async function holdsDatabase({ app, path }: FolderRecord): Promise<boolean> {
  const processes = await listContainers([LABEL.type, `${LABEL.app}=${app}`]);
  const process = processes.find(({ Labels }) => !(LABEL.folder in Labels));
  if (process === undefined) return false;
  let found = false;
  await runProgram(['docker', 'exec', process.Id, BUSYBOX, 'find', `${path}/`, '-maxdepth', '3', '-type', 'f'], {
    signal: AbortSignal.timeout(30 * SECOND),
    onLine(name) {
      found ||= isSqliteName(name);
    },
  });
  return found;
}

/** By app: its last image that was inspected. */
const users = new Map<string, { readonly tag: string; readonly user: string }>();

/** `UID:GID` of the app's image. It is root's if there is no image, or if it can't be started. */
export async function findUser(app: string, signal: AbortSignal): Promise<string> {
  try {
    const data = await readRelease((await readApp(app)).releases[0]);
    const tag = data.build?.tag;
    if (tag !== undefined && tag !== users.get(app)?.tag)
      users.set(app, { tag, user: (await inspectImageAt(data, '/.deis/none', signal)).user ?? ROOT });
    return (tag && users.get(app)?.user) ?? ROOT;
  } catch (error) {
    reportIfUnexpected(error);
    return ROOT;
  }
}
