import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Dump, Restores, Undo } from '../../../core/ports/restores';
import type { Run } from '../../../core/ports/step';
import { psqlCommand, type NodeStatus } from '../../../protocol';
import { REVIEW_VERSION } from '../../../protocol/restores';
import { onPrimary, routeStream, runStream, type StreamOptions } from '../client';

const HAS_REPLACED = `SELECT 'replaced: ' || count(*) FROM pg_database
  WHERE datname ~ '^deis_replaced_[0-9]+$' AND pg_get_userbyid(datdba) = current_database();`;

const canReview = ({ agent }: NodeStatus): boolean => agent.version >= REVIEW_VERSION;

const optionsFor = (run: Run, source: Dump | Undo): StreamOptions => ({
  signal: run.signal,
  ...(source.kind === 'file' && { archive: source.open() }),
  onEvent(event) {
    if (event.event === 'step') run.report(event.text);
  },
});

/** An old agent deletes the data that an earlier restore has replaced. So it gets only a restore that finds none, or an undo. */
async function isSafeOnOldAgent(node: NodeConnection, run: Run, app: string, source: Dump | Undo): Promise<boolean> {
  const { stdout } = await node.exec(psqlCommand(app), { stdin: HAS_REPLACED, signal: run.signal });
  const replaced = Number(/^replaced: (\d+)$/m.exec(stdout)?.[1]);
  return source.kind === 'undo' ? source.id === undefined && replaced <= 1 : replaced === 0;
}

export const swarmRestores: Restores = {
  restore: (run, app, source, { allowMissing = false, deleteKept = [] }) =>
    routeStream(run, 'restoreAtOnce', async (node, status) => {
      const hasChoices = allowMissing || deleteKept.length > 0;
      // An old agent refuses the new request, and the error advises Update Nodes.
      const { notes } =
        canReview(status) || hasChoices || !(await isSafeOnOldAgent(node, run, app, source))
          ? await runStream(node, 'restoreAtOnce', { app, source, allowMissing, deleteKept }, optionsFor(run, source))
          : await runStream(node, 'restoreDatabase', { app, source }, optionsFor(run, source));
      return notes;
    }),
  canReviewRestores: (run) => onPrimary(run, (_node, status) => Promise.resolve(canReview(status))),
  loadRestore: (run, app, source, title) =>
    routeStream(run, 'loadRestore', (node) =>
      runStream(node, 'loadRestore', { app, source, title }, optionsFor(run, source)),
    ),
};
