import { inspectContainer } from '../docker/containers';
import { NOT_LISTENING } from './checkSpec';

const MOST_LINES = 10;

/** What the last health check of a container printed, if it ran and failed. */
export async function readCheckOutput(id: string): Promise<string[]> {
  const last = (await inspectContainer(id))?.State.Health?.Log.at(-1);
  if (last === undefined || last.ExitCode === 0 || last.ExitCode === NOT_LISTENING) return [];
  const lines = last.Output.split(/[\r\n]+/).filter((line) => line.trim() !== '');
  return lines.length === 0 ? [`The check ended with exit code ${last.ExitCode}.`] : lines.slice(-MOST_LINES);
}
