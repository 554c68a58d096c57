import { GIT_UNIT, GIT_USER, PORTS } from '../../../protocol';
import { localPortOf } from '../../../core/apps/appAddresses';
import { runCommand } from '../../../core/ssh/command';
import { isRunning } from '../../../core/ssh/systemctl';
import type { GitServer } from '../../../core/ports/apps';
import { callCluster } from '../client';

export const swarmGit: GitServer = {
  user: GIT_USER,
  port: PORTS.git,
  isPortTaken: async (node, signal) =>
    (await runCommand(node, ['ss', '-Hltn', `sport = :${PORTS.git}`], { signal })).trim() !== '' &&
    !(await isRunning(node, GIT_UNIT, signal)),
  read: (run) => callCluster(run, 'gitAccess', {}),
  addKey: (run, { line, comment }) => callCluster(run, 'addGitKey', { key: line, comment, appPort: localPortOf(run) }),
  setRight: (run, fingerprint, mayOperate) => callCluster(run, 'setGitKeyRight', { fingerprint, mayOperate }),
  removeKey: (run, fingerprint) => callCluster(run, 'removeGitKey', { fingerprint }),
};
