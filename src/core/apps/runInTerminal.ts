import { ClusterError } from '../model/errors';
import type { NodeConnection } from '../ports/nodeConnection';
import type { CommandOutput, CommandTerminal } from '../ports/apps';

/** Shows a command of a node in the terminal until it ends. `signal` hangs up. */
export async function runInTerminal(
  node: NodeConnection,
  command: readonly string[],
  terminal: CommandTerminal,
  signal: AbortSignal,
): Promise<CommandOutput> {
  const shell = await node.openShell(terminal.size, command);
  let end: (exitCode?: number) => void = () => undefined;
  const ended = new Promise<number | undefined>((resolve) => (end = resolve));
  const hangUp = (): void => end();
  const listener = node.onClose(hangUp);
  signal.addEventListener('abort', hangUp, { once: true });
  try {
    signal.throwIfAborted();
    terminal.attach(shell);
    shell.onExit(end);
    const exitCode = await ended;
    signal.throwIfAborted();
    if (exitCode === undefined) throw connectionLost(node);
    return { exitCode, output: '' };
  } finally {
    signal.removeEventListener('abort', hangUp);
    listener.dispose();
    shell.dispose();
  }
}

export const connectionLost = (node: NodeConnection): ClusterError =>
  new ClusterError(`The connection to ${node.endpoint.name} was lost.`, { code: 'sshClosed' });

export const lostCommand = (app: string, cause: unknown): ClusterError =>
  new ClusterError(
    `The connection was lost while the command ran in ${app}. It may have completed: check before you run it again.`,
    { code: 'commandFailed', cause },
  );
