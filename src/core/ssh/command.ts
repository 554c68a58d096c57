import { ClusterError } from '../model/errors';
import type { ExecOptions, ExecResult, NodeConnection } from '../ports/nodeConnection';
import { excerpt } from '../parse/reply';
import { splitLines } from '../parse/lines';

/** Runs a command that must succeed. @throws ClusterError exitFailure, with the last line of its output */
export async function runCommand(
  node: NodeConnection,
  command: readonly string[],
  options?: ExecOptions,
): Promise<string> {
  const result = await node.exec(command, options);
  if (result.exitCode !== 0) {
    throw exitFailure(node, command, result);
  }
  return result.stdout;
}

/** The message names only the program: arguments may be long or secret. */
export function exitFailure(node: NodeConnection, command: readonly string[], result: ExecResult): ClusterError {
  const program = command.find((word) => word !== 'sudo') ?? 'a command';
  const how =
    result.exitCode === null
      ? `was killed by ${result.signal ?? 'a signal'}`
      : `failed with exit code ${result.exitCode}`;
  const lastLine = splitLines(result.stderr === '' ? result.stdout : result.stderr).at(-1) ?? '';
  return new ClusterError(`${program} on ${node.endpoint.name} ${how}: ${excerpt(lastLine, 200)}.`, {
    code: 'commandFailed',
    remedy: 'tryAgain',
    output: lastLine,
  });
}

/** Whether the command exits with 0. */
export async function succeeds(
  node: NodeConnection,
  command: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  return (await node.exec(command, { signal })).exitCode === 0;
}
