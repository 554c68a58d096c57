import { randomBytes } from 'node:crypto';
import { isCancelledByDestroy } from '../../../core/model/errors';
import { connectionLost, runInTerminal } from '../../../core/apps/runInTerminal';
import type { Run } from '../../../core/ports/step';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { CommandOutput, CommandTerminal } from '../../../core/ports/apps';

export interface Container {
  /** Includes the address of the registry. */
  readonly image: string;
  /** The program, which replaces the image's entrypoint, and its arguments. */
  readonly words: readonly string[];
  readonly terminal?: CommandTerminal | undefined;
}

/**
 * When a terminal's connection ends, `docker run` dies and its container goes on. So a shell that outlives it removes the container.
 * That shell is the second one: the hangup reaches the other processes only when the first has died of it. Without
 * `--sig-proxy=false`, some versions of Docker pass the hangup to the container and stay.
 */
const FIRST_SHELL = ['sh', '-c', '"$@"; exit $?', 'sh'];
const SECOND_SHELL = [
  'sh',
  '-c',
  'trap : HUP; docker run --rm --name "$0" "$@" 2>&1; code=$?; docker rm -f -v "$0" >/dev/null 2>&1; exit $code',
];

const REMOVE_ATTEMPTS = 10;
const REMOVE_PAUSE_MS = 1_000;

/** Runs a container until its program ends. With a terminal, the output goes only there. A cancel removes the container. */
export async function runContainer(run: Run, node: NodeConnection, container: Container): Promise<CommandOutput> {
  const { image, words, terminal } = container;
  const [program = '', ...args] = words;
  const name = `run-${randomBytes(6).toString('hex')}`;
  const options = [...(terminal === undefined ? [] : ['-i', '-t', '--sig-proxy=false']), '--entrypoint', program];
  const command = [...FIRST_SHELL, ...SECOND_SHELL, name, ...options, image, ...args];
  run.signal.throwIfAborted();
  const closing = new AbortController();
  const ended =
    terminal === undefined
      ? collect(node, command, closing.signal)
      : runInTerminal(node, command, terminal, closing.signal);
  const cancelled = new Promise<never>((_, reject) => {
    run.signal.addEventListener('abort', () => reject(new Error('Cancelled.')), { signal: closing.signal });
  });
  try {
    return await Promise.race([ended, cancelled]);
  } catch (error) {
    if (node.isOpen && !isCancelledByDestroy(run.signal.reason)) await remove(run, node, name, ended);
    run.signal.throwIfAborted();
    throw error;
  } finally {
    closing.abort();
  }
}

async function collect(node: NodeConnection, command: readonly string[], signal: AbortSignal): Promise<CommandOutput> {
  const { exitCode, stdout, stderr } = await node.exec(command, { signal, timeoutMs: Infinity });
  if (exitCode === null) throw connectionLost(node);
  return { exitCode, output: `${stdout}${stderr}` };
}

/** Docker may not have made the container yet, so this goes on until `docker run` has ended. Never rejects. */
async function remove(run: Run, node: NodeConnection, name: string, ended: Promise<unknown>): Promise<void> {
  const hasEnded = ended.then(
    () => true,
    () => true,
  );
  try {
    for (let attempt = 1; attempt <= REMOVE_ATTEMPTS; attempt++) {
      await node.exec(['docker', 'rm', '-f', '-v', name]);
      if (await Promise.race([hasEnded, run.provider.clock.sleep(attempt * REMOVE_PAUSE_MS).then(() => false)])) return;
    }
  } catch (error) {
    run.log.warn(`Could not remove the container ${name} on ${node.endpoint.name}: ${String(error)}`);
  }
}
