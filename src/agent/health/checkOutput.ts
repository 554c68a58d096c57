import { inspectContainer, KILLED } from '../docker/containers';
import { NOT_LISTENING, REFUSES_IPV4 } from './checkSpec';

const MOST_LINES = 10;

/** What the last health check of a container printed, if it ran and failed. */
export const readCheckOutput = async (id: string): Promise<string[]> =>
  describeChecks((await inspectContainer(id))?.State.Health?.Log ?? []);

export function describeChecks(checks: readonly { readonly ExitCode: number; readonly Output: string }[]): string[] {
  // A check that is under way is killed with its container, and does not say why that was stopped.
  const last = checks.at(checks.at(-1)?.ExitCode === KILLED ? -2 : -1);
  if (last === undefined || [0, NOT_LISTENING, REFUSES_IPV4].includes(last.ExitCode)) return [];
  const lines = last.Output.split(/[\r\n]+/).filter((line) => line.trim() !== '');
  return lines.length === 0 ? [`The check exited with code ${last.ExitCode}.`] : lines.slice(-MOST_LINES);
}
