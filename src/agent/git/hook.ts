/** git's pre-receive hook. It makes a folder of the commit and deploys that as the editor does. A failure rejects the push. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { folderReader } from '../../adapters/folder/folderReader';
import { readPorts } from '../../core/deploy/exposedPorts';
import { describeWindowsScripts, findWindowsScripts } from '../../core/deploy/windowsScripts';
import { DEFAULT_SETTINGS } from '../../core/model/appSettings';
import { joinNames } from '../../core/model/format';
import { packFolder, type PreparedFolder } from '../../protocol/deploy/packFolder';
import { AgentError } from '../errors';
import { readDisk } from '../system/files';
import { askAgent, say } from './askAgent';
import { checkOut, refuseMissingFiles } from './checkOut';
import { chooseCommit } from './chooseCommit';
import { isShallowPush, readHistory, readPushOptions } from './history';
import { APP_VARIABLE } from './session';
import { HOST_KEY_FILE, KEY_VARIABLE } from './sshd';
import { describeOffer } from './printPlan';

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

export async function packCommit(
  repository: string,
  commit: string,
  { freeBytes, warn }: { readonly freeBytes: number; readonly warn: (text: string) => void },
): Promise<PreparedFolder> {
  const folder = filesOf(repository);
  const submodules = await checkOut(repository, commit, folder, freeBytes);
  const dockerfile = await folderReader.readText(folder, 'Dockerfile');
  if (dockerfile === undefined)
    throw new AgentError(
      'invalidInput',
      'The commit has no Dockerfile in its root folder. Commit one, then push again. Deploy App can write one for you.',
    );
  // The warnings about missing files advise what helps in a folder, but not in a push. The refusal replaces them.
  const warnings: string[] = [];
  const { signal } = new AbortController();
  const prepared = await packFolder(folderReader, { folder, dockerfile }, signal, (text) => warnings.push(text));
  await refuseMissingFiles(folder, prepared.packed.names, submodules);
  for (const warning of warnings) warn(warning);
  // The editor asks for the port in this case.
  const { port, exposed } = readPorts(dockerfile, true);
  if (port === undefined && exposed.filter((word) => !word.endsWith('/udp')).length > 1)
    warn(
      `The Dockerfile exposes ${joinNames(exposed, 5)}, but the routers use only one port. Choose it with ENV PORT in the Dockerfile, unless the app's configuration sets PORT.`,
    );
  return prepared;
}

export async function runHook(): Promise<number> {
  const warn = (warning: string): void => say(`Warning: ${warning}`);
  const request = { app: process.env[APP_VARIABLE] ?? '', fingerprint: process.env[KEY_VARIABLE] ?? '' };
  const commit = await readCommit(request.app, warn);
  if (commit === undefined) return 1;
  const { packed, port, publicValues, appJson, stickyLibrary, uploads } = await packCommit(process.cwd(), commit, {
    ...(await readDisk('.')),
    warn,
  });
  const deploy = { source: commit.slice(0, 7), port, publicValues, appJson, uploads };
  const { expected = [], commands, unreleased } = await askAgent(request);
  if (unreleased !== undefined) {
    const found = { ...unreleased, isReleased: false, settings: { ...DEFAULT_SETTINGS, ...unreleased.settings } };
    // It is only advice, so it must not fail the push.
    for (const line of await describeOffer(filesOf(process.cwd()), request.app, found).catch(() => [])) say(line);
  }
  const history = await readHistory(commit, expected);
  const { lines } = await askAgent({ ...request, deploy, history, stickyLibrary }, packed.open()).catch(
    async (error: unknown) => {
      if (!(error instanceof AgentError) || !APP_FAILURES.includes(error.code)) throw error;
      const scripts = await findWindowsScripts(folderReader, filesOf(process.cwd()), packed.names, commands);
      throw scripts.length === 0
        ? error
        : new AgentError(error.code, `${error.message} ${describeWindowsScripts(scripts)}`);
    },
  );
  for (const [index, line] of lines.entries()) say(index === 0 ? `-----> ${line}` : line);
  return 0;
}
