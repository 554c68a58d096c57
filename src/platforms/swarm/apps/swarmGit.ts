import { GIT_USER, PORTS } from '../../../agent/protocol';
import { localPortOf } from '../../../core/apps/appAddresses';
import type { GitServer } from '../../../core/ports/gitServer';
import { callCluster } from '../client';
import { withQuorum } from './agentApps';

export const swarmGit: GitServer = {
  user: GIT_USER,
  port: PORTS.git,
  read: (run) => callCluster(run, 'gitAccess', {}),
  addKey: (run, { line, comment }) =>
    withQuorum(run, () => callCluster(run, 'addGitKey', { key: line, comment, appPort: localPortOf(run) })),
  removeKey: (run, fingerprint) => withQuorum(run, () => callCluster(run, 'removeGitKey', { fingerprint })),
};
