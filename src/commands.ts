import './providers/descriptors';
import { addUser } from './ui/admin/addUser';
import { redisCommands } from './ui/redis/commands';
import { changeRegistration } from './ui/admin/changeRegistration';
import { logIn } from './ui/admin/logIn';
import { copyPassword } from './ui/admin/copyPassword';
import { openPorts } from './ui/admin/openPorts';
import { alertCommands } from './ui/alerts/commands';
import { appCommands } from './ui/apps/commands';
import { breakLinks } from './ui/breakLinks';
import { askForLostRow, hasLostRow } from './ui/calls/lostRow';
import type { Command, Services } from './ui/calls/services';
import { addNode } from './ui/nodes/addNode';
import { breakSomething } from './ui/practice/breakSomething';
import { repair } from './ui/practice/repair';
import { clearToken } from './ui/account/clearToken';
import { configurePlatform } from './ui/admin/configurePlatform';
import { copyAddress, copyInstanceId, copySshCommand, openInControlPanel } from './ui/nodes/copy';
import { createCluster, resumeSetup } from './ui/setup/createCluster';
import { destroyCluster } from './ui/setup/destroyCluster';
import { exportAccess } from './ui/access/exportAccess';
import { importAccess } from './ui/access/importAccess';
import { revokeAccess } from './ui/access/revokeAccess';
import { openTerminal } from './ui/terminals/openNodeTerminal';
import { platformCommand, registerSwap } from './ui/admin/platform';
import { powerCommand } from './ui/nodes/power';
import { recoverQuorum } from './ui/nodes/recoverQuorum';
import { refresh } from './ui/tree/refresh';
import { removeNode } from './ui/nodes/removeNode';
import { repairCluster } from './ui/nodes/repairCluster';
import { replaceNode } from './ui/nodes/replaceNode';
import { setToken } from './ui/account/setToken';
import { openUnitTerminal, showJournal, showUnitFile, unitCommand } from './ui/units/commands';
import { exportHistory } from './ui/dashboard/exportHistory';
import { dashboardPanels } from './ui/dashboard/panel';
import { showPlan } from './ui/deploy/forApiCaller';
import { deployApp, deployAppTo, deployFolder } from './ui/deploy/deploy';
import { databaseCommands } from './ui/database/commands';
import { backupCommands } from './ui/backups/commands';
import { showKeptData } from './ui/restore/keptData';
import { endPause, restoreCluster } from './ui/restore/restoreCluster';
import { restoreDatabase } from './ui/restore/restoreDatabase';
import { dnsCommands } from './ui/dns/commands';
import { runFaultDrill } from './ui/drill/runFaultDrill';
import { folderCommands } from './ui/folders/commands';
import { addGitRemote } from './ui/git/addGitRemote';
import { addGitKey, changeGitKeyRight, removeGitKey } from './ui/git/gitKeys';
import { openGuide } from './ui/lesson/openGuide';
import { startOver } from './ui/lesson/startOver';
import { changeSpeed } from './ui/practice/changeSpeed';
import { productionCommands } from './ui/production/commands';
import { quorumPanels } from './ui/quorum/panel';
import { reportError } from './ui/reportError';
import { readCall, type Call } from './ui/target';
import { updateNodes } from './ui/upkeep/updateNodes';
import { scheduleReboots } from './ui/reboots/scheduleReboots';
import { resizeNodes } from './ui/nodes/resizeNodes';
import { giveReservedIpToken, withdrawReservedIpToken } from './ui/reservedIp/reservedIpToken';
import { searchAppLogs } from './ui/traffic/searchLogs';
import { askCodingAgent } from './ui/tools/askAgent';
import { writeAppFile } from './ui/deploy/writeAppFile';

export { dashboardPanels, quorumPanels };
export { createTool } from './ui/tools/tools';

