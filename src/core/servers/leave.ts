import type { Deletions } from '../machines/deletions';
import { ClusterError } from '../model/errors';
import { describeLogin, type ServerLogin } from '../model/serverLogin';
import { UNDO_COMMAND } from '../model/servers';
import { record, unverified, type Run, type Step } from '../ports/step';
import { serverNodes, withServer } from './withServer';

/** A server finishes an undo whose connection is cut. The next attempt waits for it. */
const ATTEMPTS = 3;

/** Resolves with what is left on the server. One that is gone must not keep its node or its cluster from being removed. */
export async function undoServer(
  run: Run,
  node: { readonly name: string; readonly login: ServerLogin },
): Promise<string[]> {
  const where = `${describeLogin(node.login)} (${node.name})`;
  let hasAnswered = false;
  for (let attempt = 1; ; attempt++) {
    try {
      const notes = await withServer(run, node, (server) => {
        hasAnswered = true;
        return server.undo();
      });
      return notes.map((note) => `${where}: ${note}`);
    } catch (error) {
      run.signal.throwIfAborted();
      if (!ClusterError.is(error)) throw error;
      const mayPass = (hasAnswered as boolean) && ClusterError.is(error, 'sshClosed', 'sshUnreachable');
      if (!mayPass || attempt === ATTEMPTS) {
        return [
          `The cluster's changes are still on ${where}. To undo them, run "${UNDO_COMMAND}" there. Reason: ${error.message}`,
        ];
      }
    } finally {
      run.provider.nodes.forget(run.clusterId, node.name);
    }
  }
}

export function tellLeft(run: Run, notes: readonly string[], onLeft: ((note: string) => void) | undefined): void {
  for (const note of notes) {
    run.log.warn(`${run.clusterId}: ${note}`);
    onLeft?.(note);
  }
}

export const undoServersStep = (deletions: Deletions, onLeft: ((note: string) => void) | undefined): Step => ({
  id: 'undoServers',
  title: 'Undo the changes on the servers',
  observe: () => Promise.resolve(false),
  async apply(run) {
    // An undo goes on after a cancel, so the cluster never counts as intact again.
    deletions.result = 'some';
    await record(run, { isDestroying: true });
    const nodes = serverNodes(run.journal.data);
    let done = 0;
    const undo = (node: (typeof nodes)[number]): Promise<string[]> =>
      undoServer(run, node).finally(() => run.report(`${++done} of ${nodes.length} servers`));
    tellLeft(run, (await Promise.all(nodes.map(undo))).flat(), onLeft);
  },
  verify: unverified, // The user is told what is left.
});
