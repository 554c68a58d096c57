import { ClusterError } from '../model/errors';
import { splitLines } from '../parse/lines';
import { excerpt } from '../parse/reply';
import type { ExecOptions, ExecResult, NodeConnection } from '../ports/nodeConnection';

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

/** Writes as root and creates the folder. */
export async function writeFile(node: NodeConnection, file: string, text: string, signal: AbortSignal): Promise<void> {
  await runCommand(node, ['sudo', 'mkdir', '-p', file.slice(0, file.lastIndexOf('/'))], { signal });
  await runCommand(node, ['sudo', 'tee', file], { signal, stdin: text });
}

/** Reads a file of one line, such as `/etc/machine-id`. */
export const readLine = async (node: NodeConnection, file: string, signal: AbortSignal): Promise<string> =>
  (await runCommand(node, ['cat', file], { signal })).trim();

export const isFolder = (node: NodeConnection, path: string, signal: AbortSignal): Promise<boolean> =>
  succeeds(node, ['sudo', 'test', '-d', path], signal);
