import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Dump, Restores, Undo } from '../../../core/ports/restore';
import type { Run } from '../../../core/ports/step';
import { psqlCommand, type Input, type NodeStatus } from '../../../protocol';
import { REVIEW_VERSION } from '../../../protocol/restore/database';
import { reportSteps } from '../apps/agentApps';
import { onPrimary, routeStream, runStream, type StreamOptions } from '../client';

const COUNT_REPLACED = `SELECT 'replaced: ' || count(*) FROM pg_database
  WHERE datname ~ '^deis_replaced_[0-9]+$' AND pg_get_userbyid(datdba) = current_database();`;

const canReview = ({ agent }: NodeStatus): boolean => agent.version >= REVIEW_VERSION;

const optionsFor = (run: Run, source: Dump | Undo): StreamOptions => ({
  signal: run.signal,
  ...(source.kind === 'file' && { archive: source.open() }),
  onEvent: reportSteps(run),
});

/** An old agent refuses `restoreAtOnce`, and the error advises Update Nodes. */
export async function chooseRequest(
  node: NodeConnection,
  status: NodeStatus,
  { app, source, allowMissing, deleteKept }: Input<'restoreAtOnce'>,
  signal: AbortSignal,
): Promise<'restoreAtOnce' | 'restoreDatabase'> {
  if (canReview(status) || allowMissing || deleteKept.length > 0) return 'restoreAtOnce';
  // An old agent deletes all data that earlier restores have replaced, except what it switches to.
  const { stdout } = await node.exec(psqlCommand(app), { stdin: COUNT_REPLACED, signal });
  const replaced = Number(/^replaced: (\d+)$/m.exec(stdout)?.[1]);
  const isSafe = source.kind === 'undo' ? source.id === undefined && replaced <= 1 : replaced === 0;
  return isSafe ? 'restoreDatabase' : 'restoreAtOnce';
}

export const swarmRestores: Restores = {
  restore: (run, app, source, { allowMissing = false, deleteKept = [] }) =>
    routeStream(run, 'restoreAtOnce', async (node, status) => {
      const input = { app, source, allowMissing, deleteKept };
      const name = await chooseRequest(node, status, input, run.signal);
      return (await runStream(node, name, input, optionsFor(run, source))).notes;
    }),
  canReviewRestores: (run) => onPrimary(run, (_node, status) => Promise.resolve(canReview(status))),
  loadRestore: (run, app, source, title) =>
    routeStream(run, 'loadRestore', (node) =>
      runStream(node, 'loadRestore', { app, source, title }, optionsFor(run, source)),
    ),
};
