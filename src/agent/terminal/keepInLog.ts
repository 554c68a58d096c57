/** Many commands leave no release, so the app's log says what each key has done. */
import { messageOf } from '../errors';
import type { Operation } from './operation';
import type { TerminalResult } from './request';

/** `command` must not have the text of a value. */
export async function keptInLog(
  { agent, stream, app, fingerprint }: Operation,
  command: string,
  work: () => Promise<TerminalResult>,
): Promise<TerminalResult> {
  const source = { process: 'terminal', version: app.releases[0]?.version ?? 0 };
  const name = command.split(' ', 1).join();
  // A line break in a command must not make a line of its own.
  const keep = (text: string): void =>
    agent.traffic.addLines(app, source, [`[deis] ${stream.by ?? ''} ${text}`.replaceAll(/\p{Cc}/gu, ' ')]);
  keep(`(${fingerprint}) runs: ${command}`);
  try {
    const result = await work();
    keep(`has finished ${name}${result.exitCode === undefined ? '' : ` with exit code ${result.exitCode}`}.`);
    return result;
  } catch (error) {
    keep(stream.signal.aborted ? `was cut off during ${name}.` : `has failed at ${name}. ${messageOf(error)}`);
    throw error;
  }
}
