import { GIT_UNIT, GIT_USER, PORTS } from '../../../protocol';
import { appsOfKeyProblem } from '../../../protocol/rules';
import { refuse } from '../../../core/model/apps/appRules';
import { localPortOf } from '../../../core/apps/appAddresses';
import { runCommand } from '../../../core/ssh/command';
import { isRunning } from '../../../core/ssh/systemctl';
import type { GitServer } from '../../../core/ports/apps';
import { callCluster } from '../client';

/** @throws ClusterError invalidInput */
function checkApps(apps: readonly string[]): string[] {
  refuse(appsOfKeyProblem(apps));
  return [...apps];
}

export const swarmGit: GitServer = {
  user: GIT_USER,
  port: PORTS.git,
  isPortTaken: async (node, signal) =>
    (await runCommand(node, ['ss', '-Hltn', `sport = :${PORTS.git}`], { signal })).trim() !== '' &&
    !(await isRunning(node, GIT_UNIT, signal)),
  read: (run) => callCluster(run, 'gitAccess', {}),
  addKey: (run, { line, comment, apps }) =>
    callCluster(run, 'addGitKey', { key: line, comment, appPort: localPortOf(run), apps: apps && checkApps(apps) }),
  setRight: (run, fingerprint, { mayOperate, apps }) =>
    callCluster(run, 'setGitKeyRight', { fingerprint, mayOperate, apps: apps && checkApps(apps) }),
  removeKey: (run, fingerprint) => callCluster(run, 'removeGitKey', { fingerprint }),
};
