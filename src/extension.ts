import './providers/descriptors';
import * as vscode from 'vscode';
import { messageOf } from './core/model/errors';
import { createServices } from './services';
import { keptPorts } from './ui/apps/keptPorts';
import { showDeployTo } from './ui/apps/lastDeploys';
import { takeInterruptedDeploys } from './ui/deploy/unfinishedDeploys';
import type { Services } from './ui/calls/services';
import { showError, showInfo } from './ui/dialogs';
import { FOLDER_SCHEME, FolderFileSystem } from './ui/folders/fileSystem';
import { followLesson, trackGuideInFront } from './ui/lesson/progress';
import { followSpeedSetting } from './ui/practice/speedSetting';
import { watchWhileQuorumIsOpen } from './ui/quorum/watchWhileOpen';
import { migrateSettings } from './ui/settings';
import { registerTools } from './ui/tools/register';
import { registerContextKeys } from './ui/window/contextKeys';
import { openGuideOnce } from './ui/window/openGuideOnce';
import { ClusterStatusBar } from './ui/window/statusBar';
import { toPublicResult, toPublicSnapshot, type PublicSnapshot } from './core/model/cluster/publicSnapshot';

/** The API that `activate()` returns to other extensions: everything the tree shows, as plain JSON. */
export interface Api {
  readonly apiVersion: 1;
  snapshot(): PublicSnapshot[];
  readonly onDidChange: vscode.Event<void>;
}

export function activate(context: vscode.ExtensionContext): Api {
  try {
    return start(context);
  } catch (error) {
    // VS Code shows no message when an activation fails.
    const reason = messageOf(error);
    void showError(`Deis: Cheap Cluster could not start: ${reason}`);
    throw error;
  }
}

function start(context: vscode.ExtensionContext): Api {
  const services = createServices(context);
  const { operator, log } = services;
  const statusBar = new ClusterStatusBar(operator);
  let hasRunCommand = false;
  context.subscriptions.push(
    registerCommands(services, () => (hasRunCommand = true)),
    registerPanels(services),
    registerTools(services, async (name) => (await import('./commands.js')).createTool(services, name), vscode.lm),
    vscode.workspace.registerFileSystemProvider(FOLDER_SCHEME, new FolderFileSystem(operator), {
      isCaseSensitive: true,
    }),
    followLesson(services, () => trackGuideInFront(context, hasRunCommand)),
    registerContextKeys(services),
    followSpeedSetting(services),
    watchWhileQuorumIsOpen(services),
    operator.onDidChange(() => showNotices(services)),
    statusBar,
  );
  showDeployTo(services);
  reportInterruptedDeploys(services);
  reopenAppPorts(services);
  // Not awaited: reading the journals must not delay the activation.
  void statusBar.remind().catch((error: unknown) => log.error('Could not read the clusters', error));
  void openGuideOnce(services, () => hasRunCommand).then(
    (isOpen) => (hasRunCommand ||= isOpen),
    (error: unknown) => log.error('Could not open the guide', error),
  );
  void migrateSettings().catch((error: unknown) => log.error('Could not convert a setting', error));
  return {
    apiVersion: 1,
    snapshot: () => structuredClone(operator.snapshots().map(toPublicSnapshot)),
    onDidChange: operator.onDidChangeWatched,
  };
}

/** Tells the user what happened while no window was open, such as the end of an interrupted fault drill. */
function showNotices({ operator }: Services): void {
  for (const notice of operator.loaded?.drills.takeNotices() ?? []) void showInfo(notice);
}

function reportInterruptedDeploys(services: Services): void {
  for (const deploy of takeInterruptedDeploys(services)) {
    import('./commands.js')
      .then(({ offerToRepeat }) => offerToRepeat(services, deploy))
      .catch((error: unknown) => services.log.error('Could not report an interrupted deploy', error));
  }
}

function reopenAppPorts(services: Services): void {
  if (keptPorts(services.context).length === 0) return;
  import('./commands.js')
    .then(({ reopenPorts }) => reopenPorts(services))
    .catch((error: unknown) => services.log.error('Could not open the ports of the apps again', error));
}

/** Registers every command in package.json. Their code is loaded when the first one runs. */
function registerCommands(services: Services, onRun: () => void): vscode.Disposable {
  const { contributes } = services.context.extension.packageJSON as {
    contributes: { commands: readonly { command: string }[] };
  };
  const register = ({ command }: { command: string }): vscode.Disposable =>
    vscode.commands.registerCommand(command, async (...args: unknown[]) => {
      onRun();
      // Relative to the bundle: dist/commands.js is next to dist/extension.js.
      const { runCommand } = await import('./commands.js');
      return toPublicResult(await runCommand(services, command, ...args));
    });
  return vscode.Disposable.from(...contributes.commands.map(register));
}

/** Continues the dashboards and quorum views that were open before the window was reloaded. */
function registerPanels(services: Services): vscode.Disposable {
  const restore = (type: string, name: 'dashboardPanels' | 'quorumPanels'): vscode.Disposable =>
    vscode.window.registerWebviewPanelSerializer(type, {
      async deserializeWebviewPanel(panel, state: unknown) {
        const commands = await import('./commands.js');
        await commands[name].restore(services, panel, state);
      },
    });
  return vscode.Disposable.from(restore('deis.dashboard', 'dashboardPanels'), restore('deis.quorum', 'quorumPanels'));
}
