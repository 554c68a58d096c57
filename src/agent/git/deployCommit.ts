/** The steps of a push. They run in git's hook as the git user, who gets only what `requests.ts` lists from the agent. */
import { rm } from 'node:fs/promises';
import { withoutUnknownCause } from '../../core/deploy/diagnosis/diagnose';
import { describeWindowsScripts, findWindowsScripts } from '../../core/deploy/diagnosis/windowsScripts';
import { APP_FILE } from '../../core/model/apps/appFile';
import type { History } from '../../core/model/deploys/commit';
import { toRequest, type Tables } from '../../core/model/deploys/tables';
import { AgentError } from '../errors';
import { readDisk } from '../system/files';
import type { askAgent } from './askAgent';
import { checkOut } from './checkOut';
import { choosePort } from './choosePort';
import { chooseSource, pushesOf, readSteps } from './chooseSource';
import { readConsent, readHistory } from './history';
import { describeOtherRemotes } from './otherApps';
import { packCommit, type CheckedOut, type PackedCommit } from './packCommit';
import { answerForPush } from './pushedSql';
import { PACKED_FIELDS, type Arrival, type DeployRequest, type PushedApp } from './requests';

export interface Push {
  readonly repository: string;
  readonly commit: string;
  readonly sender: { readonly app: string; readonly fingerprint: string };
  readonly askAgent: typeof askAgent;
  readonly say: (text: string) => void;
}

export async function deployCommit(push: Push): Promise<void> {
  const { versionAtArrival } = await push.askAgent({ operation: 'begin', ...push.sender });
  const arrival = { at: Date.now(), version: versionAtArrival };
  while (!(await tryDeploy(push, arrival))) await rm(filesOf(push), { recursive: true });
}

/** False: another change has come first, which may have altered what the app is built from. */
async function tryDeploy(push: Push, arrival: Arrival): Promise<boolean> {
  const { sender } = push;
  const warn = (warning: string): void => push.say(`Warning: ${warning}`);

  const app = await push.askAgent({ operation: 'waitForTurn', ...sender, arrival });
  const history = await readHistory(push.repository, push.commit, app.expected);
  const checkedOut = await checkOutPush(push, app, history);
  const source = await chooseSource(sender.app, app, checkedOut.files, warn);
  const packed = await packCommit(checkedOut, source.build, warn);
  const steps = await readSteps(source, packed.top);
  steps.unapplied.forEach(warn);
  const port = choosePort(sender.app, packed, source.ports, warn);
  const tables = await chooseSql(push, steps.tables);
  if (!app.isReleased && source.file === undefined) push.say(describeFirstPush(sender.app));

  const chosen = { arrival, history, appFile: source.file?.text, port, tables };
  const { lines, isOvertaken } = await sendArchive(push, app, packed, chosen);
  if (isOvertaken === true) return false;

  for (const [index, line] of lines.entries()) push.say(index === 0 ? `-----> ${line}` : line);
  (await describeOtherRemotes(sender.app, checkedOut, app)).forEach(warn);
  // The build has scrolled them out of sight.
  steps.unapplied.forEach(warn);
  return true;
}

const filesOf = ({ repository }: Push): string => `${repository}/files`;

async function checkOutPush(push: Push, app: PushedApp, { ancestors }: History): Promise<CheckedOut> {
  const { repository, commit } = push;
  const files = filesOf(push);
  const submodules = await checkOut(repository, commit, files, (await readDisk(repository)).freeBytes);
  return { repository, commit, files, submodules, followsPush: pushesOf(app).some(({ id }) => ancestors.includes(id)) };
}

async function chooseSql({ askAgent, sender }: Push, tables: Tables | undefined) {
  const answer = await answerForPush(
    tables,
    async (sqlFiles) => (await askAgent({ operation: 'findOpenSql', ...sender, sqlFiles })).openSql,
  );
  return toRequest(tables, answer);
}

const describeFirstPush = (app: string): string =>
  `No ${APP_FILE} describes ${app}, so this push sets up no database, Redis, shared folder or environment variables: add what the app needs on its row in the Clusters view of VS Code.`;

type Chosen = Pick<DeployRequest, 'arrival' | 'history' | 'appFile'> & Pick<DeployRequest['deploy'], 'port' | 'tables'>;

async function sendArchive(push: Push, app: PushedApp, packed: PackedCommit, chosen: Chosen) {
  const { arrival, history, appFile, port, tables } = chosen;
  const found = Object.fromEntries(PACKED_FIELDS.map((field) => [field, packed[field]]));
  const request: DeployRequest = {
    operation: 'deploy',
    ...push.sender,
    arrival,
    packedFor: app.version,
    deploy: { ...found, port, tables },
    history: { ...history, isSubtree: packed.isSubtree },
    consent: readConsent(),
    appFile,
    stickyLibrary: packed.stickyLibrary,
  };
  try {
    return await push.askAgent(request, packed.open());
  } catch (error) {
    throw await blameWindowsScripts(error, packed, app);
  }
}

const APP_FAILURES = ['buildFailed', 'releaseCommandFailed', 'unhealthy'];

async function blameWindowsScripts(
  error: unknown,
  { folders, folder, packed }: PackedCommit,
  app: PushedApp,
): Promise<unknown> {
  if (!(error instanceof AgentError) || !APP_FAILURES.includes(error.code)) return error;
  const scripts = await findWindowsScripts(folders, folder, packed.names, app.commands);
  if (scripts.length === 0) return error;
  return new AgentError(error.code, `${withoutUnknownCause(error.message)} ${describeWindowsScripts(scripts)}`);
}
