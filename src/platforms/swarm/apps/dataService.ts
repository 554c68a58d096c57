/** What the database and the Redis of an app need alike. */
import { runInTerminal } from '../../../core/apps/runInTerminal';
import type { CommandOutput, CommandTerminal } from '../../../core/ports/apps';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Run } from '../../../core/ports/step';
import { nodesToAsk, withNode } from '../../../core/ssh/nodes';
import type { NodeStatus } from '../../../protocol';
import { readStatus } from '../client';

const READ_MS = 10_000;

/**
 * Asks all nodes at once and takes the first answer with quorum, so that a dead node causes no wait. Without a quorum, it gives all
 * answers. `complete` adds to an answer with quorum. Undefined: no node answers.
 */
export async function askAllNodes(
  run: Run,
  complete?: (status: NodeStatus, node: NodeConnection, signal: AbortSignal) => Promise<NodeStatus>,
): Promise<{ answers: NodeStatus[]; hasQuorum: boolean } | undefined> {
  const deadline = run.provider.clock.deadline(READ_MS, run.signal);
  const { signal } = deadline;
  const answers: NodeStatus[] = [];
  const asked = nodesToAsk(run).map((name) =>
    withNode({ ...run, signal }, name, async (node) => {
      const status = await readStatus(node, signal);
      answers.push(status);
      if (!status.hasQuorum) throw new Error(`${name} has no quorum.`);
      return (await complete?.(status, node, signal)) ?? status;
    }),
  );
  void Promise.allSettled(asked).then(() => deadline.dispose());
  const current = await Promise.any(asked).catch(() => undefined);
  run.signal.throwIfAborted();
  if (current !== undefined) return { answers: [current], hasQuorum: true };
  return answers.length === 0 ? undefined : { answers, hasQuorum: false };
}

/** Runs a client such as psql in a terminal, or with a text as its input. The time limit applies only to a text. */
export async function runClient(
  node: NodeConnection,
  command: readonly string[],
  input: CommandTerminal | string,
  limits: { readonly signal: AbortSignal; readonly timeoutMs: number },
): Promise<CommandOutput> {
  if (typeof input !== 'string') return await runInTerminal(node, command, input, limits.signal);
  const { exitCode, stdout, stderr } = await node.exec(command, { stdin: input, ...limits });
  return { exitCode: exitCode ?? 128, output: stdout + stderr };
}
