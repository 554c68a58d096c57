/** Every stream starts this program as its relay, and so does every command from a terminal. The rest of the agent is loaded only for the others. */
import { errorEvent } from '../errors';
import { print } from './print';
import { relayStream } from './relayStream';

/** Resolves with the exit code, or with undefined if the process goes on. */
async function run(words: readonly string[]): Promise<number | undefined> {
  const [, command] = words;
  if (command === 'terminal-session') return await (await import('../terminal/session')).runTerminalSession();
  if (command !== 'job') return await (await import('./commands')).runCommand(words);
  try {
    await relayStream();
    return 0;
  } catch (error) {
    await print(errorEvent(error));
    return 1;
  }
}

// The channel is closed, which cancels a stream.
process.stdout.on('error', () => process.exit(1));
void run(process.argv.slice(1)).then((code) => code === undefined || process.exit(code));