/** The implementation of every command in package.json. This bundle is loaded when the first one runs. */
export const commands: Readonly<Record<string, Command>> = {
  'deis.cluster.create': createCluster,
  'deis.cluster.resume': resumeSetup,
  'deis.cluster.repair': repairCluster,
  'deis.cluster.recoverQuorum': recoverQuorum,
  'deis.cluster.destroy': destroyCluster,
  'deis.cluster.exportAccess': exportAccess,
  'deis.cluster.importAccess': importAccess,
  'deis.cluster.revokeAccess': revokeAccess,
  'deis.node.powerOff': powerCommand('power_off'),
  'deis.node.powerOn': powerCommand('power_on'),
  'deis.node.reboot': powerCommand('reboot'),
  'deis.node.replace': replaceNode,
  'deis.node.remove': removeNode,
  'deis.cluster.addNode': addNode,
  'deis.cluster.updateNodes': updateNodes,
  'deis.cluster.scheduleReboots': scheduleReboots,
  'deis.cluster.resizeNodes': resizeNodes,
  'deis.reservedIp.giveToken': giveReservedIpToken,
  'deis.reservedIp.withdrawToken': withdrawReservedIpToken,
  'deis.node.openTerminal': openTerminal,
  'deis.node.copyAddress': copyAddress,
  'deis.node.copyId': copyInstanceId,
  'deis.node.copySshCommand': copySshCommand,
  'deis.node.openInControlPanel': openInControlPanel,
  'deis.unit.showJournal': showJournal,
  'deis.unit.restart': unitCommand('restart'),
  'deis.unit.stop': unitCommand('stop'),
  'deis.unit.start': unitCommand('start'),
  'deis.unit.showFile': showUnitFile,
  'deis.unit.openTerminal': openUnitTerminal,
  'deis.swap.register': registerSwap,
  'deis.platform.configure': configurePlatform,
  'deis.platform.install': platformCommand('install'),
  'deis.platform.start': platformCommand('start'),
  'deis.platform.stop': platformCommand('stop'),
  'deis.platform.uninstall': platformCommand('uninstall'),
  'deis.token.set': setToken,
  'deis.token.clear': clearToken,
  'deis.practice.break': breakSomething,
  'deis.practice.repair': repair,
  'deis.refresh': refresh,
  'deis.log.show': ({ channel }) => {
    channel.show();
    return Promise.resolve();
  },
  'deis.admin.logIn': logIn,
  'deis.admin.copyPassword': copyPassword,
  'deis.admin.addUser': addUser,
  'deis.admin.changeRegistration': changeRegistration,
  'deis.admin.openPorts': openPorts,
  'deis.app.deploy': deployApp,
  'deis.app.deployTo': deployAppTo,
  'deis.app.deployFolder': deployFolder,
  'deis.app.writeFile': writeAppFile,
  'deis.app.askAgent': askCodingAgent,
  'deis.planDeploy': showPlan,
  ...appCommands,
  'deis.app.searchLogs': searchAppLogs,
  ...databaseCommands,
  ...redisCommands,
  ...backupCommands,
  'deis.cluster.restore': restoreCluster,
  'deis.cluster.endPause': endPause,
  'deis.database.restore': restoreDatabase,
  'deis.database.listKeptData': showKeptData,
  ...alertCommands,
  ...folderCommands,
  'deis.git.addRemote': addGitRemote,
  'deis.git.addKey': addGitKey,
  'deis.git.changeKeyRight': changeGitKeyRight,
  'deis.git.removeKey': removeGitKey,
  ...dnsCommands,
  ...productionCommands,
  'deis.drill.run': runFaultDrill,
  'deis.dashboard.open': dashboardPanels.open,
  'deis.dashboard.export': exportHistory,
  'deis.quorum.open': quorumPanels.open,
  'deis.practice.setSpeed': changeSpeed,
  'deis.guide.open': openGuide,
  'deis.practice.startOver': startOver,
};

export { offerToRepeat } from './ui/deploy/deploy';
export { reopenPorts } from './ui/apps/open';

/** Shows errors to the user, with a remedy. An API caller gets the rejected promise. */
export async function runCommand(services: Services, id: string, ...args: unknown[]): Promise<unknown> {
  let call: Call | undefined;
  try {
    call = readCall(args[0]);
    if (hasLostRow(services, id, args)) {
      const row = await askForLostRow(services, id);
      if (row === undefined) return undefined;
      call = readCall(row);
    }
    const run = commands[id];
    if (run === undefined) throw new Error(`The command ${id} has no implementation.`);
    return await run(services, call);
  } catch (error) {
    if (call?.by !== 'user') {
      services.log.error('A command called by a script failed', error);
      // VS Code shows this error in a notification if a key binding or a task has passed the arguments.
      if (error instanceof Error && error.message !== breakLinks(error.message))
        error.message = breakLinks(error.message);
      throw error;
    }
    void reportError(error, services.log, call.target);
    return undefined;
  }
}
