import path from 'node:path';
import * as vscode from 'vscode';
import type { Advice, Fix } from '../../core/apps/failureAdvice';
import type { DeploySource } from '../../core/ports/apps';
import type { FoundApp } from '../apps/findApp';
import type { Services } from '../calls/services';
import { showError, showInputBox } from '../dialogs';
import { withProgress } from '../progress';
import { reportError } from '../reportError';
import type { Target } from '../target';

export interface FailedDeploy {
  readonly source: DeploySource;
  readonly target: Target;
  readonly showOutput: () => void;
  readonly deployAgain: () => Promise<void>;
}

const [SHOW, LOGS, AGAIN] = ['Show Output', 'Show Logs', 'Deploy Again'];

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
    case 'setValues':
      return `Set ${Object.keys(fix.values).length === 1 ? 'Value' : 'Values'} and ${AGAIN}…`;
  }
}

/**
 * Shows the advice that a deploy's error or result has, with a button that removes the cause and deploys again. False: it has no
 * advice.
 */
export function offerFix(services: Services, outcome: unknown, deploy: FailedDeploy): boolean {
  const { advice, fix }: Partial<Advice> = typeof outcome === 'object' ? { ...outcome } : {};
  if (advice === undefined) return false;
  const { target } = deploy;
  const isReleased = !(outcome instanceof Error);
  if (!isReleased) services.log.error('A deploy failed', outcome);
  const offer = async (): Promise<void> => {
    const start = isReleased ? 'The app is released, but does not work yet.' : 'The deploy failed.';
    const chosen = await showError(`${start} ${advice}`, titleOf(fix), isReleased ? LOGS : SHOW);
    if (chosen === SHOW) deploy.showOutput();
    if (chosen === LOGS) await vscode.commands.executeCommand('deis.app.showLogs', target);
    if (chosen === titleOf(fix) && (fix === undefined || (await apply(services, fix, deploy))))
      await deploy.deployAgain();
  };
  // Not awaited: a notification may stay open for hours.
  offer().catch((error: unknown) => reportError(error, services.log, target));
  return true;
}

/** False: the user has cancelled, or has been told why it failed. */
async function apply({ operator }: Services, fix: Fix, { source, target }: FailedDeploy): Promise<boolean> {
  const core = await operator.get();
  const cluster = operator.find(target.clusterId);
  const app = target.app?.name;
  // The deploy then says that the cluster is gone.
  if (cluster === undefined || app === undefined) return true;
  if (fix.kind === 'setValues') return await setValues({ core, cluster, app }, fix.values);
  if (fix.kind === 'addReleaseCommand') return source.kind !== 'image' && (await addReleaseCommand(source, fix.command));
  // These commands ask before they set up the nodes or replace a value.
  const isDatabase = fix.kind === 'addDatabase';
  await vscode.commands.executeCommand(isDatabase ? 'deis.database.add' : 'deis.redis.add', target);
  const { existing } = await withProgress<{ readonly existing?: string | undefined }>(
    `Checking ${cluster.name}`,
    ({ signal }) => (isDatabase ? core.databases : core.redis).plan(cluster.id, app, signal),
  );
  return existing === 'attached';
}

async function setValues({ core, cluster, app }: FoundApp, suggested: Readonly<Record<string, string>>) {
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
    if (given === undefined) return false;
    values[name] = given;
  }
  await withProgress(`Configuring ${app} on ${cluster.name}`, (context) =>
    core.apps.setConfig(cluster.id, app, values, context),
  );
  return true;
}

/** Edits the Procfile as a document, so that it keeps its encoding and its line ends. */
async function addReleaseCommand({ folder }: { readonly folder: string }, suggested: string): Promise<boolean> {
  const command = await showInputBox({
    title: 'Add a Release Command to the Procfile',
    prompt: "The command that runs the app's migrations. It runs before each release starts.",
    value: suggested,
    ignoreFocusOut: true,
    validateInput: (text) => (text.trim() === '' ? 'Enter a command.' : undefined),
  });
  if (command === undefined) return false;
  const file = vscode.Uri.file(path.join(folder, 'Procfile'));
  const edit = new vscode.WorkspaceEdit();
  edit.createFile(file, { ignoreIfExists: true });
  edit.insert(file, new vscode.Position(0, 0), `release: ${command.trim()}\n`);
  await vscode.workspace.applyEdit(edit);
  return await (await vscode.workspace.openTextDocument(file)).save();
}
