import type { NodeConnection } from '../ports/nodeConnection';
import { runCommand, succeeds } from './command';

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
