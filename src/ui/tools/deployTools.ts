/** The tools that plan and deploy a folder. */
import { realpath } from 'node:fs/promises';
import * as vscode from 'vscode';
import { describeBadAnswer } from '../../core/deploy/release/deployNotes';
import type { Deployed } from '../../core/deploy/deployOperations';
import { hideValues, type EnvVariable } from '../../core/hiding/hideValues';
import type { SqlChoice } from '../../core/model/deploys/tables';
import { invalidInput, isCancelled, messageOf } from '../../core/model/errors';
import { joinNames } from '../../core/model/format';
import { isInside } from '../localFiles';
import {
  asData,
  clustersOf,
  describeWithheld,
  findApp,
  findCluster,
  checkChange,
  hidingOf,
  hidingValues,
  NEEDS_SQL,
  NO_CLUSTER,
  readApps,
  type Tool,
  type ToolCall,
} from './toolCall';
import { APP_FILE } from '../../core/model/apps/appFile';
import { readArguments } from '../arguments';
import { readSqlChoice } from '../deploy/deployArguments';
import { deployForApiCaller } from '../deploy/forApiCaller';
import { askForSecrets } from './askForSecrets';
import { appsOf, describeDropped, describeFolderPlan, readFolderPlan, type Plan } from './folderPlan';

const MAX_DROPPED = 15;
const DROPPED_LENGTH = 250;
const SQL_LINES = {
  apply: 'New numbered SQL files run in the database first. They can change or drop data, and no rollback undoes that.',
  skip: 'New SQL files do not run, so code that needs them will fail.',
} as const;

/** A model must not upload any other folder of this computer, not even through a link. */
async function findFolder({ args }: ToolCall): Promise<string> {
  const open = (vscode.workspace.workspaceFolders ?? []).flatMap(({ uri }) =>
    uri.scheme === 'file' ? uri.fsPath : [],
  );
  const folder = args.has('folder') ? args.absolutePath('folder') : open.length === 1 ? open[0] : undefined;
  const [real, ...roots] = await Promise.all(
    [folder ?? '', ...open].map((each) => realpath(each).catch(() => undefined)),
  );
  if (folder !== undefined && real !== undefined && roots.some((root) => root !== undefined && isInside(root, real)))
    return folder;
  throw invalidInput(`"folder" must be an open folder, or one inside it. Open folders: ${joinNames(open) || 'none'}.`);
}

const UNREAD = 'a .env file of the folder could not be read, or the folder has too many subfolders to search';

/** The values of the folder's .env files. Undefined: some could not be read, so no output can be cleared of them. */
const readEnvFileValues = ({ core }: ToolCall, folder: string): Promise<readonly EnvVariable[] | undefined> =>
  core.deploys.readEnvValues(folder).then(
    ({ values, isComplete }) => (isComplete ? values : undefined),
    () => undefined,
  );

const refusePlan =
  (values: readonly EnvVariable[] | undefined) =>
  (error: unknown): never => {
    if (isCancelled(error)) throw error;
    throw invalidInput(
      values === undefined
        ? `No plan can be made. ${describeWithheld(UNREAD)}`
        : `No plan can be made. Remove the cause that is shown below.${asData(hideValues(messageOf(error), values))}`,
    );
  };

/** A confirmation has a limit, and deis_plan has the whole list. */
function shortened(lines: readonly string[]): string[] {
  const shown = lines
    .slice(0, MAX_DROPPED)
    .map((line) => (line.length > DROPPED_LENGTH ? `${line.slice(0, DROPPED_LENGTH)}…` : line));
  return lines.length > MAX_DROPPED ? [...shown, `${lines.length - MAX_DROPPED} more things are left out.`] : shown;
}

/** `mayAsk`: the user can enter the values that a deis.jsonc asks for. */
function findObstacle(made: Plan, mayAsk: boolean, sql?: SqlChoice): string | undefined {
  const { isReleased, refusals, missing } = made;
  if ('file' in made && refusals.length > 0)
    return 'Only the user can agree to what the plan refuses, in Deploy This Folder.';
  if (!isReleased && refusals.length > 0)
    return "The cluster can't run all of it. Remove what the plan refuses, or tell the user.";
  if (missing.length === 0 || ('file' in made && mayAsk))
    return made.needsSql === true && sql === undefined ? NEEDS_SQL : undefined;
  const secret = mayAsk ? `write { "ask": true } into ${APP_FILE}` : 'ask the user to run Deploy This Folder';
  return `It needs ${joinNames(missing)} first. For a secret, ${secret}, and never use the chat. Set any other variable with deisSetValues.`;
}

