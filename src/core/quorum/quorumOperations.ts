import type { OperatorParts } from '../cluster/operatorParts';
import type { Disposable } from '../ports/disposable';
import { QuorumFiles, type QuorumRecord } from './quorumFiles';
import { Recorder } from './recorder';

/** The timeline of who votes, who leads and what moves. */
export interface QuorumOperations extends Disposable {
  /** Writes the timeline of a cluster until the handle is disposed. It needs `watch` of the operator. */
  record(clusterId: string): Disposable;
  /** The timeline so far. Undefined until the first state of the cluster is known. `onDidChange` fires when it changes. */
  read(clusterId: string): QuorumRecord | undefined;
}

interface Recording {
  readonly recorder: Recorder;
  readonly end: AbortController;
}

export function createQuorumOperations(parts: OperatorParts): QuorumOperations {
  const { deps, clusterStore, jobs } = parts;
  const files = new QuorumFiles(deps.storageFolder);
  const recordings = new Map<string, Recording>();

  function start(clusterId: string): Recording {
    const end = new AbortController();
    const { signal } = end;
    const recorder = new Recorder({
      signal,
      snapshot: () =>
        deps.observer.snapshots().some(({ id }) => id === clusterId) ? parts.snapshotOf(clusterId) : undefined,
      open: () => jobs.open(clusterId, signal),
      load: async () => {
        await files.keepOnly(await clusterStore.folder.ids());
        return await files.read(clusterId);
      },
      save: (record) => files.write(clusterId, record),
      onDidChange: () => parts.changed(),
    });
    const follow = (): void =>
      void recorder.follow().catch((error: unknown) => {
        if (!signal.aborted) deps.log.debug(`${clusterId}: the timeline could not be continued: ${String(error)}`);
      });
    const subscription = deps.observer.onDidChange(follow);
    signal.addEventListener('abort', () => subscription.dispose(), { once: true });
    follow();
    return { recorder, end };
  }

  const stop = (clusterId: string): void => {
    recordings.get(clusterId)?.end.abort();
    recordings.delete(clusterId);
  };

  return {
    record(clusterId) {
      stop(clusterId);
      const recording = start(clusterId);
      recordings.set(clusterId, recording);
      return {
        dispose: () => {
          if (recordings.get(clusterId) === recording) stop(clusterId);
        },
      };
    },
    read: (clusterId) => recordings.get(clusterId)?.recorder.record,
    dispose: () => [...recordings.keys()].forEach(stop),
  };
}
