import { createHash } from 'node:crypto';
import path from 'node:path';
import { APP_LIMITS } from '../../defaults/apps';
import { lineFailure, findProblem, parseDockerfile, type Instruction } from '../dockerfile/parse';
import { readPorts } from '../dockerfile/exposedPorts';
import { findPackage, readCode, readWholeCode, type Code } from '../project/facts/code';
import { readMember } from '../project/facts/member';
import { openProject, type Project } from '../project/facts/project';
import { findWorkspaceRoot, readerOfWorkspace } from '../project/facts/workspace';
import { recognize } from '../project/frameworks/frameworks';
import { findBucketClient, findStore, findUploads, SCHEDULERS, STICKY } from '../project/frameworks/libraries';
import { findIgnoredRequests } from '../project/facts/ignoredRequests';
import { refuseWithoutSiblings } from '../project/facts/memberContext';
import { joinPublicFiles, readPublicFiles, type PublicFiles } from '../source/publicVariables';
import { findUnfetchedFiles } from '../source/unfetchedFiles';
import { refuse } from '../../model/apps/appRules';
import { invalidInput } from '../../model/errors';
import { USE_POSTGRES } from '../../model/data/folders';
import { joinNames } from '../../model/format';
import type { FolderReader, GitClient } from '../../ports/programs';
import { findLostPassword } from './generatedSite';
import { withoutIgnoredFiles, type WithoutIgnored } from './ignoredFiles';
import { findRegistryCopy } from './registryCopies';

export interface PreparedFolder extends WithoutIgnored {
  readonly port: number | undefined;
  readonly instructions: readonly Instruction[];
  readonly publicValues: Readonly<Record<string, string>>;
  readonly publicFiles: PublicFiles;
  /** Those of them that exist, but can't be read. */
  readonly unreadableFiles: string[];
  readonly appJson: string;
  readonly stickyLibrary: string | undefined;
  /** A library whose timers no pause stops. */
  readonly scheduler: string | undefined;
  readonly uploads?: string | undefined;
  readonly schemaHash?: string | undefined;
}

interface Folder {
  readonly folder: string;
  /** Its text. */
  readonly dockerfile: string;
  /** Where the Dockerfile is, such as `apps/web/`. Absent: at the top. */
  readonly place?: string | undefined;
  /** Absent: the folder is a commit, so it has no file that git ignores. */
  readonly git?: GitClient;
}

/** As in Dokku, .dockerignore does not hide the file. In a monorepo, each app.json belongs to the Dockerfile beside it. */
async function readAppJson(folders: FolderReader, folder: string, place: string): Promise<string> {
  let text = await folders.readText(folder, `${place}app.json`);
  if (place !== '' && !(await folders.list(folder, '.')).some((name) => name.toLowerCase() === 'dockerfile'))
    text ??= await folders.readText(folder, 'app.json');
  if (Buffer.byteLength(text ?? '') <= APP_LIMITS.textFileBytes) return text ?? '';
  throw invalidInput(
    `app.json is larger than ${APP_LIMITS.textFileBytes} bytes, so its scheduled jobs can't be read. Make it smaller, or give it another name.`,
  );
}

async function hashSchema(project: Project, code: Code): Promise<string | undefined> {
  const files = recognize(code)('schemaFiles').flatMap(({ value }) => value);
  const hash = createHash('sha256');
  // A clone on Windows has other line endings.
  for (const file of files.toSorted()) hash.update((await project.read(file)).replaceAll('\r', ''));
  return files.length === 0 ? undefined : hash.digest('hex');
}

/** The schema of a workspace's member may be in a shared package. */
async function hashSharedSchema(folders: FolderReader, root: string, place: string): Promise<string | undefined> {
  const folder = path.join(root, place);
  if (place === '' || (await findWorkspaceRoot(folders, folder)) === undefined) return undefined;
  const member = await readMember(folders, folder, await readWholeCode(await openProject(folders, folder)));
  return member && (await hashSchema(await openProject(readerOfWorkspace(folders, member), folder), member.loadedCode));
}