export const plan: Tool = (call) =>
  Promise.resolve({
    async run() {
      const { services, core, args, signal, mayAsk } = call;
      args.allow('cluster', 'app', 'folder', 'subfolders');
      const cluster = args.has('cluster') || clustersOf(core).length > 0 ? findCluster(call) : undefined;
      const folder = await findFolder(call);
      const own = await readEnvFileValues(call, folder);
      const where = { folder, cluster: cluster?.id, app: args.value('app'), subfolders: args.value('subfolders') };
      const found = await readFolderPlan(services, where).catch(refusePlan(own));
      const { app } = found.plan;
      if (own === undefined) throw invalidInput(`Nothing was changed. ${describeWithheld(UNREAD)}`);
      const known = cluster === undefined ? [] : await readApps({ core, cluster, app }, appsOf(found.plan), signal);
      const next =
        cluster === undefined ? NO_CLUSTER : (findObstacle(found.plan, mayAsk) ?? 'Call deisDeploy to carry it out.');
      return `This is the plan for ${app}. Nothing was changed. ${next} ${describeFolderPlan(found, hidingOf(known, own))}`;
    },
  });

function describeDeployed(deployed: Deployed): string {
  const { app, release, address, browserAddress, isAnswering, errorStatus, advice, answersAt = '' } = deployed;
  const what = release === undefined ? app : `${app} v${release}`;
  if (deployed.hasOnlyWorkers === true) return `${what} is running. It has no web process.`;
  if (deployed.isScaledToZero === true) return `${what} is released, but scaled to 0. Call deisScale to start it.`;
  if (advice !== undefined) return `${what} is released at ${address}, but does not work yet.`;
  // The note on HTTPS names this address too, but there it is hidden if a value has it.
  if (isAnswering && browserAddress !== undefined)
    return `${what} is running at ${browserAddress}${answersAt}\nOpen it and log in there. It also answers at ${address}${answersAt}`;
  if (isAnswering) return `${what} is running at ${address}${answersAt}`;
  return `${what} is released, but ${describeBadAnswer(errorStatus)} at ${address}. Call deisLogs.`;
}

export const deploy: Tool = async (call) => {
  const found = findApp(call, 'folder', 'subfolders', 'sql');
  const sql = readSqlChoice(call.args);
  const where = {
    folder: await findFolder(call),
    cluster: found.cluster.id,
    app: found.app,
    subfolders: call.args.value('subfolders'),
  };
  const own = await readEnvFileValues(call, where.folder);
  // The values that the user types are added.
  const hidden = [...(own ?? [])];
  const made = (await call.command('deis.planDeploy', where).catch(refusePlan(own))) as Plan;
  const obstacle = findObstacle(made, call.mayAsk, sql);
  if (obstacle === NEEDS_SQL && own !== undefined) {
    const { hide } = hidingOf(await readApps(found, appsOf(made), call.signal), own);
    throw invalidInput(`Nothing was changed.${asData(hide(made.warnings.join('\n')))}\n${obstacle}`);
  }
  if (obstacle !== undefined) throw invalidInput(`Nothing was changed. ${obstacle} deisPlan shows the plan.`);
  const dropped = made.isReleased ? [] : describeDropped(made);
  const warnings = await checkChange(
    found,
    appsOf(made).map((app) => ({ kind: 'restart', app })),
    call.signal,
  );
  const start = async () => {
    const deployed = (await deployForApiCaller(
      call.services,
      { by: 'apiCaller', args: readArguments({ ...where, sql, plan: true }) },
      call.mayAsk ? (secrets) => askForSecrets(found, secrets, hidden) : undefined,
    )) as Deployed;
    return {
      said: describeDeployed(deployed),
      advice: deployed.advice,
      output: () =>
        [dropped, deployed.firstPage ?? deployed.httpsNote ?? [], deployed.warnings ?? []].flat().join('\n'),
    };
  };
  const steps = made.lines.filter(({ isChosen }) => isChosen).map(({ app, text }) => `${app}: ${text}`);
  return {
    confirmation: {
      app: found,
      verb: 'Deploy',
      effect: made.isReleased
        ? 'This folder takes the place of the release that runs now.'
        : 'This is its first release, so the cluster sets up the following.',
      lines: [
        `Folder: ${where.folder}`,
        ...(sql === undefined ? [] : [SQL_LINES[sql]]),
        ...steps,
        ...made.warnings.filter((text) => !text.startsWith('Left out: ')),
        ...shortened(dropped),
      ],
      warnings,
    },
    run: () =>
      hidingValues(found, call.signal, start, {
        given: hidden,
        apps: appsOf(made),
        unread: own === undefined ? UNREAD : undefined,
      }),
  };
};
