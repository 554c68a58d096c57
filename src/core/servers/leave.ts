import type { Deletions } from '../provision/deletions';
import { ClusterError } from '../model/errors';
import type { OperationContext } from '../model/cluster/requests';
import { describeLogin, type ServerLogin } from '../model/machines/serverLogin';
import { OLD_UNDO_WARNING, UNDO_COMMAND } from '../model/machines/servers';
import { record, unverified, type Run, type Step } from '../ports/step';
import { serverNodes, withServer } from './withServer';

/** A server finishes an undo whose connection is cut. The next attempt waits for it. */
const ATTEMPTS = 3;

interface Outcome {
  /** What is left on the server. */
  readonly notes: string[];
  /** Why the cluster's changes are still there. */
  readonly failure?: string;
}

/** A server that is gone must not keep its node or its cluster from being removed. */
export async function undoServer(
  run: Run,
  node: { readonly name: string; readonly login: ServerLogin },
  onAnswer?: () => Promise<void>,
): Promise<Outcome> {
  const where = `${describeLogin(node.login)} (${node.name})`;
  let hasAnswered = false;
  for (let attempt = 1; ; attempt++) {
    try {
      const notes = await withServer(run, node, async (server) => {
        hasAnswered = true;
        await onAnswer?.();
        return await server.undo();
      });
      return { notes: notes.map((note) => `${where}: ${note}`) };
    } catch (error) {
      run.signal.throwIfAborted();
      if (!ClusterError.is(error)) throw error;
      const mayPass = (hasAnswered as boolean) && ClusterError.is(error, 'sshClosed', 'sshUnreachable');
      if (!mayPass || attempt === ATTEMPTS) {
        const note = `The cluster's changes are still on ${where}. To undo them, run "${UNDO_COMMAND}" there. Until then, its apps may still run. ${OLD_UNDO_WARNING} Reason: ${error.message}`;
        return { notes: [note], failure: `${where}: ${error.message}` };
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

export const undoServersStep = (deletions: Deletions, { onLeft, onNotUndone }: OperationContext): Step => ({
  id: 'undoServers',
  title: 'Undo the changes on the servers',
  observe: () => Promise.resolve(false),
  async apply(run) {
    // An undo goes on after a cancel, so once a server has answered, the cluster never counts as intact again.
    const markBegun = async (): Promise<void> => {
      deletions.result = 'some';
      await record(run, { isDestroying: true });
    };
    if (run.journal.data.isDestroying) await markBegun();
    for (let nodes = serverNodes(run.journal.data); nodes.length > 0;) {
      let done = 0;
      const report = (): void => run.report(`${++done} of ${nodes.length} servers`);
      const outcomes = await Promise.all(nodes.map((node) => undoServer(run, node, markBegun).finally(report)));
      for (const { notes, failure } of outcomes) if (failure === undefined) tellLeft(run, notes, onLeft);
      const failures = outcomes.flatMap(({ failure }) => failure ?? []);
      const choice = failures.length > 0 && onNotUndone !== undefined ? await onNotUndone(failures) : 'forget';
      if (choice === undefined) throw new DOMException('Destroy Cluster was cancelled.', 'AbortError');
      if (choice === 'forget') {
        for (const { notes, failure } of outcomes) if (failure !== undefined) tellLeft(run, notes, onLeft);
        break;
      }
      nodes = nodes.filter((_, index) => outcomes[index]?.failure !== undefined);
    }
    // The cluster's secrets are deleted next.
    await markBegun();
  },
  verify: unverified, // The user is told what is left.
});
