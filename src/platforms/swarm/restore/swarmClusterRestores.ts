import type { ClusterRestores } from '../../../core/ports/clusterRestores';
import type { Run } from '../../../core/ports/step';
import type { Input } from '../../../protocol';
import { runChange } from '../apps/agentApps';
import { routeStream, runStream, streamCluster, type Progress } from '../client';

function change<Name extends 'beginAppRestore' | 'finishAppRestore'>(run: Run, name: Name, input: Input<Name>) {
  const onEvent = (event: Progress): void => {
    if (event.event === 'step') run.report(event.text);
  };
  return routeStream(run, name, (node) => runChange(run, onEvent, (options) => runStream(node, name, input, options)));
}

export const swarmClusterRestores: ClusterRestores = {
  listClusterBackups: async (run, bucket) => (await streamCluster(run, 'listClusterBackups', { bucket })).backups,
  readClusterBackup: (run, source) => streamCluster(run, 'readClusterBackup', source),
  beginApp: async (run, request) => (await change(run, 'beginAppRestore', request)).notes,
  finishApp: (run, request) => change(run, 'finishAppRestore', request),
  async endPause(run, cluster, app) {
    await streamCluster(run, 'endPause', { cluster, app });
  },
};
