import type { OperatorParts } from '../operations/operatorParts';
import { WatchedLoop } from '../watch/watchedLoop';
import { Recorder } from './recorder';
import { QuorumFiles } from './quorumFiles';

/** The timeline of who votes, who leads and what moves. */
export type QuorumOperations = ReturnType<typeof createQuorumOperations>;

export function createQuorumOperations(parts: OperatorParts) {
  const { observer, storageFolder } = parts.deps;
  const files = new QuorumFiles(storageFolder);
  const recorders = new Map<string, Recorder>();
  const recordOnly = (ids: readonly string[]): void => {
    for (const [id, recorder] of recorders) {
      if (ids.includes(id)) continue;
      recorder.dispose();
      recorders.delete(id);
    }
    for (const id of ids) if (!recorders.has(id)) recorders.set(id, new Recorder(parts, files, id));
  };
  const recordAll = (): void => recordOnly(observer.snapshots().map(({ id }) => id));
  const recording = new WatchedLoop((signal) => {
    const subscription = observer.onDidChange(recordAll);
    signal.addEventListener('abort', () => {
      subscription.dispose();
      recordOnly([]);
    });
    recordAll();
    return Promise.resolve();
  });
  parts.clusterStore.onRemove((id) => files.remove(id));
  return {
    /** Writes the timelines of all clusters until the handle is disposed. The operator's `watch` calls it. */
    watch: () => recording.watch(),
    /** The timeline so far. Undefined until the first state of the cluster is known. `onDidChange` fires when it changes. */
    read: (clusterId: string) => recorders.get(clusterId)?.record,
    /** Continues a timeline that has begun, also while nothing is watched, and after a cancel. */
    async notePower(clusterId: string, nodeName: string, isOff: boolean, signal: AbortSignal): Promise<void> {
      if (!recording.isRunning && !(await files.clusterIds()).includes(clusterId)) return;
      const handle = recording.watch();
      await recorders.get(clusterId)?.notePower(nodeName, isOff, signal);
      handle.dispose();
    },
    dispose: () => recording.dispose(),
  };
}
