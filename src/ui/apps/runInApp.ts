import * as vscode from 'vscode';
import type { AppRules } from '../../core/model/apps/appRules';
import type { FoundApp } from '../calls/findApp';
import { appCommand } from '../calls/frames';
import { showInputBox } from '../dialogs';
import { withProgress } from '../progress';
import { openClusterTerminal } from '../terminals/clusterTerminal';
import { AppCommandTerminal } from '../terminals/commandTerminal';

/** Runs a command in a new container of the app: in a terminal for a user. Resolves with exit code and output for an API caller. */
export const runInApp = appCommand(
  { verb: 'run a command in', allow: ['command'] },
  async ({ core, cluster, app }, call) => {
    const command =
      call.by === 'apiCaller' ? call.args.string('command') : await askForCommand(core.apps.rulesOf(cluster.id), app);
    if (command === undefined) return undefined;
    if (call.by === 'apiCaller') {
      return await withProgress(`Running a command in ${app} on ${cluster.name}`, (context) =>
        core.apps.run(cluster.id, app, command, context),
      );
    }
    await runInAppTerminal({ core, cluster, app }, command);
    return undefined;
  },
);

/** Resolves with the exit code. `built` is the id of an image that a deploy has not released yet. */
export async function runInAppTerminal(
  { core, cluster, app }: FoundApp,
  command: string,
  built?: string,
): Promise<number> {
  const pty = new AppCommandTerminal();
  // The terminal's name leaves out the command, which may contain a secret.
  const options = { name: `Command in ${app}`, pty, iconPath: new vscode.ThemeIcon('play'), isTransient: true };
  openClusterTerminal(core, { clusterId: cluster.id }, options);
  let exitCode = 0;
  await pty.run(
    async (context) => (exitCode = (await core.apps.run(cluster.id, app, command, context, pty, built)).exitCode),
  );
  return exitCode;
}

const askForCommand = (rules: AppRules, app: string): Thenable<string | undefined> =>
  showInputBox({
    title: `Run Command in ${app}`,
    prompt: 'It runs in a new container with the image and the configuration of the app.',
    placeHolder: 'env',
    ignoreFocusOut: true,
    validateInput: rules.commandProblem,
  });
