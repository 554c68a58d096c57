import { ClusterError } from '../model/errors';
import type { ExecOptions, ExecResult, NodeConnection } from '../ports/nodeConnection';
import { lastLogLines } from '../parse/lastLogLines';
import { excerpt } from '../parse/reply';
import { splitLines } from '../parse/lines';
import { Redactor } from '../model/redact';

/** Runs a command that must succeed. @throws ClusterError commandFailed, with the last line of its output */
export async function runCommand(
  node: NodeConnection,
  command: readonly string[],
  options?: ExecOptions,
): Promise<string> {
  const result = await node.exec(command, options);
  if (result.exitCode !== 0) {
    throw commandFailed(node, command, result);
  }
  return result.stdout;
}

/** The message names only the program: arguments may be long or secret. */
export function commandFailed(node: NodeConnection, command: readonly string[], result: ExecResult): ClusterError {
  const program = command.find((word) => word !== 'sudo') ?? 'a command';
  const how =
    result.exitCode === null
      ? `was killed by ${result.signal ?? 'a signal'}`
      : `failed with exit code ${result.exitCode}`;
  const lastLine = splitLines(result.stderr === '' ? result.stdout : result.stderr).at(-1) ?? '';
  return new ClusterError(`${program} on ${node.endpoint.name} ${how}: ${excerpt(lastLine, 200)}.`, {
    code: 'commandFailed',
    remedy: 'resumeSetup',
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

/** Enough to include the reason of the failure when systemd has restarted the unit many times. */
const MAX_LINES = 60;

/** etcd logs its discovery URL and deisctl may log a key: neither may reach the journal or the screen. */
const redactor = new Redactor();

/** The end of an error message: ` Last log lines: …`, or nothing. */
export const describeLog = (lines: readonly string[]): string =>
  lines.length === 0 ? '' : ` Last log lines: ${lines.join(' | ')}.`;

/** The last log lines of a unit, for an error message. Empty when they can't be read. */
export async function lastJournalLines(node: NodeConnection, unit: string, count = 3): Promise<string[]> {
  try {
    const command = ['journalctl', '-u', unit, '-n', String(MAX_LINES), '-o', 'short', '--all', '--no-pager'];
    const { stdout } = await node.exec(command, { timeoutMs: 10_000 });
    return lastLogLines(stdout, count).map((line) => excerpt(redactor.redact(line), 200));
  } catch {
    return []; // The log is optional detail of another error.
  }
}
