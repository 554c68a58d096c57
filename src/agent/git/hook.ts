/** git's pre-receive hook. It makes a folder of the commit and deploys that as the editor does. A failure rejects the push. */
import path from 'node:path';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { folderReader } from '../../adapters/folder/folderReader';
import { readPorts } from '../../core/deploy/exposedPorts';
import { describeWindowsScripts, findWindowsScripts } from '../../core/deploy/windowsScripts';
import { DEFAULT_SETTINGS } from '../../core/model/appSettings';
import { joinNames } from '../../core/model/format';
import { packFolder } from '../../protocol/deploy/packFolder';
import { AgentError } from '../errors';
import { readDisk } from '../system/files';
import { askAgent, say } from './askAgent';
import { checkOut, refuseMissingFiles } from './checkOut';
import { chooseCommit } from './chooseCommit';
import { isShallowPush, readHistory, readPushOptions } from './history';
import { APP_VARIABLE } from './session';
import { HOST_KEY_FILE, KEY_VARIABLE } from './sshd';
import { describeOffer, describeOmissions } from './printPlan';
import { plannedStage, withStage } from '../../core/deploy/stages';
import { type PlannedApp, plannedApp } from '../../core/model/keptPlan';
import { fallBackTo } from '../system/unexpected';

const APP_FAILURES = ['buildFailed', 'releaseCommandFailed', 'unhealthy'];

const filesOf = (repository: string): string => `${repository}/files`;

/** All nodes of a cluster have the same host key, and no other cluster has it. */
async function nameTarget(app: string): Promise<string> {
  const hash = createHash('sha256').update(await readFile(HOST_KEY_FILE));
  return `${app}.${hash.digest('hex').slice(0, 6)}`;
}

/** Undefined if the push is refused, which has then been explained. */
async function readCommit(app: string, warn: (text: string) => void): Promise<string | undefined> {
  const push = { repository: process.cwd(), updates: await text(process.stdin), target: await nameTarget(app) };
  try {
    return await chooseCommit({ ...push, options: readPushOptions(), isShallow: isShallowPush() }, warn);
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    for (const line of [`Error: ${error.message}`, ...(error.lines ?? [])]) say(line);
    return undefined;
  }
}

interface PackOptions {
  readonly freeBytes: number;
  readonly warn: (text: string) => void;
  readonly planned?: PlannedApp['build'];
}

/** The Dockerfile that the app's plan builds. The repository may begin at another folder than the plan, so the one at its root comes next. */
async function findDockerfile(top: string, { planned, warn }: PackOptions) {
  for (const { place, dockerfile: name } of [planned ?? [], { place: '', dockerfile: 'Dockerfile' }].flat()) {
    // This refuses a link that leads out of the commit.
    await folderReader.list(top, place || '.');
    const text = await folderReader.readText(top, place + name);
    if (text !== undefined) return { place, name, text };
    if (place + name !== 'Dockerfile') warn(`The app's plan builds ${place}${name}, which the commit lacks.`);
  }
  throw new AgentError(
    'invalidInput',
    'The commit has no Dockerfile in its root folder. Commit one, then push again. Deploy App can write one for you.',
  );
}

export async function packCommit(repository: string, commit: string, options: PackOptions) {
  const { freeBytes, warn, planned } = options;
  const submodules = await checkOut(repository, commit, filesOf(repository), freeBytes);
  const { place, name, text } = await findDockerfile(filesOf(repository), options);
  const folder = path.join(filesOf(repository), place);
  const folders = name === 'Dockerfile' ? folderReader : folderReader.withDockerfile(name);
  const stage = plannedStage(text, planned?.stage);
  const dockerfile = withStage(text, stage);
  // The warnings about missing files advise what helps in a folder, but not in a push. The refusal replaces them.
  const warnings: string[] = [];
  const { signal } = new AbortController();
  const beside = name.slice(0, name.lastIndexOf('/') + 1);
  const prepared = await packFolder(folders, { folder, dockerfile, place: beside }, signal, (each) =>
    warnings.push(each),
  );
  await refuseMissingFiles(
    folder,
    prepared.packed.names,
    submodules.map((each) => path.posix.relative(place, each)),
  );
  for (const warning of warnings) warn(warning);
  // The editor asks for the port in this case.
  const { exposed } = readPorts(dockerfile, true);
  const port = planned?.port ?? prepared.port;
  if (port === undefined && exposed.filter((word) => !word.endsWith('/udp')).length > 1)
    warn(
      `The Dockerfile exposes ${joinNames(exposed, 5)}, but the routers use only one port. Choose it with ENV PORT in the Dockerfile, unless the app's configuration sets PORT.`,
    );
  return { ...prepared, port, folder, folders, open: () => prepared.packed.open(stage && dockerfile) };
}

export async function runHook(): Promise<number> {
  const warn = (warning: string): void => say(`Warning: ${warning}`);
  const request = { app: process.env[APP_VARIABLE] ?? '', fingerprint: process.env[KEY_VARIABLE] ?? '' };
  const commit = await readCommit(request.app, warn);
  if (commit === undefined) return 1;
  const { expected = [], commands, plan, unreleased } = await askAgent(request);
  const planned = plannedApp(plan, request.app)?.build;
  const prepared = await packCommit(process.cwd(), commit, { ...(await readDisk('.')), warn, planned });
  const { packed, port, publicValues, appJson, stickyLibrary, uploads, schemaHash } = prepared;
  const deploy = { source: commit.slice(0, 7), port, publicValues, appJson, uploads, schemaHash };
  const omissions = plan === undefined ? [] : await describeOmissions(filesOf(process.cwd()), request.app, plan);
  if (unreleased !== undefined) {
    const found = { ...unreleased, isReleased: false, settings: { ...DEFAULT_SETTINGS, ...unreleased.settings } };
    // It is only advice, so it must not fail the push.
    for (const line of await describeOffer(filesOf(process.cwd()), request.app, found).catch(fallBackTo([]))) say(line);
  }
  const history = await readHistory(commit, expected);
  const { lines } = await askAgent({ ...request, deploy, history, stickyLibrary }, prepared.open()).catch(
    async (error: unknown) => {
      if (!(error instanceof AgentError) || !APP_FAILURES.includes(error.code)) throw error;
      const scripts = await findWindowsScripts(prepared.folders, prepared.folder, packed.names, commands);
      throw scripts.length === 0
        ? error
        : new AgentError(error.code, `${error.message} ${describeWindowsScripts(scripts)}`);
    },
  );
  for (const [index, line] of lines.entries()) say(index === 0 ? `-----> ${line}` : line);
  omissions.forEach(warn);
  return 0;
}
