import type { OperatorParts } from '../operations/operatorParts';
import type { Disposable } from '../ports/host';
import { Recorder } from './recorder';
import { QuorumFiles } from './quorumFiles';

/** The timeline of who votes, who leads and what moves. */
export type QuorumOperations = ReturnType<typeof createQuorumOperations>;

export function createQuorumOperations(parts: OperatorParts) {
  const files = new QuorumFiles(parts.deps.storageFolder);
  const recorders = new Map<string, Recorder>();
  parts.clusterStore.onRemove((id) => files.remove(id));
  return {
    /** Writes the timeline of a cluster until the handle is disposed. It needs `watch` of the operator. */
    record(clusterId: string): Disposable {
      recorders.get(clusterId)?.dispose();
      const recorder = new Recorder(parts, files, clusterId);
      recorders.set(clusterId, recorder);
      return {
        dispose() {
          recorder.dispose();
          if (recorders.get(clusterId) === recorder) recorders.delete(clusterId);
        },
      };
    },
    /** The timeline so far. Undefined until the first state of the cluster is known. `onDidChange` fires when it changes. */
    read: (clusterId: string) => recorders.get(clusterId)?.record,
    dispose: () => recorders.forEach((recorder) => recorder.dispose()),
  };
}
