import * as vscode from 'vscode';
import type { Deployed } from '../../core/deploy/deployOperations';
import { isDeployFailure, type DeployFailure, type Fix } from '../../core/model/deploys/deployFailure';
import { splitCommand } from '../../core/model/apps/appSettings';
import type { FoundApp } from '../calls/findApp';
import type { Services } from '../calls/services';
import { ASK_AGENT, askAgent, type Stuck } from '../calls/stuck';
import { showError, showInputBox } from '../dialogs';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import type { Target } from '../target';
import type { Again } from './reportDeploy';
import { withConsent } from '../calls/consent';
import type { KeyEdit } from '../../core/deploy/file/edit';
import { DATABASE_VARIABLE } from '../../core/model/data/database';
import { REDIS_VARIABLE } from '../../core/model/data/redis';

export interface FailedDeploy {
  readonly target: Target;
  readonly showOutput: () => void;
  /** Present if a coding agent may help. */
  readonly stuck?: Stuck | undefined;
  /** Present if the folder has a deis.jsonc. */
  readonly editFile?: ((edits: readonly KeyEdit[]) => Promise<void>) | undefined;
  readonly deployAgain: (how: Pick<Again, 'counts' | 'asksForSchema'>) => Promise<void>;
}

const SHOW = 'Show Output';
const LOGS = 'Show Logs';
const AGAIN = 'Deploy Again';

function titleOf(fix: Fix | undefined): string {
  switch (fix?.kind) {
    case undefined:
      return AGAIN;
    case 'addDatabase':
      return `Add Database and ${AGAIN}`;
    case 'addRedis':
      return `Add Redis and ${AGAIN}`;
    case 'addReleaseCommand':
      return `Add Release Command and ${AGAIN}…`;
    case 'pushSchema':
      return `${AGAIN} and Apply Schema…`;
    case 'runAsWorker':
      return `Run as Worker and ${AGAIN}`;
    case 'setValues':
      return `Set ${Object.keys(fix.values).length === 1 ? 'Variable' : 'Variables'} and ${AGAIN}…`;
  }
}

/**
 * Shows the advice that a deploy's error or result has, with a button that removes the cause and deploys again. False: it has no
 * advice.
 */
export function offerFix(services: Services, ended: Deployed | DeployFailure, deploy: FailedDeploy): boolean {
  const { advice, fix } = ended;
  if (advice === undefined) return false;
  const { target, stuck } = deploy;
  const isReleased = !isDeployFailure(ended);
  const state = isReleased ? '' : (ended.outcome ?? '');
  if (!isReleased) services.log.error('A deploy failed', ended);
  const offer = async (): Promise<void> => {
    const start = isReleased ? 'The app is released, but does not work yet.' : 'The deploy failed.';
    // VS Code would cut three titles if one is that of a fix. The output is open already.
    const shows = fix && stuck ? [] : [isReleased ? LOGS : SHOW];
    const buttons = [titleOf(fix), ...shows, ...(stuck ? [ASK_AGENT] : [])];
    const chosen = await showError(`${start} ${advice} ${state}`.trim(), ...buttons);
    if (chosen === ASK_AGENT && stuck) await askAgent(stuck);
    if (chosen === SHOW) deploy.showOutput();
    if (chosen === LOGS) await vscode.commands.executeCommand('deis.app.showLogs', target);
    if (chosen !== titleOf(fix)) return;
    const edits = fix === undefined ? [] : await apply(services, fix, target);
    if (edits === undefined) return;
    if (edits.length > 0) await deploy.editFile?.(edits);
    await deploy.deployAgain({
      ...(fix?.kind === 'runAsWorker' && { counts: { web: 0, worker: 1 } }),
      asksForSchema: fix?.kind === 'pushSchema',
    });
  };
  // Not awaited: a notification may stay open for hours.
  offer().catch((error: unknown) => reportError(error, services.log, target));
  return true;
}

/** Resolves with what says the same in a deis.jsonc. Undefined: the user has cancelled, or has been told why it failed. */
async function apply({ operator }: Services, fix: Fix, target: Target): Promise<KeyEdit[] | undefined> {
  const core = await operator.get();
  const cluster = operator.find(target.clusterId);
  const app = target.app?.name;
  // The deploy then says that the cluster is gone.
  if (cluster === undefined || app === undefined || fix.kind === 'pushSchema') return [];
  if (fix.kind === 'setValues') return await setVariables({ core, cluster, app }, fix.values);
  if (fix.kind === 'addReleaseCommand') return await addReleaseCommand({ core, cluster, app }, fix.command);
  if (fix.kind === 'runAsWorker') {
    await setCommand({ core, cluster, app }, 'worker', fix.command);
    return [
      [['processes', 'worker', 'command'], fix.command],
      [['processes', 'web', 'count'], 0],
    ];
  }
  // These commands ask before they set up the nodes or replace a value.
  const isDatabase = fix.kind === 'addDatabase';
  await vscode.commands.executeCommand(isDatabase ? 'deis.database.add' : 'deis.redis.add', target);
  const { existing } = await withProgress<{ readonly existing?: string | undefined }>(
    `Checking ${cluster.name}`,
    ({ signal }) => (isDatabase ? core.databases : core.redis).plan(cluster.id, app, signal),
  );
  if (existing !== 'attached') return undefined;
  return [
    [[isDatabase ? 'database' : 'redis'], true],
    [['env', isDatabase ? DATABASE_VARIABLE : REDIS_VARIABLE], undefined],
  ];
}

async function setVariables({ core, cluster, app }: FoundApp, suggested: Readonly<Record<string, string>>) {
  const values: Record<string, string> = {};
  for (const [name, value] of Object.entries(suggested)) {
    const given = await showInputBox({
      title: `Configure ${app} on ${cluster.name}`,
      prompt: `Value of ${name}. It replaces any value that is set now.`,
      value,
      password: value === '',
      ignoreFocusOut: true,
      validateInput: (text) =>
        text === '' ? 'Enter a value.' : core.apps.rulesOf(cluster.id).configValueProblem(text),
    });
    if (given === undefined) return undefined;
    values[name] = given;
  }
  await withConsent({ by: 'user' }, { core, cluster }, `Configuring ${app} on ${cluster.name}`, (context) =>
    core.apps.setConfig(cluster.id, app, values, context),
  );
  // What the user has typed may be a secret, and a suggestion with the app's name fits only this cluster.
  return Object.entries(values).map(([name, value]): KeyEdit => [
    ['env', name],
    value === suggested[name] && !value.includes(app) ? value : { ask: true },
  ]);
}

async function addReleaseCommand(found: FoundApp, suggested: string): Promise<KeyEdit[] | undefined> {
  const { core, cluster, app } = found;
  const command = await showInputBox({
    title: `Release Command of ${app} on ${cluster.name}`,
    prompt:
      "The command that runs the app's migrations before each release. It is kept in App Settings, and in deis.jsonc if the folder has that file.",
    value: suggested,
    ignoreFocusOut: true,
    validateInput: core.apps.rulesOf(cluster.id).commandProblem,
  });
  if (command === undefined) return undefined;
  await setCommand(found, 'release', command.trim());
  return [[['release'], command.trim()]];
}

async function setCommand({ core, cluster, app }: FoundApp, type: string, command: string): Promise<void> {
  await withProgress(`Changing the settings of ${app}`, async (context) => {
    const { settings } = await core.apps.readDetails(cluster.id, app, context.signal);
    const others = settings?.commands.filter((line) => splitCommand(line)[0] !== type) ?? [];
    await core.apps.setSettings(cluster.id, app, { commands: [...others, `${type}: ${command}`] }, context);
  });
}
