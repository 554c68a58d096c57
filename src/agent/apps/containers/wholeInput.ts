/**
 * Docker ends a container's input whenever its client is gone, as when the agent stops. A command would then commit half of its data. So
 * the input travels in frames, and a script in the container ends it only at the last frame. Otherwise it kills the command.
 */
import { BUSYBOX } from '../../docker/containers';
import script from './wholeInput.sh';

/** Makes `command` read what `inFrames` gives. */
export const withWholeInput = (command: readonly string[]): string[] => [
  BUSYBOX,
  'sh',
  '-c',
  script,
  BUSYBOX,
  ...command,
];

/** A frame is a line with its size, and then its bytes. The last one is empty. */
export async function* inFrames(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of input) if (chunk.length > 0) yield Buffer.concat([Buffer.from(`${chunk.length}\n`), chunk]);
  yield Buffer.from('0\n');
}