/** The `scheduler` of an app's folder, before that is packed. */
export async function findScheduler(folders: FolderReader, folder: string): Promise<string | undefined> {
  return findPackage(await readWholeCode(await openProject(folders, folder)), SCHEDULERS)?.sign;
}

/** Makes a folder ready for its upload: in the editor, and on a node after a git push. */
export async function packFolder(
  folders: FolderReader,
  { folder, dockerfile, place = '', git }: Folder,
  signal: AbortSignal,
  warn: (text: string) => void,
): Promise<PreparedFolder> {
  const instructions = parseDockerfile(dockerfile);
  const problem = findProblem(instructions);
  if (problem !== undefined) throw lineFailure(problem);
  await refuseWithoutSiblings(folders, folder, instructions);
  const whole = await folders.pack(folder, signal);
  const { packed, envFiles, notes } =
    git === undefined
      ? { packed: whole, envFiles: [], notes: [] }
      : await withoutIgnoredFiles({ folders, git }, folder, { packed: whole, instructions }, signal);
  const project = await openProject(folders, folder);
  const files = packed.names.filter((name) => !packed.isFolder(name));
  refuse(await findLostPassword((file) => project.read(file), instructions, files));
  refuse(await findRegistryCopy(project, { place, instructions, files }));
  if (
    !packed.names.includes('Procfile') &&
    (await folders.readText(folder, `${place}Procfile`).catch(() => '')) !== undefined
  )
    warn('The Procfile is not sent, so it has no effect. Check .dockerignore and the case of its name.');
  for (const text of await findIgnoredRequests(folders, { folder, place, instructions, names: packed.names }))
    warn(text);
  for (const text of await findUnfetchedFiles(folders, folder, packed.names)) warn(text);
  const databases = await packed.findDatabases();
  if (databases.length > 0)
    warn(
      `SQLite data is sent with the app: ${joinNames(databases, 3)}. Each process writes to its own copy, which is lost at the next deploy or restart. For data that changes, use PostgreSQL, which Add Database gives to an app that has none.`,
    );
  const unreadableFiles: string[] = [];
  let publicFiles = await readPublicFiles(folders, folder, [...new Set(['', place])], (text, file) => {
    unreadableFiles.push(file);
    warn(text);
  });
  if (Buffer.byteLength(JSON.stringify(publicFiles)) > APP_LIMITS.configBytes) {
    warn(
      `The public variables in the .env files exceed ${APP_LIMITS.configBytes} bytes, so none of them is passed to the build.`,
    );
    publicFiles = {};
  }
  const ownNames = packed.names.filter((name) => name.startsWith(place) || !name.includes('/'));
  const code = await readCode(project, ownNames, false);
  const ask = recognize(code, dockerfile);
  const store = findStore(code, ask);
  if (databases.length === 0 && store?.kind === 'sqlite')
    warn(
      `The app uses ${store.sign}. Each process gets its own SQLite file, which is lost at the next deploy or restart, and a shared folder can't hold one. ${USE_POSTGRES}`,
    );
  const stickyLibrary = findPackage(code, STICKY)?.sign;
  const uploads = findBucketClient(code) === undefined ? findUploads(code, ask)?.sign : undefined;
  const appJson = await readAppJson(folders, folder, place);
  // The built image does not distinguish its own EXPOSE from that of its base image.
  return {
    packed,
    envFiles,
    notes,
    instructions,
    publicValues: joinPublicFiles(publicFiles),
    publicFiles,
    unreadableFiles,
    appJson,
    stickyLibrary,
    scheduler: findPackage(code, SCHEDULERS)?.sign,
    uploads,
    schemaHash: (await hashSchema(project, code)) ?? (await hashSharedSchema(folders, folder, place)),
    port: readPorts(dockerfile, true).port,
  };
}
